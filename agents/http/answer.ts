// How both gateways answer: in JSON, and with errors that say whether the operation certainly did not happen.

import { corsHeaders, type HttpOutput } from "../../core/devices.ts";

export interface GatewayAnswer {
  readonly status: number;
  readonly body: string;
  readonly headers?: { readonly [name: string]: string };
}

/** The part of a context that a gateway needs for its port. */
export interface PortContext {
  readonly attrs: { readonly origins: readonly string[] };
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

/** The answer to new requests while the box stops. */
export const stoppingAnswer: GatewayAnswer = errorAnswer(503, "This box stops", true);

/** The answer to a method that the path does not have. */
export function wrongMethod(method: string, allow: string): GatewayAnswer {
  const error = `The method is ${method}, expected ${allow}`;
  return { ...errorAnswer(405, error, true), headers: { allow } };
}

/** Quotes a client's text for an error, cut to 100 characters. */
export function quote(text: string): string {
  return JSON.stringify(text.length > 100 ? `${text.slice(0, 100)}...` : text);
}

/** @param origin The request's `Origin`. Only an allowed one gets the header that lets its page read the answer. */
export function respond(
  ctx: PortContext,
  id: number,
  { status, body, headers: own }: GatewayAnswer,
  origin: string | undefined,
): void {
  const headers = { ...own, ...corsHeaders(ctx.attrs.origins, origin) };
  const contentType = "application/json";
  ctx.output("http", { type: "respond", id, status, contentType, headers, body });
}

/** Begins an answer of server-sent events. */
export function beginEvents(ctx: PortContext, id: number, origin: string | undefined): void {
  // Without this header, a proxy such as nginx would buffer events.
  const headers = { ...corsHeaders(ctx.attrs.origins, origin), "x-accel-buffering": "no" };
  ctx.output("http", { type: "begin", id, status: 200, contentType: "text/event-stream", headers });
}
