// Decides which requests a gateway allows: by Host and Origin, as every port does, and by its token.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { validateCaller } from "../../core/contract/http_guard.ts";
import { errorAnswer, type GatewayAnswer } from "./answer.ts";
import type { PortAttrs } from "./port.ts";

/** What every page may send. Some stand-ins for EventSource send cache-control. */
const usualHeaders =
  "authorization, cache-control, content-type, idempotency-key, if-match, if-none-match, last-event-id";

function preflightAnswer(allowHeaders: readonly string[]): GatewayAnswer {
  const headers = {
    "access-control-allow-methods": "GET, PUT, POST, DELETE",
    "access-control-allow-headers": [usualHeaders, ...allowHeaders].join(", "),
  };
  return { status: 204, body: "", headers };
}

/** The answer to a preflight request, or to one that is refused regardless of its path; undefined for all others. */
export function guardAnswerOf(
  { method, headers }: Pick<HttpRequest, "method" | "headers">,
  attrs: Pick<PortAttrs, "hostname" | "hosts" | "origins" | "token" | "allowHeaders">,
): GatewayAnswer | undefined {
  const problem = validateCaller(headers, attrs, { onlyListed: true });
  if (problem !== undefined) return errorAnswer(403, problem, true);
  // A preflight request, which browsers send without a token. The answer only says which headers a page may send.
  if (method === "OPTIONS" && "origin" in headers) return preflightAnswer(attrs.allowHeaders);
  if (attrs.token === undefined) return undefined;
  const [, token] = /^Bearer ([!-~]+)$/i.exec(headers["authorization"] ?? "") ?? [];
  if (token === undefined) {
    return unauthorised("There is no token, expected Authorization: Bearer TOKEN");
  }
  if (typeof attrs.token !== "string") return unauthorised("This gateway has no environment");
  return isSame(token, attrs.token) ? undefined : unauthorised("The token is a wrong one");
}

/** Compares tokens in a time that does not depend on where they differ. */
export function isSame(given: string, wanted: string): boolean {
  let difference = given.length ^ wanted.length;
  for (let index = 0; index < given.length; index++) {
    difference |= given.charCodeAt(index) ^ wanted.charCodeAt(index % wanted.length);
  }
  return difference === 0;
}

function unauthorised(error: string): GatewayAnswer {
  return { ...errorAnswer(401, error, true), headers: { "www-authenticate": "Bearer" } };
}
