// Servers as processes: starts them, kills them, and notices their end. None of them outlives the master, even if the
// master is killed. Ovid's own boxes end with their standard input. Any other server runs in a process group of its
// own, beside a guardian that kills the group when its standard input ends.

import { Buffer } from "node:buffer";
import { unlessThrown } from "../core/error.ts";
import { pause } from "../transport/pause.ts";
import { RawLines } from "./answers.ts";
import type { Dialect, LabLaunch } from "./script.ts";
import { type Clock, realClock, within } from "./wait.ts";

export interface Launch {
  readonly dialect: Dialect;
  /** The server's name in the script: a number, or the address of a box. */
  readonly box: string;
  /** The maximum number of servers; only in the numeric dialect. */
  readonly count?: number;
  /** The port on which the server must take commands. */
  readonly masterPort: number;
  /** The difference between this run's ports and those in the script and the grid. */
  readonly portOffset: number;
  /** The folder where this server keeps its data across crashes; undefined if the server chooses. */
  readonly dataDir?: string | undefined;
  /** The grid; only in the box dialect. */
  readonly gridFile?: string | undefined;
  /** Undefined for the chatroom. */
  readonly lab?: LabLaunch;
  readonly debug: boolean;
}

export interface LaunchCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Whether the server ends by itself when its standard input does. Any other server gets a guardian. */
  readonly supervised: boolean;
}

export interface Launcher {
  /** @throws {Error} if there can be no such server. */
  launch(launch: Launch): LaunchCommand;
  /**
   * The ports at which the servers of this run link to each other, all of which move with `portOffset`. Undefined if the
   * server uses more than these, its master port and its data folder, or would behave differently on other ports. Scripts
   * run side by side only with a launcher that knows this.
   */
  linkPorts?(launch: Launch): readonly number[] | undefined;
  /** Why it can start no server at all; undefined if it may. Labs have further programs, which are not looked at. */
  validate?(): string | undefined;
  /**
   * Whether the servers are foreign ones, which may rely on the original master's pauses after each start and crash.
   */
  readonly needsPauses?: boolean;
  /** The folder in which foreign servers run, and may keep files. */
  readonly folder?: string;
  /** Called when a run is over and its servers have been killed. Returns the errors. */
  finish?(): Promise<readonly string[]>;
}

export interface ServerProcess {
  /** How it ended, such as `ended with code 1`; undefined while it may be running. */
  readonly ending: string | undefined;
  /** Whether the start script succeeded, but seems to have left no server in the background. */
  readonly vanished: boolean;
  /** How the command itself ended; it may have left a server in the background. */
  readonly returned: Promise<string>;
  /** The exit code of the command itself, once it has returned; undefined if a signal ended it. */
  readonly exitCode?: number | undefined;
  /** The end of its standard error output, once that is complete or a short wait is over. */
  lastOutput(): Promise<string>;
  /** Kills the server and everything it has started, and waits until the system has removed it. */
  kill(): Promise<void>;
}

export interface ProcessOptions {
  /** Receives each line that the server prints; undefined to keep only the end of its output. */
  readonly onLine?: (line: string) => void;
  /** Times the wait for the end of its output. Default: real time. */
  readonly clock?: Clock;
}

const lastOutputBytesMax = 2048;
const outputEndMs = 200;
const floodBytes = 16 * 1024;

// The server starts in the background and does not read the pipe. When the shell's `read` ends, the group is killed.
// Standard output carries the exit code of the server's script, which may have put the server into the background in
// either case. Everything the script starts inherits this output as descriptor 3, so its end shows that all of them are
// gone. The arguments of the second shell do not include the server's name, so `pkill -f` does not find it.
const guardian = (output: "/dev/null" | "&2") =>
  `{ "$@" </dev/null 3>&1 >${output}; echo "$?"; } & exec sh -c 'read -r end; kill -9 0' >/dev/null 2>&1`;

/**
 * Starts a server.
 *
 * @throws {Error} if the command cannot be run.
 */
export function startServer(launch: LaunchCommand, options: ProcessOptions = {}): ServerProcess {
  const { onLine, clock = realClock } = options;
  const { supervised } = launch;
  // The guardian sends the server's output to standard error.
  const script = guardian(onLine === undefined ? "/dev/null" : "&2");
  const child = new Deno.Command(supervised ? launch.command : "sh", {
    args: supervised ? [...launch.args] : ["-c", script, "sh", launch.command, ...launch.args],
    env: { ...launch.env },
    ...launch.cwd === undefined ? {} : { cwd: launch.cwd },
    detached: !supervised,
    stdin: "piped",
    stdout: supervised && onLine === undefined ? "null" : "piped",
    stderr: "piped",
  }).spawn();
  return new Running(child, supervised, onLine, clock);
}

