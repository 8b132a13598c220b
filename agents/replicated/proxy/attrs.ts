// The attrs of a proxy, and the context that its handlers get.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import { agentIdAttr } from "../../ids.ts";
import { proxyProtocol } from "../protocol.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

export const proxyAttrs = z.strictObject({
  /**
   * The executors of each shard; an unsharded agent counts as one shard. The attr keeps the name
   * `actors`, since it is a part of stored fingerprints.
   */
  actors: z.array(z.array(agentIdAttr)),
  /** The field that says which shard a message belongs to. */
  by: z.string().optional(),
  /**
   * During a handover: the executors that the agent is leaving. They get no new messages, but may
   * still answer or return earlier ones.
   */
  leaving: z.array(agentIdAttr).optional(),
  /** The replicas' election timeout, if the grid sets one. The proxy's timeouts scale with it. */
  electionTimeoutMs: z.int().positive().optional(),
});

/** What determines the type of a proxy's context. */
export const parts = {
  attrs: proxyAttrs,
  protocol: proxyProtocol,
  timers: ["ask", "forget"],
} as const;

export type ProxyContext = SystemContext<ContextOf<typeof parts>>;
