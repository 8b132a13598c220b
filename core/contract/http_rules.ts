// The rules of the device `http` that its real driver and its simulated one share: which headers pass, and what is refused.

import { corsHeaders, type HttpLimits } from "./devices.ts";
import { type AllowedCallers, validateCaller } from "./http_guard.ts";

/** Headers by their names in lower case. */
export type HttpHeaders = { readonly [name: string]: string };

/** Headers that decide what a request may do. If one came twice, a proxy and an agent might go by different ones. */
const single: ReadonlySet<string> = new Set([
  "host",
  "origin",
  "sec-fetch-site",
  "authorization",
  "content-type",
  "idempotency-key",
  "if-match",
  "if-none-match",
  "last-event-id",
  "access-control-request-method",
]);

/**
 * Collects the headers of a request from names and values in turn. Repeated ones are joined, as RFC 9110, section 5.3,
 * allows. `twice` names one that must not be repeated, and was.
 */
export function joinHeaders(
  lines: readonly string[],
): { readonly headers: HttpHeaders; readonly twice: string | undefined } {
  const headers: Record<string, string> = {};
  let twice: string | undefined;
  for (let index = 0; index < lines.length; index += 2) {
    const name = lines[index]?.toLowerCase() ?? "";
    let value = lines[index + 1] ?? "";
    if (Object.hasOwn(headers, name)) {
      if (single.has(name)) twice ??= name;
      value = `${headers[name]}${name === "cookie" ? ";" : ","} ${value}`;
    }
    // Not enumerable: messages and records may not have this key, so it would end an agent that passes its headers on.
    if (name === "__proto__") Object.defineProperty(headers, name, { value, configurable: true });
    else headers[name] = value;
  }
  return { headers, twice };
}

