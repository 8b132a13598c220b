// The answers that an agent remembers, so that a request takes effect once (Ongaro's dissertation, section 6.3). This is
// plain data within its ledger, and changes only by records. ../requests/retention.ts decides what to record.
//
// Sessions and idempotency keys are kept in two generations each. When the recent one is old or full, the older one is
// dropped as a whole. A copy of a forgotten request must then be refused, and no clock needs to be right for that
// (Liskov, Shrira and Wroclawski, "Efficient at-most-once messages based on synchronized clocks", 1991):
//
//   1. A request, stamped 100 by its sender's clock, takes effect.
//   2. Its generation is dropped. The horizon moves just beyond the latest stamp in it: to 101 or more.
//   3. A copy arrives, and is in no table. Its stamp is below the horizon, so it is refused.

import type { AnyMessage } from "../../contract/agent.ts";
import { countBefore } from "../../data/binary_search.ts";
import { assert } from "../../error.ts";
import type { OpenReport } from "../../messages/open_report.ts";

/** The answer to a request that has taken effect; null until it is given. */
export type KeptAnswer = AnyMessage | null;

/** The requests of one sender. */
export interface Session {
  /** The sender has finished with all requests up to this number. */
  floor: number;
  /** It has also finished with all up to `upTo`, except those in `open`, which is sorted. Since format 5. */
  reported?: { readonly upTo: number; readonly open: readonly number[] };
  highest: number;
  /** The horizon when the session began here. It may have had an earlier life. */
  readonly horizon: number;
  readonly answers: Map<number, KeptAnswer>;
}

/** A request with an idempotency key: a digest of its content, and its answer. */
export type KeyedAnswer = [digest: number, answer: KeptAnswer];

interface Generations<T> {
  recent: Map<string, T>;
  older: Map<string, T>;
  /** When `recent` began, by the agent's time of day; null before the first rotation. */
  since: number | null;
}

/** Just beyond the latest stamps in the recent generation of sessions, in the older one, and in all that were dropped. */
export type Latest = [recent: number, older: number, horizon: number];

/** See the top of this file. */
export interface AnswerTable {
  readonly sessions: Generations<Session> & {
    /** The room that `recent` takes: one for each answer, and {@linkcode sessionWeight} for each session. */
    weight: number;
    latest: Latest;
    /** The session whose request was served last. */
    last: string;
  };
  readonly keys: Generations<KeyedAnswer>;
  /** The sessions of durable questions. There is one for each agent or shard that asks, and it never ends. */
  readonly peers: Map<string, Session>;
}

/** Where a request is remembered. For a key, the number is the digest of its content. */
export type Slot = readonly [table: "sessions" | "peers" | "keys", name: string, number: number];

/** A change of the table. */
export type AnswerRecord =
  /** A request has taken effect. Its stamp may be 0 if it moves no horizon, and its session {@linkcode sameSession}. */
  | readonly [kind: "served", ...slot: Slot, at: number, acked: number, answer: KeptAnswer]
  /** An idempotency key of the older generation has come from another place. */
  | readonly [kind: "older", name: string, ...answer: KeyedAnswer]
  /** So has a session. Its answers follow as "answered". */
  | readonly [
    kind: "session",
    table: "sessions" | "peers",
    name: string,
    isRecent: boolean,
    session: Omit<Session, "answers">,
  ]
  /** One that was served in an earlier step has its answer. */
  | readonly [kind: "answered", ...slot: Slot, answer: KeptAnswer]
  /** A sender has said which requests are open. After the last page, the answers to the others are forgotten. */
  | readonly [
    kind: "reported",
    table: "sessions" | "peers",
    name: string,
    report: OpenReport,
    isLast: boolean,
  ]
  | readonly [kind: "rotate", table: "sessions" | "keys", now: number]
  /** The time of day has jumped. No generation ends. */
  | readonly [kind: "redated", table: "keys", since: number]
  | readonly [kind: "redated", table: "sessions", since: number, latest: Readonly<Latest>]
  /** A session forgets the older half of its answers, but not a few that are not given yet. With `refuses` it refuses their numbers from now on. */
  | readonly [kind: "trim", session: string, refuses: boolean];

