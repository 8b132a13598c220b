// The dedup table: the answers that an agent keeps for deduplication, so that a retried request
// takes effect only once (Ongaro's dissertation, section 6.3). The table is plain data within the
// ledger, and changes only by records. ../requests/retention.ts decides what to record.
//
// Sessions and idempotency keys are kept in two generations each. When the recent generation is old
// or full, the older one is evicted as a whole. A duplicate of an evicted request must then be
// refused. For sessions, the horizon does that: the timestamp below which an unknown request is
// refused. This is safe even if clocks are wrong (Liskov, Shrira and Wroclawski, "Efficient
// at-most-once messages based on synchronized clocks", 1991):
//
//   1. A request takes effect. Its timestamp, by its sender's clock, is 100.
//   2. Its generation is evicted. The horizon moves past all timestamps in it: to 101 or more.
//   3. A duplicate arrives, and is not found. Its timestamp is below the horizon, so it is refused.

import type { AnyMessage } from "../../contract/agent.ts";
import { countBefore } from "../../data/binary_search.ts";
import { assert } from "../../error.ts";
import type { OpenReport } from "../../messages/open_report.ts";

/** The stored answer to a request that has taken effect; null while the request is unanswered. */
export type KeptAnswer = AnyMessage | null;

/** The dedup state for one sender, which numbers its requests in increasing order. */
export interface DedupSession {
  /**
   * The cumulative acknowledgement: the sender has finished with all requests up to this number.
   */
  floor: number;
  /**
   * The selective acknowledgement: the sender has also finished with all requests up to `upTo`,
   * except the sorted numbers in `open`. Since format 5.
   */
  reported?: { readonly upTo: number; readonly open: readonly number[] };
  /** The highest request number that has taken effect. */
  highest: number;
  /**
   * The table's horizon when this session was created. A request with an older timestamp may have
   * run in an evicted session of the same name.
   */
  readonly horizon: number;
  readonly answers: Map<number, KeptAnswer>;
}

/**
 * The entry for an idempotency key: a digest of the request, to detect a reused key, and the
 * answer.
 */
export type KeyedAnswer = [digest: number, answer: KeptAnswer];

interface Generations<T> {
  recent: Map<string, T>;
  older: Map<string, T>;
  /** When `recent` began, by the agent's wall clock; null before the first rotation. */
  since: number | null;
}

/**
 * Exclusive upper bounds on the request timestamps in the recent generation of sessions, in the
 * older one, and in all evicted ones. The last bound is the horizon.
 */
export type Latest = [recent: number, older: number, horizon: number];

/** An agent's dedup table. The top of this file explains its generations. */
export interface AnswerTable {
  readonly sessions: Generations<DedupSession> & {
    /**
     * The size of `recent`, for eviction: one for each answer, and {@linkcode sessionWeight} for
     * each session. It is only an estimate after resharding, and may then become negative.
     */
    weight: number;
    latest: Latest;
    /** The name of the session that was served last: see {@linkcode sameSession}. */
    last: string;
  };
  readonly keys: Generations<KeyedAnswer>;
  /**
   * The sessions of durable questions, one for each asking agent or shard. They are never evicted.
   */
  readonly peers: Map<string, DedupSession>;
}

/**
 * The address of a request in the dedup table: a session's name and the request's number, or an
 * idempotency key and the request's digest.
 */
export type Slot = readonly [table: "sessions" | "peers" | "keys", name: string, number: number];

/** A record that changes the dedup table. */
export type AnswerRecord =
  /**
   * A request has taken effect. `at` is its timestamp plus 1, or may be 0 if that would not raise
   * `latest`. The session's name may be {@linkcode sameSession}.
   */
  | readonly [kind: "served", ...slot: Slot, at: number, acked: number, answer: KeptAnswer]
  /** Imports an idempotency key into the older generation, when an agent's data are copied. */
  | readonly [kind: "older", name: string, ...answer: KeyedAnswer]
  /**
   * Imports a session, when an agent's data are copied. Its answers follow as "answered" records.
   */
  | readonly [
    kind: "session",
    table: "sessions" | "peers",
    name: string,
    isRecent: boolean,
    session: Omit<DedupSession, "answers">,
  ]
  /** Stores the answer to a request that took effect in an earlier step. */
  | readonly [kind: "answered", ...slot: Slot, answer: KeptAnswer]
  /**
   * One page of a sender's report of its open requests. The last page evicts the answers to all
   * requests that the sender has finished with.
   */
  | readonly [
    kind: "reported",
    table: "sessions" | "peers",
    name: string,
    report: OpenReport,
    isLast: boolean,
  ]
  /** Evicts the older generation, and begins a new recent one. */
  | readonly [kind: "rotate", table: "sessions" | "keys", now: number]
  /** Corrects the table's times after the wall clock has jumped. Nothing is evicted. */
  | readonly [kind: "redated", table: "keys", since: number]
  | readonly [kind: "redated", table: "sessions", since: number, latest: Readonly<Latest>]
  /**
   * Evicts the older half of a full session's entries. Unanswered requests stay, unless they are
   * most of that half. With `refuses`, the evicted numbers are refused from now on.
   */
  | readonly [kind: "trim", session: string, refuses: boolean];