const token = /^[!#$%&'*+.^_`|~0-9a-z-]+$/i;
const visible = /^[\t\x20-\x7e]*$/;

/** Headers that only the driver sets. Most say where an answer or a connection ends. */
const reserved: ReadonlySet<string> = new Set([
  "connection",
  "content-length",
  "content-type",
  "keep-alive",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "x-content-type-options",
]);

/** Whether a text can be the value of a header as it is: a line break in it would begin another header. */
export function isHeaderValue(value: string): boolean {
  return visible.test(value);
}

/** Whether an agent may send this header. Others are dropped: they may hold a client's text, which must not end the agent. */
export function isAnswerHeader(name: string, value: string): boolean {
  return token.test(name) && !reserved.has(name.toLowerCase()) && isHeaderValue(value);
}

/** Whether a request asks for server-sent events, and so counts as a stream before its answer begins. */
export function asksForStream(headers: HttpHeaders): boolean {
  return headers["accept"]?.startsWith("text/event-stream") ?? false;
}

/** Whether an answer has a body, by RFC 9110, section 6.4.1. */
export function hasBody(method: string, status: number): boolean {
  return method !== "HEAD" && status !== 204 && status !== 304;
}

/** The status that is sent for an agent's: a whole number from 200 to 599. */
export function finalStatus(status: number): number {
  return Math.min(Math.max(Math.floor(status) || 500, 200), 599);
}

/** Why the driver refuses a request. */
export interface HttpProblem {
  readonly status: number;
  readonly error: string;
  /** Set if there is no room just now. */
  readonly code?: "overloaded";
}

/** The driver's refusals that do not depend on how a request was framed. */
export const httpProblems = {
  twice: (name: string) => ({ status: 400, error: `The header ${name} comes twice` }),
  /** The size of a body that comes in chunks is not known when it is refused. */
  longBody: (max: number, size: number | `at least ${number}`) => ({
    status: 413,
    error: `The body is too large: it has ${size} bytes, expected at most ${max}`,
  }),
  longHead: (max: number) => ({ status: 431, error: `The head has more than ${max} bytes` }),
  manyHeaders: (max: number) => ({ status: 431, error: `There are more than ${max} headers` }),
  full: (max: number, what: string): HttpProblem => ({
    status: 503,
    error: `There are ${max} ${what} already`,
    code: "overloaded",
  }),
};

/** What the driver knows of a port from its `listen`. Only Ovid's own ports give more than `origins`. */
export interface PortRules {
  /** Whether the owner of the port calls the guard for Host and Origin, so that it can exempt probes. */
  readonly checksCallers?: boolean;
  /** The web pages that may read an answer. */
  readonly origins?: readonly string[];
  /** Whether they may do so when they have sent credentials. */
  readonly allowCredentials?: boolean;
  /** Whether a request with an `Idempotency-Key` may repeat one that has taken effect. */
  readonly takesKeys?: boolean;
  /** Whether it has a reserve beyond its limits on requests and their bodies. The agent decides who may wait there. */
  readonly hasReserve?: boolean;
  /** A limit for bodies that is lower than the driver's. */
  readonly bodyBytesMax?: number | undefined;
}

/** The driver's refusal of a request for its Host or its Origin, if any. */
export function refuseCaller(
  headers: HttpHeaders,
  rules: PortRules & AllowedCallers,
): HttpProblem | undefined {
  const error = rules.checksCallers ? undefined : validateCaller(headers, rules);
  return error === undefined ? undefined : { status: 403, error };
}

/** The driver's limits as they apply to one port. */
export function limitsOfPort(
  limits: HttpLimits,
  { bodyBytesMax = Infinity }: PortRules,
): HttpLimits {
  return bodyBytesMax < limits.bodyBytes ? { ...limits, bodyBytes: bodyBytesMax } : limits;
}

/** A limit together with the reserve of a port, which is as large again. */
export function withReserve(limit: number, { hasReserve }: PortRules): number {
  return hasReserve ? 2 * limit : limit;
}

/** The CORS headers of any answer to a page of `origin`. */
export function accessHeaders(
  { origins = [], allowCredentials }: PortRules,
  origin: string | undefined,
): HttpHeaders {
  const headers = corsHeaders(origins, origin);
  return allowCredentials && origins.includes(origin ?? "")
    ? { ...headers, "access-control-allow-credentials": "true" }
    : headers;
}

/** The header of a refusal for overload. */
export const retryAfter: HttpHeaders = { "retry-after": "1" };

export const metricsPath = "/metrics";

/** The text format of Prometheus. */
export const metricsContentType = "text/plain; version=0.0.4; charset=utf-8";

/** Without the charset, Python's `requests` reads events as Latin-1. */
export const eventsContentType = "text/event-stream; charset=utf-8";

/** Tells a reader how soon to come back when its stream ends. Alone, it is a stream that says "try again". */
export const retryLine = "retry: 1000\n";

/** Whether a refusal depends on the moment or on the grid, so that the same request may have passed before. */
export function mayHavePassed(status: number): boolean {
  return [401, 403, 404, 408, 503].includes(status);
}

/** What the driver knows of a request that it refuses. */
export interface RefusedRequest {
  /** Undefined if they have not all arrived. */
  readonly headers: HttpHeaders | undefined;
  readonly origin: string | undefined;
  /** Whether the agent has got it. */
  readonly isSeen: boolean;
}

/** The answer by which the driver refuses a request. */
export function refusalOf(
  { status, error, code }: HttpProblem,
  { headers: given, origin, isSeen }: RefusedRequest,
  rules: PortRules,
): { status: number; contentType: string; headers: HttpHeaders; body: string } {
  const headers = accessHeaders(rules, origin);
  // After any status but 200, an EventSource never tries again.
  if (status === 503 && given?.["last-event-id"] && asksForStream(given)) {
    return { status: 200, contentType: eventsContentType, headers, body: retryLine };
  }
  const mayRepeat = rules.takesKeys && (given === undefined || "idempotency-key" in given);
  const certain = !isSeen && !(mayRepeat && mayHavePassed(status));
  return {
    status,
    contentType: "application/json",
    headers: code === undefined ? headers : { ...headers, ...retryAfter },
    body: JSON.stringify({ error, certain, code }),
  };
}
