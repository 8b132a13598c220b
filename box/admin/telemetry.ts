// OpenTelemetry of a box, through Deno's own support: traces and metrics are exported as OTEL_DENO=true and the other
// OTEL_ variables say. Without them the library is not loaded.

import type { Context, Histogram, Meter, Span, Tracer } from "@opentelemetry/api";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { BoxId } from "../../core/id.ts";
import type { Journal } from "../journal/journal.ts";
import { exporterTo } from "../metrics/open_telemetry.ts";
import type { BoxTelemetry } from "../telemetry.ts";

export interface Telemetry {
  readonly box: BoxTelemetry;
  /** Wraps a journal to measure its syncs. */
  journal(journal: Journal): Journal;
}

/** How many messages a step's span names; the others are only counted. */
const namedMailMax = 32;

/** The telemetry of a box; undefined if it is disabled. */
export async function openTelemetry(box: BoxId): Promise<Telemetry | undefined> {
  if (Deno.env.get("OTEL_DENO") !== "true") return undefined;
  return measure(box, await import("@opentelemetry/api"));
}

type Api = typeof import("@opentelemetry/api");

function measure(box: BoxId, api: Api): Telemetry {
  const meter = api.metrics.getMeter("ovid");
  const tracer = api.trace.getTracer("ovid");
  const here = { "ovid.box": box };
  const metrics = exporterTo(meter, box);
  const steps = durations(meter, "ovid.step", "How long a step of the box's agents took");
  const syncs = durations(meter, "ovid.journal.sync", "How long a commit of the journal took");
  const spans = new StepSpans(api, here, steps);
  return {
    box: {
      metrics,
      started() {},
      mail(envelope) {
        metrics.countMessage(envelope.message.type);
        return spans.mail(envelope);
      },
      stepped: (begunAt, endedAt) => spans.stepped(begunAt, endedAt),
    },
    journal: (journal) =>
      timed(journal, (begunAt, endedAt) => {
        syncs.record(endedAt - begunAt, here);
        const origin = originOfTime();
        tracer.startSpan("journal.sync", { startTime: origin + begunAt, attributes: here })
          .end(origin + endedAt);
      }),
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
  // By way of the text, since a division could give a bound with 17 digits.
  const seconds = histogram("duration", "s", boundsMs.map((ms) => Number(`${ms}e-3`)));
  const milliseconds = histogram("time", "ms", [0, ...boundsMs]);
  return {
    record(ms, attributes) {
      seconds.record(ms / 1000, attributes);
      milliseconds.record(ms, attributes);
    },
  };
}

/** A span for each step that handled mail, and one for each message, which follows from the one that it answers. */
class StepSpans {
  readonly #tracer: Tracer;
  readonly #api: Pick<Api, "ROOT_CONTEXT" | "trace">;
  readonly #here: { readonly "ovid.box": BoxId };
  readonly #times: Durations;
  #named: { readonly envelope: Envelope; readonly span: Span }[] = [];
  #handled = 0;

  constructor(api: Api, here: { readonly "ovid.box": BoxId }, times: Durations) {
    this.#tracer = api.trace.getTracer("ovid");
    this.#api = api;
    this.#here = here;
    this.#times = times;
  }

  /** Returns the `traceparent` of what follows from the message. */
  mail(envelope: Envelope): string | undefined {
    this.#handled++;
    if (this.#named.length >= namedMailMax) return envelope.trace;
    const { from, to, message, trace } = envelope;
    const attributes = { ...this.#here, "ovid.from": from, "ovid.to": to };
    const span = this.#tracer.startSpan(message.type, { attributes }, this.#contextOf(trace));
    this.#named.push({ envelope, span });
    const { traceId, spanId, traceFlags } = span.spanContext();
    return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
  }

  #contextOf(traceparent: string | undefined): Context {
    const { ROOT_CONTEXT, trace } = this.#api;
    const [, traceId, spanId, flags = ""] = traceparent?.split("-") ?? [];
    if (traceId === undefined || spanId === undefined) return ROOT_CONTEXT;
    const traceFlags = Number.parseInt(flags, 16);
    return trace.setSpanContext(ROOT_CONTEXT, { traceId, spanId, traceFlags, isRemote: true });
  }

  stepped(begunAt: number, endedAt: number): void {
    this.#times.record(endedAt - begunAt, this.#here);
    if (this.#handled === 0) return;
    const attributes = { ...this.#here, "ovid.messages": this.#handled };
    const origin = originOfTime();
    const startTime = origin + begunAt;
    const step = this.#tracer.startSpan("step", { startTime, attributes });
    for (const { envelope: { from, to, message }, span } of this.#named) {
      step.addEvent(message.type, { "ovid.from": from, "ovid.to": to }, startTime);
      span.end();
    }
    step.end(origin + endedAt);
    this.#named = [];
    this.#handled = 0;
  }
}

function timed(journal: Journal, synced: (begunAt: number, endedAt: number) => void): Journal {
  return {
    stores: journal.stores,
    append: (records) => journal.append(records),
    read: (agent) => journal.read(agent),
    compact: (snapshot) => journal.compact(snapshot),
    close: () => journal.close(),
    get bytesSinceSnapshot() {
      return journal.bytesSinceSnapshot;
    },
    get snapshotBytes() {
      return journal.snapshotBytes;
    },
    get stats() {
      return journal.stats;
    },
    async commit() {
      const begunAt = performance.now();
      await journal.commit();
      synced(begunAt, performance.now());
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
