// The machine that a group replicates for Gobby's servers: Gobby's own machine (machine.ts), the client table that
// makes a request execute at most once, and the rule that only the master of the latest term is obeyed.
// answers.ts carries out the calls of a batch.

import { jsonLength, type Lengths, lengths as lengthsDefault } from "../../core/data/lengths.ts";
import { type AnyMachine, defineMachine, type Machine } from "../machine/machine.ts";
import { answerCalls, answerReads, type Made } from "./answers.ts";
import { applyGobby } from "./machine/machine.ts";
import { passTime } from "./machine/ages.ts";
import { deadlinesOf, isUntimed, type TimedOperation } from "./machine/deadlines.ts";
import type { GobbyEvent } from "./machine/event.ts";
import { applyFormat1, format1Lengths, format1Limits } from "./legacy/format1.ts";
import { firstKnown, indexOf, jsonLengthAtMost } from "./machine/history.ts";
import { type GobbyLimits, gobbyLimitsOf } from "./machine/limits.ts";
import { indexRecipeKeys } from "./machine/recipe_keys.ts";
import { type GobbyState, initialState } from "./machine/state.ts";
import {
  type Execute,
  executeUnversioned,
  type Executors,
  isComparable,
  settleReadings,
} from "./legacy/readings.ts";
import { type GobbyRules, gobbyRules } from "./rules.ts";
import {
  type ServiceOperation,
  serviceOperation,
  type ServiceOperationOf,
  type ServiceOutcome,
  type ServiceResult,
  serviceResult,
} from "./service_operation.ts";
import type { ServiceState } from "./service_state.ts";

export type { ServiceState };

export interface GobbyServiceOptions {
  /** Every replica must have the same. */
  readonly limits?: GobbyLimits;
  /** How long messages may be; every replica and server must have the same. */
  readonly lengths?: Lengths;
  /** Default: the rules of the protocol. A test replaces one to see which checks fail. */
  readonly rules?: GobbyRules;
}

/** Makes the machine with custom limits. It executes by the rules of version 2 under both of its versions. */
export function makeGobbyService(options: GobbyServiceOptions = {}): AnyMachine {
  return defineService({ version: 2, apply: executorOf(options) });
}

type ServiceMachine = Machine<ServiceState, ServiceOperation, ServiceResult>;

function defineService(
  parts: Pick<ServiceMachine, "version" | "apply" | "upgrade" | "isComparable">,
): AnyMachine {
  return defineMachine<ServiceState, ServiceOperation, ServiceResult>({
    name: "gobby_service",
    doc: "What gobby_servers keep: Gobby's keys, locks and sessions, and which requests are done.",
    operation: serviceOperation,
    result: serviceResult,
    initial: () => ({ clients: new Map(), seats: 0, place: 0, gobby: initialState() }),
    isRead: readsOnly,
    ...parts,
  });
}

function executorOf(options: GobbyServiceOptions, operate: Made["operate"] = applyGobby): Execute {
  const { lengths = lengthsDefault, limits = gobbyLimitsOf(lengths), rules = gobbyRules } = options;
  const made: Made = { lengths, limits, rules, operate };
  return (state, operation) => {
    if (!readsOnly(operation)) state.place++;
    switch (operation.kind) {
      case "beginTerm":
        return beginTerm(state, operation, limits);
      case "batch":
        return batch(state, operation, made);
      case "reads": {
        const answers = answerReads(state.gobby, operation.operations, made);
        return { kind: "reads", answers, term: state.gobby.term, place: state.place };
      }
      case "deadlines":
        return deadlines(state, operation, made);
      case "events": {
        const result = applyGobby(state.gobby, operation, limits);
        // Reading events gives events or a refusal.
        if (result.kind === "refused") return result;
        const { place } = state;
        return result.kind === "events"
          ? { ...result, place }
          : { kind: "events", events: [], next: operation.from, place };
      }
    }
  };
}

const executeFormat1 = executorOf({ lengths: format1Lengths, limits: format1Limits }, applyFormat1);

const executors: Executors = {
  // A store had no name, and its revisions began at 0.
  1: (state, operation) =>
    executeFormat1(
      state,
      operation.kind === "beginTerm" ? { kind: "beginTerm", master: operation.master } : operation,
    ),
  2: executorOf({}),
};

