// Gobby's machine: a store of keys with sessions, locks and a history of events, like Chubby, ZooKeeper, etcd and
// Consul. It is pure and has no clock: the master keeps the deadlines (machine/deadlines.ts), and sends an ordinary
// operation when one is due.

import type { DeepReadonly } from "../../../core/data/data.ts";
import { eventsSince, forgetBefore, indexOf, trimHistory } from "./history.ts";
import { type GobbyOutcome, type GobbyResult, refusalByLimit } from "./result.ts";
import { deleteRange, expireKey, get, onlyReads, range, transaction, write } from "./keys.ts";
import { type GobbyLimits, gobbyLimits } from "./limits.ts";
import { acquire, cancelWait, endLockDelay, getLock, release, withdraw } from "./locks.ts";
import type { Gobby, GobbyOperation } from "./operation.ts";
import {
  beginTerm,
  endSession,
  expireSession,
  getSession,
  openSession,
  renewSession,
} from "./sessions.ts";
import type { GobbyState, GobbyView } from "./state.ts";

type Kind = GobbyOperation["kind"];

/** Carries out operations of one kind, or of several. */
type Operate<K extends Kind> = (
  state: GobbyState,
  operation: Gobby<K>,
  limits: GobbyLimits,
) => GobbyResult;

const operations: { readonly [K in Kind]: Operate<K> } = {
  get,
  range: (state, operation, limits) =>
    refusalByLimit(limits, "answers", operation.limit) ??
      range(state, operation, { length: limits.answerLength, least: 1 }),
  put: write,
  delete: write,
  deleteRange,
  transaction,
  openSession,
  renewSession,
  closeSession: (state, { session }, limits) => endSession(state, session, "closed", limits),
  getSession,
  acquire,
  release,
  cancelWait,
  withdraw,
  getLock,
  events: (state, operation, limits) =>
    refusalByLimit(limits, "answers", operation.limit) ??
      eventsSince(state, { ...operation, lengthMax: limits.answerLength }),
  status,
  beginTerm,
  expireSession,
  expireKey,
  endLockDelay,
  compact,
  raise,
};

/** Carries out an operation, changing `state` in place. */
export function applyGobby(
  state: GobbyState,
  operation: GobbyOperation,
  limits: GobbyLimits = gobbyLimits,
): GobbyResult {
  // The operation is of the kind that the function takes.
  const result = (operations[operation.kind] as Operate<Kind>)(state, operation, limits);
  trimHistory(state, limits);
  return result;
}

const reading: ReadonlySet<Kind> = new Set<Kind>([
  "get",
  "range",
  "getSession",
  "getLock",
  "events",
  "status",
]);

/** Whether an operation leaves every state as it is. */
export function isRead(operation: DeepReadonly<GobbyOperation>): boolean {
  return operation.kind === "transaction" ? onlyReads(operation) : reading.has(operation.kind);
}

function compact(
  state: GobbyState,
  { revision: wanted }: Gobby<"compact">,
): GobbyOutcome<"compacted" | "refused"> {
  const { revision, history } = state;
  if (wanted > revision + 1) return { kind: "refused", why: "future", wanted, revision };
  // Their events go when there is no more room for them. Until then, they show which watches have missed nothing.
  history.oldest = Math.max(history.oldest, wanted);
  return { kind: "compacted", oldest: history.oldest };
}

/** Half of the safe integers are left for later revisions, however far a client raises them. */
const raisedMax = 2 ** 52;

function raise(
  state: GobbyState,
  { revision: wanted }: Gobby<"raise">,
): GobbyOutcome<"compacted" | "refused"> {
  const { revision, history } = state;
  if (wanted > raisedMax) return { kind: "refused", why: "future", wanted, revision };
  if (wanted > revision) {
    // There are no events in between, so a watch from before has to begin anew.
    forgetBefore(state, revision + 1);
    if (revision === 0) state.origin = wanted;
    state.revision = wanted;
    history.oldest = wanted + 1;
  }
  return { kind: "compacted", oldest: history.oldest };
}

function status(view: GobbyView): GobbyOutcome<"status"> {
  const { revision, history, ...state } = view;
  return {
    kind: "status",
    ...state.store === undefined ? {} : { store: state.store },
    revision,
    oldest: history.oldest,
    term: state.term,
    master: state.master,
    keys: state.entries.size,
    length: state.storeLength,
    sessions: state.sessions.size,
    locks: state.locks.size,
    claims: state.claims,
    events: history.events.length - indexOf(view, history.oldest),
  };
}
