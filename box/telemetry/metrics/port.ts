// A port that serves only `GET /metrics`. It speaks plain HTTP, also in a grid with certificates.

import { httpLimits, type HttpRequest } from "../../../core/contract/devices.ts";
import { metricsContentType, metricsPath } from "../../../core/contract/http_rules.ts";
import type { AgentId } from "../../../core/id.ts";
import { parseAddress } from "../../../transport/address.ts";
import { tcp } from "../../../transport/tcp.ts";
import { HttpServers } from "../../devices/http.ts";
import type { Network } from "../../links/network.ts";

/** The HTTP device keeps each port under the name of an agent. */
const owner = "metrics" as AgentId;

/** The port asks for no token, so it must not take the files and the memory that gateways need. */
const limits = { ...httpLimits, connections: 64, bodyBytes: 1024 };

/** @throws {Error} if the address is not valid, or is taken. */
export function serveMetrics(
  network: Network,
  address: string,
  text: () => string,
): Promise<HttpServers> {
  const listening = Promise.withResolvers<HttpServers>();
  const servers: HttpServers = new HttpServers({
    ...network,
    transport: tcp,
    limits,
    note: (event, detail) => network.note(event.replace("http", owner), detail),
    event(_, event) {
      if (event.type === "listening") listening.resolve(servers);
      if (event.type === "request") queueMicrotask(() => respond(event));
      if (event.type !== "failed") return;
      listening.reject(new Error(`${event.reason}. Choose another address for the metrics`));
    },
  });

  function respond({ id, method, path }: HttpRequest): void {
    const status = path !== metricsPath ? 404 : method === "GET" || method === "HEAD" ? 200 : 405;
    servers.takeOutput(owner, {
      type: "respond",
      id,
      status,
      contentType: metricsContentType,
      headers: status === 405 ? { allow: "GET" } : {},
      body: status === 200 ? text() : `This port serves only GET ${metricsPath}\n`,
    });
  }

  servers.takeOutput(owner, { type: "listen", ...parseAddress(address) });
  return listening.promise;
}
