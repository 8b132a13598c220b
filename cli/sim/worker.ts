// A further process of `ovid sim`, which runs seeds for a batch or for shrinking. Jobs and answers are lines of JSON.

import { originArguments } from "../../sim/report/repeat_command.ts";
import { selfCommand } from "../shell/self.ts";
import { isStopCode } from "../shell/signals.ts";
import { readLines, standardInput } from "../shell/terminal.ts";
import type { Named } from "../../sim/report/report.ts";

/** Tells the answers of a process from what its agents print. */
const mark = "ovid answers ";

const encoder = new TextEncoder();

/** Answers its jobs in their order. */
export class WorkerProcess<Job, Answer> implements AsyncDisposable {
  /** Resolves once the process has its latest job. Await it before keeping this thread busy. */
  sent: Promise<void> = Promise.resolve();
  #unanswered = 0;
  /** Settles once all earlier answers have been read. */
  #turn: Promise<unknown> = Promise.resolve();
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #lines: AsyncIterator<string>;
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal;

  constructor({ name, from }: Named, flags: readonly string[], interrupted: AbortSignal) {
    const words = ["sim", name, "--worker", ...originArguments(from), ...flags];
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
   * @param failure How the error begins if the process has ended by itself.
   */
  ask(job: Job, failure: string): Promise<Answer | undefined> {
    this.#unanswered++;
    // Writing to an ended child fails; reading notices its end.
    this.sent = this.#input.write(encoder.encode(`${JSON.stringify(job)}\n`)).catch(() => {});
    const answer = this.#turn.then(() => this.#receive(failure));
    this.#turn = answer.catch(() => {});
    return answer;
  }

  async #receive(failure: string): Promise<Answer | undefined> {
    for (let line; !(line = await this.#lines.next()).done;) {
      if (!line.value.startsWith(mark)) continue;
      this.#unanswered--;
      return JSON.parse(line.value.slice(mark.length));
    }
    const { code } = await this.#child.status;
    // A signal from the terminal reaches every process, in any order.
    if (this.#signal.aborted || isStopCode(code)) return undefined;
    throw new Error(`${failure} ended with code ${code}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#unanswered > 0) this.#stop.abort();
    await Promise.allSettled([this.#child.status, this.#input.close(), this.#lines.return?.()]);
  }
}

/** Runs in the process itself, until its input ends. */
export async function serveJobs<Job, Answer>(answer: (job: Job) => Answer): Promise<void> {
  const output = Deno.stdout.writable.getWriter();
  for await (const line of readLines(standardInput())) {
    await output.write(encoder.encode(`${mark}${JSON.stringify(answer(JSON.parse(line)))}\n`));
  }
}
