// The backoff between the attempts of an activity. The host waits by it, and the simulator skips
// time and judges waits by it.

import { optionOf } from "../../contract/activity.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { backoffMs } from "../../messages/retry.ts";

type Declaring = Pick<AgentDefinition, "activities">;

/** Jitter lengthens a backoff by up to this share. */
const jitterShareMax = 0.5;

/**
 * The wait after a failed attempt of the named activity. `failures` counts the attempts that failed
 * before that one, and `jitter` is a random number from 0 to 1.
 */
export function activityBackoffMs(
  agent: Declaring,
  name: string,
  { failures, jitter }: { readonly failures: number; readonly jitter: number },
): number {
  const retryMs = optionOf(agent, name, "retryMs");
  const retryMsMax = optionOf(agent, name, "retryMsMax");
  return backoffMs({ retryMs, retryMsMax }, failures) * (1 + jitterShareMax * jitter);
}

/** The upper bound of `activityBackoffMs`. The host ends a longer backoff at once: see `isDue`. */
export function activityBackoffMsMax(agent: Declaring, name: string): number {
  return activityBackoffMs(agent, name, { failures: Infinity, jitter: 1 });
}
