// The time limit inside a sandbox. It lets a caller get an error, and pending work be held. It is no protection: the
// watchdog ends a sandbox whose code gets around it.

import {
  describeOverrun,
  Interruption,
  setTimeLimits,
  type TimeLimit,
} from "../../core/contract/time_limit.ts";
import { runFor } from "../time_limit/interrupt.ts";

/** Interrupts each later call of the plugin's code after `ms`. */
export function limitCalls(agent: string, ms: number): void {
  let isRunning = false;
  const limit: TimeLimit = {
    run(call, act) {
      if (isRunning) return act();
      isRunning = true;
      try {
        const outcome = runFor(ms, act);
        if (outcome === undefined) {
          throw new Interruption(describeOverrun(agent, call, ms, "the time limit of its sandbox"));
        }
        return outcome.value;
      } finally {
        isRunning = false;
      }
    },
  };
  setTimeLimits({ ofAgent: () => limit, ofType: () => limit });
}
