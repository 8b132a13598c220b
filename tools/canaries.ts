// Counts how many fresh seeds catch each canary, and prints Markdown tables (see sim/canaries.md). Fresh seeds are
// ones that were not used for tuning the faults.
//
//   deno run -A tools/canaries.ts [--seeds N] [--from SEED] [PROTOCOL ...]

import { parseSeed } from "../core/random.ts";
import { type Canary, catchCanary } from "../tests/canaries/canary.ts";
import { canariesByProtocol } from "../tests/canaries/registry.ts";
import { readArguments } from "./arguments.ts";

/** How many seeds catch a canary, as a row. */
function countRow(canary: Canary, from: bigint, seeds: number): string {
  let caught = 0;
  let first: number | undefined;
  for (let index = 0; index < seeds; index++) {
    const seed = BigInt.asUintN(64, from + BigInt(index));
    if (catchCanary(canary, seed) === undefined) continue;
    caught++;
    first ??= index + 1;
  }
  return `| ${canary.name} | ${caught} | ${first ?? "never"} |`;
}

const call = readArguments("[--seeds N] [--from SEED] [PROTOCOL ...]");
const seeds = call.integer("seeds", 1, 1_000_000_000) ?? 2000;
const from = parseSeed(call.value("from") ?? "1000000");
for (const name of call.operands.length === 0 ? canariesByProtocol.keys() : call.operands) {
  const canaries = canariesByProtocol.get(name);
  if (canaries === undefined) {
    throw new RangeError(
      `Cannot count ${name}, expected one of ${[...canariesByProtocol.keys()].join(", ")}`,
    );
  }
  console.log(`| broken rule of ${name} | caught in, of ${seeds} seeds | first caught by |`);
  console.log("| --- | --- | --- |");
  for (const canary of canaries) {
    console.log(countRow(canary, from, seeds));
  }
}
