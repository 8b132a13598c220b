// The trace of an agent's start after a fault. Every box passes it on with the messages that follow
// from that start, also without telemetry. So a host can tell a fault that its agent brings about at
// each start from one that another agent causes.

import { deriveSeed } from "../random.ts";

/** The version of a `traceparent`, and the first half of the trace's id. */
const prefix = "00-6f7669642d626567";

/** A `traceparent` that is not sampled, so that no backend gets spans without a root. */
export function startTraceOf(seed: bigint, agent: string, now: number): string {
  const id = deriveSeed(seed, `start ${agent} ${now}`).toString(16).padStart(16, "0");
  return `${prefix}${id}-0000000000000001-00`;
}

export const isStartTrace = (trace: string | undefined): boolean =>
  trace !== undefined && trace.startsWith(prefix);
