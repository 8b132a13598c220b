// The model: what the manual promises of holds, rates, backoffs and queues, as rules about a history.
// Where a command was still on its way, a rule allows both what held before it and what holds after.

import { shardOf } from "../../core/grid/shard.ts";
import { skewUsMax } from "../../sim/world/clock.ts";
import type { Limits } from "./draw.ts";
import { type Attempt, type History, type Job, overlap, type Span } from "./history.ts";

/** How far the clocks of two boxes may differ. A stored time is read by another box's clock. */
const skewMs = 2 * skewUsMax / 1000;

/** Whether the start of an attempt breaks a promise. */
type AttemptRule = (attempt: Attempt, history: History, limits: Limits) => boolean;

const attemptRules = {
  "an attempt under its own hold": ({ job, startedAt }, history) => history.isHeld(job, startedAt),

  "an attempt under the hold of its activity": ({ startedAt }, history) =>
    history.isHeld("all", startedAt),

  "an attempt after its cancel": ({ job, startedAt }, history) =>
    history.commandsOn(job).some(({ action, to }) => action === "cancel" && to <= startedAt),

  "an attempt above the rate"(attempt, history, { perSecond }) {
    const second = { from: attempt.startedAt - 1000, to: attempt.startedAt };
    const starts = history.attempts.slice(0, history.attempts.indexOf(attempt) + 1)
      .filter(({ job, startedAt }) =>
        startedAt > second.from && shareShard(job, attempt.job, second, history)
      ).slice(-perSecond - 1);
    const [first] = starts;
    if (first === undefined || starts.length <= perSecond) return false;
    const hasMoved = starts.some(({ box }) => box !== attempt.box);
    return attempt.startedAt - first.startedAt < 1000 - (hasMoved ? skewMs : 0);
  },

  "an attempt above the concurrency": ({ job, startedAt: to, alongside }, history, limits) =>
    alongside.filter((other) => shareShard(other.job, job, { from: other.startedAt, to }, history))
      .length >= limits.concurrency,

  "a backoff cut short"(attempt, history, { retryMs, retryMsMax }) {
    const { job, number, startedAt } = attempt;
    const failed = previousOf(attempt, history);
    // Under the same number, the failure was lost with its box, and has begun no backoff.
    if (failed?.end?.outcome !== "fails" || failed.number === number) return false;
    const wait = { from: failed.end.at, to: startedAt };
    // A retry also ends a running attempt, whose failure then begins no backoff.
    if (isRetriedIn({ from: failed.startedAt, to: startedAt }, job, history)) return false;
    const backoffMs = Math.min(retryMs * 2 ** (failed.number - 1), retryMsMax);
    const waitMs = Math.max(backoffMs, failed.end.retryAfterMs);
    return wait.to - wait.from < waitMs - (failed.box === attempt.box ? 0 : skewMs);
  },

  "a failure counted that was none"(attempt, history) {
    const earlier = earlierOf(attempt, history);
    // A retry ends a running attempt, even one whose code has yet to begin.
    const from = earlier.find(({ number }) => number === attempt.number - 1)?.startedAt ?? 0;
    const isRetried = isRetriedIn({ from, to: attempt.startedAt }, attempt.job, history);
    return attempt.number > 1 && !isRetried &&
      !earlier.some(({ number, end }) => number === attempt.number - 1 && end?.outcome === "fails");
  },

  "a queue out of order"(attempt, history, { queueConcurrency }) {
    const ahead = aheadOf(attempt, history);
    // In a wider queue, a job that is held, or whose start was lost with its box, may be passed.
    const isPassed = (job: Job) =>
      history.commandsOn(job).length === 0 &&
      history.attemptsOf(job).every(({ startedAt }) => startedAt > attempt.startedAt) &&
      ![...history.faults, ...history.changes].some(({ from }) => from <= attempt.startedAt);
    return ahead.length >= queueConcurrency || ahead.some(isPassed);
  },

  "a queue above its limit"({ job, startedAt: to }, history, { queueConcurrency }) {
    // A change of the layout sorts the queues again, so a job may lose the place that it had.
    const underWay = history.attempts.filter(({ job: other, startedAt: from }) =>
      other !== job && other.tenant === job.tenant && from <= to && history.isOpen(other, to) &&
      history.layoutsIn({ from, to }).length === 1 && shareShard(other, job, { from, to }, history)
    );
    return new Set(underWay.map(({ job }) => job)).size >= queueConcurrency;
  },
} satisfies Record<string, AttemptRule>;

/** Whether the end of a job breaks a promise. By then, the operator has released every hold. */
type JobRule = (job: Job, history: History) => boolean;

const jobRules = {
  "work without a result": ({ results }) => results.length === 0,

  "a result twice": ({ results }) => results.length > 1,

  "a success without an attempt that succeeded": (job, history) =>
    job.results.includes("ok") &&
    !history.attemptsOf(job).some(({ end }) => end?.outcome === "succeeds"),

  "work given up": (job, history) =>
    job.results.some((result) =>
      result === "cancelled"
        ? !history.commandsOn(job).some(({ action }) => action === "cancel")
        : result !== "ok"
    ),
} satisfies Record<string, JobRule>;

export type Harm = keyof typeof attemptRules | keyof typeof jobRules;

/** Each kind of harm in a history, with its first example. */
export function judge(history: History, limits: Limits): Map<string, string> {
  const harms = new Map<string, string>();
  for (const [harm, breaks] of Object.entries<AttemptRule>(attemptRules)) {
    const found = history.attempts.find((attempt) => breaks(attempt, history, limits));
    if (found) harms.set(harm, `job ${found.job.number}, at ${found.startedAt.toFixed(1)} ms`);
  }
  for (const [harm, breaks] of Object.entries<JobRule>(jobRules)) {
    const found = history.jobs.find((job) => breaks(job, history));
    if (found) harms.set(harm, `job ${found.number}, with the results [${found.results}]`);
  }
  return harms;
}

/** Whether two jobs were in one shard throughout a span. */
function shareShard(a: Job, b: Job, span: Span, history: History): boolean {
  return history.layoutsIn(span).every((layout) =>
    typeof layout !== "number" || shardOf(a.key, layout) === shardOf(b.key, layout)
  );
}

const isRetriedIn = (span: Span, job: Job, history: History): boolean =>
  history.commandsOn(job).some((each) => each.action === "retry" && overlap(each, span));

function earlierOf(attempt: Attempt, history: History): Attempt[] {
  const all = history.attemptsOf(attempt.job);
  return all.slice(0, all.indexOf(attempt));
}

const previousOf = (attempt: Attempt, history: History): Attempt | undefined =>
  earlierOf(attempt, history).at(-1);

/** The open jobs before an attempt's in its queue. A change keeps only the order of each entity. */
function aheadOf({ job, startedAt: to }: Attempt, history: History): Job[] {
  return history.jobs.filter((other) => {
    if (other.number >= job.number || other.tenant !== job.tenant) return false;
    const span = { from: other.from, to };
    const isOrdered = other.key === job.key ||
      (history.layoutsIn(span).length === 1 && shareShard(other, job, span, history));
    return isOrdered && history.isOpen(other, to);
  });
}
