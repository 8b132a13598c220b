// Shares the seeds that `--shrink` tries among processes. They only say which of the runs are worth a look, and the
// search takes those in order, so its result does not depend on how many processes there are.

import { originArguments } from "../../sim/report/repeat_command.ts";
import { type Candidate, keepingGrids, type Screen, screenOne } from "../../sim/search/shrink.ts";
import { selfCommand } from "../shell/self.ts";
import { isStopCode } from "../shell/signals.ts";
import { readLines, standardInput } from "../shell/terminal.ts";
import type { Batch } from "./batch.ts";

/** A search that ends sooner would only be slowed down by the start of processes. */
const aloneMs = 500;

/** About how long a process works on one share of the seeds. Short, since work after a better run is found is wasted. */
const shareMs = 100;

/** Tells the lines of a process from what its agents print. */
const mark = "ovid screened ";

const encoder = new TextEncoder();

export class ShrinkPool implements Screen, AsyncDisposable {
  readonly #batch: Batch;
  readonly #processes: ScreeningProcess[] = [];
  readonly #startedAt = performance.now();
  #share = 1;

  constructor(batch: Batch) {
    this.#batch = { ...batch, scenario: keepingGrids(batch.scenario) };
  }

  get width(): number {
    return this.#share * (1 + this.#processes.filter(({ isReady }) => isReady).length);
  }

  async screen(candidates: readonly Candidate[]): Promise<boolean[]> {
    const { scenario, jobs, interruption } = this.#batch;
    const began = performance.now();
    while (began - this.#startedAt > aloneMs && this.#processes.length < jobs - 1) {
      this.#processes.push(new ScreeningProcess(this.#batch));
    }
    const ready = this.#processes.filter(({ isReady }) => isReady);
    const size = Math.ceil(candidates.length / (ready.length + 1));
    const shareOf = (index: number) => candidates.slice(index * size, (index + 1) * size);
    await Promise.all(ready.map((each, index) => each.sendCandidates(shareOf(index + 1))));
    const own = shareOf(0).map((candidate) => screenOne(scenario, candidate));
    const others = await Promise.all(ready.map((each) => each.answer()));
    const fitting = Math.ceil(size * shareMs / Math.max(1, performance.now() - began));
    this.#share = Math.min(2 * this.#share, fitting);
    await interruption.look();
    return [own, ...others].flat();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.end()));
  }
}

class ScreeningProcess {
  /** Whether it has loaded the scenario, and has not ended. */
  isReady = false;
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #lines: AsyncIterator<string>;
  readonly #stop = new AbortController();
  readonly #loaded: Promise<unknown>;
  #asked: readonly Candidate[] = [];

  constructor({ name, from }: Batch) {
    const flags = originArguments(from);
    const { command, args } = selfCommand(["sim", name, "--worker", "--shrink", ...flags]);
    const { signal } = this.#stop;
    this.#child = new Deno.Command(command, { args, stdin: "piped", stdout: "piped", signal })
      .spawn();
    this.#input = this.#child.stdin.getWriter();
    this.#lines = readLines(this.#child.stdout)[Symbol.asyncIterator]();
    // One that cannot start says why by itself, and the others do its work.
    this.#loaded = this.#read().then((first) => this.isReady = first !== undefined);
  }

  async sendCandidates(candidates: readonly Candidate[]): Promise<void> {
    this.#asked = candidates;
    const line = JSON.stringify(candidates.map((each) => ({ ...each, seed: String(each.seed) })));
    // Writing to an ended child fails; `answer` notices its end.
    await this.#input.write(encoder.encode(`${line}\n`)).catch(() => {});
  }

  async answer(): Promise<boolean[]> {
    const answer = await this.#read();
    if (answer !== undefined) return answer;
    this.isReady = false;
    const { code } = await this.#child.status;
    // A signal from the terminal reaches every process, in any order.
    if (isStopCode(code)) return this.#asked.map(() => true);
    throw new Error(`Cannot shrink: a process of the search ended with code ${code}`);
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await Promise.allSettled([this.#child.status, this.#loaded, this.#input.close()]);
  }

  async #read(): Promise<boolean[] | undefined> {
    for (;;) {
      const { done, value } = await this.#lines.next();
      if (done === true) return undefined;
      if (value.startsWith(mark)) return JSON.parse(value.slice(mark.length));
    }
  }
}

/** Runs a process of the pool: reads a list of candidates from each line, and writes which are worth a look. */
export async function screenForPool(batch: Batch): Promise<void> {
  const scenario = keepingGrids(batch.scenario);
  const output = Deno.stdout.writable.getWriter();
  const writeVerdicts = (found: boolean[]) =>
    output.write(encoder.encode(`${mark}${JSON.stringify(found)}\n`));
  await writeVerdicts([]);
  for await (const line of readLines(standardInput())) {
    const candidates: (Omit<Candidate, "seed"> & { seed: string })[] = JSON.parse(line);
    await writeVerdicts(
      candidates.map((each) => screenOne(scenario, { ...each, seed: BigInt(each.seed) })),
    );
  }
}
