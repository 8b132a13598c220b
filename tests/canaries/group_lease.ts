// Leases of a replicated group with one mistake each, for every protocol: what a leader counts, what a restart keeps,
// and what a promise prevents.

import type { GroupContext, GroupState } from "../../agents/group/step.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { Canary } from "./canary.ts";

type Heard = { readonly [field: string]: unknown };

/** A replica that hears these messages as `change` makes them. */
export function mishearing<S>(
  replica: AgentDefinition,
  types: readonly string[],
  change: (message: Heard, state: S, ctx: GroupContext) => Heard,
): AgentDefinition {
  const handlers = types.map((type) => [
    type,
    (state: object, message: unknown, ctx: unknown) =>
      replica.on[type]?.(state, change(message as Heard, state as S, ctx as GroupContext), ctx),
  ]);
  return { ...replica, on: { ...replica.on, ...Object.fromEntries(handlers) } };
}

/** The messages of a protocol that its leases depend on. */
export interface LeaseMessages {
  /** Those with which a replica promises its help to the leader. */
  readonly promises: readonly string[];
  /** Those that ask a replica to help another leader. */
  readonly elections: readonly string[];
}

/** The canaries of a protocol's leases. */
export function leaseCanaries(
  replica: AgentDefinition,
  scenarioOf: (replica: AgentDefinition) => Scenario,
  { promises, elections }: LeaseMessages,
): Canary[] {
  const broken: { readonly [name: string]: AgentDefinition } = {
    "a promise that is counted from its arrival": mishearing(
      replica,
      promises,
      (message, _state, { now: sentAt, wallNow: sentAtWall }) =>
        message["lease"] === undefined
          ? message
          : { ...message, lease: { ...fieldsOf(message["lease"]), sentAt, sentAtWall } },
    ),
    "a promise that a restart forgets": {
      ...replica,
      start(state, ctx, why) {
        replica.start?.(state, ctx, why);
        (state as GroupState).promisedUntil = 0;
      },
    },
    "a promise that ends 20 ms early": {
      ...replica,
      init(attrs, self) {
        let until = 0;
        return Object.defineProperty(replica.init(attrs, self), "promisedUntil", {
          get: () => until - 20,
          set: (ms) => until = ms,
        });
      },
    },
    "a vote in spite of a promise": mishearing<GroupState>(
      replica,
      elections,
      (message, state) => {
        state.promisedUntil = 0;
        return message;
      },
    ),
  };
  return [
    ...Object.entries(broken).map(([name, replica]) => ({ name, scenario: scenarioOf(replica) })),
    {
      name: "a lease on a machine whose clocks stop",
      scenario: withFrozenLeases(scenarioOf(replica)),
    },
  ];
}

/** Gives every run leases, and lets `freeze` hit them all the same. */
function withFrozenLeases(scenario: Scenario): Scenario {
  return {
    ...scenario,
    sizes: { ...scenario.sizes, lease: [1, 2] },
    exposure: (sizes) => ({ ...scenario.exposure?.(sizes), spares: ["jump"] }),
  };
}
