// Writes the metrics of a box in the text format of Prometheus, version 0.0.4.

import { catalog, type Labels, type Metric, type MetricSources } from "./catalog.ts";
import { boundsMs, type Histogram, inSeconds } from "./histogram.ts";

/** The name of a metric, by OpenTelemetry's rules for Prometheus. */
export function prometheusName({ name, unit, kind }: Metric): string {
  const suffix = unit === "s" ? "_seconds" : unit === "By" ? "_bytes" : "";
  return name.replaceAll(".", "_") + suffix + (kind === "counter" ? "_total" : "");
}

export function formatMetrics(reading: MetricSources): string {
  const { box } = reading.status;
  return catalog.flatMap((metric) => {
    const name = prometheusName(metric);
    const lines = metric.kind === "histogram"
      ? metric.read(reading).flatMap(([labels, each]) =>
        bucketLines(name, { box, ...labels }, each)
      )
      : metric.read(reading).map(([labels, value]) => line(name, { box, ...labels }, value));
    if (lines.length === 0) return [];
    return [`# HELP ${name} ${metric.description}\n`, `# TYPE ${name} ${metric.kind}\n`, ...lines];
  }).join("");
}

function bucketLines(name: string, labels: Labels, { counts, sumMs }: Histogram): string[] {
  let total = 0;
  const buckets = counts.map((count, bucket) => {
    const boundMs = boundsMs[bucket];
    const le = boundMs === undefined ? "+Inf" : `${inSeconds(boundMs)}`;
    return line(`${name}_bucket`, { ...labels, le }, total += count);
  });
  return [
    ...buckets,
    line(`${name}_sum`, labels, sumMs / 1000),
    line(`${name}_count`, labels, total),
  ];
}

function line(name: string, labels: Labels, value: number): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
  return `${name}{${pairs.join()}} ${value}\n`;
}

const escaped = (text: string): string => text.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n");
