// Plays many seeds of the model of holds, or tells the story of one:
//
//   deno run -A tests/holds/search.ts [--seeds 200] [--from 1]
//   deno run -A tests/holds/search.ts --seed N

import { parseArgs } from "@std/cli/parse-args";
import { type Findings, searchForHarm, type SeedRange } from "../rigs/harm_search.ts";
import { play } from "./play.ts";

export function search(range: SeedRange): Findings {
  return searchForHarm(range, (seed) => play(seed), "deno run -A tests/holds/search.ts");
}

function wholeNumber(flag: string, text: unknown): number {
  if (/^[1-9]\d*$/.test(String(text))) return Number(text);
  console.error(`Cannot search: --${flag} is ${JSON.stringify(text)}, expected a number from 1`);
  Deno.exit(2);
}

if (import.meta.main) {
  const flags = parseArgs(Deno.args, { string: ["seed", "seeds", "from"] });
  if (flags.seed === undefined) {
    const seeds = wholeNumber("seeds", flags.seeds ?? 200);
    const { problems } = search({ from: wholeNumber("from", flags.from ?? 1), seeds });
    console.log([...problems, `${problems.length} kinds of harm in ${seeds} seeds`].join("\n"));
    Deno.exitCode = Number(problems.length > 0);
  } else {
    const { harms } = play(wholeNumber("seed", flags.seed), { tell: console.log });
    for (const [harm, sign] of harms) console.log(`Harm: ${harm}: ${sign}`);
    Deno.exitCode = Number(harms.size > 0);
  }
}
