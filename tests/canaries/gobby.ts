// Gobby with one broken rule at a time: the original's mistakes, and others that are easy to make in such a service.
// Each must be caught.

import { type GobbyRules, gobbyRules } from "../../agents/gobby/rules.ts";
import type { GobbyOperation } from "../../agents/gobby/machine/operation.ts";
import type { AnyMachine } from "../../agents/machine/machine.ts";
import { paxosRules } from "../../agents/paxos/rules.ts";
import { vrRules } from "../../agents/vr/rules.ts";
import type { Json } from "../../core/data/data.ts";
import type { GobbyParts } from "../../sim/scenarios/gobby/grid.ts";
import { gobbyScenarioOf } from "../../sim/scenarios/gobby/scenario.ts";
import type { Canary } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<GobbyRules> } = {
  "a deposed master that answers": { mayAnswer: () => true },
  "a deposed master that is obeyed": { mayAnswer: () => true, isCurrent: () => true },
  "a client table that forgets the request": {
    remember: (clients, mark, result) =>
      gobbyRules.remember(clients, { ...mark, request: mark.request - 1 }, result),
  },
  "a request whose last operation is sent again": {
    carriedOut: (results) => Math.max(1, results - 1),
  },
  "a request that is taken for whole when it was carried out in part": {
    carriedOut: () => Infinity,
  },
  "a watch that is lost with its server": { resumesFrom: () => null },
  "a watch that is resumed one late": { resumesFrom: (next) => next + 1 },
  "a watch that is resumed one early": {
    resumesFrom: (next) => Math.max(1, next - 1),
    isNews: (revision, next) => revision >= next - 1,
  },
  "a watch for one event that goes on": { endsWhenTold: () => false },
  "a clock as the fencing token": { tokenOf: (_token, now) => Math.floor(now) },
  "a session counted from the answer": { countedFrom: (_sentAt, answeredAt) => answeredAt },
  "a session that takes clocks for right": { countedMs: (ttlMs) => ttlMs },
  "a session that is not timed while its client's machine is suspended": {
    leftMs: (until, at) => until.now - at.now,
  },
  "a new master that gives sessions no time": { timeUnderNewMaster: () => 1 },
  "a lease read after the lease is over": { mayRead: () => true, isOfTerm: () => true },
  "a lease read from a copy that is behind": { includes: () => true },
  "an old read that understates its age": { lastedMs: () => 0 },
  "an old read counted from the answer": { freshSince: (_askedAt, answeredAt) => answeredAt },
  "an old read that takes clocks for right": {
    lastedMs: (from, to) => Math.ceil(to.now - from.now),
  },
};

/** A service that mistakes some operations for others. */
function mistaking(mistake: (operation: GobbyOperation) => GobbyOperation) {
  return (service: AnyMachine): AnyMachine => ({
    ...service,
    apply(state, operation) {
      const { calls, operations, ...rest } = operation as Asked;
      const mistaken = {
        ...rest,
        ...operations && { operations: operations.map(mistake) },
        ...calls && {
          calls: calls.map((call) =>
            call.operation === undefined ? call : {
              ...call,
              operation: mistake(call.operation),
              ...call.more && { more: call.more.map(mistake) },
            }
          ),
        },
      };
      return service.apply(state, mistaken as Json);
    },
  });
}

/** The part of the servers' requests to the service that a canary needs. */
interface Asked {
  /** Of a batch. */
  readonly calls?: readonly {
    readonly operation?: GobbyOperation;
    readonly more?: readonly GobbyOperation[];
  }[];
  /** Of reads. */
  readonly operations?: readonly GobbyOperation[];
}

/** Mistakes below the rules of Gobby's agents: in what is replicated, and how. */
const parts: { readonly [name: string]: GobbyParts } = {
  "a request whose operations are carried out in reverse": {
    service: (service) => ({
      ...service,
      apply(state, operation) {
        const calls = (operation as Asked).calls?.map((call) => ({
          ...call,
          ...call.more && { more: call.more.toReversed() },
        }));
        return service.apply(
          state,
          calls === undefined ? operation : { ...operation as Asked, calls },
        );
      },
    }),
  },
  "a lock that everybody shares": {
    service: mistaking((operation) =>
      operation.kind === "acquire" && operation.key === "shared"
        ? { ...operation, mode: "shared" }
        : operation
    ),
  },
  "a release that misses its lock": {
    service: mistaking((operation) =>
      operation.kind === "release" ? { ...operation, token: operation.token + 1 } : operation
    ),
  },
  "a page that begins with the last key of the one before": {
    service: mistaking((operation) =>
      operation.kind === "range"
        ? { ...operation, after: operation.after?.slice(0, -1) }
        : operation
    ),
  },
  "a transaction that ignores the version of a key": {
    service: mistaking((operation) =>
      operation.kind === "transaction"
        ? { ...operation, if: operation.if.filter(({ target }) => target !== "version") }
        : operation
    ),
  },
  "a write that ignores `ifRevision`": {
    service: mistaking((operation) =>
      operation.kind === "put" ? { ...operation, ifRevision: undefined } : operation
    ),
  },
  "a range of which only one key is deleted": {
    service: mistaking((operation) =>
      operation.kind === "deleteRange" ? { ...operation, limit: 1 } : operation
    ),
  },
  "a lock-delay that is skipped": {
    service: mistaking((operation) =>
      operation.kind === "acquire" ? { ...operation, lockDelayMs: 0 } : operation
    ),
  },
  "a lock that is not taken back": {
    service: mistaking((operation) =>
      operation.kind === "withdraw" ? { ...operation, key: "another" } : operation
    ),
  },
  "a watch that is never refreshed": {
    client: (client) => ({ ...client, onTimer: { ...client.onTimer, refresh: () => {} } }),
  },
  "a request that outlives its deadline": {
    client: (client) => ({ ...client, onTimer: { ...client.onTimer, deadline: () => {} } }),
  },
  "two more servers that vote for the lease at once": { reseated: 2 },
  "a lease on a machine whose clocks stop": { leaseMs: 300 },
  "a replaced disk that passes for the old one": {
    vr: { ...vrRules, firstIncarnation: () => 0 },
    paxos: { ...paxosRules, firstIncarnation: () => 0 },
  },
  "a reconfiguration without state transfer": { vr: { ...vrRules, isComplete: () => true } },
};

export const gobbyCanaries: readonly Canary[] = [
  ...Object.entries(breaches).map(([name, breach]) => ({
    name,
    scenario: gobbyScenarioOf({ rules: { ...gobbyRules, ...breach } }),
  })),
  ...Object.entries(parts).map(([name, part]) => ({ name, scenario: gobbyScenarioOf(part) })),
];
