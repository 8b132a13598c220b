// Runs whose beginning names no format. Each keeps the rules of format 4 until it ends, also through
// `flow.restart`, since its code was written for them: a restart runs no `finally` block, a forced
// cancel leaves children running, and a `start` with another input gets the first run.
// ../execution.ts replays such a run by the same rules.

import type { Run } from "../run.ts";

/** Whether a run follows the rules of format 4. The event `upgraded` in its history has ended them. */
export function hasFormat4Rules({ beginning, isUpgraded, history }: Run): boolean {
  if (beginning === undefined || beginning.format !== undefined) return false;
  return !isUpgraded || !history.some(([kind]) => kind === "upgraded");
}
