// Seeds a second of `ovid sim` for the shop on three boxes, beside the previous release, with the requests and faults of a seed.
// Each program simulates its own copy of the example. Both take turns, so that the ratios within a round count.
// `deno run -A tests/bench/shop_seeds.ts [--seeds N] [--rounds N] [--jobs N] [--compile]`
//
// Both run from their sources, with the engine flags of the executable. `--compile` builds executables first.

import { join } from "@std/path";
import { inColumns } from "../../core/text/wording.ts";
import { engineFlags } from "../../core/engine_flags.ts";
import type { Result } from "../../sim/search/run.ts";
import { readArguments } from "../../tools/arguments.ts";
import { hasCommit, unpackCommit } from "../e2e/shared/older.ts";
import { projectPath } from "../e2e/shared/support.ts";
import { latestRelease as release } from "../releases/releases.ts";
import { median } from "./support.ts";

const call = readArguments("[--seeds N] [--rounds N] [--jobs N] [--compile]");
const seeds = call.integer("seeds", 2, 1_000_000) ?? 200;
const rounds = call.integer("rounds", 1, 100) ?? 3;
const jobs = call.integer("jobs", 1, 256) ?? 1;

/** A checkout, and the command line that starts its program. */
interface Program {
  readonly folder: string;
  readonly command: readonly string[];
}

/** Runs a command in a folder, and returns its standard output. */
async function run(folder: string, [command = "", ...args]: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await new Deno.Command(command, { args, cwd: folder }).output();
  const decoder = new TextDecoder();
  if (code === 0) return decoder.decode(stdout);
  const said = decoder.decode(stderr);
  throw new Error(`Cannot run ${args.join(" ")} in ${folder}: it ended with code ${code}\n${said}`);
}

async function programIn(folder: string, executable: string): Promise<Program> {
  const deno = [Deno.execPath(), "run", "--allow-all", "--quiet"];
  if (!call.has("compile")) return { folder, command: [...deno, engineFlags, "cli/main.ts"] };
  console.error(`Compiling ${folder}`);
  await run(folder, [...deno, "tools/binary/compile.ts", "--self-extracting", "--out", executable]);
  return { folder, command: [executable] };
}

async function simulate({ folder, command }: Program, first: number, runs: number) {
  const args = `sim examples/shop/grid.json ${first} --runs ${runs} --jobs ${jobs} --json`;
  const lines = (await run(folder, [...command, ...args.split(" ")])).trimEnd().split("\n");
  return lines.map((line): Result => JSON.parse(line));
}

/** The processor time of all child processes that have ended, in milliseconds; NaN where the system does not tell. */
function childrenMs(): number {
  try {
    const fields = Deno.readTextFileSync("/proc/self/stat").split(") ")[1]?.split(" ") ?? [];
    return (Number(fields[13]) + Number(fields[14])) * 10;
  } catch {
    return NaN;
  }
}

const messageFault = /^(fault\.(duplicate|reorder)$|mail\.lost\.)/;

/** Which marks each figure adds up. The bytes that a crash drops are no number of faults. */
const marks: Record<string, (mark: string) => boolean> = {
  "requests a seed": (mark) => mark.startsWith("answered."),
  "faults a seed": (mark) =>
    mark.startsWith("fault.") && mark !== "fault.unsyncedBytes" && !messageFault.test(mark),
  "lost, repeated or reordered messages a seed": (mark) => messageFault.test(mark),
};

async function measure(program: Program, first: number): Promise<Record<string, number>> {
  const [began, before] = [performance.now(), childrenMs()];
  const results = await simulate(program, first, seeds);
  const mean = (all: readonly number[]) => all.reduce((a, b) => a + b, 0) / seeds;
  const counts = results.flatMap(({ counters }) => Object.entries(counters));
  return {
    "seeds a second": seeds / (performance.now() - began) * 1000,
    "processor time a seed, in ms": (childrenMs() - before) / seeds,
    "events a seed": mean(results.map(({ events }) => events)),
    ...Object.fromEntries(
      Object.entries(marks).map(([figure, isCounted]) => [
        figure,
        mean(counts.flatMap(([mark, count]) => isCounted(mark) ? count : [])),
      ]),
    ),
  };
}

if (!hasCommit(release)) {
  console.error(`Cannot find release ${release}: fetch the whole history of the repository`);
  Deno.exit(2);
}
const folder = await Deno.makeTempDir({ prefix: "ovid-shop-seeds-" });
try {
  await unpackCommit(release, folder);
  const ours = await programIn(projectPath(), join(folder, "ovid-here"));
  const theirs = await programIn(folder, join(folder, "ovid-release"));
  // Fills the runtime's caches.
  for (const program of [ours, theirs]) await simulate(program, 1, 2);
  const pairs: Record<string, number>[][] = [];
  for (let round = 0; round < rounds; round++) {
    console.error(`Round ${round + 1} of ${rounds}, with ${seeds} seeds`);
    const first = 1 + round * seeds;
    pairs.push([await measure(ours, first), await measure(theirs, first)]);
  }
  const short = (value: number) => String(+value.toPrecision(3));
  const rows = Object.keys(pairs[0]?.[0] ?? {}).map((figure) => {
    const of = (index: number) => pairs.map((pair) => pair[index]?.[figure] ?? NaN);
    const ratios = of(0).map((own, round) => own / (of(1)[round] ?? NaN));
    const spread = `${short(Math.min(...ratios))} to ${short(Math.max(...ratios))}`;
    return [figure, ...[of(0), of(1), ratios].map((all) => short(median(all))), spread];
  });
  console.log(inColumns([["", "here", release, "ratio", "spread"], ...rows]).join("\n"));
} finally {
  await Deno.remove(folder, { recursive: true });
}
