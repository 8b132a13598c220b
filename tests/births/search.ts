// Plays births under faults: deno run -A tests/births/search.ts [--seeds N] [--from N]

import { parseArgs } from "node:util";
import { search } from "./trial.ts";

const { values } = parseArgs({ options: { seeds: { type: "string" }, from: { type: "string" } } });
const first = Number(values.from ?? Math.floor(Math.random() * 2 ** 30));
const count = Number(values.seeds ?? 200);
const counts = search(first, count);
console.log(`${count} seeds from ${first} pass; how many of them had each event:`);
for (const mark of [...counts.keys()].sort()) {
  console.log(`${String(counts.get(mark)).padStart(6)}  ${mark}`);
}
