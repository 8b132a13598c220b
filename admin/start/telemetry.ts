// OpenTelemetry of a box, through Deno's own support: traces and metrics are exported as OTEL_DENO=true and the other
// OTEL_ variables say. Without them the library is not loaded.

import type { Histogram, Meter } from "@opentelemetry/api";
import type { BoxId } from "../../core/id.ts";
import { exporterTo } from "../../box/telemetry/metrics/open_telemetry.ts";
import type { BoxTelemetry } from "../../box/telemetry/telemetry.ts";
import { BoxSpans } from "../../box/telemetry/spans/box_spans.ts";
import { hasTelemetry, startSpan } from "../../box/telemetry/spans/runtime.ts";
import { inSeconds } from "../../box/telemetry/metrics/histogram.ts";

/** The telemetry of a box; undefined if it is disabled. */
export async function openTelemetry(box: BoxId): Promise<BoxTelemetry | undefined> {
  if (!hasTelemetry()) return undefined;
  const api = await import("@opentelemetry/api");
  const meter = api.metrics.getMeter("ovid");
  const here = { "ovid.box": box };
  const metrics = exporterTo(meter, box);
  const steps = durations(meter, "ovid.step", "How long a step of the box's agents took");
  const syncs = durations(meter, "ovid.journal.sync", "How long a commit of the journal took");
  const spans = new BoxSpans(box);
  return {
    metrics,
    spans,
    started() {},
    mail(envelope) {
      metrics.countMessage(envelope.message.type);
      return spans.mail(envelope);
    },
    stepped(begunAt, endedAt) {
      steps.record(endedAt - begunAt, here);
      const origin = originOfTime();
      spans.stepped(origin + begunAt, origin + endedAt);
    },
    synced(ms) {
      syncs.record(ms, here);
      const endTime = originOfTime() + performance.now();
      startSpan("journal.sync", { startTime: endTime - ms, attributes: here }).end(endTime);
    },
  };
}

/** The bounds of the buckets: a step may take 10 µs, and a sync on a busy disk several seconds. */
const boundsMs = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5].concat(
  // OpenTelemetry's default bounds, which users' queries may name.
  [5, 10, 25, 50, 75, 100, 250, 500, 750, 1000, 2500, 5000, 7500, 10_000],
);

/** Takes durations in milliseconds. */
type Durations = Pick<Histogram, "record">;

/** Two histograms: `NAME.duration` in seconds, by OpenTelemetry's conventions, and `NAME.time` in milliseconds. */
function durations(meter: Meter, name: string, description: string): Durations {
  const histogram = (suffix: string, unit: string, explicitBucketBoundaries: number[]) =>
    meter.createHistogram(`${name}.${suffix}`, {
      unit,
      description,
      advice: { explicitBucketBoundaries },
    });
  const seconds = histogram("duration", "s", boundsMs.map(inSeconds));
  const milliseconds = histogram("time", "ms", [0, ...boundsMs]);
  return {
    record(ms, attributes) {
      seconds.record(ms / 1000, attributes);
      milliseconds.record(ms, attributes);
    },
  };
}

/** How far the two clocks may drift apart before the offset is measured again, in milliseconds. */
const driftMsMax = 2;

/**
 * Measures the time of day at which the monotonic clock was 0. It changes only when the system clock is set, so spans keep
 * their order.
 *
 * @param now The monotonic clock: `performance.now`.
 * @param date The time of day: `Date.now`.
 */
export function originClock(now: () => number, date: () => number): () => number {
  let originMs = -Infinity;
  return () => {
    const measuredMs = date() - now();
    if (Math.abs(measuredMs - originMs) > driftMsMax) originMs = measuredMs;
    return originMs;
  };
}

const originOfTime = originClock(() => performance.now(), () => Date.now());
