// `ovid bench`: measures Ovid's speed on this machine against ceilings that are measured in the
// same run.

import { tmpdir } from "node:os";
import type { Contest, ContestResult } from "../master/bench/contest.ts";
import {
  type Command,
  exitCodes,
  type ParsedArguments,
  unknownWord,
  UsageError,
} from "./shell/command.ts";
import { withDraft, writeOutput } from "./shell/files.ts";
import { selfCommand } from "./shell/self.ts";
import { ProgressLine } from "./shell/progress.ts";
import { print } from "./shell/output.ts";
import { isLinux } from "../box/system.ts";

const contests = ["text", "typed", "round-trip", "puts", "start", "memory", "idle"] as const;
const names = [...contests, "scale"] as const;
const roundsDefault = 9;

/** The possible exit codes of a benchmark; the result depends on the machine's load. */
const any = [exitCodes.fine, exitCodes.failure];

export const command: Command = {
  name: "bench",
  synopsis: "[NAME]",
  doc: `NAME is one of

  text        texts of 64 bytes from an agent in one box to an agent in another
  typed       typed messages, compared with parsing and checking alone
  round-trip  a message to an agent in another box, and back
  puts        durable puts of 64 clients to a key-value store
  start       16 boxes, until each sees all others alive
  memory      the memory that these boxes take
  idle        the processor time that 16 boxes take with nothing to do
  scale       messages a second for 1, 10 and 100 agents a box, and for 2, 4, 8 and 16 boxes

Without NAME, all but the last are measured. Each is compared with a ceiling: a program of bare sockets that does only
the necessary work. The result is the ratio of the two. On a machine that is too busy, the verdict is "void".

Exit codes: 0 all goals are met, 1 a goal is missed or a result is void, 2 wrong usage.`,
  words: names,
  operands: [0, 3],
  flags: {
    "--rounds N": `Number of measurements of each side; default: ${roundsDefault}`,
    "--json": "Print the results as JSON, one per line",
    "--svg FILE": "Draw the results of `scale` as an SVG",
    // Hidden: runs one process of a ceiling, the bare-socket program that Ovid is compared with.
    "--bare": "",
  },
  examples: {
    "ovid bench round-trip --rounds 1": { doc: "One round, for a first look", code: any },
    "ovid bench": { doc: "Everything but `scale`, some minutes", code: any },
    "ovid bench scale --svg scale.svg": "How the cost grows, as a picture",
  },
  async run(call) {
    if (call.has("bare")) {
      const { runBare } = await import("../master/bench/bare.ts");
      const [role = "", ...args] = call.operands;
      await runBare(role, args);
      return exitCodes.fine;
    }
    const [name, tooMuch] = call.operands;
    if (tooMuch !== undefined) throw new UsageError(`Cannot use ${tooMuch}, expected one NAME`);
    if (name !== undefined && !names.some((each) => each === name)) {
      throw new UsageError(unknownWord(`benchmark ${name}`, name, names));
    }
    const rounds = call.integer("rounds", 1, 1000);
    if (name !== "scale" && call.value("svg") !== undefined) {
      throw new UsageError("Cannot draw this, expected ovid bench scale --svg FILE");
    }
    return await withDraft({ dir: tmpdir(), prefix: "ovid-bench-" }, async (folder) => {
      // All temporary folders are in this one, so that nothing is left of them after Ctrl-C.
      for (const name of ["TMPDIR", "TMP"]) Deno.env.set(name, folder);
      if (name === "scale") return await scale(call, rounds ?? 3);
      return await compare(await choose(name), rounds ?? roundsDefault, call);
    });
  },
};

async function choose(name: string | undefined): Promise<Contest[]> {
  const { textContest, typedContest } = await import("../master/bench/streams.ts");
  const { roundTripContest } = await import("../master/bench/round_trip.ts");
  const { putsContest } = await import("../master/bench/puts.ts");
  const { startContest, memoryContest, idleContest } = await import("../master/bench/start.ts");
  const portable = [textContest, typedContest, roundTripContest, putsContest, startContest];
  const all = [...portable, memoryContest, idleContest];
  if (name !== undefined) return all.filter((contest) => contest.name === name);
  // Only Linux reports the memory and processor time of processes.
  return isLinux ? all : portable;
}

async function compare(
  chosen: readonly Contest[],
  wanted: number,
  call: ParsedArguments,
): Promise<number> {
  const { runContest } = await import("../master/bench/contest.ts");
  let isFine = true;
  for (const contest of chosen) {
    const progress = new ProgressLine();
    const rounds = Math.min(wanted, contest.roundsMax ?? Infinity);
    const show = (done: number) =>
      progress.show(() => `${contest.name}: round ${done} of ${rounds}`);
    const outcome = await runContest(contest, selfCommand, rounds, show);
    progress.end();
    isFine &&= outcome.verdict === "met";
    print(call.has("json") ? JSON.stringify(outcome) : formatOutcome(contest, outcome));
  }
  return isFine ? exitCodes.fine : exitCodes.failure;
}

async function scale(call: ParsedArguments, rounds: number): Promise<number> {
  const { chartSvg, formatScale, runScale } = await import("../master/bench/scale.ts");
  const progress = new ProgressLine();
  const series = await runScale(selfCommand, rounds, (what) => progress.show(() => what));
  progress.end();
  print(call.has("json") ? JSON.stringify(series) : formatScale(series));
  const file = call.value("svg");
  if (file !== undefined) await writeOutput(file, chartSvg(series));
  return exitCodes.fine;
}

const figure = (value: number) =>
  value >= 1000 ? Math.round(value).toLocaleString("en") : value.toPrecision(3);

/** Formats a result: both sides, the ratio with its quartiles, and the target. */
function formatOutcome(contest: Contest, outcome: ContestResult): string {
  const { ovid, ceiling, ratio, wanted, more, unit, verdict, rounds } = outcome;
  const row = (
    { median, lowerQuartile, upperQuartile }: ContestResult["ovid"],
    show: (value: number) => string,
    title: string,
  ) => {
    const quartiles = `(${show(lowerQuartile)} to ${show(upperQuartile)})`;
    return `  ${show(median).padStart(10)}  ${quartiles}  ${title}`;
  };
  const [fitness, reference] = [outcome.fitness, outcome.reference].map(figure);
  const verdictTexts = {
    met: "met",
    missed: "MISSED",
    void: `VOID: ${fitness} of the ${reference} that an idle machine shows; measure again on one`,
  };
  const goal = `wanted at ${more ? "least" : "most"} ${wanted}: ${verdictTexts[verdict]}`;
  return [
    `${contest.name}, ${unit}: the median (and quartiles) of ${rounds} rounds`,
    row(ovid, figure, contest.title),
    row(ceiling, figure, contest.ceilingTitle),
    row(ratio, (value) => value.toFixed(2), `the ratio, ${goal}`),
  ].join("\n");
}
