// What both gateways do with a load balancer's probe. It needs no token and no known Host, so its answer names nothing.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { healthPath } from "../../core/grid/gateway.ts";
import type { DiskCondition } from "../../core/host/disk/disk_condition.ts";
import { errorAnswer, type GatewayAnswer, stoppingAnswer, wrongMethod } from "./answer.ts";

/** Less than the second that a probe of Kubernetes waits by default. */
export const probeMs = 750;

/** The answer of a gateway that can serve. A disk that is only slow is no failure: all boxes may have one. */
export function healthy({ troubles: [trouble] }: DiskCondition): GatewayAnswer {
  return { status: 200, body: JSON.stringify({ healthy: true, disk: trouble?.name }) };
}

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
  { troubles: [trouble] }: DiskCondition,
): GatewayAnswer | undefined {
  if (!methods.includes(method)) return wrongMethod(method, methods.join(", "));
  if (isStopping) return stoppingAnswer;
  if (!trouble?.isGrave) return undefined;
  return errorAnswer(503, `The disk of this box is ${trouble.name}`, true, { disk: trouble.name });
}
