// Runs a command that never outlives this program, even if the program is killed or suspended. A
// guardian shell kills the command and everything it has started when this program's heartbeats
// stop.
//
// The command leads a process group of its own. It waits until the guardian knows that group, so
// that it never runs without a guardian. A process that leaves the group is found by its
// environment, on systems that have /proc.

import { spawn } from "node:child_process";
import { constants } from "node:os";
import process from "node:process";
import { Duplex } from "node:stream";
import { UsageError } from "./command.ts";
import { assert, unlessThrown } from "../../core/error.ts";

const markVariable = "OVID_GUARD";

// The guardian's script. It reads the ids of the process group and of this program's child, and
// then an empty line as each heartbeat. It kills the group when a heartbeat is overdue, as when
// this program is suspended, or when its input ends. It kills the child first: if that is
// `jobControl`, it must not take the terminal back from the user's shell.
const guardian = `
finish() {
  grep -qs "$1" "/proc/$child/environ" && kill -9 "$child"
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
read -r group child || exit
while read -r beat; do
  [ -n "$timer" ] && kill "$timer"
  (trap 'kill "$nap"; exit' TERM; sleep "$2" & nap=$!; wait "$nap"; finish "$1") &
  timer=$!
done
[ -n "$timer" ] && kill "$timer"
finish "$1"`;

// Reports the command's group, and waits until the guardian knows it.
const gated = 'echo $$ >&3 && read -r go <&3 && exec "$@" 3<&-';

// Runs the command as the terminal's foreground job, and returns the terminal afterwards. The other
// way to get a process group, `detached`, begins a new session, which has no /dev/tty. Ctrl-Z is
// ignored, since a suspended command would keep its lock.
const jobControl = 'trap : INT; trap "" TSTP; set -m; "$@"; code=$?; set +m; exit $code';

const pollMs = 20;

export interface GuardedCommand {
  /** The command's exit code; 128 plus the signal's number if a signal ended it, as in shells. */
  readonly code: Promise<number>;
  /**
   * Ends the command's remaining processes: by SIGTERM, and then by SIGKILL after `graceMs` or as
   * soon as `urgent` aborts. Resolves when none is running.
   */
  end(graceMs: number, urgent?: AbortSignal): Promise<void>;
}

export interface GuardedCommandOptions {
  /** Variables to add to the command's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** How long this program may be suspended before the command is killed. */
  readonly silenceMs: number;
  /** Whether the command takes over the terminal, if this program has one; default false. */
  readonly foreground?: boolean;
}

/**
 * Starts a command with this program's input and output.
 *
 * @throws {UsageError} if the program does not exist.
 */
export function startGuarded(
  program: string,
  args: readonly string[],
  { env, silenceMs, foreground = false }: GuardedCommandOptions,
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
  const detached = !(foreground && isInForeground());
  const wrapper = detached ? [] : ["-c", jobControl, "sh", "sh"];
  const child = spawn("sh", [...wrapper, "-c", gated, "sh", program, ...args], {
    stdio: ["inherit", "inherit", "inherit", "pipe"],
    env: { ...Deno.env.toObject(), ...env, [markVariable]: marks },
    detached,
  });
  const gate = child.stdio[3];
  assert(gate instanceof Duplex, "a further pipe of a child works in both directions");
  // Ignore pipe errors: the command may be killed before it has read its go-ahead.
  gate.on("error", () => {});
  const code = new Promise<number>((resolve) => {
    child.on("exit", (code, signal) => {
      resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal]));
    });
  });
  const say = (text: string) => control.write(new TextEncoder().encode(text)).catch(() => {});
  let beat: ReturnType<typeof setInterval> | undefined;
  const reported = new Promise<number>((resolve) => gate.once("data", (id) => resolve(Number(id))));
  const guarded = Promise.race([reported, code.then(() => undefined)]).then(async (group) => {
    if (group === undefined) return undefined;
    await say(`${group} ${child.pid}\n\n`);
    beat = setInterval(() => say("\n"), silenceMs / 3);
    gate.end("go\n");
    // Kill the command if the guardian dies, or it could outlive this program.
    guard.status.then(() => signalGroup(group, "SIGKILL"));
    return group;
  });
  return {
    code,
    async end(graceMs, urgent) {
      const killAt = performance.now() + graceMs;
      const group = await guarded;
      let runs = signalGroup(group, "SIGTERM");
      while (runs && performance.now() < killAt && !urgent?.aborted) {
        await new Promise((resolve) => setTimeout(resolve, pollMs));
        runs = signalGroup(group, 0);
      }
      if (runs) signalGroup(group, "SIGKILL");
      // The guardian must not kill `jobControl` before that has returned the terminal.
      if (!detached) await code;
      clearInterval(beat);
      await control.close().catch(() => {});
      await guard.status;
    },
  };
}

/** Whether this program is a terminal's foreground job, and not a part of a pipeline. */
function isInForeground(): boolean {
  if (!Deno.stdin.isTerminal() || !Deno.stdout.isTerminal()) return false;
  const stat = unlessThrown(() => Deno.readTextFileSync("/proc/self/stat")) ?? "";
  // The fields after the name are those of proc_pid_stat(5), from `state` on.
  const { 2: group, 5: foregroundGroup } = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return group !== undefined && group === foregroundGroup;
}

export function isProgram(name: string): boolean {
  const args = ["-c", 'command -v -- "$1"', "sh", name];
  return new Deno.Command("sh", { args, stdout: "null" }).outputSync().success;
}

/** Sends a signal to a process group; 0 only checks for it. Returns whether the group exists. */
function signalGroup(group: number | undefined, signal: "SIGTERM" | "SIGKILL" | 0): boolean {
  if (group === undefined) return false;
  return unlessThrown(() => process.kill(-group, signal)) ?? false;
}
