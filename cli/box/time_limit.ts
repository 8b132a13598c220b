// Puts users' code in this process under its time limits.

import type { BoxLog } from "../../box/box_options.ts";
import { Limiter } from "../../box/isolation/time_limit/limiter.ts";
import { runFor } from "../../box/isolation/time_limit/interrupt.ts";
import { isOverrun } from "../../box/isolation/time_limit/overruns.ts";
import { describeOverrun, setTimeLimits } from "../../core/contract/time_limit.ts";
import { unlessThrown } from "../../core/error.ts";
import { exitCodes } from "../shell/command.ts";
import { debuggerUrl } from "../../box/debugger.ts";
import { selfCommand } from "../shell/self.ts";
import { Watchdog } from "../shell/watchdog.ts";

/** The variable that tells a restarted box which call has not returned. */
const overrunVariable = "OVID_OVERRUN";

/** By this time after a restart, the former activity processes and sandboxes have seen their pipes close, and ended. */
const formerChildrenMs = 3000;

/**
 * A restarted process keeps its children, but its runtime does not know them, and would leave them as zombies. Call this
 * before any new child starts. Only Linux lists them.
 */
export function reapFormerChildren(): void {
  if (!Deno.env.has(overrunVariable)) return;
  const list = unlessThrown(() => Deno.readTextFileSync(`/proc/self/task/${Deno.pid}/children`));
  const waitpid = { parameters: ["i32", "pointer", "i32"], result: "i32" } as const;
  const noHang = 1;
  for (const pid of list?.match(/\d+/g) ?? []) {
    const reap = () =>
      Deno.dlopen("libc.so.6", { waitpid }).symbols.waitpid(Number(pid), null, noHang);
    Deno.unrefTimer(Number(setTimeout(reap, formerChildrenMs)));
  }
}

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
    runFor: (ms, act) => debuggerUrl() ? { value: act() } : runFor(ms, act),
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
