// Servers as processes: starts them, kills them, and notices their end. None of them outlives the
// master, even if the master is killed. Ovid's own boxes end with their standard input. Any other
// server runs in a process group of its own, beside a guardian that kills the group when its
// standard input ends.

import { Buffer } from "node:buffer";
import { unlessThrown } from "../core/error.ts";
import type { Clock } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";
import { RawLines } from "./answers.ts";
import type { ScriptDialect, StartCommand } from "./script.ts";
import { within } from "./wait.ts";

export interface Launch extends Pick<StartCommand, "box" | "count" | "lab"> {
  readonly dialect: ScriptDialect;
  /** The port on which the server must take commands. */
  readonly masterPort: number;
  /** The difference between this run's ports and those in the script and the grid. */
  readonly portOffset: number;
  /**
   * The folder where this server keeps its data across crashes; undefined if the server chooses.
   */
  readonly dataDir?: string | undefined;
  /** The grid; only in the box dialect. */
  readonly gridFile?: string | undefined;
  readonly debug: boolean;
}

export interface LaunchCommand {
  readonly command: string;
  readonly args: readonly string[];
  /** The whole environment of the new process. Default: that of this process. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /**
   * Whether the server exits by itself when its standard input closes. Any other server gets a
   * guardian.
   */
  readonly supervised: boolean;
}

export interface Launcher {
  /** @throws {Error} if such a server cannot be started. */
  launch(launch: Launch): LaunchCommand;
  /**
   * The ports at which the servers of this run link to each other, all of which move with
   * `portOffset`. Undefined if the server uses more than these, its master port and its data
   * folder, or would behave differently on other ports. Scripts run side by side only with a
   * launcher that knows this.
   */
  linkPorts?(launch: Launch): readonly number[] | undefined;
  /**
   * Why this launcher cannot start any server; undefined if it may. The further programs of labs
   * are not checked.
   */
  validate?(): string | undefined;
  /**
   * Whether the servers are foreign ones, which may rely on the original master's pauses after each
   * start and crash.
   */
  readonly needsPauses?: boolean;
  /** The folder in which foreign servers run, and may keep files. */
  readonly folder?: string;
  /** Called when a run is over and its servers have been killed. Returns the errors. */
  finish?(): Promise<readonly string[]>;
}

/** A server's process, real or simulated. */
export type ServerProcess = Pick<RealProcess, "ending" | "vanished" | "lastOutput" | "kill">;

export interface ProcessOptions {
  /** Receives each line that the server prints; undefined to keep only the end of its output. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** The clock for the wait for the end of the output. Default: real time. */
  readonly clock?: Clock;
}

const lastOutputBytesMax = 2048;
const outputEndMs = 200;
const floodBytes = 16 * 1024;

// The guardian's shell script. It starts the server in the background, detached from the input
// pipe. When the shell's `read` ends, the group is killed. Standard output carries the exit code of
// the server's script, which may have left a server running whatever that code is. Everything the
// script starts inherits this output as descriptor 3, so its end shows that all of them are gone.
// The arguments of the second shell do not include the server's name, so `pkill -f` does not find
// it.
const guardian = (output: "/dev/null" | "&2") =>
  `{ "$@" </dev/null 3>&1 >${output}; echo "$?"; } & exec sh -c 'read -r end; kill -9 0' >/dev/null 2>&1`;

/** How a process has ended. */
export function describeEnd({ code, signal }: Exit): string {
  return signal === null ? `ended with code ${code}` : `was ended by ${signal}`;
}

type Exit = Pick<Deno.CommandStatus, "code" | "signal">;

export class RealProcess {
  /** How the process ended, such as `ended with code 1`; undefined while it may be running. */
  ending: string | undefined;
  /** Whether the start script succeeded, but seems to have left no server in the background. */
  vanished = false;
  /** How the command itself ended; it may have left a server in the background. */
  readonly returned: Promise<Exit>;
  readonly #child: Deno.ChildProcess;
  readonly #errors: OutputStream;
  readonly #outputs: OutputStream[];
  readonly #codes: OutputStream | undefined;
  /** The process or group to kill. Undefined once it is gone, since the system may reuse its id. */
  #target: number | undefined;

