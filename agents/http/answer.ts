// How both gateways answer: in JSON, and with errors that say whether the operation certainly did not happen.

import type { HttpOutput } from "../../core/contract/devices.ts";
import { quote } from "../../core/text/wording.ts";
import {
  accessHeaders,
  eventsContentType,
  type PortRules,
  retryLine,
} from "../../core/contract/http_rules.ts";

export interface GatewayAnswer {
  readonly status: number;
  readonly body: string;
  readonly headers?: { readonly [name: string]: string };
}

/** The part of a context that a gateway needs for its port. */
export interface PortContext {
  readonly attrs: PortRules;
  output(device: "http", output: HttpOutput): void;
}

/** How long an operation may take, unless it is meant to wait. */
export const answerMs = 20_000;

/** An error. `certain`: the operation was certainly not carried out. */
export function errorAnswer(
  status: number,
  error: string,
  certain: boolean,
  more?: object,
): GatewayAnswer {
  return { status, body: JSON.stringify({ error, certain, ...more }) };
}

/** The same error, for an operation that may have been carried out. */
export function uncertain(error: GatewayAnswer): GatewayAnswer {
  return { ...error, body: JSON.stringify({ ...JSON.parse(error.body), certain: false }) };
}

/** The answer to new requests while the box stops. */
export const stoppingAnswer: GatewayAnswer = errorAnswer(503, "This box stops", true);

/** The answer to a method that the path does not have. */
export function wrongMethod(method: string, allow: string): GatewayAnswer {
  const error = `The method is ${method}, expected ${allow}`;
  return { ...errorAnswer(405, error, true), headers: { allow } };
}

export function notFound(path: string, known: readonly string[]): GatewayAnswer {
  return errorAnswer(404, `The path is ${quote(path)}, expected one of ${known.join(", ")}`, true);
}

/** @param origin The request's `Origin`. Only an allowed one gets the header that lets its page read the answer. */
export function respond(
  ctx: PortContext,
  id: number,
  { status, body, headers: own }: GatewayAnswer,
  origin: string | undefined,
): void {
  const headers = { ...own, ...accessHeaders(ctx.attrs, origin) };
  const contentType = "application/json";
  ctx.output("http", { type: "respond", id, status, contentType, headers, body });
}

/** Begins an answer of server-sent events. */
export function beginEvents(ctx: PortContext, id: number, origin: string | undefined): void {
  // Without this header, a proxy such as nginx would buffer events.
  const headers = { ...accessHeaders(ctx.attrs, origin), "x-accel-buffering": "no" };
  ctx.output("http", { type: "begin", id, status: 200, contentType: eventsContentType, headers });
}

/** Answers by a stream that ends at once. `EventSource` then tries again, while after an error it gives up for good. */
export function askToRetry(
  ctx: PortContext,
  id: number,
  origin: string | undefined,
  frame = "",
): void {
  beginEvents(ctx, id, origin);
  ctx.output("http", { type: "chunk", id, text: retryLine + frame });
  ctx.output("http", { type: "end", id });
}