/**
 * The machine `gobby_service`. Version 1 is a stored log that may have either format. Version 2 has the rules
 * of format 2, as has a call from outside a group, which names no version. From version 3 on, ranges skip the keys
 * of recipes.
 */
export const gobbyService: AnyMachine = defineService({
  version: 3,
  apply: (state, operation, version) =>
    version === 1 && (operation.kind === "beginTerm" || operation.kind === "batch")
      ? executeUnversioned(state, operation, executors)
      : executors[2](state, operation),
  upgrade: (state, from) => from === 1 ? settleReadings(state) : indexRecipeKeys(state.gobby),
  isComparable,
});

function readsOnly({ kind }: ServiceOperation): boolean {
  return kind === "deadlines" || kind === "events" || kind === "reads";
}

function beginTerm(
  { gobby, place }: ServiceState,
  operation: ServiceOperationOf<"beginTerm">,
  limits: GobbyLimits,
): ServiceResult {
  const { master, store: name, first, restored = false } = operation;
  // Under another name it is another store to its clients, which forget the sessions and revisions of the old one.
  if (restored) delete gobby.store;
  if ((gobby.revision === 0 || restored) && first !== undefined) {
    applyGobby(gobby, { kind: "raise", revision: first }, limits);
  }
  // The server that asks owns the lease. If its message is late it deposes the current master, which owns the lease and
  // begins again.
  const result = applyGobby(
    gobby,
    { kind: "beginTerm", master, after: gobby.term, store: name },
    limits,
  );
  if (result.kind === "refused") return result;
  if (restored) {
    // A lock may have passed to another client since the backup.
    for (const [session, { renewal }] of [...gobby.sessions]) {
      const { term } = gobby;
      applyGobby(gobby, { kind: "expireSession", session, renewal, term }, limits);
    }
  }
  const { term, revision, store } = gobby;
  return { kind: "termBegun", term, revision, ...store === undefined ? {} : { store }, place };
}

function deposed({ gobby: { term, master } }: ServiceState): ServiceOutcome<"deposed"> {
  return { kind: "deposed", term, master };
}

function batch(
  state: ServiceState,
  { term, calls, servedMs, isUnwatched = false }: ServiceOperationOf<"batch">,
  made: Made,
): ServiceResult {
  if (!made.rules.isCurrent(term, state.gobby.term)) return deposed(state);
  if (servedMs !== undefined) passTime(state.gobby, servedMs);
  const before = state.gobby.revision;
  const { answers, length } = answerCalls(state, calls, made);
  const { gobby: { revision: after }, place } = state;
  const events = eventsAfter(state.gobby, before, made.lengths.operation - length, isUnwatched);
  return { kind: "batch", answers, before, after, events, place };
}

/**
 * The events after a revision, or null if they are too long or no longer all known. A master that has no watches and times
 * no keys gets none, unless one of them begins or ends a deadline.
 */
function eventsAfter(
  gobby: GobbyState,
  revision: number,
  lengthMax: number,
  isUnwatched: boolean,
): GobbyEvent[] | null {
  if (firstKnown(gobby) > revision + 1) return null;
  const found = gobby.history.events.slice(indexOf(gobby, revision + 1));
  if (isUnwatched && found.every(isUntimed)) return [];
  // There are rarely so many that their exact length matters.
  return jsonLengthAtMost(found) <= lengthMax || jsonLength(found) <= lengthMax ? found : null;
}

function deadlines(
  state: ServiceState,
  { term, skip }: ServiceOperationOf<"deadlines">,
  { lengths, rules }: Made,
): ServiceResult {
  if (!rules.isCurrent(term, state.gobby.term)) return deposed(state);
  const { gobby: { revision }, place } = state;
  const all = deadlinesOf(state.gobby);
  const page: TimedOperation[] = [];
  let length = 0;
  for (const deadline of all.slice(skip)) {
    length += jsonLength(deadline) + 1;
    if (length > lengths.page && page.length > 0) break;
    page.push(deadline);
  }
  const next = skip + page.length;
  return {
    kind: "deadlines",
    deadlines: page,
    next: next < all.length ? next : null,
    revision,
    place,
  };
}
