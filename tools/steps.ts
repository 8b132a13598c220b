// Runs several deno commands side by side, for the gate and for the tests. A step that passes takes one line.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { join, toFileUrl } from "@std/path";
import { InterruptListener } from "../cli/shell/signals.ts";
import { ROOT } from "./files.ts";

/** A name, and the arguments for deno. */
export interface GateStep {
  readonly name: string;
  readonly args: readonly string[];
  /** Prints the step's output even if it passes, for a check that gives warnings. */
  readonly showsOutput?: boolean;
}

export interface GateStepResult {
  readonly success: boolean;
  readonly output: string;
  /** Printed after the name of the step. */
  readonly summary?: string;
}

/** How {@linkcode runSteps} runs a step, how many at a time, and where it prints. */
export interface RunStepsOptions<S extends GateStep> {
  readonly stepsMax: number;
  readonly run: (step: S) => Promise<GateStepResult>;
  readonly print: (line: string) => void;
}

// Matches Deno's lines for passed tests, which would hide the failures.
const PASSED = /^(.*running \d+ tests? from .*|.* \.\.\. .*ok.*\([\dm.]+m?.?s\).*)\n/gm;

/** The arguments for deno that every run of tests begins with. */
export const DENO_TEST: readonly string[] = [
  "test",
  "-A",
  "--no-check",
  "--config",
  join(ROOT, "deno.json"),
];

/** How often a long step says what it is doing. So the log of a run that hangs names the test. */
const PROGRESS_MS = 60_000;

function formatLine(status: string, start: number, text: string): string {
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  return `${status.padEnd(6)} ${seconds.padStart(6)} s  ${text}`;
}

/**
 * Runs the steps in order, a few at a time. Prints each one as it ends, with its output if it failed
 * or has `showsOutput`.
 *
 * @returns the names of the steps that failed.
 */
export async function runSteps<S extends GateStep>(
  steps: Iterable<S>,
  options: RunStepsOptions<S>,
): Promise<string[]> {
  const { stepsMax, run, print } = options;
  const waiting = steps[Symbol.iterator]();
  const failed: string[] = [];
  async function work(): Promise<void> {
    for (let next = waiting.next(); !next.done; next = waiting.next()) {
      const step = next.value;
      const start = performance.now();
      const { success, output, summary } = await run(step);
      const text = summary === undefined ? step.name : `${step.name}: ${summary}`;
      print(formatLine(success ? "ok" : "FAILED", start, text));
      if (!success) failed.push(step.name);
      else if (!step.showsOutput || output === "") continue;
      print(output.replaceAll(PASSED, "").trimEnd().replaceAll(/^/gm, "    "));
    }
  }
  await Promise.all(Array.from({ length: stepsMax }, work));
  return failed;
}

/** Runs steps, and keeps their generated modules and their output in a folder. */
export class StepRunner {
  #files = 0;

  /** @param signal Ends the steps that run, and starts no more. */
  constructor(readonly folder: string, readonly signal: AbortSignal) {}

  /**
   * A step that runs several files of tests as one module. Deno would load each file by itself, with all that it
   * imports, which takes longer than most unit tests.
   *
   * @param tests Paths below the project's folder.
   */
  testStep(name: string, tests: readonly string[], flags: readonly string[] = []): GateStep {
    const module = join(this.folder, `${this.#files++}_test.ts`);
    const imports = tests.map((test) => `import ${JSON.stringify(toFileUrl(join(ROOT, test)))};\n`);
    Deno.writeTextFileSync(module, imports.join(""));
    return { name, args: [...DENO_TEST, ...flags, module] };
  }

  /** Runs a step with further variables in its environment. */
  async run(step: GateStep, env: Readonly<Record<string, string>>): Promise<GateStepResult> {
    const { signal } = this;
    signal.throwIfAborted();
    // A file, since a pipe would stay open as long as any process that a test has left behind.
    const log = join(this.folder, `${this.#files++}.log`);
    const file = openSync(log, "a");
    const child = spawn(Deno.execPath(), step.args, {
      cwd: ROOT,
      // The machine of the tests must not remember their grids.
      env: {
        ...Deno.env.toObject(),
        XDG_STATE_HOME: join(this.folder, "state"),
        ...env,
        NO_COLOR: "1",
      },
      stdio: ["ignore", file, file],
    });
    closeSync(file);
    const kill = () => child.kill();
    signal.addEventListener("abort", kill);
    const start = performance.now();
    const progress = setInterval(() => {
      const last = Deno.readTextFileSync(log).trimEnd().split("\n").at(-1);
      console.log(formatLine("busy", start, `${step.name}: ${last}`));
    }, PROGRESS_MS);
    try {
      const [code] = await once(child, "exit");
      signal.throwIfAborted();
      return { success: code === 0, output: Deno.readTextFileSync(log) };
    } finally {
      clearInterval(progress);
      signal.removeEventListener("abort", kill);
    }
  }
}

/** Calls `act` with a runner, whose folder is removed afterwards. A signal ends it, and sets the exit code. */
export async function withStepRunner(act: (runner: StepRunner) => Promise<void>): Promise<void> {
  const interruption = new InterruptListener();
  using _listening = interruption.listen();
  const folder = await Deno.makeTempDir({ prefix: "ovid-steps-" });
  try {
    await act(new StepRunner(folder, interruption.signal));
  } catch (error) {
    if (interruption.code === undefined) throw error;
    Deno.exitCode = interruption.code;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}
