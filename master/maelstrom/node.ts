// A node as a process: messages go in and come out by its standard streams, a JSON object on each
// line.

import { minimalEnvironment } from "../environment.ts";
import { messageOf } from "../../core/error.ts";
import { count } from "../../core/text/wording.ts";
import { describeEnd, OutputStream } from "../process.ts";
import { type MaelstromMessage, parseMessage } from "./message.ts";

/** How many bytes of its input a node may leave unread before the run fails. */
export const unreadBytesMax: number = 64 * 1024 * 1024;

const logLinesMax = 20;
const logLineLengthMax = 500;

/** The command that starts a node, and the callbacks for its output. */
export interface NodeOptions {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /**
   * Called for each message that the node prints. It may throw an error that says what the node did
   * wrong, as in `wrote to "n9"`.
   */
  readonly onMessage: (message: MaelstromMessage) => void;
  /** Called for each line of the node's log, which is its standard error. */
  readonly onLog: (line: string) => void;
  /** Called once if the node ends, or breaks the protocol, as in `ended with code 1`. */
  readonly onProblem: (problem: string) => void;
}

export class NodeProcess {
  readonly pid: number;
  readonly #options: NodeOptions;
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: OutputStream;
  readonly #errors: OutputStream;
  /** The last lines of the node's log. */
  readonly log: string[] = [];
  #unreadBytes = 0;
  #isOver = false;

  /** @throws {Error} if the command cannot be run. */
  constructor(options: NodeOptions) {
    const { command, args, env } = options;
    this.#options = options;
    this.#child = new Deno.Command(command, {
      args: [...args],
      env: { ...minimalEnvironment(), ...env },
      clearEnv: true,
      // Give the node its own process group, so that its children can be killed with it.
      detached: true,
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.pid = this.#child.pid;
    this.#input = this.#child.stdin.getWriter();
    this.#input.closed.catch(() => {}); // The node no longer reads; its end says why.
    const onOverflow = (problem: string) => this.#fail(problem);
    const { stdout, stderr } = this.#child;
    const onLine = (line: string) => this.#onLine(line);
    this.#output = new OutputStream(stdout, { onLine, onOverflow, isUrgent: true });
    this.#errors = new OutputStream(stderr, { onLine: (line) => this.#keep(line), onOverflow });
    this.#child.status.then(async (exit) => {
      // Wait for the rest of the log, whose last lines say why the node ended.
      await this.#errors.ended();
      this.#fail(describeEnd(exit));
    });
  }

  /** Writes a message to the node's standard input. */
  send(message: MaelstromMessage): void {
    // Write each message separately, since some programs assume that each read returns whole lines.
    const bytes = new TextEncoder().encode(`${JSON.stringify(message)}\n`);
    this.#unreadBytes += bytes.length;
    if (this.#unreadBytes > unreadBytesMax) {
      return this.#fail(`has left ${count(unreadBytesMax, "byte")} of its input unread`);
    }
    this.#input.write(bytes).then(() => void (this.#unreadBytes -= bytes.length), () => {});
  }

  /** The node's unfinished line of output. Call this only when no more output is awaited. */
  takeIncomplete(): string {
    return this.#output.lines.rest();
  }

  /** Sends a signal to the process and its children. */
  signal(signal: Deno.Signal): void {
    try {
      Deno.kill(-this.pid, signal);
    } catch (error) {
      // The process has already ended.
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  }

  /** Waits until the process has ended, and closes its streams. The caller must have it killed. */
  async close(): Promise<void> {
    this.#isOver = true;
    await this.#child.status;
    await this.#errors.ended();
    await this.#input.abort().catch(() => {});
    await Promise.all([this.#output.cancel(), this.#errors.cancel()]);
  }

  #fail(problem: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.onProblem(problem);
  }

  #onLine(line: string): void {
    if (this.#isOver) return;
    try {
      this.#options.onMessage(parseMessage(line));
    } catch (error) {
      this.#fail(messageOf(error));
    }
  }

  #keep(line: string): void {
    this.log.push(line.length > logLineLengthMax ? `${line.slice(0, logLineLengthMax)}...` : line);
    if (this.log.length > logLinesMax) this.log.shift();
    this.#options.onLog(line);
  }
}