/** What a session itself adds to its generation's `weight`, where an answer adds 1. */
export const sessionWeight = 10;

/**
 * In a record, stands for the name of the session that was served last. This shortens the journal,
 * since names are long and consecutive requests often share a session.
 */
export const sameSession = "";

export function newAnswerTable(): AnswerTable {
  return {
    sessions: {
      recent: new Map(),
      older: new Map(),
      since: null,
      weight: 0,
      latest: [0, 0, 0],
      last: "",
    },
    keys: { recent: new Map(), older: new Map(), since: null },
    peers: new Map(),
  };
}

/**
 * Copies a dedup table whose idempotency keys are in a store. The copy shares the answer objects,
 * which never change.
 */
export function forkTable({ sessions, keys, peers }: AnswerTable): AnswerTable {
  assert(keys.recent.size + keys.older.size === 0, "a fork shares no idempotency keys in memory");
  const fork = (all: Map<string, DedupSession>) =>
    new Map(Array.from(all, ([name, each]) => [name, { ...each, answers: new Map(each.answers) }]));
  const { recent, older, latest } = sessions;
  return {
    sessions: { ...sessions, recent: fork(recent), older: fork(older), latest: [...latest] },
    keys: { ...keys },
    peers: fork(peers),
  };
}

export function findSession(table: AnswerTable, [kind, name]: Slot): DedupSession | undefined {
  assert(kind !== "keys", "an idempotency key has no session");
  if (kind === "peers") return table.peers.get(name);
  return table.sessions.recent.get(name) ?? table.sessions.older.get(name);
}

export function findKey({ keys }: AnswerTable, name: string): KeyedAnswer | undefined {
  return keys.recent.get(name) ?? keys.older.get(name);
}

/**
 * Whether the sender has acknowledged this request number, so that a late duplicate must not run.
 */
export function isFinished({ floor, reported }: DedupSession, number: number): boolean {
  if (number <= floor) return true;
  if (reported === undefined || number > reported.upTo) return false;
  return reported.open[countUpTo(reported.open, number) - 1] !== number;
}

/** How many of some sorted numbers are at most `limit`. */
function countUpTo(sorted: readonly number[], limit: number): number {
  return countBefore(sorted.length, (at) => (sorted[at] ?? Infinity) <= limit);
}

export function applyToAnswers(table: AnswerTable, record: AnswerRecord): void {
  switch (record[0]) {
    case "served": {
      const [, kind, name, number, at, acked, answer] = record;
      if (kind === "keys") return void table.keys.recent.set(name, [number, answer]);
      if (kind === "peers") {
        return keepAnswer(
          table.peers.getOrInsertComputed(name, () => newSession(0)),
          number,
          acked,
          answer,
        );
      }
      const { sessions } = table;
      if (name !== sameSession) sessions.last = name;
      const session = recentSession(table, sessions.last);
      const { size } = session.answers;
      keepAnswer(session, number, acked, answer);
      sessions.weight += session.answers.size - size;
      const recentBound = sessions.latest[0];
      if (at > recentBound) sessions.latest[0] = at;
      return;
    }
    case "session": {
      const [, kind, name, isRecent, session] = record;
      const into = kind === "peers" ? table.peers : table.sessions[isRecent ? "recent" : "older"];
      return void into.set(name, { ...session, answers: new Map() });
    }
    case "older": {
      const [, name, digest, answer] = record;
      return void table.keys.older.set(name, [digest, answer]);
    }
    case "answered": {
      const [, kind, name, number, answer] = record;
      const keyed = kind === "keys" ? findKey(table, name) : undefined;
      if (keyed !== undefined) keyed[1] = answer;
      else if (kind !== "keys") {
        findSession(table, [kind, name, number])?.answers.set(number, answer);
      }
      return;
    }
    case "reported":
      return applyReport(table, record);
    case "rotate": {
      const [, kind, now] = record;
      return rotate(table, kind, now);
    }
    case "redated": {
      const [, kind, since, latest] = record;
      table[kind].since = since;
      if (kind === "sessions") table.sessions.latest = [...latest];
      return;
    }
    case "trim": {
      const [, name, refuses] = record;
      return trimSession(table, name, refuses);
    }
  }
}

