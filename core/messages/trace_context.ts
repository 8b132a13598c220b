// Says which trace the running handler belongs to. Code that holds a message and sends it in a later handler saves the
// trace with it, and enters it again. Traces are never stored, so records are the same with and without telemetry.

import type { DeviceEvents } from "../contract/devices.ts";
import type { Json } from "../data/data.ts";
import type { AgentId } from "../id.ts";
import type { Envelope } from "./envelope.ts";
import { isStartTrace } from "./start_trace.ts";
import { isSameTrace } from "./traceparent.ts";

/**
 * Makes the spans of a box. Each string is a `traceparent`.
 *
 * @internal
 */
export interface SpanMaker {
  /** The traces of activities, durable questions and runs, for all hosts of the box. It may forget old ones. */
  readonly kept: {
    get(key: string): string | undefined;
    set(key: string, trace: string): void;
    delete(key: string): void;
  };
  /** Begins the span of a delivered message. */
  mail(envelope: Envelope): string | undefined;
  /** Adds an entity's key to the span of the message that is being handled, if `trace` is that span. */
  nameEntity(trace: string | undefined, key: string): void;
  /** Begins a new trace. */
  root(agent: AgentId, name: string): string | undefined;
  /** Begins the span of an HTTP request, or ends it if its client has gone. */
  httpEvent(agent: AgentId, event: DeviceEvents["http"]): string | undefined;
  httpOutput(agent: AgentId, output: Json): void;
}

/**
 * The trace context of one host. Without telemetry, it keeps only the traces of start_trace.ts.
 *
 * @internal
 */
export class TraceContext {
  /** What the mail of the running handler gets as its `trace`. */
  current: string | undefined;
  readonly spans: SpanMaker | undefined;
  /** The keys of the work that the running handler has ended. */
  readonly #ended: string[] = [];

  constructor(spans: SpanMaker | undefined) {
    this.spans = spans;
  }

  /** The trace to save with a message that is sent later. */
  get toSave(): string | undefined {
    const { current } = this;
    return current && (this.spans !== undefined || isStartTrace(current) ? current : undefined);
  }

  /** Switches to a trace, or to none. Returns the previous one. */
  enter(trace: string | undefined): string | undefined {
    const previous = this.current;
    if (trace === previous) return previous;
    if (this.spans !== undefined || isStartTrace(trace) || isStartTrace(previous)) {
      this.current = trace;
    }
    return previous;
  }

  /** Switches to a trace, unless the handler has a span in it already. */
  resume(trace: string | undefined): void {
    if (!trace || !this.current || !isSameTrace(trace, this.current)) this.enter(trace);
  }

  /** Remembers the current trace for work that begins. */
  beginWork(agent: AgentId, id: string): void {
    if (this.current !== undefined) this.spans?.kept.set(keyOf(agent, id), this.current);
  }

  /** The trace of some work. If it has none, as after a restart, one begins with a span of this name. */
  ofWork(agent: AgentId, id: string, name: string): string | undefined {
    if (this.spans === undefined) return undefined;
    const key = keyOf(agent, id);
    const trace = this.spans.kept.get(key) ?? this.spans.root(agent, name);
    if (trace !== undefined) this.spans.kept.set(key, trace);
    return trace;
  }

  /** Forgets the trace of some work, unless the running handler throws. */
  endWork(agent: AgentId, id: string): void {
    if (this.spans !== undefined) this.#ended.push(keyOf(agent, id));
  }

  /** The running handler has returned. */
  commit(): void {
    if (this.spans === undefined) return;
    for (const key of this.#ended.splice(0)) this.spans.kept.delete(key);
  }

  /** The running handler has thrown. */
  rollBack(): void {
    this.#ended.length = 0;
  }
}

const keyOf = (agent: AgentId, id: string): string => `${agent} ${id}`;
