// Reads OpenTelemetry's active span without importing its library. Deno and the SDK for Node both register themselves
// under the global symbol that all copies of that library share.

import { formatTraceparent, type SpanIds } from "../core/messages/traceparent.ts";

export const apiKey: symbol = Symbol.for("opentelemetry.js.api.1");

/** The key under which an OpenTelemetry context stores its span. */
export const spanKey: symbol = Symbol.for("OpenTelemetry Context Key SPAN");

interface Registered {
  readonly context?: {
    active(): { getValue(key: symbol): { spanContext(): SpanIds } | undefined };
  };
}

/** The `traceparent` of the active span, if there is one. */
export function activeTraceparent(): string | undefined {
  const registered: Registered | undefined = Reflect.get(globalThis, apiKey);
  const span = registered?.context?.active().getValue(spanKey);
  return span && formatTraceparent(span.spanContext());
}
