// The time limit inside a sandbox whose predecessor was killed, perhaps for a loop that will come again. It lets a caller get
// an error, and pending work be held. It is no protection: the supervisor ends a sandbox whose code gets around it.

import {
  describeOverrun,
  Interruption,
  setTimeLimits,
  type TimeLimit,
} from "../../../core/contract/time_limit.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { type Evaluate, runFor } from "./interrupt.ts";

/**
 * Uses node:vm, since an inspector would give the plugin a way out of its sandbox. A termination by node:vm hits the caller
 * if it comes just as the script ends. So it comes `marginMs` after the limit, and a script that is late waits for it.
 */
export function evaluateByVm(marginMs: number): Evaluate {
  const { runInThisContext } = process.getBuiltinModule("node:vm");
  return (expression, ms) => {
    const script = `${expression}; while (performance.now() >= ${performance.now() + ms});`;
    try {
      runInThisContext(script, { timeout: ms + marginMs });
    } catch (error) {
      if (fieldsOf(error).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    }
  };
}

/** Interrupts each later call of the plugin's code after `ms`, and at most `marginMs` later. */
export function limitCalls(agent: string, ms: number, marginMs: number): void {
  const evaluate = evaluateByVm(marginMs);
  let isRunning = false;
  const limit: TimeLimit = {
    run(call, act) {
      if (isRunning) return act();
      isRunning = true;
      try {
        const outcome = runFor(ms, act, evaluate);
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
