// The request rate, errors and latency of the last minutes, for the plots of `ovid watch`. A box
// reports only totals since its start, so this keeps the differences between samples. They are kept
// on the server, so that they survive a reload of the page.

import type { StatusAnswer } from "../../admin/ask_status.ts";
import { boundsMs } from "../../box/telemetry/metrics/histogram.ts";
import type { BoxStatus } from "../../box/operator/status.ts";
import {
  averagedMs,
  plottedMs,
  type Traffic,
  type TrafficPoint,
} from "../../web/watch/protocol.ts";
import { mapValues } from "../../core/data/record.ts";

type Counts = Pick<NonNullable<BoxStatus["requests"]>[number], "agent" | "outcomes" | "latency">;

/** What a box had counted when it last answered. */
interface Reading {
  readonly at: number;
  readonly upMs: number;
  readonly requests: readonly Counts[];
}

/** The traffic between two samples. */
interface Interval {
  readonly endAt: number;
  readonly ms: number;
  /** The counts per second, for each agent on each box. */
  readonly rates: readonly Counts[];
}

export class TrafficHistory {
  readonly #readings = new Map<string, Reading>();
  #intervals: Interval[] = [];
  #uncounted: Traffic["uncounted"] = [];
  #sampledAt = 0;

  add(answers: readonly StatusAnswer[], now: number): void {
    const ms = Math.min(averagedMs, Math.max(1, now - this.#sampledAt));
    this.#sampledAt = now;
    this.#intervals = this.#intervals.filter(({ endAt }) => endAt > now - plottedMs - averagedMs);
    for (const [box, { at }] of this.#readings) {
      if (at < now - plottedMs) this.#readings.delete(box);
    }
    const uncounted: Traffic["uncounted"][number][] = [];
    const rates: Counts[][] = [];
    for (const answer of answers) {
      const { box } = answer;
      if ("fault" in answer) {
        uncounted.push({ box, reason: "is down" });
        continue;
      }
      const reading = { at: now, upMs: answer.status.upMs, requests: answer.status.requests };
      const before = this.#readings.get(box);
      if (before !== undefined) rates.push(ratesBetween(before, reading, ms));
      this.#readings.set(box, reading);
    }
    this.#uncounted = uncounted;
    if (rates.length > 0) this.#intervals.push({ endAt: now, ms, rates: rates.flat() });
  }

  /** The traffic of one agent, or of all. */
  read(agent: string | undefined, now: number): Traffic {
    const plotted = this.#intervals.filter(({ endAt }) => endAt >= now - plottedMs);
    const points = plotted.map(({ endAt: at }) => {
      const recent = this.#intervals.filter(({ endAt }) => endAt <= at && endAt > at - averagedMs);
      return { ageMs: Math.round(now - at), ...averageOf(recent, agent) };
    });
    const agents = new Set(this.#intervals.flatMap(({ rates }) => rates.map((each) => each.agent)));
    return { points, agents: [...agents].sort(), uncounted: this.#uncounted };
  }
}

function ratesBetween(before: Reading, after: Reading, intervalMs: number): Counts[] {
  const isRestarted = after.upMs <= before.upMs || after.upMs < after.at - before.at;
  // Prefer the box's uptime to our own clock: a sample ends only when the slowest box has answered.
  const seconds = (isRestarted ? Math.max(after.upMs, intervalMs) : after.upMs - before.upMs) /
    1000;
  return after.requests.map(({ agent, outcomes, latency }) => {
    const old = before.requests.find((each) => each.agent === agent);
    // An agent's counters also restart at 0 if it has left the box and returned.
    const hasFallen = old?.latency.some((count, at) => count > (latency[at] ?? 0)) ||
      Object.entries(old?.outcomes ?? {}).some(([name, count]) => count > (outcomes[name] ?? 0));
    const base = isRestarted || hasFallen ? undefined : old;
    const rate = (count: number, earlier = 0) => (count - earlier) / seconds;
    return {
      agent,
      outcomes: mapValues(outcomes, (count, name) => rate(count, base?.outcomes[name])),
      latency: latency.map((count, at) => rate(count, base?.latency[at])),
    };
  });
}

function averageOf(
  intervals: readonly Interval[],
  agent: string | undefined,
): Omit<TrafficPoint, "ageMs"> {
  const totalMs = sum(intervals.map(({ ms }) => ms));
  const isChosen = (counts: Counts) => agent === undefined || counts.agent === agent;
  const chosen = intervals.flatMap(({ ms, rates }) =>
    rates.filter(isChosen).map((counts) => ({ ms, counts }))
  );
  const average = (read: (counts: Counts) => number | undefined) =>
    sum(chosen.map(({ ms, counts }) => ms * (read(counts) ?? 0))) / totalMs;
  const outcome = (name: string) => average(({ outcomes }) => outcomes[name]);
  const buckets = [...boundsMs, Infinity].map((_, at) => average(({ latency }) => latency[at]));
  return {
    answered: average(({ outcomes }) => sum(Object.values(outcomes))),
    failed: outcome("error"),
    refused: outcome("overloaded") + outcome("unavailable"),
    medianMs: quantileOf(buckets, 0.5),
    p99Ms: quantileOf(buckets, 0.99),
  };
}

/**
 * Estimates a quantile by interpolating within its bucket, as Prometheus does. A duration above the
 * last bound counts as that bound.
 */
function quantileOf(buckets: readonly number[], quantile: number): number | undefined {
  let rank = quantile * sum(buckets);
  if (rank === 0) return undefined;
  for (const [at, upperMs] of boundsMs.entries()) {
    const count = buckets[at] ?? 0;
    const lowerMs = boundsMs[at - 1] ?? 0;
    if (rank <= count) return lowerMs + (upperMs - lowerMs) * rank / count;
    rank -= count;
  }
  return boundsMs.at(-1);
}

const sum = (numbers: readonly number[]): number =>
  numbers.reduce((total, each) => total + each, 0);
