// Serves pages to browsers on this machine.

import { validateCaller } from "../../core/contract/http_guard.ts";
import { messageOf } from "../../core/error.ts";
import { escapeXml } from "../../core/text/xml.ts";
import { addressError } from "../../transport/address.ts";
import type { Flags, ParsedArguments } from "./command.ts";
import { onStopSignals } from "./signals.ts";
import { print } from "./output.ts";

export const pageFlag: Flags = { "--port N": "Port of the page; default: any that is free" };

/** Answers requests on loopback, until the program is told to end. Prints the address of `path`. */
export async function servePages(
  call: ParsedArguments,
  path: string,
  answer: (request: Request) => Response | Promise<Response>,
): Promise<number> {
  const { promise: stopped, resolve: stop } = Promise.withResolvers<number>();
  using _signals = onStopSignals(stop);
  const port = call.integer("port", 1, 65_535) ?? 0;
  // Browsers keep their connections open, which a graceful shutdown would wait for.
  const closing = new AbortController();
  const hostname = "127.0.0.1";
  let server: Deno.HttpServer;
  try {
    server = Deno.serve({
      hostname,
      port,
      signal: closing.signal,
      onListen: (address) => print(`http://${hostname}:${address.port}${path}  (Ctrl-C ends it)`),
    }, (request) => {
      const foreign = validateCaller(Object.fromEntries(request.headers), { hostname });
      return foreign === undefined ? answer(request) : new Response(foreign, { status: 403 });
    });
  } catch (error) {
    throw addressError("listen on", `${hostname}:${port}`, error);
  }
  const code = await stopped;
  closing.abort();
  await server.finished;
  return code;
}

/** The response for a page, or an error page with the reason if it cannot be built. */
export async function answerPage(page: Promise<string>): Promise<Response> {
  const headers = {
    "content-type": "text/html; charset=utf-8",
    "cache-control": "no-store",
    "referrer-policy": "no-referrer",
  };
  try {
    return new Response(await page, { headers });
  } catch (error) {
    return new Response(`<pre>${escapeXml(messageOf(error))}</pre>`, { status: 500, headers });
  }
}
