// Joins the answer tables of several old shards into that of a new one (see division.ts). It knows every answer that one
// of them knew, and refuses what one of them may have forgotten. No horizon moves beyond the latest of theirs.

import {
  type AnswerTable,
  applyToAnswers,
  findSession,
  isFinished,
  type KeptAnswer,
  newAnswerTable,
  type Session,
  sessionWeight,
} from "../records/answer_table.ts";
import { requestLimits } from "../requests/retention.ts";

/** The table takes the others over. */
export function joinAnswers(tables: readonly AnswerTable[]): AnswerTable {
  const joined = newAnswerTable();
  joinKeys(joined, tables);
  joinSessions(joined, tables);
  for (const name of namesIn(tables.map(({ peers }) => peers))) {
    const session = joinSession(tables.flatMap(({ peers }) => peers.get(name) ?? []), 0);
    // A shard keeps its copies of these until it is asked again, and this session never ends.
    for (const number of session.answers.keys()) {
      if (isFinished(session, number)) session.answers.delete(number);
    }
    joined.peers.set(name, session);
  }
  return joined;
}

/** The generations end when the youngest would have. Those that are a whole generation behind it count as ended. */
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
    // A table without the session may have forgotten it.
    const horizons = all.map(({ latest }, index) => copies[index]?.horizon ?? latest[2]);
    const session = joinSession(copies.filter((each) => each !== undefined), Math.max(...horizons));
    const isRecent = all.some(({ recent }) => recent.has(name));
    sessions[isRecent ? "recent" : "older"].set(name, session);
  }
  const latestAt = (index: 0 | 1 | 2) => Math.max(...all.map(({ latest }) => latest[index]));
  sessions.latest = [latestAt(0), latestAt(1), latestAt(2)];
  sessions.since = latestOf(all.map(({ since }) => since));
  // With the sum, the generation might end at once. A shard that has just begun one would move the horizon to the present.
  const weight = weightOf(sessions.recent);
  sessions.weight = Math.ceil(weight / tables.length);
  // A shard that is never asked forgets nothing, and would bring its copies back with each change.
  const isTooLarge = weight + weightOf(sessions.older) > 3 * tables.length * requestLimits.weight;
  if (isTooLarge) applyToAnswers(joined, ["rotate", "sessions", sessions.since ?? 0]);
}

/** An acknowledgement holds for all shards. Of the copies of a request, only that of its own shard gets the answer. */
function joinSession(copies: readonly Session[], horizon: number): Session {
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

/** The larger Map, with the entries of the other. */
function union<V>(a: Map<string, V>, b: Map<string, V>): Map<string, V> {
  const [larger, smaller] = a.size > b.size ? [a, b] : [b, a];
  smaller.forEach((value, name) => larger.set(name, value));
  return larger;
}

function latestOf(times: readonly (number | null)[]): number | null {
  const known = times.filter((time) => time !== null);
  return known.length === 0 ? null : Math.max(...known);
}

function weightOf(sessions: Map<string, Session>): number {
  return [...sessions.values()].reduce((sum, { answers }) => sum + sessionWeight + answers.size, 0);
}
