// A worker process of `ovid sim`, which runs seeds for a batch, a comparison or shrinking. Jobs and answers
// are lines of JSON.

import { originArguments } from "../../sim/report/repeat_command.ts";
import { selfCommand } from "../shell/self.ts";
import { isStopCode } from "../shell/signals.ts";
import { readLines, standardInput } from "../shell/terminal.ts";
import type { SeedBatch } from "./trial.ts";

/** Begins each answer of a worker, to tell it from the lines that its agents print. */
const answerPrefix = "ovid answers ";

/** Begins a line that says how far the worker's present job has come. */
const progressPrefix = "ovid progress ";

const encoder = new TextEncoder();

/** The parent's end of a worker process, which answers its jobs in order. */
export class WorkerProcess<Job, Answer> implements AsyncDisposable {
  /**
   * Resolves once the latest job is written to the worker. Await it before blocking this thread.
   */
  sent: Promise<void> = Promise.resolve();
  /** Gets what the worker passes to {@linkcode sendProgress}. */
  onProgress: ((text: string) => void) | undefined;
  #unanswered = 0;
  /** Settles once all earlier answers have been read. */
  #turn: Promise<unknown> = Promise.resolve();
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #lines: AsyncIterator<string>;
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;

  constructor(
    { name, from, runsPlugins }: Pick<SeedBatch, "name" | "from" | "runsPlugins">,
    flags: readonly string[],
    interrupted: AbortSignal,
  ) {
    const words = ["sim", name, "--worker", ...originArguments(from), ...flags];
    if (runsPlugins) words.push("--run-plugins");
    const { command, args } = selfCommand(words);
    const signal = this.#signal = AbortSignal.any([interrupted, this.#stop.signal]);
    this.#child = new Deno.Command(command, { args, stdin: "piped", stdout: "piped", signal })
      .spawn();
    this.#input = this.#child.stdin.getWriter();
    this.#lines = readLines(this.#child.stdout)[Symbol.asyncIterator]();
  }

  /**
   * The answer to a job; undefined if the process was stopped.
   *
   * @param errorPrefix The start of the error message if the worker exits unexpectedly.
   */
  ask(job: Job, errorPrefix: string): Promise<Answer | undefined> {
    this.#unanswered++;
    // A write fails if the worker has exited. The read of its answer reports that.
    this.sent = this.#input.write(encoder.encode(`${JSON.stringify(job)}\n`)).catch(() => {});
    const answer = this.#turn.then(() => this.#receive(errorPrefix));
    this.#turn = answer.catch(() => {});
    return answer;
  }

  async #receive(errorPrefix: string): Promise<Answer | undefined> {
    for (let line; !(line = await this.#lines.next()).done;) {
      if (line.value.startsWith(progressPrefix)) {
        this.onProgress?.(line.value.slice(progressPrefix.length));
      }
      if (!line.value.startsWith(answerPrefix)) continue;
      this.#unanswered--;
      return JSON.parse(line.value.slice(answerPrefix.length));
    }
    const { code } = await this.#child.status;
    // A signal from the terminal reaches every process, in any order.
    if (this.#signal.aborted || isStopCode(code)) return undefined;
    throw new Error(`${errorPrefix} ended with code ${code}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#unanswered > 0) this.#stop.abort();
    await Promise.allSettled([this.#child.status, this.#input.close(), this.#lines.return?.()]);
  }
}

/** Whether this process may start workers. One that simulates a submission for the grader may not. */
export function mayStartWorkers(): boolean {
  return Deno.permissions.querySync({ name: "run" }).state === "granted";
}

/** The worker's side: says how far its job has come. It writes at once, since a job never yields. */
export function sendProgress(text: string): void {
  Deno.stdout.writeSync(encoder.encode(`${progressPrefix}${text}\n`));
}

/** The worker's side: answers each job on standard input, until that ends. */
export async function serveJobs<Job, Answer>(
  answer: (job: Job) => Answer | Promise<Answer>,
): Promise<void> {
  const output = Deno.stdout.writable.getWriter();
  for await (const line of readLines(standardInput())) {
    await output.write(
      encoder.encode(`${answerPrefix}${JSON.stringify(await answer(JSON.parse(line)))}\n`),
    );
  }
}
