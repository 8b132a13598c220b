// Puts users' code in this process under its time limits.

import type { BoxLog } from "../../box/box_options.ts";
import { Limiter } from "../../box/time_limit/limiter.ts";
import { runFor } from "../../box/time_limit/interrupt.ts";
import { isOverrun } from "../../box/time_limit/overruns.ts";
import { describeOverrun, setTimeLimits } from "../../core/contract/time_limit.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { overrunVariable, Watchdog } from "./watchdog.ts";

/** Makes the limiter for the box of this process. Node's library is loaded when a handler of a plugin first runs. */
export function startLimiter(log: BoxLog, agents: readonly AgentEntry[]): Limiter {
  // A leader must not fall silent for that load.
  if (agents.some(({ type }) => roleOf(type) === "executor")) process.getBuiltinModule("node:vm");
  const limiter = new Limiter({
    now: () => performance.now(),
    processorMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    runFor: (ms, act) => hasDebugger() ? { value: act() } : runFor(ms, act),
    logError: (text) => log.error(text),
    watchdog: new Watchdog(),
  });
  setTimeLimits(limiter);
  const overrun: unknown = JSON.parse(Deno.env.get(overrunVariable) || "null");
  Deno.env.delete(overrunVariable);
  if (isOverrun(overrun)) {
    log.error(`this box has restarted: ${describeOverrun(overrun.agent, overrun, overrun.ms)}`);
    limiter.report(overrun);
  }
  return limiter;
}

function hasDebugger(): boolean {
  return process.getBuiltinModule("node:inspector").url() !== undefined;
}
