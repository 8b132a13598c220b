// Changes the code one place at a time, and lists the changes that no test and no simulation notices.
//
//   deno task mutants [--sample N] [--draw SEED] [--seeds N] [--unit] [--harmless] [--again FILE]
//                     [PATH ...]
//
// With `--seeds 0` it runs no seeds of the built-in scenarios, and with `--unit` only the tests in the folder of the
// changed file. So it tries some hundred changes in a minute. Begin with that. A path may end with a line:
// `core/host/commit.ts:176`. `--again` reads the saved output of a run, and tries only its survivors.
//
// A survivor shows a rule that nothing defends. Write a story, a harder fault or a stricter judge that notices it, take
// the rule out, or say in harmless.txt why the change does no harm. `--harmless` tries just the changes that are
// explained there: none of them should be noticed.

import { dirname, join } from "@std/path";
import { linesOf } from "../../master/bench/process.ts";
import { InterruptListener } from "../../cli/shell/signals.ts";
import { deriveSeed, parseSeed } from "../../core/random.ts";
import { readArguments } from "../arguments.ts";
import { projectFiles, ROOT } from "../files.ts";
import { compiling } from "./compiling.ts";
import { fileOf, readHarmless, staleAmong } from "./harmless.ts";
import { instrument, type Mutant } from "./instrument.ts";
import { isIn, pathsDefault, testsOf } from "./places.ts";
import type { MutantTask, MutantVerdict, RefereeMessage } from "./referee.ts";

/** A trial never ends if it takes this long, and so many times as long as without a mutant. */
const timeoutMs = 15_000;
const timeoutFactor = 10;

/** How long a trial may take without a mutant. */
const rehearsalMs = 900_000;

/**
 * Tries mutants in one process, and yields what became of each. Ends early if one of them hangs or ends the process.
 *
 * @throws {Error} if the process hangs or ends without a mutant, or is ended by the signal.
 */
async function* tryIn(
  copy: string,
  { seeds, tasks, signal }: {
    readonly seeds: number;
    readonly tasks: readonly MutantTask[];
    readonly signal: AbortSignal;
  },
): AsyncGenerator<MutantVerdict> {
  const script = join(copy, "tools/mutants/referee.ts");
  // Ended at the end of this function, whatever tests have left open.
  await using referee = new Deno.Command(Deno.execPath(), {
    args: ["run", "--no-check", "-A", script, copy, String(seeds)],
    cwd: copy,
    // The folders of tests that were killed are removed with the copy.
    env: { TMPDIR: await Deno.makeTempDir({ dir: copy }) },
    stdin: "piped",
    stdout: "piped",
    signal,
  }).spawn();
  await new Blob([JSON.stringify(tasks)]).stream().pipeTo(referee.stdin);
  let alarm: ReturnType<typeof setTimeout> | undefined;
  const wait = (ms: number) => {
    clearTimeout(alarm);
    alarm = setTimeout(() => referee.kill("SIGKILL"), ms);
  };
  wait(rehearsalMs);
  let isMutated = false;
  let hasJudged = false;
  try {
    for await (const line of linesOf(referee.stdout)) {
      const report: RefereeMessage = JSON.parse(line);
      isMutated = report.kind === "trial";
      wait(report.kind === "trial" ? timeoutMs + timeoutFactor * report.ms : rehearsalMs);
      if (report.kind !== "verdict") continue;
      hasJudged = true;
      yield report.verdict;
    }
    signal.throwIfAborted();
    if (isMutated) yield "noticed";
    // What an earlier mutant has left running may have ended the process. The next process shows whether it was that.
    else if (!hasJudged) {
      throw new Error(
        "Cannot try the mutants: without a mutant, a test ends the process or takes longer than " +
          `${rehearsalMs / 1000} s`,
      );
    }
  } finally {
    clearTimeout(alarm);
  }
}

/** A mutant's place follows from its name alone, so a sample stays the same when other code changes. */
function shuffled(all: readonly Mutant[], seed: bigint): Mutant[] {
  return all.map((each) => ({ each, at: deriveSeed(seed, each.name) }))
    .sort((a, b) => Number(a.at - b.at)).map(({ each }) => each);
}

