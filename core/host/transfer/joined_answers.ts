// Merges the dedup tables (../records/answer_table.ts) of several old shards for a new shard; see
// division.ts. The result has every answer that an old table had, and refuses any request that an
// old table may have evicted. Its horizon, the timestamp below which unknown requests are refused,
// is no later than the latest old horizon.

import {
  type AnswerTable,
  applyToAnswers,
  type DedupSession,
  findSession,
  isFinished,
  type KeptAnswer,
  newAnswerTable,
  sessionWeight,
} from "../records/answer_table.ts";
import { requestLimits } from "../requests/retention.ts";

/** Merges dedup tables into a new one. It reuses their Maps, so they must not be used again. */
export function joinAnswers(tables: readonly AnswerTable[]): AnswerTable {
  const joined = newAnswerTable();
  joinKeys(joined, tables);
  joinSessions(joined, tables);
  for (const name of namesIn(tables.map(({ peers }) => peers))) {
    const session = joinSession(tables.flatMap(({ peers }) => peers.get(name) ?? []), 0);
    // Drops acknowledged answers. A peer's session never expires, so the shard would otherwise keep
    // them until that peer asks it again.
    for (const number of session.answers.keys()) {
      if (isFinished(session, number)) session.answers.delete(number);
    }
    joined.peers.set(name, session);
  }
  return joined;
}

/**
 * Merges the idempotency keys. The merged generations rotate when the table that rotated last would
 * have. A table that is a whole `keepMs` behind that one is treated as rotated once more.
 */
function joinKeys({ keys }: AnswerTable, tables: readonly AnswerTable[]): void {
  keys.since = latestOf(tables.map(({ keys }) => keys.since));
  for (const { keys: { recent, older, since } } of tables) {
    const hasEnded = (keys.since ?? 0) - (since ?? 0) >= requestLimits.keepMs;
    if (!hasEnded) keys.recent = union(keys.recent, recent);
    keys.older = union(keys.older, hasEnded ? recent : older);
  }
}

function joinSessions(joined: AnswerTable, tables: readonly AnswerTable[]): void {
  const { sessions } = joined;
  const all = tables.map(({ sessions }) => sessions);
  for (const name of namesIn(all.flatMap(({ recent, older }) => [recent, older]))) {
    const copies = tables.map((table) => findSession(table, ["sessions", name, 0]));
    // A table without the session may have evicted it, so the table's own horizon applies.
    const horizons = all.map(({ latest }, index) => copies[index]?.horizon ?? latest[2]);
    const session = joinSession(copies.filter((each) => each !== undefined), Math.max(...horizons));
    const isRecent = all.some(({ recent }) => recent.has(name));
    sessions[isRecent ? "recent" : "older"].set(name, session);
  }
  const latestAt = (index: 0 | 1 | 2) => Math.max(...all.map(({ latest }) => latest[index]));
  sessions.latest = [latestAt(0), latestAt(1), latestAt(2)];
  sessions.since = latestOf(all.map(({ since }) => since));
  // The weight is averaged, since the sum might cause a rotation at once. If an old shard has just
  // rotated, that would move the horizon to the present, and so refuse requests in flight.
  const weight = weightOf(sessions.recent);
  sessions.weight = Math.ceil(weight / tables.length);
  // An oversized table is rotated. A shard that gets no requests evicts nothing, and would bring
  // its old sessions back with each resharding.
  const isTooLarge = weight + weightOf(sessions.older) > 3 * tables.length * requestLimits.weight;
  if (isTooLarge) applyToAnswers(joined, ["rotate", "sessions", sessions.since ?? 0]);
}

/**
 * Merges the old shards' copies of one session. An acknowledgement seen by any shard holds for all.
 * Only the shard that owns a request records its answer, so an answer wins over null.
 */
function joinSession(copies: readonly DedupSession[], horizon: number): DedupSession {
  const answers = new Map<number, KeptAnswer>();
  for (const copy of copies) {
    copy.answers.forEach((answer, number) => answers.set(number, answers.get(number) ?? answer));
  }
  const [furthest] = copies.flatMap(({ reported }) => reported ?? []).sort((a, b) =>
    b.upTo - a.upTo
  );
  const isOpen = (number: number): boolean => !copies.some((copy) => isFinished(copy, number));
  return {
    floor: Math.max(...copies.map(({ floor }) => floor)),
    ...furthest && { reported: { upTo: furthest.upTo, open: furthest.open.filter(isOpen) } },
    highest: Math.max(...copies.map(({ highest }) => highest)),
    horizon,
    answers: copies.length === 1 ? answers : new Map([...answers].sort(([a], [b]) => a - b)),
  };
}

function namesIn(maps: readonly Map<string, unknown>[]): Set<string> {
  return new Set(maps.flatMap((map) => [...map.keys()]));
}

/** Adds the entries of the smaller Map to the larger one, and returns the larger. */
function union<V>(a: Map<string, V>, b: Map<string, V>): Map<string, V> {
  const [larger, smaller] = a.size > b.size ? [a, b] : [b, a];
  smaller.forEach((value, name) => larger.set(name, value));
  return larger;
}

function latestOf(times: readonly (number | null)[]): number | null {
  const known = times.filter((time) => time !== null);
  return known.length === 0 ? null : Math.max(...known);
}

function weightOf(sessions: Map<string, DedupSession>): number {
  return [...sessions.values()].reduce((sum, { answers }) => sum + sessionWeight + answers.size, 0);
}
