// Plays many seeds of the model of repairs, or tells the story of one:
//
//   deno run -A tests/repairs/search.ts [--seeds 1000] [--from 1] [--replicated]
//   deno run -A tests/repairs/search.ts --seed N [--replicated]

import { parseArgs } from "@std/cli/parse-args";
import { messageOf } from "../../core/error.ts";
import { play, type PlayOptions } from "./play.ts";

export interface Findings {
  /** For each kind of harm, how many seeds have it, and the command that tells the first. */
  readonly problems: string[];
  /** What has happened in at least one seed. */
  readonly marks: Set<string>;
}

export function search(
  { from, seeds }: { readonly from: number; readonly seeds: number },
  options: PlayOptions = {},
): Findings {
  const seedsByHarm = new Map<string, number[]>();
  const marks = new Set<string>();
  for (let seed = from; seed < from + seeds; seed++) {
    try {
      const verdict = play(seed, options);
      for (const harm of verdict.harms.keys()) seedsByHarm.getOrInsert(harm, []).push(seed);
      for (const mark of verdict.marks) marks.add(mark);
    } catch (error) {
      seedsByHarm.getOrInsert(messageOf(error).slice(0, 200), []).push(seed);
    }
  }
  const command = `deno run -A tests/repairs/search.ts${
    options.isReplicated ? " --replicated" : ""
  }`;
  const problems = [...seedsByHarm].map(([harm, all]) =>
    `${harm}, in ${all.length} seeds (${all.slice(0, 8).join(", ")}): ${command} --seed ${all[0]}`
  );
  return { problems, marks };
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
