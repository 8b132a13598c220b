// What both gateways do with a load balancer's probe. It needs no token and no known Host, so its answer names nothing.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { healthPath } from "../../core/grid/gateway.ts";
import { type GatewayAnswer, stoppingAnswer, wrongMethod } from "./answer.ts";

/** Less than the second that a probe of Kubernetes waits by default. */
export const probeMs = 750;

export const healthy: GatewayAnswer = { status: 200, body: '{"healthy":true}' };

/** HAProxy's default is OPTIONS. */
const methods: readonly string[] = ["GET", "HEAD", "OPTIONS"];

/** A browser's preflight request for the same path is no probe. */
export function isProbe({ path, method, headers }: HttpRequest): boolean {
  return path === healthPath && !(method === "OPTIONS" && "origin" in headers);
}

/** The answer to a probe, if no other agent need be asked. */
export function refuseProbe(
  { method }: HttpRequest,
  isStopping: boolean,
): GatewayAnswer | undefined {
  if (!methods.includes(method)) return wrongMethod(method, methods.join(", "));
  return isStopping ? stoppingAnswer : undefined;
}