class Running implements ServerProcess {
  readonly #child: Deno.ChildProcess;
  readonly #supervised: boolean;
  readonly #clock: Clock;
  readonly #ended: Promise<void>;
  readonly #outputs: Output[];
  readonly #codes: Output | undefined;
  readonly #returned = Promise.withResolvers<string>();
  #gone = false;
  ending: string | undefined;
  vanished = false;
  exitCode: number | undefined;
  #hasReturned = false;

  constructor(
    child: Deno.ChildProcess,
    supervised: boolean,
    onLine: ((line: string) => void) | undefined,
    clock: Clock,
  ) {
    this.#clock = clock;
    this.#child = child;
    this.#supervised = supervised;
    this.#outputs = [new Output(child.stderr, onLine)];
    if (!supervised) {
      const codes = new Output(
        child.stdout,
        (code) => this.#onReturn(endingOf(code), Number(code)),
      );
      this.#codes = codes;
      codes.finished.then(async () => {
        const ending = await this.#returned.promise;
        if (this.exitCode === 0) this.vanished = true;
        else this.ending ??= ending;
      });
    } else if (onLine !== undefined) {
      this.#outputs.push(new Output(child.stdout, onLine));
    }
    this.#ended = child.status.then(({ code, signal }) => {
      this.#gone = true;
      this.ending ??= signal === null ? endingOf(code) : `was ended by ${signal}`;
      this.#onReturn(this.ending, signal === null ? code : undefined);
    });
  }

  #onReturn(ending: string, exitCode: number | undefined): void {
    if (this.#hasReturned) return;
    this.#hasReturned = true;
    this.exitCode = exitCode;
    this.#returned.resolve(ending);
  }

  get returned(): Promise<string> {
    return this.#returned.promise;
  }

  async lastOutput(): Promise<string> {
    const [errors] = this.#outputs;
    if (errors === undefined) return "";
    await errors.ended(this.#clock);
    return errors.tail().trim();
  }

  async kill(): Promise<void> {
    // Once the process is gone, another one may get its number.
    if (!this.#gone) killProcess(this.#supervised ? this.#child.pid : -this.#child.pid);
    await this.#ended;
    await this.#child.stdin.close().catch(() => {});
    await this.#codes?.cancel();
    await Promise.all(this.#outputs.map((output) => output.ended(this.#clock)));
    await Promise.all(this.#outputs.map((output) => output.cancel()));
  }
}

function endingOf(code: string | number): string {
  return `ended with code ${code}`;
}

/** One output stream of a process: keeps its end, and passes on its lines. */
class Output {
  /** Resolves when no process can write to it any more. */
  readonly finished: Promise<void>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #onLine: ((line: string) => void) | undefined;
  #tail: Uint8Array = new Uint8Array();

  constructor(stream: ReadableStream<Uint8Array>, onLine?: (line: string) => void) {
    this.#reader = stream.getReader();
    this.#onLine = onLine;
    this.finished = this.#read();
  }

  tail(): string {
    return new TextDecoder().decode(this.#tail);
  }

  /** Waits briefly for its end: a process that escaped from the group may keep it open. */
  async ended(clock: Clock): Promise<void> {
    await within(this.finished, outputEndMs, new AbortController().signal, clock);
  }

  /** Closes the stream, even if output remains. */
  async cancel(): Promise<void> {
    await this.#reader.cancel().catch(() => {});
    await this.finished;
  }

  async #read(): Promise<void> {
    const lines = new RawLines();
    let passOn = this.#onLine;
    try {
      for (let next = await this.#reader.read(); !next.done; next = await this.#reader.read()) {
        this.#tail = Buffer.concat([this.#tail, next.value]).subarray(-lastOutputBytesMax);
        // A server that prints without end must not keep us from reading its answers.
        if (next.value.length >= floodBytes) await pause(0);
        if (passOn === undefined) continue;
        try {
          lines.push(next.value).forEach(passOn);
        } catch {
          // An endless line is not worth passing on, but reading must continue so that the server is not blocked.
          passOn = undefined;
        }
      }
    } catch {
      // The pipe is gone, and the server has no more output.
    }
    const rest = passOn === undefined ? "" : lines.rest();
    if (rest !== "") passOn?.(rest);
  }
}

/** Kills a process, or with a negative number a process group, unless it has ended. */
export function killProcess(pid: number): void {
  unlessThrown(() => Deno.kill(pid, "SIGKILL"));
}

/** The other processes whose `file` in /proc matches. Throws on a system without that folder. */
export async function findProcesses(
  file: string,
  matches: (text: string) => boolean,
): Promise<number[]> {
  const pids: number[] = [];
  for await (const { name } of Deno.readDir("/proc")) {
    const pid = Number(name);
    if (!Number.isInteger(pid) || pid === Deno.pid) continue;
    if (matches(await Deno.readTextFile(`/proc/${name}/${file}`).catch(() => ""))) pids.push(pid);
  }
  return pids;
}
