// The eviction policy of the dedup table (../records/answer_table.ts): how long requests are kept,
// and which requests must be refused because their entries may have been evicted.
//
// The agent's wall clock may be wrong, now or in the past. So that clock affects eviction only when
// it is confirmed: when the timestamp of a caller's request roughly agrees with it.

import type { AnyMessage } from "../../contract/agent.ts";
import type { RequestTag } from "../../contract/tags.ts";
import { assert } from "../../error.ts";
import {
  type AnswerTable,
  findSession,
  isFinished,
  type Latest,
  sameSession,
  type Slot,
} from "../records/answer_table.ts";
import { type Step, volatilePart } from "../step.ts";

/**
 * The limits of the dedup table of one agent or shard. Sessions and idempotency keys each have two
 * generations, and the limits apply to each generation.
 */
export const requestLimits = {
  /** How long a generation takes new entries. An idempotency key is kept at least this long. */
  keepMs: 24 * 3_600_000,
  /**
   * The size at which a generation of sessions ends early. An answer counts 1, and a session 10.
   */
  weight: 200_000,
  /** How many unacknowledged answers a session keeps. For durable questions, see `workRules`. */
  answersOfSession: 100_000,
  /**
   * How many answers are kept for a sender that numbers its requests by `id`, and never
   * acknowledges.
   */
  answersById: 20_000,
  /**
   * How far a caller's clock may be ahead. Its timestamps later become the horizon, below which the
   * requests of all other callers are refused.
   */
  aheadMs: 3_600_000,
} as const;

/** The smallest jump of the wall clock for which a "redated" record is written. */
const jumpMsMin = 60_000;

/**
 * A horizon in the future is reset to this long before now, so that requests in transit are still
 * accepted.
 */
const transitMs = 10_000;

const rotated = ["keys", "sessions"] as const;

type Refusal = readonly [code: string, why: string];

export const tooOld: Refusal = [
  "tooOld",
  "the request is too old to tell whether it has taken effect",
];

/**
 * Returns the agent's wall-clock time if the caller's timestamp `at` roughly agrees; otherwise
 * undefined.
 */
function confirmedBy(at: number, wallNow: number): number | undefined {
  return Math.abs(at - wallNow) <= requestLimits.aheadMs ? wallNow : undefined;
}

