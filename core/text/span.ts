// Spans of time in words.

const units = [["days", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1000]] as const;

/** A span of time, roughly: `15.0 min`. */
export function formatSpan(ms: number): string {
  const [unit, size] = units.find(([, size]) => ms >= 2 * size) ?? ["ms", 1];
  return `${(ms / size).toFixed(1)} ${unit}`;
}

/** How wrong a clock is: `3.0 h behind`. */
export function formatOffset(aheadMs: number): string {
  return `${formatSpan(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead" : "behind"}`;
}
