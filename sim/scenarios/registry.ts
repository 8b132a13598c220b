// The suites of all protocols. A new one needs its folder, and its line here.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Cast } from "../stories/cast.ts";
import type { Subject } from "../explore/explore.ts";
import type { Scenario } from "../search/scenario.ts";
import { chat } from "./chat/suite.ts";
import { gobby } from "./gobby/suite.ts";
import { kvs } from "./kvs/suite.ts";
import { lease } from "./lease/suite.ts";
import { paxos } from "./paxos/suite.ts";
import { paxosChatroom } from "./paxos_chatroom/suite.ts";
import type { Suite } from "./suite.ts";
import { vr } from "./vr/suite.ts";

export const suites: readonly Suite[] = [chat, gobby, kvs, lease, paxos, paxosChatroom, vr];

function byName<T extends { readonly name: string }>(all: readonly T[]): ReadonlyMap<string, T> {
  return new Map(all.map((each) => [each.name, each]));
}

/** The built-in scenarios by their names. Others are files that export one as their default. */
export const builtInScenarios: ReadonlyMap<string, Scenario> = byName(
  suites.map(({ scenario }) => scenario),
);

/** The built-in scenario for replicas of this type, with this one; undefined for other types. */
export function scenarioOfVariant(replica: AgentDefinition): Scenario | undefined {
  return suites.find((suite) => suite.replica?.type === replica.type)?.scenarioOf?.(replica);
}

/** Scenarios that are one exact case each, by their names. */
export const caseScenarios: ReadonlyMap<string, Scenario> = byName(
  suites.flatMap(({ cases = [] }) => cases),
);

/** The built-in casts: the grids that a golden transcript may name. */
export const builtInCasts: readonly Cast[] = suites.flatMap(({ cast = [] }) => cast);

/** What can be explored, by its name. */
export const subjects: ReadonlyMap<string, Subject> = byName(
  suites.flatMap(({ subject = [] }) => subject),
);

/** The protocols that can be compared, by the names of their scenarios. */
export const comparable: ReadonlyMap<string, AgentDefinition> = new Map(
  suites.flatMap(({ scenario, replica }) => replica ? [[scenario.name, replica]] : []),
);