/** Why a request that is not in the dedup table must be refused; undefined if it may run. */
export function refusalOf(
  step: Step,
  table: AnswerTable | undefined,
  slot: Slot,
  [number, at]: RequestTag,
  isNewKey: boolean,
): Refusal | undefined {
  const kind = slot[0];
  if (kind === "keys") return table && refusalOfKey(step, table, at, isNewKey);
  const session = table && findSession(table, slot);
  if (session !== undefined && isFinished(session, number)) return tooOld;
  if (kind === "peers") return undefined;
  const { wallNow } = step;
  if (isFuture(at, wallNow)) {
    // The agent's own clock may have jumped back. So refuse only if the timestamp is also ahead of
    // the generation's start plus its age on the monotonic clock.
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
  // Refuse a request so old that its key may be evicted. Whatever the clock shows now, all evicted
  // keys are a generation older than `since`.
  if (since !== null && at <= Math.min(wallNow, since + aheadMs) - keepMs) return tooOld;
  if (!isNew) {
    return ["keyReused", "the idempotency key was used for a different request"];
  }
}

function isFuture(at: number, wallNow: number): boolean {
  return at > wallNow + requestLimits.aheadMs;
}

/**
 * The table's timestamp bounds, with any that are far in the future reset to about now. Such a
 * bound comes from a clock that has since been set back, and as the horizon it would refuse every
 * new session. A duplicate that still has such a timestamp is refused for being ahead.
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
 * Corrects the table's stored times if the wall clock has jumped, so that they are right after a
 * restart and on other boxes. Returns the age of the recent generation, if there is one.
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
  // If the two clocks disagree, take the later time, so that the generation does not end early. The
  // first generation takes the earlier time, since its end evicts nothing.
  const since = confirmed ?? (ageMs === undefined ? Math.min(at, wallNow) : Math.max(at, wallNow));
  step.appendToLedger(["rotate", kind, since]);
  setAge(step, kind, since, 0);
}

/**
 * Evicts the generations that have expired, for `ovid compact`. Otherwise only a request triggers
 * eviction, so an idle agent would keep them for ever.
 *
 * @param at The wall-clock time on another machine, to confirm the agent's clock.
 */
export function expireAnswers(step: Step, at: number): void {
  const { keepMs } = requestLimits;
  const table = step.instance.ledger?.answers;
  const confirmed = confirmedBy(at, Math.floor(step.wallNow));
  if (table === undefined || confirmed === undefined) return;
  for (const kind of rotated) {
    const ageMs = redate(step, table, kind, confirmed) ?? 0;
    if (ageMs < keepMs) continue;
    // A generation takes entries for `keepMs`, and the next generation's age counts from then.
    // After twice `keepMs`, the recent generation's entries have expired too.
    const areBothOver = ageMs >= 2 * keepMs;
    const nextAgeMs = areBothOver ? 0 : ageMs - keepMs;
    const since = Math.ceil(confirmed - nextAgeMs);
    step.appendToLedger(["rotate", kind, since]);
    if (areBothOver) step.appendToLedger(["rotate", kind, since]);
    setAge(step, kind, since, nextAgeMs);
  }
}

/** Adds a request that has taken effect to the dedup table, after any eviction that is due. */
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
    const answers = findSession(table, slot)?.answers;
    assert(!answers?.get(number), "an answered request does not take effect again");
    const size = answers?.size ?? 0;
    if (size >= (tag ? answersOfSession : answersById)) step.appendToLedger(["trim", name, !!tag]);
  }
  const sentAt = tag?.[1];
  const acked = tag?.[2] ?? 0;
  const at = sentAt === undefined ? 0 : sentAt + 1;
  if (kind === "sessions" && name === table?.sessions.last) {
    const recentBound = table.sessions.latest[0];
    const stamp = at > recentBound ? at : 0;
    step.appendToLedger(["served", kind, sameSession, number, stamp, acked, answer]);
  } else step.appendToLedger(["served", kind, name, number, at, acked, answer]);
}

/** The parts of the dedup table that have generations. */
type Rotated = "keys" | "sessions";

/** The start of a recent generation on the monotonic clock, kept in volatile state. */
interface GenerationStart {
  /** The generation's wall-clock start, as stored in the dedup table. */
  readonly since: number;
  /** The generation began at this monotonic time, or earlier. */
  at: number;
  /**
   * Whether `at` accounts for the time before the agent started, which takes a confirmed wall
   * clock.
   */
  isComplete: boolean;
}

function startsOf(step: Step): { [K in Rotated]?: GenerationStart } {
  return volatilePart(step, "ovid.generations", () => ({}));
}

/**
 * A lower bound, in milliseconds, on the age of the generation that began at `since`. The wall
 * clock can jump, so it is used only for the time before the agent started. The monotonic clock
 * measures the rest.
 *
 * @param confirmed The wall-clock time, if a caller's clock agrees with it.
 */
function ageOf(
  step: Step,
  kind: Rotated,
  since: number,
  confirmed: number | undefined,
): number {
  const { now } = step;
  if (!step.hasWallClock) return now - since;
  const starts = startsOf(step);
  let known = starts[kind];
  if (known?.since !== since) known = starts[kind] = { since, at: now, isComplete: false };
  if (!known.isComplete && confirmed !== undefined) {
    known.at = Math.min(known.at, now - (confirmed - since));
    known.isComplete = true;
  }
  return now - known.at;
}

/** Remembers the recent generation's age, after a record has changed its `since`. */
function setAge(step: Step, kind: Rotated, since: number, ageMs: number): void {
  if (!step.hasWallClock) return;
  startsOf(step)[kind] = { since, at: step.now - ageMs, isComplete: true };
}
