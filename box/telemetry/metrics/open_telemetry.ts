// Gives the metrics of a box to OpenTelemetry. Each label is an attribute whose name begins with `ovid.`.

import type { Attributes, BatchObservableCallback, Meter } from "@opentelemetry/api";
import { receiptType } from "../../../core/contract/tags.ts";
import type { BoxId } from "../../../core/id.ts";
import { eventProtocol } from "../../../core/messages/events.ts";
import { failureType } from "../../../core/messages/failure.ts";
import { isInspection, resultType } from "../../../core/messages/inspection.ts";
import type { MetricsExporter } from "../telemetry.ts";
import { otherType } from "./agent_counts.ts";
import { catalog, type Labels, requestHistograms } from "./catalog.ts";
import { boundsMs, inSeconds } from "./histogram.ts";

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
      const observed = catalog.flatMap(({ kind, name, unit, description }) => {
        if (kind === "histogram") return [];
        const create = kind === "gauge" ? "createObservableGauge" : "createObservableCounter";
        return { name, instrument: meter[create](name, { unit, description }) };
      });
      const collect: BatchObservableCallback = (result) => {
        const samples = read();
        for (const { name, instrument } of observed) {
          for (const [labels, value] of samples.get(name) ?? []) {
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
