// Runs the trials, in the namespaces that main.ts has made. Usage: driver.ts FOLDER [FLAGS]

import { join } from "@std/path";
import { assert, messageOf } from "../../../core/error.ts";
import { isIsolated } from "../peers/isolation.ts";
import { buildPreload } from "./disk.ts";
import { execute } from "./execute.ts";
import type { Fault } from "./faults.ts";
import { parseFlags } from "./flags.ts";
import { Grid } from "./grid.ts";
import { type Consensus, formatProgress, formatTable, type Result } from "./table.ts";
import { runTrial } from "./trial.ts";

assert(Deno.pid === 1 && isIsolated(), "main.ts has started the driver in its own namespaces");

const [folder = "", ...args] = Deno.args;
const { faults, protocols, entry, seed, logs, program } = parseFlags(args);

async function measure(fault: Fault, consensus: Consensus, preload: string): Promise<Result> {
  await using grid = new Grid({ program, preload, entry: { ...entry, consensus } });
  try {
    return { fault, consensus, ...await runTrial(grid, fault, seed) };
  } catch (error) {
    throw new Error(`Cannot finish "${fault.name}": ${messageOf(error)}\n${grid.lastLines()}`);
  } finally {
    const name = `${fault.name} ${consensus}`.replaceAll(/\W+/g, "_");
    if (logs !== undefined) await Deno.writeTextFile(join(logs, `${name}.log`), grid.logs);
  }
}

const results: Result[] = [];
try {
  // All temporary files go to a tmpfs, which ends with the namespace.
  await execute("mount", "-t", "tmpfs", "tmpfs", folder);
  Deno.env.set("TMPDIR", folder);
  const preload = await buildPreload(folder);
  const count = faults.length * protocols.length;
  console.error(`Trials to run: ${count}, of 15 to 60 s each`);
  for (const fault of faults) {
    for (const consensus of protocols) {
      const result = await measure(fault, consensus, preload);
      results.push(result);
      const progress = formatProgress(result, Deno.loadavg()[0] ?? 0);
      console.error(`${results.length}/${count} ${fault.name}, ${consensus}: ${progress}`);
      if (result.violations.length > 0) Deno.exitCode = 1;
    }
  }
} catch (error) {
  console.error(messageOf(error));
  Deno.exitCode = 1;
}
if (results.length > 0) console.log(formatTable(results));
// The load of a trial that did not finish would go on for ever.
Deno.exit();
