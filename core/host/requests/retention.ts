// For how long requests are remembered, and which ones must be refused since they may have been forgotten. See
// ../records/answer_table.ts. The agent's clock may be wrong, or may have been. So its time of day changes what is remembered only if
// the stamp of a caller confirms it.

import type { AnyMessage } from "../../contract/agent.ts";
import type { RequestTag } from "../../contract/tags.ts";
import {
  type AnswerTable,
  findSession,
  isFinished,
  type Latest,
  sameSession,
  type Slot,
} from "../records/answer_table.ts";
import { type Step, volatilePart } from "../step.ts";

/** What an agent or a shard remembers of requests. Each table has two generations, with these limits for each. */
export const requestLimits = {
  /** For how long a generation takes new entries. So an idempotency key lasts at least this long. */
  keepMs: 24 * 3_600_000,
  /** With this many answers, of which a session counts as ten, a generation of sessions ends early. */
  weight: 200_000,
  /** The answers that a session has not acknowledged. For durable questions, see `workRules`. */
  answersOfSession: 100_000,
  /** The same for a sender that only numbers its requests, and acknowledges none. */
  answersById: 20_000,
  /** How far a caller's clock may be ahead. Its stamps may become the horizon of all others. */
  aheadMs: 3_600_000,
} as const;

/** A smaller jump of the time of day is not worth a record. */
const jumpMsMin = 60_000;

/** A horizon that is taken back from the future lets in the requests of this long before. They may be on their way. */
const transitMs = 10_000;

const rotated = ["keys", "sessions"] as const;

type Refusal = readonly [code: string, why: string];

const tooOld: Refusal = ["tooOld", "the request is too old to tell whether it has taken effect"];

/** The agent's time of day, if a stamp is near it. */
function confirmedBy(at: number, wallNow: number): number | undefined {
  return Math.abs(at - wallNow) <= requestLimits.aheadMs ? wallNow : undefined;
}

/** Why a request that is not in the table must not run; undefined if it may. */
export function refusalOf(
  step: Step,
  table: AnswerTable | undefined,
  slot: Slot,
  [number, at]: RequestTag,
  isNewKey: boolean,
): Refusal | undefined {
  if (slot[0] === "keys") return table && refusalOfKey(step, table, at, isNewKey);
  const session = table && findSession(table, slot);
  if (session !== undefined && isFinished(session, number)) return tooOld;
  if (slot[0] === "peers") return undefined;
  const { wallNow } = step;
  if (isFuture(at, wallNow)) {
    // It may be the agent's clock that has jumped back.
    const since = table?.sessions.since ?? null;
    if (since === null || isFuture(at, since + ageOf(step, "sessions", since, undefined))) {
      return ["clockAhead", `the caller's clock is ${Math.round((at - wallNow) / 1000)} s ahead`];
    }
  }
  if (table === undefined) return undefined;
  const [, , horizon] = latestAt(table, confirmedBy(at, wallNow));
  return at < Math.min(horizon, session?.horizon ?? horizon) ? tooOld : undefined;
}

function refusalOfKey(
  step: Step,
  { keys: { since } }: AnswerTable,
  at: number,
  isNew: boolean,
): Refusal | undefined {
  const { wallNow } = step;
  const { keepMs, aheadMs } = requestLimits;
  // Whatever the clock shows now, all forgotten keys are a generation older than `since`.
  if (since !== null && at <= Math.min(wallNow, since + aheadMs) - keepMs) return tooOld;
  if (!isNew) {
    return ["keyReused", "the idempotency key was used for a different request"];
  }
}

function isFuture(at: number, wallNow: number): boolean {
  return at > wallNow + requestLimits.aheadMs;
}

/**
 * The latest stamps, without those of a clock that has been set back since: as a horizon, they would refuse every new
 * session. A copy that still has such a stamp is refused for being ahead.
 */
function latestAt({ sessions: { latest } }: AnswerTable, confirmed: number | undefined): Latest {
  if (confirmed === undefined) return latest;
  const [recent, older, horizon] = latest;
  const now = confirmed + jumpMsMin;
  if (!isFuture(Math.max(recent, older, horizon), now)) return latest;
  return [
    isFuture(recent, now) ? confirmed + 1 : recent,
    isFuture(older, now) ? confirmed - transitMs : older,
    isFuture(horizon, now) ? confirmed - transitMs : horizon,
  ];
}

/**
 * Corrects the dates of a table if the time of day has jumped, so that they hold after a restart and on other boxes.
 * Returns the age of its recent generation, if it has one.
 */
function redate(
  step: Step,
  table: AnswerTable,
  kind: Rotated,
  confirmed: number | undefined,
): number | undefined {
  const before = table[kind].since;
  if (before === null) return undefined;
  const ageMs = ageOf(step, kind, before, confirmed);
  if (confirmed === undefined) return ageMs;
  const since = Math.ceil(confirmed - ageMs);
  const latest = kind === "keys" ? table.sessions.latest : latestAt(table, confirmed);
  if (Math.abs(since - before) < jumpMsMin && latest === table.sessions.latest) return ageMs;
  step.appendToLedger(
    kind === "keys" ? ["redated", kind, since] : ["redated", kind, since, latest],
  );
  setAge(step, kind, since, ageMs);
  return ageMs;
}

