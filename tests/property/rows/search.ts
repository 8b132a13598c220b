// Plays many seeds of the property test of rows, or tells the moves of one:
//
//   deno run -A tests/property/rows/search.ts [--seeds 200] [--from N]
//   deno run -A tests/property/rows/search.ts --seed N
//
// Without --from, the seeds are fresh.

import { parseArgs } from "node:util";
import { searchForHarm } from "../../rigs/harm_search.ts";
import { describeSetting, playSeed } from "./seeds.ts";

const seedsPerLine = 20;

function wholeNumber(flag: string, text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  console.error(`Cannot search: --${flag} is ${JSON.stringify(text)}, expected a whole number`);
  Deno.exit(2);
}

const text = { type: "string" } as const;
const { values: flags } = parseArgs({ options: { seed: text, seeds: text, from: text } });

if (flags.seed === undefined) {
  const seeds = wholeNumber("seeds", flags.seeds ?? "200");
  const from = wholeNumber("from", flags.from ?? String(Math.floor(Math.random() * 2 ** 30)));
  let failures = 0;
  const play = (seed: number) => {
    try {
      return { harms: new Map(), marks: playSeed(seed) };
    } catch (error) {
      failures++;
      console.log(`seed ${seed} fails, ${describeSetting(seed)}`);
      throw error;
    } finally {
      const done = seed - from + 1;
      const seconds = Math.round(performance.now() / 1000);
      if (done % seedsPerLine === 0) console.log(`${done} of ${seeds} seeds in ${seconds} s`);
    }
  };
  const command = "deno run -A tests/property/rows/search.ts";
  const { problems, marks } = searchForHarm({ from, seeds }, play, command);
  console.log(`Reached: ${[...marks].sort().join("; ")}`);
  console.log([...problems, `${seeds - failures} of ${seeds} seeds from ${from} pass`].join("\n"));
  Deno.exitCode = Number(failures > 0);
} else {
  const seed = wholeNumber("seed", flags.seed);
  console.log(`Seed ${seed}: ${describeSetting(seed)}`);
  playSeed(seed, console.log);
  console.log("It passes");
}
