// Infers a `queueMs` for an agent from the callers that hang up, if the gateway's attrs set none.
//
// Once the wait in a queue exceeds its callers' timeout, nearly every answer comes too late.
// Refusing calls early cures that, but would fail an import that is willing to wait. So a limit
// needs lasting evidence. It also expires, because under a limit no caller waits long enough to
// reveal its timeout.

/** Hang-ups must outnumber answers in several windows in a row. A killed client fills only one. */
const evidence = { windowMs: 250, windowsMin: 3, hangUpsMin: 16 } as const;

/** A limit ends after `quietMs` without a refusal, and after `lifeMs` in any case. */
const quietMs = 3000;
const lifeMs = 60_000;

/** The share of the callers' timeout that calls may spend in the queue: 750 ms of 2 s. */
const queueShare = 3 / 8;

/** How the queued calls to one agent have ended, since the gateway last had no call open to it. */
export interface HangUpStats {
  /** The current window, and by how many its hang-ups outnumber its answers. */
  window: { readonly endsAt: number; excess: number };
  /**
   * The latest consecutive windows with more hang-ups than answers, and how long those callers
   * waited in total.
   */
  streak: { windows: number; hangUps: number; waitedMs: number };
  limit: { readonly queueMs: number; readonly since: number; refusedAt: number } | undefined;
}

const newStreak = (): HangUpStats["streak"] => ({ windows: 0, hangUps: 0, waitedMs: 0 });

export function newHangUpStats(): HangUpStats {
  return { window: { endsAt: 0, excess: 0 }, streak: newStreak(), limit: undefined };
}

export function countAnswer(stats: HangUpStats, now: number): void {
  advanceWindow(stats, now);
  stats.window.excess--;
}

export function countHangUp(
  stats: HangUpStats,
  now: number,
  { openedAt }: { openedAt: number },
): void {
  advanceWindow(stats, now);
  stats.window.excess++;
  stats.streak.hangUps++;
  stats.streak.waitedMs += now - openedAt;
}

export function countRefusal({ limit }: HangUpStats, now: number): void {
  if (limit !== undefined && now < limit.refusedAt + quietMs) limit.refusedAt = now;
}

/** The longest wait that the callers are taken to accept; undefined while they seem patient. */
export function inferredQueueMs({ limit }: HangUpStats, now: number): number | undefined {
  const holds = limit && now < Math.min(limit.refusedAt + quietMs, limit.since + lifeMs);
  return holds ? limit.queueMs : undefined;
}

function advanceWindow(stats: HangUpStats, now: number): void {
  const { window, streak } = stats;
  if (now < window.endsAt) return;
  stats.window = { endsAt: now + evidence.windowMs, excess: 0 };
  if (window.excess > 0) {
    if (++streak.windows < evidence.windowsMin || streak.hangUps < evidence.hangUpsMin) return;
    const queueMs = Math.ceil(queueShare * streak.waitedMs / streak.hangUps);
    stats.limit = { queueMs, since: now, refusedAt: now };
  }
  stats.streak = newStreak();
}
