// `deno task bench NAME`: the benchmarks behind docs/reference/performance.md. README.md says how to add one.

import { UsageError } from "../../cli/shell/command.ts";
import { runTool } from "../../tools/arguments.ts";
import { benchmark as admin } from "./admin.ts";
import { benchmark as chat } from "./chat.ts";
import { benchmark as counter } from "./counter.ts";
import { benchmark as entities } from "./entities.ts";
import { benchmark as gateway } from "./gateway.ts";
import { benchmark as gobby } from "./gobby.ts";
import type { Benchmark } from "./harness/benchmark.ts";
import { helpOf, helpOfAll, parseFlags } from "./harness/flags.ts";
import { runRounds } from "./harness/rounds.ts";
import { benchmark as lists } from "./lists.ts";
import { benchmark as live } from "./live.ts";
import { benchmark as orders } from "./orders.ts";
import { benchmark as outages } from "./outages.ts";
import { benchmark as tools } from "./tools.ts";
import { benchmark as work } from "./work.ts";
import { benchmark as workflows } from "./workflows.ts";

/** By the names of their files. */
const benchmarks = new Map<string, Benchmark>(
  Object.entries({
    orders,
    lists,
    entities,
    chat,
    live,
    admin,
    workflows,
    work,
    gobby,
    counter,
    gateway,
    tools,
    outages,
  }),
);

await runTool(async () => {
  const [name = "--help", ...args] = Deno.args;
  if (name === "--help") return console.log(helpOfAll(benchmarks));
  const benchmark = benchmarks.get(name);
  if (benchmark === undefined) {
    const names = [...benchmarks.keys()].join(", ");
    throw new UsageError(`Unknown benchmark ${JSON.stringify(name)}, expected one of ${names}`);
  }
  if (args.includes("--help")) return console.log(helpOf(name, benchmark));
  if (!await runRounds(name, benchmark, parseFlags(benchmark, args))) Deno.exitCode = 1;
});
