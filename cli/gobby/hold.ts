// Runs a command while a lock is held, and no longer.

import type { GobbyClient } from "../../client/gobby.ts";
import { isTaken, SessionError } from "../../client/gobby_error.ts";
import type { GobbyLock } from "../../client/gobby_lock.ts";
import { messageOf } from "../../core/error.ts";
import { unlessAborted } from "../../transport/unless_aborted.ts";
import { exitCodes } from "../shell/command.ts";
import { codes, onStopSignals } from "../shell/signals.ts";
import { printError } from "../shell/output.ts";
import { requireUnix } from "../../box/system.ts";

/**
 * Another client has the lock, so the command was not run: EX_TEMPFAIL of sysexits.h, which few
 * commands return.
 */
export const takenCode = 75;

/** The exit code after a SIGKILL. */
const killedCode = 137;

export interface HoldOptions {
  readonly gobby: Pick<GobbyClient, "holders">;
  /** The lock's key, and then the command. */
  readonly operands: readonly string[];
  readonly waitMs: number | undefined;
  /** How long the command may take to end when it is told to, as long as the lock is safe. */
  readonly graceMs: number;
  /** Whether the command gets the terminal, and so Ctrl-C as a SIGINT; default false. */
  readonly foreground?: boolean;
  /** Stops the command, as a stop signal from the system does. */
  readonly signal: AbortSignal;
}

/**
 * Waits for a lock, and runs a command while it holds the lock. Returns the command's exit code;
 * never 0 if the lock was lost meanwhile. After a second signal, or one that comes when the command
 * has ended, it returns without waiting for the release, which no server confirms during an outage.
 */
export async function runUnder(
  { gobby, operands: [name = "", ...command], waitMs, signal: end, ...given }: HoldOptions,
  acquire: (key: string, options: { waitMs?: number; signal: AbortSignal }) => Promise<GobbyLock>,
): Promise<number> {
  requireUnix("run a command under a lock");
  const stop = new AbortController();
  const skipWaits = new AbortController();
  let hasEnded = false;
  let stopCode: number | undefined;
  const onStop = (code: number) => {
    if (hasEnded || stopCode !== undefined) skipWaits.abort();
    stopCode = code;
    stop.abort(new Error("It was told to stop"));
  };
  using _signals = onStopSignals(onStop);
  end.addEventListener("abort", () => onStop(codes.SIGINT));
  let lock: GobbyLock;
  try {
    lock = await acquire(name, { ...waitMs !== undefined && { waitMs }, signal: stop.signal });
  } catch (error) {
    if (stopCode !== undefined) return stopCode;
    if (!isTaken(error)) throw error;
    const found = await gobby.holders(name, { signal: stop.signal }).catch(() => []);
    const names = found.map(({ client }) => client).filter(Boolean);
    const by = names.length === 0 ? "" : `; ${names.join(", ")} has the lock`;
    warn(messageOf(error) + by);
    return takenCode;
  }
  const key = JSON.stringify(lock.key);
  const { ttlMs } = lock.session;
  let code: number;
  try {
    const { graceMs, foreground = false } = given;
    const options = { graceMs, skipWaits: skipWaits.signal, foreground };
    const ended = await run(lock, stop.signal, command, options);
    // Release before checking `lock.signal`: the client reads its clock first, and so notices if
    // the machine was just suspended.
    void lock.release();
    code = ended.code;
    if (ended.wasEnded && stopCode !== undefined) code = stopCode;
    else if (lock.signal.reason instanceof SessionError) {
      const why = messageOf(lock.signal.reason);
      warn(
        ended.wasEnded
          ? `the command was stopped, since lock ${key} is not safe: ${why}`
          : `lock ${key} was not safe until the command had ended: ${why}`,
      );
      if (code === exitCodes.fine) code = exitCodes.failure;
    }
  } finally {
    hasEnded = true;
    await unlessAborted(lock.release(), skipWaits.signal).catch(() =>
      warn(
        `no server has confirmed yet that lock ${key} is free: ` +
          `if none hears of it, its session expires after ${ttlMs} ms`,
      )
    );
  }
  return skipWaits.signal.aborted && stopCode !== undefined ? stopCode : code;
}

/** Runs a command until it ends, or must end because the lock is not safe or `stop` aborts. */
async function run(
  { key, token, session, signal }: GobbyLock,
  stop: AbortSignal,
  [program = "", ...args]: readonly string[],
  { graceMs, skipWaits, foreground }: {
    graceMs: number;
    skipWaits: AbortSignal;
    foreground: boolean;
  },
): Promise<{ code: number; wasEnded: boolean }> {
  const end = AbortSignal.any([signal, stop]);
  if (end.aborted) return { code: exitCodes.fine, wasEnded: true };
  // Imported lazily, since it loads node:child_process, which no other command of `ovid gobby`
  // needs.
  const { startGuarded } = await import("../shell/guarded_command.ts");
  const env = { OVID_LOCK: key, OVID_TOKEN: `${token}` };
  // The last keep-alive was sent in the last third of the session's time, so the session lasts for
  // another two thirds.
  const command = startGuarded(program, args, { env, foreground, silenceMs: 0.6 * session.ttlMs });
  await unlessAborted(command.code, end).catch(() => {});
  const wasEnded = end.aborted;
  // When the lock is first in doubt, a third of the session's time is left for the command to end.
  const overdue = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  // A lock that was taken away leaves no time: another client may have it already.
  const cutGrace = () => {
    if (signal.reason?.state === "revoked") overdue.abort();
    else timer = setTimeout(() => overdue.abort(), session.ttlMs / 4);
  };
  if (signal.aborted) cutGrace();
  else signal.addEventListener("abort", cutGrace);
  // Once the session is over, another client may have the lock, so there is no more grace.
  const urgent = AbortSignal.any([overdue.signal, session.ended, skipWaits]);
  // Processes that the command left behind must not continue without the lock either.
  await command.end(graceMs, urgent);
  signal.removeEventListener("abort", cutGrace);
  clearTimeout(timer);
  if (wasEnded && await command.code === killedCode && !skipWaits.aborted) {
    const limit = urgent.aborted ? "while the lock was safe" : `within --grace, ${graceMs} ms`;
    warn(`the command was killed, since it did not end ${limit}`);
  }
  return { code: await command.code, wasEnded };
}

function warn(text: string): void {
  printError(`ovid: ${text}`);
}
