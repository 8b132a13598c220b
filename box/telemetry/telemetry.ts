// The interface through which a box reports measurements. A box without telemetry has only those of metrics/.

import type { AgentDefinition } from "../../core/contract/definition.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { Host } from "../../core/host/host.ts";
import type { Mesh } from "../../transport/mesh/mesh.ts";
import type { Driver } from "../driver.ts";
import type { SpanMaker } from "../../core/messages/trace_context.ts";

/** The gauges of a running box, which can be read at any time. */
export interface BoxGauges {
  /** The agents, and how many inputs and messages wait for them. */
  readonly host: Pick<Host, "queued">;
  /** The commit path, and how many batches wait for the disk. */
  readonly driver: Pick<Driver, "held">;
  /** The links to other boxes, with what is queued on each. */
  readonly mesh: Pick<Mesh, "links">;
}

/** @internal */
export interface MetricsExporter {
  /** Declares the message types of these definitions, so that they are counted under their own names. */
  declare(definitions: Iterable<AgentDefinition>): void;
  countMessage(type: string): void;
  /** Makes the function that gets each duration of an agent's requests. */
  readonly forward: (kind: "duration" | "wait", agent: string) => (ms: number) => void;
  /** Calls `read` for the samples of all counters and gauges at each export, until the returned function is called. */
  observe(read: () => ReadonlyMap<string, readonly Sample[]>): () => void;
}

/** @internal */
export type Sample<T = number> = readonly [labels: { readonly [label: string]: string }, value: T];

/** Receives the measurements of one box. */
export interface BoxTelemetry {
  /** Takes all metrics of the box. @internal */
  readonly metrics?: MetricsExporter;
  /** Makes the spans that follow a request through the box. @internal */
  readonly spans?: SpanMaker;
  /** A sync of the journal has just ended, after `ms`. @internal */
  synced?(ms: number): void;
  /** The box has started: its gauges can be read until it ends. */
  started(gauges: BoxGauges): void;
  /** A message was delivered to an agent or a client. Returns the `trace` of what the agent sends in answer. */
  mail(envelope: Envelope): string | void;
  /** A step that began at `begunAt` has ended; both in milliseconds of `performance.now()`. */
  stepped(begunAt: number, endedAt: number): void;
}

/** When the certificates of a box and of its authority expire, in milliseconds since 1970. */
export interface CertificateExpiry {
  readonly box: number;
  readonly authority: number;
}
