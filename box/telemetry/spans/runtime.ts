// Starts spans through Deno's own tracer. It needs no import, so an activity process loads nothing for it.

import type { ContextManager, Span, SpanOptions, Tracer, TracerProvider } from "@opentelemetry/api";
import { unlessThrown } from "../../../core/error.ts";
import { parseTraceparent } from "../../../core/messages/traceparent.ts";
import { apiKey, spanKey } from "../../../transport/active_span.ts";

/** The values of OpenTelemetry's `SpanKind.SERVER` and `SpanStatusCode.ERROR`. */
export const serverKind = 1;
export const errorStatus = 2;

const runtime = (): { tracerProvider: TracerProvider; contextManager: ContextManager } =>
  Deno.telemetry;

/**
 * Whether Deno has started with telemetry. The runtime is asked, since several variables enable it, and any may have been
 * set later. Another SDK registers under the same key, but then Deno refuses to start a span.
 */
export const hasTelemetry = (): boolean =>
  apiKey in globalThis && unlessThrown(() => startSpan("", {})) !== undefined;

let tracer: Tracer | undefined;

/**
 * Starts a span, which begins a trace unless `traceparent` is valid. The active span is ignored, since it may be any
 * activity's.
 */
export function startSpan(name: string, options: SpanOptions, traceparent?: string): Span {
  tracer ??= runtime().tracerProvider.getTracer("ovid");
  const ids = parseTraceparent(traceparent);
  if (ids === undefined) return tracer.startSpan(name, { ...options, root: true });
  const parent = { spanContext: () => ids };
  return tracer.startSpan(
    name,
    options,
    runtime().contextManager.active().setValue(spanKey, parent),
  );
}

/** Runs `code` with `span` as the active span. */
export function withSpan<T>(span: Span, code: () => T): T {
  const { contextManager } = runtime();
  return contextManager.with(contextManager.active().setValue(spanKey, span), code);
}

/** How many characters of an entity's key a span gets. */
const keyLengthMax = 200;

let exportsKeys: boolean | undefined;

/** The attribute that names a span's entity. Keys may be private, so it needs `OVID_TRACE_KEYS`. */
export function keyAttribute(key: string | undefined): { "ovid.key": string } | undefined {
  exportsKeys ??= /^(true|1)$/i.test(Deno.env.get("OVID_TRACE_KEYS") ?? "");
  if (!exportsKeys || key === undefined) return undefined;
  return { "ovid.key": key.slice(0, keyLengthMax).toWellFormed() };
}
