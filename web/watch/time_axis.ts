// The horizontal axis of a timeline: the time since its earliest entry, with ticks at round
// durations.

export interface TimeAxis {
  /** The labelled ticks, evenly spaced from 0. */
  readonly ticks: readonly { readonly x: number; readonly label: string }[];
  /** The position of a timestamp, in percent of the width. */
  readonly xOf: (at: number) => number;
}

/** With more ticks than this, their labels would overlap. */
const ticksMax = 5;

/** A label stands to the right of its tick, so the last fifth of the axis has none. */
const tickXMax = 80;

/** The largest timestamp that a `Date` can hold. A user's `timeline` may return larger ones. */
const timeMax = 8.64e15;

const decimal = [1, 2, 5, 10, 20, 50, 100, 200, 500];
const units = [
  { name: "ms", ms: 1, counts: decimal },
  { name: "s", ms: 1000, counts: [1, 2, 5, 10, 15, 30] },
  { name: "min", ms: 60_000, counts: [1, 2, 5, 10, 15, 30] },
  { name: "h", ms: 3_600_000, counts: [1, 2, 3, 6, 12] },
  { name: "d", ms: 86_400_000, counts: decimal },
] as const;

const intervals = units.flatMap(({ name, ms, counts }) =>
  counts.map((count) => ({ name, count, ms: count * ms }))
);

/** An axis that spans all these timestamps. */
export function timeAxis(times: readonly number[]): TimeAxis {
  const bounded = (at: number): number => Math.max(-timeMax, Math.min(at, timeMax));
  const start = bounded(Math.min(...times));
  const spanMs = Math.max(1, bounded(Math.max(...times)) - start);
  const labelledMs = spanMs * tickXMax / 100;
  const interval = intervals.find(({ ms }) => ms * ticksMax > labelledMs);
  const ticks = [{ x: 0, label: "0" }];
  for (let at = 1; interval !== undefined && at * interval.ms <= labelledMs; at++) {
    const label = `${at * interval.count} ${interval.name}`;
    ticks.push({ x: 100 * at * interval.ms / spanMs, label });
  }
  return { ticks, xOf: (at) => 100 * (bounded(at) - start) / spanMs };
}