  /** @throws {Error} if the command cannot be run. */
  constructor(launch: LaunchCommand, options: ProcessOptions = {}) {
    const { onLine } = options;
    const { supervised } = launch;
    // The guardian sends the server's output to standard error.
    const script = guardian(onLine === undefined ? "/dev/null" : "&2");
    const child = this.#child = new Deno.Command(supervised ? launch.command : "sh", {
      args: supervised ? [...launch.args] : ["-c", script, "sh", launch.command, ...launch.args],
      env: { ...launch.env },
      clearEnv: launch.env !== undefined,
      ...launch.cwd === undefined ? {} : { cwd: launch.cwd },
      detached: !supervised,
      stdin: "piped",
      stdout: supervised && onLine === undefined ? "null" : "piped",
      stderr: "piped",
    }).spawn();
    this.#target = supervised ? child.pid : -child.pid;
    this.#errors = new OutputStream(child.stderr, options);
    this.#outputs = [this.#errors];
    const { promise, resolve } = Promise.withResolvers<Exit>();
    this.returned = promise;
    child.status.then((exit) => {
      this.#target = undefined;
      this.ending ??= describeEnd(exit);
      resolve(exit);
    });
    if (!supervised) {
      const onCode = (code: string) => resolve({ code: Number(code), signal: null });
      this.#codes = new OutputStream(child.stdout, { onLine: onCode });
      this.#codes.finished.then(async () => {
        const exit = await this.returned;
        if (exit.code === 0) this.vanished = true;
        else this.ending ??= describeEnd(exit);
      });
    } else if (onLine !== undefined) this.#outputs.push(new OutputStream(child.stdout, options));
  }

  get pid(): number {
    return this.#child.pid;
  }

  /** The end of the process's standard error. */
  lastOutput(): Promise<string> {
    return this.#errors.last();
  }

  /** Kills the server and everything it has started, and waits until the system has removed it. */
  async kill(): Promise<void> {
    if (this.#target !== undefined) killProcess(this.#target);
    await this.#child.status;
    await this.#child.stdin.close().catch(() => {});
    await this.#codes?.cancel();
    await Promise.all(this.#outputs.map((output) => output.ended()));
    await Promise.all(this.#outputs.map((output) => output.cancel()));
  }
}

interface OutputOptions extends ProcessOptions {
  /**
   * Whether the stream is read at full speed. By default, heavy output is throttled so that answers
   * can be read meanwhile.
   */
  readonly isUrgent?: boolean;
  /** Called if a line is too long. No more lines are passed on after that. */
  readonly onOverflow?: (problem: string) => void;
}

/** One output stream of a process. It keeps the last bytes, and passes on each line. */
export class OutputStream {
  readonly lines = new RawLines();
  /** Resolves when no process can write to the stream any more. */
  readonly finished: Promise<void>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #options: OutputOptions;
  #tail: Uint8Array = new Uint8Array();

  constructor(stream: ReadableStream<Uint8Array>, options: OutputOptions) {
    this.#reader = stream.getReader();
    this.#options = options;
    this.finished = this.#read();
  }

  /** The last text of the stream, once it has ended or a short wait is over. */
  async last(): Promise<string> {
    await this.ended();
    return new TextDecoder().decode(this.#tail).trim();
  }

  /**
   * Waits briefly for the stream to end. A process that escaped from the group may keep it open.
   */
  async ended(): Promise<void> {
    await within(this.finished, outputEndMs, this.#options);
  }

  /** Closes the stream, even if output remains. */
  async cancel(): Promise<void> {
    await this.#reader.cancel().catch(() => {});
    await this.finished;
  }

  async #read(): Promise<void> {
    let passOn = this.#options.onLine;
    try {
      for (let next = await this.#reader.read(); !next.done; next = await this.#reader.read()) {
        this.#tail = Buffer.concat([this.#tail, next.value]).subarray(-lastOutputBytesMax);
        if (next.value.length >= floodBytes && !this.#options.isUrgent) await pause(0);
        if (passOn === undefined) continue;
        try {
          this.lines.push(next.value).forEach(passOn);
        } catch (error) {
          if (error instanceof RangeError) this.#options.onOverflow?.(error.message);
          // An endless line is not worth passing on, but reading must continue so that the server
          // is not blocked.
          passOn = undefined;
        }
      }
    } catch {
      // The pipe is gone, and the server has no more output.
    }
    const rest = passOn === undefined ? "" : this.lines.rest();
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

/** A new folder, by its real path, that is removed when it is disposed of. */
export function temporaryFolder(prefix: string): { readonly path: string } & Disposable {
  const path = Deno.realPathSync(Deno.makeTempDirSync({ prefix }));
  return { path, [Symbol.dispose]: () => Deno.removeSync(path, { recursive: true }) };
}