function newSession(horizon: number): DedupSession {
  return { floor: 0, highest: 0, horizon, answers: new Map() };
}

/** Returns the named session, after moving it to the recent generation or creating it there. */
function recentSession({ sessions }: AnswerTable, name: string): DedupSession {
  const { recent, older, latest } = sessions;
  let session = recent.get(name);
  if (session !== undefined) return session;
  session = older.get(name);
  const horizon = latest[2];
  if (session === undefined) session = newSession(horizon);
  else older.delete(name);
  recent.set(name, session);
  sessions.weight += sessionWeight + session.answers.size;
  return session;
}

function keepAnswer(
  session: DedupSession,
  number: number,
  acked: number,
  answer: KeptAnswer,
): void {
  const { answers, floor } = session;
  if (acked > floor) {
    session.floor = acked;
    if (session.reported !== undefined && acked >= session.reported.upTo) delete session.reported;
    if (acked - floor <= answers.size) {
      for (let each = floor + 1; each <= acked; each++) answers.delete(each);
    } else {
      // The Map's numbers are nearly sorted, so stop at the first unacknowledged one. An entry that
      // is out of order can be deleted once the entries before it are gone.
      for (const each of answers.keys()) {
        if (each > acked) break;
        answers.delete(each);
      }
    }
  }
  answers.set(number, answer);
  if (number > session.highest) session.highest = number;
}

function applyReport(
  table: AnswerTable,
  [, kind, name, [after, upTo, open], isLast]: Extract<AnswerRecord, { readonly 0: "reported" }>,
): void {
  const session = findSession(table, [kind, name, 0]);
  if (session === undefined) return;
  const { answers, answers: { size }, floor, reported: known = { upTo: 0, open: [] } } = session;
  session.reported = {
    upTo: Math.max(upTo, known.upTo),
    open: known.open.slice(countUpTo(known.open, floor), countUpTo(known.open, after)).concat(
      // A delayed report must not reopen a finished request, whose answer may be evicted already.
      open.filter((number) => !isFinished(session, number)),
      known.open.slice(countUpTo(known.open, upTo)),
    ),
  };
  if (!isLast) return;
  for (const [number, answer] of answers) {
    // Keep unanswered requests below the floor: a trim can raise it past callers that still wait.
    const mayWait = kind === "sessions" && answer === null && number <= floor;
    if (!mayWait && isFinished(session, number)) answers.delete(number);
  }
  if (kind === "sessions" && table.sessions.recent.has(name)) {
    table.sessions.weight -= size - answers.size;
  }
}

function rotate(table: AnswerTable, kind: "sessions" | "keys", now: number): void {
  const generations: Generations<unknown> = table[kind];
  generations.older = generations.recent;
  generations.recent = new Map();
  generations.since = now;
  if (kind === "keys") return;
  const [recent, older, horizon] = table.sessions.latest;
  table.sessions.latest = [0, recent, Math.max(older, horizon)];
  table.sessions.weight = 0;
  const [, , nextHorizon] = table.sessions.latest;
  assert(nextHorizon >= horizon, "a rotation never lowers the horizon");
  assert(nextHorizon >= older, "the horizon covers every request of a dropped generation");
}

function trimSession(table: AnswerTable, name: string, refuses: boolean): void {
  const session = recentSession(table, name);
  const { answers } = session;
  const { size } = answers;
  const older = [...answers.keys()].slice(0, size >> 1);
  // Prefer to evict answered requests. An unanswered one is often the very reason why its caller's
  // acknowledgements do not advance.
  const answered = older.filter((number) => answers.get(number) !== null);
  const oldest = 2 * answered.length >= older.length ? answered : older;
  for (const number of oldest) answers.delete(number);
  if (refuses) session.floor = oldest.reduce((a, b) => Math.max(a, b), session.floor);
  assert(
    !refuses || oldest.every((number) => isFinished(session, number)),
    "a request whose answer was trimmed cannot run again",
  );
  table.sessions.weight -= size - answers.size;
}
