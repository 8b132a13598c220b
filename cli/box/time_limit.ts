// Puts users' code in this process under its time limits.

import type { BoxLog } from "../../box/box_options.ts";
import { Limiter } from "../../box/time_limit/limiter.ts";
import { runFor } from "../../box/time_limit/interrupt.ts";
import { isOverrun } from "../../box/time_limit/overruns.ts";
import { describeOverrun, setTimeLimits } from "../../core/contract/time_limit.ts";
import { exitCodes } from "../shell/command.ts";
import { selfCommand } from "../shell/self.ts";
import { Watchdog } from "../shell/watchdog.ts";

/** The variable that tells a restarted box which call has not returned. */
const overrunVariable = "OVID_OVERRUN";

/** Makes the limiter for the box of this process. */
export function startLimiter(log: BoxLog): Limiter {
  const { command, args } = selfCommand(Deno.args.filter((word) => word !== "--new"));
  const watchdog = new Watchdog({
    exitCode: exitCodes.failure,
    restart: { words: [command, ...args], variable: overrunVariable },
    warningMs: 5000,
    takesSignals: true,
  });
  const limiter = new Limiter({
    now: () => performance.now(),
    processorMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    runFor: (ms, act) => watchdog.hasDebugger ? { value: act() } : runFor(ms, act),
    logError: (text) => log.error(text),
    watchdog,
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