const call = readArguments(
  "[--sample N] [--draw SEED] [--seeds N] [--unit] [--harmless] [--again FILE] [PATH ...]",
);
const sample = call.integer("sample", 1, 1_000_000_000);
const draw = parseSeed(call.value("draw") ?? "1");
const seeds = call.has("unit") ? 0 : call.integer("seeds", 0, 1_000_000_000) ?? 100;
const places = call.operands.length > 0 ? call.operands : pathsDefault;
const paths = places.map((place) => place.replace(/:\d+$/, ""));
const again = call.value("again");
const survivors = again === undefined ? undefined : Deno.readTextFileSync(again).split("\n");
const isAsked = ({ file, line, name }: Mutant) =>
  (survivors?.includes(name) ?? true) &&
  places.some((place) => isIn(place, file) || place === `${file}:${line}`);
// The copy is removed after a Ctrl-C, too.
const interruption = new InterruptListener();
using _listening = interruption.listen();
const { signal } = interruption;
const copy = await Deno.makeTempDir({ prefix: "ovid_mutants_" });
try {
  const project = await projectFiles(ROOT);
  for (const file of project) {
    await Deno.mkdir(dirname(join(copy, file)), { recursive: true });
    await Deno.copyFile(join(ROOT, file), join(copy, file));
  }
  const { mutants: all, files } = await instrument(paths);
  const harmless = await readHarmless();
  const gone = staleAmong(harmless, all)
    .filter((name) => paths.some((path) => isIn(path, fileOf(name))));
  if (gone.length > 0) {
    throw new RangeError(`harmless.txt explains changes that no longer exist:\n${gone.join("\n")}`);
  }
  const drawn = shuffled(all.filter(isAsked), draw).slice(0, sample)
    .filter(({ name }) => harmless.has(name) === call.has("harmless"));
  let mutants = await compiling(drawn, { copy, signal });
  if (mutants.length === 0) {
    throw new RangeError(`There is nothing to change in ${paths.join(", ")}`);
  }
  // Switches slow the code down, so files without a drawn mutant stay as they are.
  for (const { name, content } of files) {
    if (mutants.some(({ file }) => file === name)) {
      await Deno.writeTextFile(join(copy, name), content);
    }
  }
  const taskOf = ({ id, file }: Mutant): MutantTask => {
    const tests = testsOf(file, { project, paths, simulates: seeds > 0 });
    return { id, tests: call.has("unit") ? tests.slice(0, 1) : tests };
  };
  const shown = call.has("harmless") ? "are noticed" : "survive";
  const broken = drawn.length - mutants.length;
  console.log(`${mutants.length} of ${all.length} mutants; those that ${shown}:`);
  const counts = { noticed: 0, survived: 0, unreached: 0, loaded: 0 };
  const report = (mutant: Mutant | undefined, verdict: MutantVerdict) => {
    counts[verdict]++;
    if (mutant === undefined || verdict === "loaded") return;
    if ((verdict === "noticed") !== call.has("harmless")) return;
    const reason = verdict === "unreached" ? " (no test or simulation runs this line)" : "";
    console.log(`${mutant.name}\n    at ${mutant.file}:${mutant.line}${reason}`);
  };
  while (mutants.length > 0) {
    signal.throwIfAborted();
    let tried = 0;
    for await (const verdict of tryIn(copy, { seeds, tasks: mutants.map(taskOf), signal })) {
      report(mutants[tried++], verdict);
      if (tried === mutants.length) break;
    }
    mutants = mutants.slice(tried);
  }
  const { noticed, survived, unreached, loaded } = counts;
  const total = noticed + survived + unreached;
  console.log(`${noticed} of ${total} were noticed, ${(100 * noticed / total).toFixed(1)} %`);
  if (broken > 0) console.log(`${broken} more do not compile, and were not tried`);
  if (loaded > 0) {
    console.log(`${loaded} more run only when modules are loaded, and were not tried`);
  }
} catch (error) {
  if (interruption.code === undefined) throw error;
  Deno.exitCode = interruption.code;
} finally {
  await Deno.remove(copy, { recursive: true });
}
