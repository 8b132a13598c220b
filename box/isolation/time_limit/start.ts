// Puts users' code in this process under its time limits.

import { describeOverrun, setTimeLimits } from "../../../core/contract/time_limit.ts";
import { debuggerUrl } from "../../debugger.ts";
import { runFor } from "./interrupt.ts";
import { Limiter, type LimiterRuntime } from "./limiter.ts";
import type { Overrun } from "./overruns.ts";
import type { Watchdog } from "./watchdog.ts";

/** Makes the limiter for the box of this process. `overruns` are those that have caused earlier restarts. */
export function startLimiter(
  watchdog: Watchdog,
  overruns: readonly Overrun[],
  log: LimiterRuntime["log"],
): Limiter {
  const limiter = new Limiter({
    now: () => performance.now(),
    processorMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    runFor: (ms, act) => debuggerUrl() ? { value: act() } : runFor(ms, act),
    log,
    watchdog,
  });
  setTimeLimits(limiter);
  limiter.inherit(overruns);
  const last = overruns.at(-1);
  if (last) log.error(`this box has restarted: ${describeOverrun(last.agent, last, last.ms)}`);
  return limiter;
}
