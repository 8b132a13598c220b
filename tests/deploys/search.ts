// Plays chains of right and wrong deploys: deno run -A tests/deploys/search.ts [--seeds N] [--from N]

import { parseArgs } from "node:util";
import { search } from "./trial.ts";

const { values } = parseArgs({ options: { seeds: { type: "string" }, from: { type: "string" } } });
const first = Number(values.from ?? Math.floor(Math.random() * 2 ** 30));
const count = Number(values.seeds ?? 200);
const refusals = search(first, count).filter((line) => line.startsWith("refused")).length;
console.log(`${count} seeds from ${first} pass; ${refusals} deploys were refused`);