/** The room that a session takes without its answers. */
export const sessionWeight = 10;

/** In a record, the name of the session that was served last. Requests come in runs, and names are long. */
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

/** A copy of a table whose idempotency keys are in a store. It shares the answers, which never change. */
export function forkTable({ sessions, keys, peers }: AnswerTable): AnswerTable {
  const fork = (all: Map<string, Session>) =>
    new Map(Array.from(all, ([name, each]) => [name, { ...each, answers: new Map(each.answers) }]));
  const { recent, older, latest } = sessions;
  return {
    sessions: { ...sessions, recent: fork(recent), older: fork(older), latest: [...latest] },
    keys: { ...keys },
    peers: fork(peers),
  };
}

export function findSession(table: AnswerTable, [kind, name]: Slot): Session | undefined {
  if (kind === "peers") return table.peers.get(name);
  return table.sessions.recent.get(name) ?? table.sessions.older.get(name);
}

export function findKey({ keys }: AnswerTable, name: string): KeyedAnswer | undefined {
  return keys.recent.get(name) ?? keys.older.get(name);
}

/** Whether the sender has finished with a request, so that a copy of it must not run. */
export function isFinished({ floor, reported }: Session, number: number): boolean {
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
      if (at > sessions.latest[0]) sessions.latest[0] = at;
      return;
    }
    case "session": {
      const [, kind, name, isRecent, session] = record;
      const into = kind === "peers" ? table.peers : table.sessions[isRecent ? "recent" : "older"];
      return void into.set(name, { ...session, answers: new Map() });
    }
    case "older":
      return void table.keys.older.set(record[1], [record[2], record[3]]);
    case "answered": {
      const [, kind, name, number, answer] = record;
      const keyed = kind === "keys" ? findKey(table, name) : undefined;
      if (keyed !== undefined) keyed[1] = answer;
      else findSession(table, [kind, name, number])?.answers.set(number, answer);
      return;
    }
    case "reported":
      return applyReport(table, record);
    case "rotate":
      return rotate(table, record[1], record[2]);
    case "redated":
      table[record[1]].since = record[2];
      if (record[1] === "sessions") table.sessions.latest = [...record[3]];
      return;
    case "trim":
      return trimSession(table, record[1], record[2]);
  }
}

function newSession(horizon: number): Session {
  return { floor: 0, highest: 0, horizon, answers: new Map() };
}

/** The session of this name, which is moved to the recent generation, or begins there. */
function recentSession({ sessions }: AnswerTable, name: string): Session {
  const { recent, older, latest } = sessions;
  let session = recent.get(name);
  if (session !== undefined) return session;
  session = older.get(name);
  if (session === undefined) session = newSession(latest[2]);
  else older.delete(name);
  recent.set(name, session);
  sessions.weight += sessionWeight + session.answers.size;
  return session;
}

function keepAnswer(session: Session, number: number, acked: number, answer: KeptAnswer): void {
  const { answers, floor } = session;
  if (acked > floor) {
    session.floor = acked;
    if (session.reported !== undefined && acked >= session.reported.upTo) delete session.reported;
    if (acked - floor <= answers.size) {
      for (let each = floor + 1; each <= acked; each++) answers.delete(each);
    } else {
      // They are nearly in order. One that is not goes once those before it have.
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
      // A late report must not open a request again whose answer is forgotten.
      open.filter((number) => !isFinished(session, number)),
      known.open.slice(countUpTo(known.open, upTo)),
    ),
  };
  if (!isLast) return;
  for (const [number, answer] of answers) {
    // A trim raises the floor beyond requests that still wait.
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
  // A request that waits for its answer is often the very reason why its caller acknowledges nothing.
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
