// The spans of a box: for HTTP requests, messages and steps. They have no bodies or paths, which may be private,
// and keys only if the user allows that.

import type { Span } from "@opentelemetry/api";
import type { DeviceEvents } from "../../../core/contract/devices.ts";
import { receiptType } from "../../../core/contract/tags.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import type { Envelope } from "../../../core/messages/envelope.ts";
import type { SpanMaker } from "../../../core/messages/trace_context.ts";
import { formatTraceparent } from "../../../core/messages/traceparent.ts";
import { RecentMap } from "../../recent_map.ts";
import { errorStatus, keyAttribute, serverKind, startSpan } from "./runtime.ts";

/** How many messages a step's span names. Later ones get a span only if they belong to a trace. */
const namedMailMax = 32;

/** How many spans of HTTP requests may be open. An agent that fails never answers its requests. */
const exchangesMax = 50_000;

/** These messages only carry or acknowledge one that has a span. They pass their trace on, and get none. */
const carrierTypes = new Set(["ovid.mail", "ovid.hand", receiptType]);

export class BoxSpans implements SpanMaker {
  /** The traces of pending work. Work that ends on another box is never deleted here. */
  readonly kept: RecentMap<string, string> = new RecentMap(100_000);
  readonly #here: { readonly "ovid.box": BoxId };
  readonly #exchanges = new Map<string, Span>();
  /** The spans of the messages of this step. */
  #open: { readonly envelope: Envelope; readonly span: Span }[] = [];
  #handled = 0;

  constructor(box: BoxId) {
    this.#here = { "ovid.box": box };
  }

  mail(envelope: Envelope): string | undefined {
    const { from, to, message, trace } = envelope;
    if (++this.#handled > namedMailMax && trace === undefined) return undefined;
    if (carrierTypes.has(message.type)) return trace;
    const attributes = { ...this.#here, "ovid.from": from, "ovid.to": to };
    const span = startSpan(message.type, { attributes }, trace);
    this.#open.push({ envelope, span });
    return formatTraceparent(span.spanContext());
  }

  nameEntity(trace: string | undefined, key: string): void {
    const attribute = keyAttribute(key);
    const span = this.#open.at(-1)?.span;
    if (attribute === undefined || span === undefined) return;
    // The handler of a timer or a result has no span, and the latest one is another handler's.
    if (formatTraceparent(span.spanContext()) === trace) span.setAttributes(attribute);
  }

  root(agent: AgentId, name: string): string | undefined {
    const span = startSpan(name, { attributes: { ...this.#here, "ovid.agent": agent } });
    const trace = formatTraceparent(span.spanContext());
    span.end();
    return trace;
  }

  httpEvent(agent: AgentId, event: DeviceEvents["http"]): string | undefined {
    if (event.type === "closed") this.#endExchange(`${agent} ${event.id}`);
    if (event.type !== "request") return undefined;
    const { id, method, headers } = event;
    const attributes = { ...this.#here, "ovid.agent": agent, "http.request.method": method };
    const span = startSpan(method, { kind: serverKind, attributes }, headers["traceparent"]);
    if (this.#exchanges.set(`${agent} ${id}`, span).size > exchangesMax) {
      const [oldest = ""] = this.#exchanges.keys();
      this.#endExchange(oldest);
    }
    return formatTraceparent(span.spanContext());
  }

  /** Ends the span of an HTTP request when its answer, or its stream, begins. */
  httpOutput(agent: AgentId, output: Json): void {
    const { id, status } = fieldsOf(output);
    this.#endExchange(`${agent} ${id}`, status);
  }

  #endExchange(key: string, status?: unknown): void {
    const span = this.#exchanges.get(key);
    if (span === undefined) return;
    this.#exchanges.delete(key);
    if (typeof status === "number") {
      span.setAttribute("http.response.status_code", status);
      if (status >= 500) span.setStatus({ code: errorStatus });
    }
    span.end();
  }

  /** Makes the spans of a step that has ended. Both times are in milliseconds since 1970. */
  stepped(startTime: number, endTime: number): void {
    if (this.#handled === 0) return;
    const attributes = { ...this.#here, "ovid.messages": this.#handled };
    const step = startSpan("step", { startTime, attributes });
    for (const { envelope: { from, to, message } } of this.#open.slice(0, namedMailMax)) {
      step.addEvent(message.type, { "ovid.from": from, "ovid.to": to }, startTime);
    }
    for (const { span } of this.#open) span.end();
    step.end(endTime);
    this.#open = [];
    this.#handled = 0;
  }
}
