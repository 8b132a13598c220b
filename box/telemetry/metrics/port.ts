// A port that serves only the metrics of a box, and the probes of its supervisor. It speaks plain HTTP, also in a grid with certificates.

import { httpLimits, type HttpRequest } from "../../../core/contract/devices.ts";
import { type AllowedCallers, validateCaller } from "../../../core/contract/http_guard.ts";
import {
  metricsContentType,
  metricsPath,
  type PortRules,
} from "../../../core/contract/http_rules.ts";
import type { AgentId } from "../../../core/id.ts";
import { parseAddress } from "../../../transport/address.ts";
import { tcp } from "../../../transport/tcp.ts";
import { HttpServers } from "../../devices/http.ts";
import type { BoxNetwork } from "../../links/network.ts";

/** The name of this port's owner, since the HTTP device keeps each port under the name of an agent. */
const owner = "metrics" as AgentId;

/** Low limits: the port asks for no token, so it must not take the files and the memory that gateways need. */
const limits = { ...httpLimits, connections: 64, bodyBytes: 1024 };

/** The probes. Their answers are one word, and name no agent or box. */
export const livePath = "/live";
export const readyPath = "/ready";

const paths: readonly string[] = [metricsPath, livePath, readyPath];

/** The readings of a box that the port serves. */
export interface PortReadings {
  metrics(): string;
  /** Whether the box is ready. Never rejects. */
  isReady(): Promise<boolean>;
}

/**
 * Opens the port for metrics and probes.
 * @throws {Error} if the address is not valid, or is taken.
 */
export function serveMetrics(
  network: BoxNetwork,
  address: string,
  box: PortReadings,
): Promise<HttpServers> {
  const place = parseAddress(address);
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

  async function respond(request: HttpRequest): Promise<void> {
    const [status, body] = await answerTo(request, place, box);
    servers.takeOutput(owner, {
      type: "respond",
      id: request.id,
      status,
      contentType: metricsContentType,
      headers: status === 405 ? { allow: "GET" } : {},
      body,
    });
  }

  const rules: PortRules = { checksCallers: true };
  servers.takeOutput(owner, { type: "listen", ...place, ...rules });
  return listening.promise;
}

/** Why the port refuses a caller; undefined if it does not. A probe may call by any name. */
export function validateScraper(
  { path, headers }: Pick<HttpRequest, "path" | "headers">,
  allowed: AllowedCallers,
): string | undefined {
  return path === livePath || path === readyPath ? undefined : validateCaller(headers, allowed);
}

async function answerTo(
  request: HttpRequest,
  allowed: AllowedCallers,
  box: PortReadings,
): Promise<[status: number, body: string]> {
  const { method, path } = request;
  const foreign = validateScraper(request, allowed);
  if (foreign !== undefined) return [403, `${foreign}\n`];
  const refusal = `This port serves only GET ${paths.join(", ")}\n`;
  if (!paths.includes(path)) return [404, refusal];
  if (method !== "GET" && method !== "HEAD") return [405, refusal];
  if (path === metricsPath) return [200, box.metrics()];
  if (path === livePath) return [200, "live\n"];
  return await box.isReady() ? [200, "ready\n"] : [503, "not ready\n"];
}
