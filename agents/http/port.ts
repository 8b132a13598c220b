// The port of a gateway: the attrs that say where it listens and for whom, which both gateways have.

import { z } from "zod";
import { tokenForm } from "../../core/grid/gateway.ts";
import { isLoopbackName } from "../../core/contract/http_guard.ts";
import type { PortRules } from "../../core/contract/http_rules.ts";
import type { DeepReadonly } from "../../core/data/data.ts";
import type { PortContext } from "./answer.ts";

const hostname = z.string().regex(
  /^[0-9a-z.:-]{1,253}$/,
  "expected a name or address in small letters",
);

/** The fields of the attrs. Refine them by {@linkcode loopbackUnlessPublic}. */
export const portAttrs = {
  port: z.int().min(0).max(65_535)
    .describe("The port to listen on; 0 picks a free one"),
  hostname: hostname.default("127.0.0.1")
    .describe("The address to listen on"),
  public: z.boolean().default(false)
    .describe(
      "Allow an address that other machines can reach; without certificates nothing is encrypted, not even the token",
    ),
  token: z.union([
    z.string().regex(tokenForm.pattern, `expected ${tokenForm.words}`),
    z.strictObject({ env: z.string().regex(/^[A-Za-z_]\w*$/, "expected the name of a variable") }),
  ], `expected ${tokenForm.words}, or { "env": NAME }`).describe(
    `The secret that every request must carry: ${tokenForm.words}, or { "env": NAME } for an environment variable`,
  ),
  hosts: z.array(hostname).max(64).default([])
    .describe("Further names in the Host header that are accepted, such as a proxy's"),
  origins: z.array(
    z.string().regex(
      /^https?:\/\/[0-9a-z.:[\]-]{1,253}$/,
      "expected http://HOST or http://HOST:PORT",
    ),
  ).max(64).default([])
    .describe("Web pages that may use the gateway, by origin, such as http://127.0.0.1:8000"),
  allowHeaders: z.array(z.string().regex(/^[\w.-]{1,128}$/, "expected the name of a header"))
    .max(64).default([])
    .describe("Further headers that those pages may send, such as traceparent"),
  allowCredentials: z.boolean().default(false)
    .describe("Let those pages send cookies and client certificates"),
};

type ParsedAttrs = DeepReadonly<z.infer<z.ZodObject<typeof portAttrs>>>;

export interface PortAttrs extends Omit<ParsedAttrs, "token"> {
  /** Undefined if requests need none. A real box has replaced a variable by its value. */
  readonly token?: ParsedAttrs["token"] | undefined;
}

export const loopbackUnlessPublic = z.refine<Pick<PortAttrs, "public" | "hostname">>(
  (attrs) => attrs.public || isLoopbackName(attrs.hostname),
  { error: 'expected a name of loopback, or "public": true', path: ["hostname"] },
);

export function listen(
  ctx: PortContext & { readonly attrs: PortAttrs },
  own?: Pick<PortRules, "takesKeys" | "hasReserve" | "bodyBytesMax">,
): void {
  const { hostname, port, origins, allowCredentials } = ctx.attrs;
  const rules: PortRules = {
    ...own,
    checksCallers: true,
    ...origins.length > 0 && { origins },
    ...allowCredentials && { allowCredentials },
  };
  ctx.output("http", { type: "listen", hostname, port, ...rules });
}
