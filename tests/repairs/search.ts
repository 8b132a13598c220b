// Plays many seeds of the model of repairs, or tells the story of one:
//
//   deno run -A tests/repairs/search.ts [--seeds 1000] [--from 1] [--replicated]
//   deno run -A tests/repairs/search.ts --seed N [--replicated]

import { parseArgs } from "@std/cli/parse-args";
import { type Findings, searchForHarm, type SeedRange } from "../rigs/harm_search.ts";
import { play, type PlayOptions } from "./play.ts";

export function search(range: SeedRange, options: PlayOptions = {}): Findings {
  const flag = options.isReplicated ? " --replicated" : "";
  const command = `deno run -A tests/repairs/search.ts${flag}`;
  return searchForHarm(range, (seed) => play(seed, options), command);
}

if (import.meta.main) {
  const flags = parseArgs(Deno.args, {
    boolean: ["replicated"],
    string: ["seed", "seeds", "from"],
  });
  const { seed } = flags;
  const isReplicated = flags.replicated === true;
  if (seed === undefined) {
    const [from, seeds] = [Number(flags.from ?? 1), Number(flags.seeds ?? 1000)];
    const { problems } = search({ from, seeds }, { isReplicated });
    console.log([...problems, `${problems.length} kinds of harm in ${seeds} seeds`].join("\n"));
    Deno.exitCode = Number(problems.length > 0);
  } else {
    const { harms } = play(Number(seed), { isReplicated, tell: console.log });
    for (const [harm, sign] of harms) console.log(`Harm: ${harm}: ${JSON.stringify(sign)}`);
    Deno.exitCode = Number(harms.size > 0);
  }
}
