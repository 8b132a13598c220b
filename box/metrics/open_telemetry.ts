// Gives the metrics of a box to OpenTelemetry. Each label is an attribute whose name begins with `ovid.`.

import type { Attributes, BatchObservableCallback, Meter } from "@opentelemetry/api";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import { receiptType } from "../../core/contract/tags.ts";
import type { BoxId } from "../../core/id.ts";
import { eventProtocol } from "../../core/messages/events.ts";
import { failureType } from "../../core/messages/failure.ts";
import { isInspection, resultType } from "../../core/messages/inspection.ts";
import { type Forward, otherType } from "./agent_counts.ts";
import { catalog, type Labels, type Reading, requestHistograms } from "./catalog.ts";
import { boundsMs, inSeconds } from "./histogram.ts";

/** Takes the metrics of one box. @internal */
export interface MetricsExporter {
  readonly forward: Forward;
  /** Messages of the types in these definitions keep their names. */
  declare(definitions: Iterable<AgentDefinition>): void;
  countMessage(type: string): void;
  /** Calls `read` at each export, until the result is called. */
  observe(read: () => Reading): () => void;
}

export function exporterTo(meter: Meter, box: BoxId): MetricsExporter {
  const attributesOf = (labels: Labels): Attributes =>
    Object.fromEntries(
      Object.entries({ box, ...labels }).map(([name, text]) => [`ovid.${name}`, text]),
    );
  const messages = meter.createCounter("ovid.messages", {
    unit: "{message}",
    description: "Messages that reached an agent or a client, by type",
  });
  const declared = new Set([failureType, receiptType, resultType, ...Object.keys(eventProtocol)]);
  return {
    declare(definitions) {
      for (const { protocol } of definitions) for (const type in protocol) declared.add(type);
    },
    countMessage(type) {
      const label = declared.has(type) || isInspection(type) ? type : otherType;
      messages.add(1, { "ovid.box": box, "ovid.type": label });
    },
    forward(kind, agent) {
      const { name, unit, description } = requestHistograms[kind];
      const advice = { explicitBucketBoundaries: boundsMs.map(inSeconds) };
      const histogram = meter.createHistogram(name, { unit, description, advice });
      const attributes = attributesOf({ agent });
      return (ms) => histogram.record(ms / 1000, attributes);
    },
    observe(read) {
      const observed = catalog.flatMap((metric) => {
        if (metric.kind === "histogram") return [];
        const { kind, name, unit, description } = metric;
        const create = kind === "gauge" ? "createObservableGauge" : "createObservableCounter";
        return { metric, instrument: meter[create](name, { unit, description }) };
      });
      const collect: BatchObservableCallback = (result) => {
        const reading = read();
        for (const { metric, instrument } of observed) {
          for (const [labels, value] of metric.read(reading)) {
            result.observe(instrument, value, attributesOf(labels));
          }
        }
      };
      const instruments = observed.map(({ instrument }) => instrument);
      meter.addBatchObservableCallback(collect, instruments);
      return () => meter.removeBatchObservableCallback(collect, instruments);
    },
  };
}
