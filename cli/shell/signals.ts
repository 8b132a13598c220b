// The signals that ask a program to end, and their exit codes.

import { hasTelemetry } from "../../box/telemetry/spans/runtime.ts";
import { startThread } from "../../box/isolation/thread.ts";
import { unlessThrown } from "../../core/error.ts";
import { systemHas } from "../../box/system.ts";

/** The exit code for each stop signal. */
export const codes = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** The exit code after the terminal was closed. */
export const hangupCode = codes.SIGHUP;

/** The exit codes of signals that a terminal sends to all of its processes. */
export const terminalCodes: readonly number[] = [hangupCode, codes.SIGINT];

/**
 * The signal that ended a program, even if the program handled SIGTERM and exited by itself; null
 * for none.
 */
export function endedBy({ code, signal }: Deno.CommandStatus): Deno.Signal | null {
  return signal ?? (code === codes.SIGTERM ? "SIGTERM" : null);
}

/** Whether a process with this exit code was ended by a stop signal. */
export function isStopCode(code: number): boolean {
  return Object.values(codes).some((each) => each === code);
}

/** Calls `stop` with the exit code of each stop signal, until the result is disposed. */
export function onStopSignals(stop: (code: number, signal: Deno.Signal) => void): Disposable {
  const listening = new DisposableStack();
  for (const signal of stopSignals()) {
    const listener = () => stop(codes[signal], signal);
    Deno.addSignalListener(signal, listener);
    listening.defer(() => Deno.removeSignalListener(signal, listener));
  }
  return listening;
}

export function stopSignals(): readonly (keyof typeof codes)[] {
  if (!systemHas.signals) return ["SIGINT"];
  survivesHangup ??= ignoresHangup();
  return survivesHangup ? ["SIGINT", "SIGTERM"] : ["SIGHUP", "SIGINT", "SIGTERM"];
}

/** Whether `nohup` started this program; undefined until first checked. */
let survivesHangup: boolean | undefined;

function ignoresHangup(): boolean {
  const status = unlessThrown(() => Deno.readTextFileSync("/proc/self/status")) ?? "";
  const [, ignored = "0"] = /^SigIgn:\s*(\w+)/m.exec(status) ?? [];
  const isIgnored = (BigInt(`0x${ignored}`) & 1n) === 1n;
  // Keep ignoring SIGHUP with an empty listener: Deno 2.9.5 forgets the inherited setting as soon
  // as a program listens for any signal.
  if (isIgnored) Deno.addSignalListener("SIGHUP", () => {});
  return isIgnored;
}

/** Lets a signal interrupt a long search, so that the search can still report what it has found. */
export class InterruptListener {
  /** The signal's exit code; undefined until a signal arrives. */
  code: number | undefined;
  readonly #stop = new AbortController();
  #lookedAt = performance.now();

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /**
   * Listens until the result is disposed. A second signal ends the program. While this thread is
   * busy, signals wait: do not listen while code runs that may never end.
   */
  listen(): Disposable {
    const listening = onStopSignals((code) => {
      this.code = code;
      this.#stop.abort();
      listening[Symbol.dispose]();
    });
    return listening;
  }

  /**
   * Yields to the event loop, so that signals can arrive during long work. That takes 2 ms, so it
   * yields at most ten times a second, however often it is called.
   */
  async look(): Promise<void> {
    if (performance.now() - this.#lookedAt < 100) return;
    await new Promise((resolve) => setTimeout(resolve));
    this.#lookedAt = performance.now();
  }
}

/** How long the final telemetry export may take. It is less than a parent waits for its boxes. */
const exportMsMax = 2000;

/** The original `Deno.exit`, which a box with activities replaces. */
const exitNow = Deno.exit;

/** Ends the process with this exit code. */
export async function leave(code: number): Promise<never> {
  if (hasTelemetry()) {
    // The telemetry export at exit blocks this thread, so another thread enforces the time limit.
    await startThread(({ exit }, { code, afterMs }) => {
      setTimeout(() => exit(code), afterMs);
    }, { code, afterMs: exportMsMax }).ready;
  }
  return exitNow(code);
}
