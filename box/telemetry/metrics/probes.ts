// Answers a supervisor's probes for a process that runs no box.

import { parseAddress } from "../../../transport/address.ts";
import { livePath, readyPath, validateScraper } from "./port.ts";

/** Serves probes without metrics. Each probe passes, except that readiness depends on `isReady`. */
export function serveProbes(address: string, isReady: boolean): AsyncDisposable {
  const place = parseAddress(address);
  return Deno.serve({ ...place, onListen() {} }, ({ url, headers }) => {
    const request = { path: new URL(url).pathname, headers: Object.fromEntries(headers) };
    const foreign = validateScraper(request, place);
    if (foreign !== undefined) return new Response(foreign, { status: 403 });
    if (request.path === livePath) return new Response("live\n");
    if (request.path !== readyPath) return new Response("");
    return isReady ? new Response("ready\n") : new Response("not ready\n", { status: 503 });
  });
}
