// Runs a command that never outlives this program, even if the program is killed or suspended. A guardian shell kills
// the command and everything it has started when this program falls silent.
//
// The command leads a process group of its own. It waits until the guardian knows that group, so that it never runs
// without a guardian. A process that leaves the group is found by its environment, if the system shows that as files.

import { spawn } from "node:child_process";
import { constants } from "node:os";
import process from "node:process";
import { Writable } from "node:stream";
import { UsageError } from "./command.ts";
import { unlessThrown } from "../../core/error.ts";

const markVariable = "OVID_GUARD";

// The guardian first reads the number of the group, then an empty line at regular intervals. It kills the group when a
// line is overdue, as when this program was suspended, or when its input ends.
const guardian = `
finish() {
  kill -9 -"$group"
  for sweep in 1 2 3 4 5 6 7 8 9; do
    found=$(grep -ls "$1" /proc/[0-9]*/environ)
    [ -n "$found" ] || return
    for file in $found; do
      pid=\${file#/proc/}
      kill -9 "\${pid%/environ}"
    done
  done
}
read -r group || exit
while read -r beat; do
  [ -n "$timer" ] && kill "$timer"
  (trap 'kill "$nap"; exit' TERM; sleep "$2" & nap=$!; wait "$nap"; finish "$1") &
  timer=$!
done
[ -n "$timer" ] && kill "$timer"
finish "$1"`;

const pollMs = 20;

export interface GuardedCommand {
  /** Its exit code; 128 plus the signal's number if a signal ended it, as in shells. */
  readonly code: Promise<number>;
  /**
   * Ends all that is left of it: by SIGTERM, then by SIGKILL after `graceMs`, or as soon as `urgent` aborts. Resolves when
   * none of it is running.
   */
  end(graceMs: number, urgent?: AbortSignal): Promise<void>;
}

export interface GuardOptions {
  /** Added to its environment. */
  readonly env: Readonly<Record<string, string>>;
  /** How long this program may be suspended before the command is killed. */
  readonly silenceMs: number;
}

/**
 * Starts a command with this program's input and output.
 *
 * @throws {UsageError} if the program does not exist.
 */
export function startGuarded(
  program: string,
  args: readonly string[],
  { env, silenceMs }: GuardOptions,
): GuardedCommand {
  if (!isProgram(program)) {
    throw new UsageError(`Cannot run ${JSON.stringify(program)}: there is no such program`);
  }
  const mark = crypto.randomUUID();
  // This program may itself be guarded, by another lock. That guardian must find the command, too.
  const marks = [Deno.env.get(markVariable), mark].filter(Boolean).join(" ");
  const guard = new Deno.Command("sh", {
    args: ["-c", guardian, "sh", mark, `${silenceMs / 1000}`],
    stdin: "piped",
    stdout: "null",
    stderr: "null",
    detached: true,
  }).spawn();
  const control = guard.stdin.getWriter();
  const child = spawn("sh", ["-c", 'read -r go <&3 && exec "$@" 3<&-', "sh", program, ...args], {
    stdio: ["inherit", "inherit", "inherit", "pipe"],
    env: { ...Deno.env.toObject(), ...env, [markVariable]: marks },
    detached: true,
  });
  const { pid = 0, stdio: { 3: gate } } = child;
  // The command may be killed before it has read this.
  gate?.on("error", () => {});
  const code = new Promise<number>((resolve) => {
    child.on("exit", (code, signal) => {
      resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal]));
    });
  });
  const say = (text: string) => control.write(new TextEncoder().encode(text)).catch(() => {});
  say(`${pid}\n\n`).then(() => {
    if (gate instanceof Writable) gate.end("go\n");
  });
  // Without its guardian, the command could outlive this program.
  guard.status.then(() => tell(pid, "SIGKILL"));
  const beat = setInterval(() => say("\n"), silenceMs / 3);
  return {
    code,
    async end(graceMs, urgent) {
      const killAt = performance.now() + graceMs;
      let runs = tell(pid, "SIGTERM");
      while (runs && performance.now() < killAt && !urgent?.aborted) {
        await new Promise((resolve) => setTimeout(resolve, pollMs));
        runs = tell(pid, 0);
      }
      clearInterval(beat);
      await control.close().catch(() => {});
      await guard.status;
    },
  };
}

export function isProgram(name: string): boolean {
  const args = ["-c", 'command -v -- "$1"', "sh", name];
  return new Deno.Command("sh", { args, stdout: "null" }).outputSync().success;
}

/** Sends a signal to a process group; 0 only checks for it. Returns whether the group exists. */
function tell(group: number, signal: "SIGTERM" | "SIGKILL" | 0): boolean {
  return unlessThrown(() => process.kill(-group, signal)) ?? false;
}
