// The types `vr_replica` and `paxos_member`, whose machines are the built-in ones by default. They stand apart from the
// protocols because Gobby is one of those machines, and an agent with "boxes" must not load it.

import type { AgentDefinition } from "../core/definitions/define.ts";
import type { ReplicaOptions } from "./group/replica.ts";
import { builtInMachines } from "./machines.ts";
import { definePaxosMember } from "./paxos/member.ts";
import { type PaxosRules, paxosRules } from "./paxos/rules.ts";
import { defineVrReplica } from "./vr/replica.ts";
import { type VrRules, vrRules } from "./vr/rules.ts";
import { requireOptions } from "../core/text/option_table.ts";
import { mapValues } from "../core/data/record.ts";

/** The options of a replica whose usual rules are `rules`. */
const optionsWith = (rules: object): Record<keyof VrReplicaOptions, unknown> => ({
  rules: mapValues({ ...rules }, () => true),
  machines: true,
  lengths: true,
});

/** The options of {@linkcode makeVrReplica}. */
export type VrReplicaOptions = ReplicaOptions<VrRules>;

/**
 * Makes the agent type `vr_replica`, which replicates a machine by Viewstamped Replication.
 *
 * @example A grid that replicates a machine of its own.
 * ```ts
 * import { type AnyMachine, builtInMachines, defineMachine, makeVrReplica } from "ovid/replicate";
 * import { z } from "zod";
 *
 * const largest = defineMachine({
 *   name: "largest",
 *   doc: "The largest number so far.",
 *   operation: z.object({ number: z.int() }),
 *   result: z.object({ largest: z.int() }),
 *   initial: () => ({ largest: 0 }),
 *   apply(state, { number }) {
 *     state.largest = Math.max(state.largest, number);
 *     return { largest: state.largest };
 *   },
 *   isRead: () => false,
 * });
 * const machines = new Map<string, AnyMachine>([...builtInMachines, [largest.name, largest]]);
 * const replica = makeVrReplica({ machines }); // To be the default export of a plugin.
 * ```
 */
export function makeVrReplica(options: VrReplicaOptions = {}): AgentDefinition {
  requireOptions("make a replica", options, optionsWith(vrRules));
  return defineVrReplica({ ...options, machines: options.machines ?? builtInMachines });
}

/** The built-in `vr_replica`. */
export const vrReplica = makeVrReplica();

/** The options of {@linkcode makePaxosMember}. */
export type PaxosMemberOptions = ReplicaOptions<PaxosRules>;

/**
 * Makes the type of agent that replicates a machine by Multi-Paxos. It can replace a `vr_replica` in a grid by changing
 * only the type, and `vr_client`s work with both.
 * {@linkcode makeVrReplica} has an example with a machine of its own.
 */
export function makePaxosMember(options: PaxosMemberOptions = {}): AgentDefinition {
  requireOptions("make a member", options, optionsWith(paxosRules));
  return definePaxosMember({ ...options, machines: options.machines ?? builtInMachines });
}

/** The built-in `paxos_member`. */
export const paxosMember = makePaxosMember();
