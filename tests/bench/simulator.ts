// Compares the simulator of this checkout with that of another one: seeds a second of `ovid sim`, states a second of
// `ovid explore`, and the time to a shrunk run. Both take turns, so that the ratios within a round count.
// `deno run -A tests/bench/simulator.ts FOLDER [ROUNDS] [sim|explore|shrink]`

import { fromFileUrl, join } from "@std/path";
import { readLines } from "../../cli/shell/terminal.ts";
import { median } from "./support.ts";

const [other, rounds = "3", only] = Deno.args;
if (other === undefined || !/^[1-9]\d*$/.test(rounds)) {
  console.error("Expected the folder of another checkout, and perhaps a number of rounds");
  Deno.exit(2);
}
const here = fromFileUrl(new URL("../..", import.meta.url));

interface Line {
  readonly text: string;
  /** Since the start of the program. */
  readonly seconds: number;
}

/** Runs the program of a checkout, in it. Returns what it prints on both streams. */
async function run(folder: string, args: string, code: number): Promise<Line[]> {
  const began = performance.now();
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", "--quiet", join("cli", "main.ts"), ...args.split(" ")],
    ...{ cwd: folder, stdout: "piped", stderr: "piped" },
  }).spawn();
  const lines: Line[] = [];
  await Promise.all([child.stdout, child.stderr].map(async (stream) => {
    for await (const text of readLines(stream)) {
      lines.push({ text, seconds: (performance.now() - began) / 1000 });
    }
  }));
  if ((await child.status).code === code) return lines;
  const printed = lines.map(({ text }) => text).join("\n");
  throw new Error(`Cannot measure ovid ${args} in ${folder}, expected code ${code}:\n${printed}`);
}

/** The first line that matches, and the number in the pattern's group. */
function find(lines: readonly Line[], pattern: RegExp): { count: number; seconds: number } {
  const line = lines.find(({ text }) => pattern.test(text));
  if (line === undefined) throw new Error(`Cannot find a line like ${pattern}`);
  return { count: Number(pattern.exec(line.text)?.[1]), seconds: line.seconds };
}

type Measure = (folder: string) => Promise<Record<string, number>>;

const rate = (args: string, unit: string): Measure => async (folder) => {
  const { count, seconds } = find(await run(folder, args, 0), new RegExp(`(\\d+) ${unit}`));
  return { [`${unit} a second`]: count / seconds };
};

const shrinking = (args: string): Measure => async (folder) => {
  const lines = await run(folder, `sim examples/guide/${args} --shrink`, 10);
  const end = find(lines, /^Shrunk in \d+ runs to (\d+) event/);
  const best = find(lines, new RegExp(`^(?:so far|Shrunk in \\d+ runs to) (${end.count}) event`));
  return { "events": end.count, "seconds to the best run": best.seconds, "seconds": end.seconds };
};

const measures: Record<string, Measure> = {
  "sim gobby": rate("sim gobby 1 --runs 100 --jobs 1", "seeds"),
  "explore vr": rate("explore vr", "states"),
  "shrink a counter": shrinking("03_counter/broken.json 2"),
  "shrink two copies": shrinking("05_two_copies/broken.json 57"),
  "shrink a commit": shrinking("08_two_phase_commit/broken.json 1 --runs 10"),
};

// Fills the runtime's caches.
for (const folder of [here, other]) await run(folder, "sim kvs 1", 0);
for (const [name, measure] of Object.entries(measures)) {
  if (!name.startsWith(only ?? "")) continue;
  const pairs: Record<string, number>[][] = [];
  for (let round = 1; round <= Number(rounds); round++) {
    console.error(`${name}, round ${round} of ${rounds}`);
    pairs.push([await measure(here), await measure(other)]);
  }
  for (const figure of Object.keys(pairs[0]?.[0] ?? {})) {
    const of = (index: number) => pairs.map((pair) => pair[index]?.[figure] ?? NaN);
    const ratios = of(0).map((own, round) => own / (of(1)[round] ?? NaN));
    const [own, theirs, ratio] = [of(0), of(1), ratios].map((all) => +median(all).toPrecision(3));
    console.log(`${name}, ${figure}: ${own} here, ${theirs} there; ratio ${ratio}`);
  }
}
