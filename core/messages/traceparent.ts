// The `traceparent` of W3C Trace Context, which names a span and its trace.

/** The fields of a `traceparent`, by their names in OpenTelemetry. */
export interface SpanIds {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
}

const pattern =
  /^(?!ff)([\da-f]{2})-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(-[^,]*)?$/;

/** The only flag that is passed on. */
const sampled = 1;

/**
 * Parses a `traceparent`; undefined if it is invalid, or joins several headers. Only a version
 * after 00 may have further fields.
 */
export function parseTraceparent(text: string | undefined): SpanIds | undefined {
  const [, version, traceId, spanId, flags = "", rest] = pattern.exec(text ?? "") ?? [];
  if (traceId === undefined || spanId === undefined || (version === "00" && rest)) return undefined;
  return { traceId, spanId, traceFlags: Number.parseInt(flags, 16) & sampled };
}

/** Formats a `traceparent`; undefined if the ids are invalid, as those of a disabled tracer are. */
export function formatTraceparent({ traceId, spanId, traceFlags }: SpanIds): string | undefined {
  const text = `00-${traceId}-${spanId}-0${traceFlags & sampled}`;
  return pattern.test(text) ? text : undefined;
}

export const isSameTrace = (one: string, other: string): boolean =>
  one.slice(3, 35) === other.slice(3, 35);
