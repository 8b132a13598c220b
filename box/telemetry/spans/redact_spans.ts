// Keeps secrets out of the spans that Deno makes for `fetch` and `node:http`, which quote URLs and errors. Deno has no span
// processors, so the methods of its class of spans are wrapped.

import type { Attributes, Span } from "@opentelemetry/api";
import { redact } from "../../../transport/redaction.ts";
import { hasTelemetry, startSpan } from "./runtime.ts";

let isInstalled = false;

/** Redacts the URLs and errors in all later spans of this process, if it has telemetry. */
export function redactSpans(): void {
  if (isInstalled || !hasTelemetry()) return;
  isInstalled = true;
  // A span that never ends is not exported.
  const methods: Span = Object.getPrototypeOf(startSpan("", {}));
  const { setAttribute, setAttributes, setStatus, addEvent } = methods;
  methods.setAttribute = function (key, value) {
    return setAttribute.call(this, key, redactAttribute(key, value));
  };
  methods.setAttributes = function (attributes) {
    return setAttributes.call(this, redactAttributes(attributes));
  };
  methods.setStatus = function ({ code, message }) {
    return setStatus.call(this, message ? { code, message: redact(String(message)) } : { code });
  };
  methods.addEvent = function (name, given, time) {
    const hasAttributes = typeof given === "object" && !Array.isArray(given) &&
      !(given instanceof Date);
    return addEvent.call(this, name, hasAttributes ? redactAttributes(given) : given, time);
  };
}

function redactAttributes(attributes: Attributes): Attributes {
  return Object.fromEntries(
    Object.entries(attributes ?? {}).map(([key, value]) => [key, redactAttribute(key, value)]),
  );
}

/** The attributes that have a URL or an error, by OpenTelemetry's conventions. */
const sensitive = /^(url\.(full|path)|http\.(url|target)|exception\.(message|stacktrace))$/;

/** A dummy URL to put before a query, since the redaction recognizes a query only as part of a URL. */
const queryPrefix = "a://b?";

function redactAttribute<T>(key: string, value: T): T | string {
  if (typeof value !== "string" || value === "") return value;
  if (key === "url.query") return redact(queryPrefix + value).slice(queryPrefix.length);
  return sensitive.test(key) ? redact(value) : value;
}