/** Begins a new generation if the recent one is old or full. */
function rotateIfDue(step: Step, kind: Rotated, tag: RequestTag | undefined): void {
  const table = step.instance.ledger?.answers;
  const wallNow = Math.floor(step.wallNow);
  const at = tag?.[1] ?? wallNow;
  const confirmed = confirmedBy(at, wallNow);
  const ageMs = table && {
    keys: redate(step, table, "keys", confirmed),
    sessions: redate(step, table, "sessions", confirmed),
  }[kind];
  const isDue = ageMs === undefined || ageMs >= requestLimits.keepMs ||
    (kind === "sessions" && (table?.sessions.weight ?? 0) >= requestLimits.weight);
  if (!isDue) return;
  // In doubt the later time, so that the generation does not end early. But the end of the first one forgets nothing.
  const since = confirmed ?? (ageMs === undefined ? Math.min(at, wallNow) : Math.max(at, wallNow));
  step.appendToLedger(["rotate", kind, since]);
  setAge(step, kind, since, 0);
}

/**
 * Drops the generations that have expired. Otherwise only requests do that, so an idle agent would keep them for ever.
 *
 * @param at The time of day on another machine.
 */
export function expireAnswers(step: Step, at: number): void {
  const { keepMs } = requestLimits;
  const table = step.instance.ledger?.answers;
  const confirmed = confirmedBy(at, Math.floor(step.wallNow));
  if (table === undefined || confirmed === undefined) return;
  for (const kind of rotated) {
    const ageMs = redate(step, table, kind, confirmed) ?? 0;
    if (ageMs < keepMs) continue;
    // A generation takes entries for `keepMs`, and the next one counts from then. After twice that, it has expired too.
    const areBothOver = ageMs >= 2 * keepMs;
    const nextAgeMs = areBothOver ? 0 : ageMs - keepMs;
    const since = Math.ceil(confirmed - nextAgeMs);
    step.appendToLedger(["rotate", kind, since]);
    if (areBothOver) step.appendToLedger(["rotate", kind, since]);
    setAge(step, kind, since, nextAgeMs);
  }
}

export function recordRequest(
  step: Step,
  slot: Slot,
  tag: RequestTag | undefined,
  answer: AnyMessage | null,
): void {
  const [kind, name, number] = slot;
  const table = step.instance.ledger?.answers;
  if (kind !== "peers") rotateIfDue(step, kind, tag);
  if (kind === "sessions" && table !== undefined) {
    const { answersOfSession, answersById } = requestLimits;
    const size = findSession(table, slot)?.answers.size ?? 0;
    if (size >= (tag ? answersOfSession : answersById)) step.appendToLedger(["trim", name, !!tag]);
  }
  const [at, acked] = tag ? [tag[1] + 1, tag[2]] : [0, 0];
  if (kind === "sessions" && name === table?.sessions.last) {
    const stamp = at > table.sessions.latest[0] ? at : 0;
    step.appendToLedger(["served", kind, sameSession, number, stamp, acked, answer]);
  } else step.appendToLedger(["served", kind, name, number, at, acked, answer]);
}

/** The tables that have generations. */
type Rotated = "keys" | "sessions";

interface Beginning {
  /** What the table says. */
  readonly since: number;
  /** The generation began at this monotonic time, or earlier. */
  at: number;
  /** Whether that includes the time before the agent started. */
  isComplete: boolean;
}

function beginningsOf(step: Step): { [K in Rotated]?: Beginning } {
  return volatilePart(step, "ovid.generations", () => ({}));
}

/**
 * The least age, in milliseconds, of a generation that began at `since`. The time of day can jump, so it only tells how
 * much time had passed before the agent started. From then on the monotonic clock counts.
 *
 * @param confirmed The time of day, if a caller's clock agrees with it.
 */
function ageOf(
  step: Step,
  kind: Rotated,
  since: number,
  confirmed: number | undefined,
): number {
  const { now } = step;
  if (!step.hasWallClock) return now - since;
  const beginnings = beginningsOf(step);
  let known = beginnings[kind];
  if (known?.since !== since) known = beginnings[kind] = { since, at: now, isComplete: false };
  if (!known.isComplete && confirmed !== undefined) {
    known.at = Math.min(known.at, now - (confirmed - since));
    known.isComplete = true;
  }
  return now - known.at;
}

/** The table has a new `since` for a generation of this age. */
function setAge(step: Step, kind: Rotated, since: number, ageMs: number): void {
  if (!step.hasWallClock) return;
  beginningsOf(step)[kind] = { since, at: step.now - ageMs, isComplete: true };
}
