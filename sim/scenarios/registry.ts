// Lists the built-in scenarios, cases and subjects by their names.

import { paxosMember, vrReplica } from "../../agents/built_in_replicas.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Subject } from "../explore/explore.ts";
import type { Scenario } from "../search/scenario.ts";
import { chatScenario } from "./chat/scenario.ts";
import { gobbyCases } from "./gobby/cases.ts";
import { gobbyScenario } from "./gobby/scenario.ts";
import { kvsSubject } from "./kvs/explore.ts";
import { kvsScenario } from "./kvs/scenario.ts";
import { leaseCases } from "./lease/cases.ts";
import { leaseSubject } from "./lease/explore.ts";
import { leaseScenario } from "./lease/scenario.ts";
import { paxosSubject } from "./paxos/explore.ts";
import { paxosScenario, paxosScenarioOf } from "./paxos/scenario.ts";
import { paxosCases } from "./paxos_chatroom/cases.ts";
import { paxosChatroomScenario } from "./paxos_chatroom/scenario.ts";
import { vrSubject } from "./vr/explore.ts";
import { vrScenario, vrScenarioOf } from "./vr/scenario.ts";

function byName<T extends { readonly name: string }>(all: readonly T[]): ReadonlyMap<string, T> {
  return new Map(all.map((each) => [each.name, each]));
}

/** The built-in scenarios by their names. Others are files that export one as their default. */
export const builtInScenarios: ReadonlyMap<string, Scenario> = byName([
  chatScenario,
  gobbyScenario,
  kvsScenario,
  leaseScenario,
  paxosScenario,
  paxosChatroomScenario,
  vrScenario,
]);

/**
 * The built-in scenario for this replica's type, run with this definition; undefined for other
 * types.
 */
export function scenarioOfVariant(replica: AgentDefinition): Scenario | undefined {
  if (replica.type === paxosMember.type) return paxosScenarioOf(replica);
  return replica.type === vrReplica.type ? vrScenarioOf(replica) : undefined;
}

/** The scenarios that each play one fixed case, by their names. */
export const caseScenarios: ReadonlyMap<string, Scenario> = byName(
  [...gobbyCases, ...leaseCases, ...paxosCases],
);

/** The built-in subjects of `ovid explore`, by their names. */
export const subjects: ReadonlyMap<string, Subject> = byName(
  [kvsSubject, leaseSubject, paxosSubject, vrSubject],
);

/** The protocols that can be compared, by the names of their scenarios. */
export const comparable: ReadonlyMap<string, AgentDefinition> = new Map<string, AgentDefinition>([
  [paxosScenario.name, paxosMember],
  [vrScenario.name, vrReplica],
]);
