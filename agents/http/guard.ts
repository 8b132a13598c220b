// Decides which requests a gateway allows. Any web page in a browser on this machine can send requests to loopback: with an
// Origin that the page cannot forge, or through a name that was made to point here. Both are refused here, with or
// without a token.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { errorAnswer, type GatewayAnswer, quote } from "./answer.ts";
import { isLoopbackName, type PortAttrs } from "./port.ts";

const hostForm = /^(?:\[([0-9a-f:.]+)\]|([0-9a-z._-]+))(?::\d{1,5})?$/;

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
  const host = headers["host"] ?? "";
  const [, sixth, other] = hostForm.exec(host.toLowerCase()) ?? [];
  const name = sixth ?? other ?? "";
  // DNS rebinding: a foreign name that points to this machine would give a foreign page the same origin.
  if (!isLoopbackName(name) && name !== attrs.hostname && !attrs.hosts.includes(name)) {
    return forbidden(`The Host is ${quote(host)}, expected a name of loopback or of this gateway`);
  }
  const origin = headers["origin"];
  if (origin !== undefined && !attrs.origins.includes(origin)) {
    return forbidden(
      `The Origin is ${quote(origin)}, expected none, or one of the gateway's attrs`,
    );
  }
  const site = headers["sec-fetch-site"];
  // Images and links on foreign pages send no Origin.
  if (origin === undefined && site !== undefined && site !== "same-origin" && site !== "none") {
    return forbidden(`Sec-Fetch-Site is ${quote(site)}, expected no page of another site`);
  }
  // A preflight request, which browsers send without a token. The answer only says which headers a page may send.
  if (method === "OPTIONS" && origin !== undefined) return preflightAnswer(attrs.allowHeaders);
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

function forbidden(error: string): GatewayAnswer {
  return errorAnswer(403, error, true);
}

function unauthorised(error: string): GatewayAnswer {
  return { ...errorAnswer(401, error, true), headers: { "www-authenticate": "Bearer" } };
}
