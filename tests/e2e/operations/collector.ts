// A small collector of OpenTelemetry, for tests of real boxes.

interface Attribute {
  readonly key: string;
  readonly value: { readonly stringValue?: string };
}

export interface Point {
  readonly attributes?: readonly Attribute[];
  readonly asInt?: string | number;
  readonly asDouble?: number;
  readonly count?: string | number;
  readonly sum?: number;
  readonly explicitBounds?: readonly number[];
}

interface Metric {
  readonly name: string;
  readonly unit?: string;
  readonly gauge?: { readonly dataPoints: readonly Point[] };
  readonly sum?: { readonly dataPoints: readonly Point[] };
  readonly histogram?: { readonly dataPoints: readonly Point[] };
}

export interface Span extends Pick<Point, "attributes"> {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly events?: readonly { readonly name: string }[];
}

/** Receives what exporters send. */
export class Collector implements AsyncDisposable {
  readonly metrics: Metric[] = [];
  readonly spans: Span[] = [];
  /** The spans by the ids of their traces. */
  readonly traces = new Map<string, Span[]>();
  /** The senders of spans: service and instance. */
  readonly senders = new Set<string>();
  /** The service and instance of each sender, of spans or of anything else. */
  readonly named = new Set<string>();
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    async (request) => {
      // A box that is killed leaves its request unfinished.
      const body = await request.json().catch(() => ({}));
      for (const { resource } of Object.values<{ resource: Point }[]>(body).flat()) {
        this.named.add(nameOf(resource));
      }
      for (const { scopeMetrics = [] } of body.resourceMetrics ?? []) {
        for (const { metrics = [] } of scopeMetrics) this.metrics.push(...metrics);
      }
      for (const { scopeSpans = [], resource } of body.resourceSpans ?? []) {
        this.senders.add(nameOf(resource));
        for (const { spans = [] } of scopeSpans) {
          this.spans.push(...spans);
          for (const span of spans) this.traces.getOrInsert(span.traceId, []).push(span);
        }
      }
      return Response.json({});
    },
  );

  get endpoint(): string {
    return `http://127.0.0.1:${this.#server.addr.port}`;
  }

  /** All points of a metric, including those of later exports. */
  points(name: string): Point[] {
    return this.metrics.filter((metric) => metric.name === name).flatMap((
      metric,
    ) => [...(metric.gauge ?? metric.sum ?? metric.histogram)?.dataPoints ?? []]);
  }

  /** The boxes that have sent points of a metric. */
  boxes(name: string): Set<string | undefined> {
    return new Set(this.points(name).map((point) => attribute(point, "ovid.box")));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
  }
}

export function attribute(point: Pick<Point, "attributes">, key: string): string | undefined {
  return point.attributes?.find((each) => each.key === key)?.value.stringValue;
}

function nameOf(resource: Pick<Point, "attributes">): string {
  return ["service.name", "service.instance.id"].map((key) => attribute(resource, key)).join(" ");
}

/** The environment of a process that exports to `endpoint`, with metrics every `everyMs`. */
export function exportingTo(endpoint: string, everyMs: number): Record<string, string> {
  return {
    OTEL_DENO: "true",
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
    OTEL_EXPORTER_OTLP_ENDPOINT: endpoint,
    OTEL_METRIC_EXPORT_INTERVAL: String(everyMs),
    OTEL_DENO_CONSOLE: "ignore",
  };
}
