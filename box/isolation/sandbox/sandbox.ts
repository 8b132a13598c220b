// A sandbox as the box sees it: a process that runs one plugin, answers one request at a time, and can be killed at any
// moment. A worker in the box's own process would not do: the runtime cannot stop an endless loop in it, and a full
// heap ends the whole process.

import { LineDecoder } from "../../../transport/lines.ts";
import { systemClock } from "../../../transport/clock.ts";
import type { SandboxLimits } from "./limits.ts";
import {
  answerBytesMax,
  parseAnswer,
  type SandboxAnswer,
  type SandboxRequest,
} from "./protocol.ts";
import { unlessThrown } from "../../../core/error.ts";

/**
 * Starts the process of a sandbox with piped standard input and output: see `watchSandbox`.
 *
 * @internal
 */
export type SandboxStarter = (limits: SandboxLimits) => Deno.ChildProcess;

/** The error of a sandbox that died or broke the protocol. */
export class SandboxDeath extends Error {
  override readonly name = "SandboxDeath";

  constructor(text: string, readonly isOfMemory: boolean) {
    super(text);
  }
}

/** How much longer the box waits than the sandbox's supervisor, in case the supervisor itself is stopped. */
const graceMs = 10_000;

export class Sandbox {
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  readonly #reading: Promise<void>;
  #waiting: PromiseWithResolvers<SandboxAnswer> | undefined;
  #death: SandboxDeath | undefined;
  readonly #over = Promise.withResolvers<void>();
  /** Resolves when the sandbox is over, even if no request is pending. */
  readonly over: Promise<void> = this.#over.promise;

  constructor(child: Deno.ChildProcess) {
    this.#child = child;
    this.#input = child.stdin.getWriter();
    this.#reading = this.#read();
  }

  get isOver(): boolean {
    return this.#death !== undefined;
  }

  /** @throws {SandboxDeath} if it is over. */
  check(): void {
    if (this.#death !== undefined) throw this.#death;
  }

  /**
   * Sends a request, which may take `ms`.
   *
   * @throws {SandboxDeath} if there is no valid answer; the sandbox is over then.
   */
  async ask(request: SandboxRequest, ms: number): Promise<SandboxAnswer> {
    this.check();
    const waiting = this.#waiting = Promise.withResolvers<SandboxAnswer>();
    const late = `It gave no answer within ${ms} ms, and its process could not say why`;
    const timer = systemClock.startTimer(3 * ms + graceMs, () => this.#die(late));
    const line = new TextEncoder().encode(`${ms} ${JSON.stringify(request)}\n`);
    // Writing to an ended process fails; its end is noticed when its output closes.
    this.#input.write(line).catch(() => {});
    try {
      return await waiting.promise;
    } finally {
      timer.stop();
    }
  }

  /** Kills the process. */
  async end(): Promise<void> {
    this.#die("It was ended");
    await this.#input.close().catch(() => {});
    await this.#reading;
    await this.#child.status;
  }

  #die(text: string, isOfMemory = false): void {
    if (this.#death === undefined) {
      this.#death = new SandboxDeath(text, isOfMemory);
      this.#over.resolve();
      // The process may have ended already.
      unlessThrown(() => this.#child.kill("SIGKILL"));
    }
    this.#waiting?.reject(this.#death);
    this.#waiting = undefined;
  }

  async #read(): Promise<void> {
    const decoder = new LineDecoder(answerBytesMax);
    try {
      for await (const bytes of this.#child.stdout) {
        if (this.#death !== undefined) continue;
        const { lines, problem } = decoder.push(bytes);
        for (const line of lines) this.#takeLine(line);
        if (problem !== undefined) this.#die(`It sent an unexpected message: ${problem}`);
      }
    } catch {
      // The pipe broke.
    }
    const { code, signal } = await this.#child.status;
    // The engine ends a process with a full heap by a trap.
    const full = signal === "SIGTRAP" || signal === "SIGABRT" || code === 133 || code === 134;
    this.#die(
      `Its process ended with ${signal ?? code}${full ? ", as one does whose memory is full" : ""}`,
      full,
    );
  }

  #takeLine(line: string): void {
    const answer = parseAnswer(line);
    if (answer !== undefined && "dead" in answer) return this.#die(answer.dead, answer.isOfMemory);
    if (answer === undefined || this.#waiting === undefined) {
      return this.#die("It sent an unexpected message");
    }
    this.#waiting.resolve(answer);
    this.#waiting = undefined;
  }
}
