// Decides which requests are allowed. Any web page in a browser on this machine can send requests to loopback: with an
// Origin that the page cannot forge, or through a name that was made to point here. Both are refused here, with or
// without a token.

import type { HttpRequest } from "../../../core/devices.ts";
import { z } from "zod";
import { agentIdAttr } from "../../ids.ts";
import { errorAnswer, type GatewayAnswer } from "./answer.ts";

/** Whether only this machine can reach `hostname`. */
export function isLoopbackName(hostname: string): boolean {
  return hostname === "localhost" || hostname === "::1" ||
    /^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(hostname);
}

const hostname = z.string().regex(
  /^[0-9a-z.:-]{1,253}$/,
  "expected a name or address in small letters",
);

export const gatewayAttrs = z.strictObject({
  client: agentIdAttr
    .describe("The gobby_client on the same box that it asks"),
  port: z.int().min(0).max(65_535)
    .describe("The port to listen on; 0 picks a free one"),
  hostname: hostname.default("127.0.0.1")
    .describe("The address to listen on"),
  public: z.boolean().default(false)
    .describe(
      "Allow an address that other machines can reach; without certificates nothing is encrypted, not even the token",
    ),
  token: z.string().regex(/^[!-~]{16,256}$/, "expected 16 to 256 characters without white space")
    .describe("The secret that every request must carry: 16 to 256 characters without white space"),
  hosts: z.array(hostname).max(64).default([])
    .describe("Further names in the Host header that are accepted, such as a proxy's"),
  origins: z.array(
    z.string().regex(
      /^https?:\/\/[0-9a-z.:[\]-]{1,253}$/,
      "expected http://HOST or http://HOST:PORT",
    ),
  ).max(64).default([])
    .describe("Web pages that may use the gateway, by origin, such as http://127.0.0.1:8000"),
}).refine((attrs) => attrs.public || isLoopbackName(attrs.hostname), {
  error: 'expected a name of loopback, or "public": true',
  path: ["hostname"],
});

export type GatewayAttrs = z.infer<typeof gatewayAttrs>;

const hostForm = /^(?:\[([0-9a-f:.]+)\]|([0-9a-z._-]+))(?::\d{1,5})?$/;

/** The answer to a request that is refused regardless of its path; undefined if it is allowed. */
export function refusalOf(
  { method, headers }: Pick<HttpRequest, "method" | "headers">,
  attrs: Pick<GatewayAttrs, "hostname" | "hosts" | "origins" | "token">,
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
  if (method === "OPTIONS" && origin !== undefined) return undefined;
  const [, token] = /^Bearer ([!-~]+)$/i.exec(headers["authorization"] ?? "") ?? [];
  if (token === undefined) {
    return unauthorised("There is no token, expected Authorization: Bearer TOKEN");
  }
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

/** Quotes a client's text for an error, cut to 100 characters. */
export function quote(text: string): string {
  return JSON.stringify(text.length > 100 ? `${text.slice(0, 100)}...` : text);
}

function forbidden(error: string): GatewayAnswer {
  return errorAnswer(403, error, true);
}

function unauthorised(error: string): GatewayAnswer {
  return { ...errorAnswer(401, error, true), headers: { "www-authenticate": "Bearer" } };
}
