// Runs a benchmark: each side gets a driver process in each round, one after the other.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { fromFileUrl, join } from "@std/path";
import * as esbuild from "esbuild";
import { inTurn } from "../../../master/bench/contest.ts";
import { bundleClient } from "../../../tools/binary/bundle.ts";
import { ROOT } from "../../../tools/files.ts";
import { freePorts } from "../../ports.ts";
import type { Benchmark, TurnFigures, TurnPlan } from "./benchmark.ts";
import type { BenchFlags } from "./flags.ts";
import { isolationOf } from "./needs.ts";
import { type BenchSide, chooseSides } from "./sides.ts";
import { formatTables } from "./tables.ts";

const sources = fromFileUrl(new URL("..", import.meta.url));
const portsPerTurn = 100;

/**
 * Prints the tables, also of a run that fails or is interrupted. `name` is that of the benchmark's
 * file in tests/bench. Returns whether all turns have succeeded.
 */
export async function runRounds(
  name: string,
  benchmark: Benchmark,
  flags: BenchFlags,
): Promise<boolean> {
  const sides = chooseSides(benchmark, flags)
    .map((side) => ({ ...side, rounds: new Array<TurnFigures>() }));
  const interruption = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    Deno.addSignalListener(signal, () => interruption.abort(new Error(`Stopped by ${signal}`)));
  }
  const programs = await Deno.makeTempDir({ dir: flags.data, prefix: "ovid-bench-" });
  // PostgreSQL may run as another user.
  Deno.umask(0o022);
  await Deno.chmod(programs, 0o755);
  let isFine = true;
  try {
    const driver = await writeDriver(name, benchmark, programs);
    for (let round = 0; round < flags.rounds; round++) {
      for (const side of inTurn(sides, round)) {
        console.error(`Round ${round + 1} of ${flags.rounds}: ${side.name}`);
        const rivals = sides.filter(({ name }) => side.rivals.includes(name))
          .map(({ name, rounds }) => [name, rounds[round] ?? {}]);
        const plan = await planTurn(side, flags, programs, Object.fromEntries(rivals));
        const command = [...isolationOf(side.contender.needs), ...driver, JSON.stringify(plan)];
        if (!await runDriver(command, interruption.signal)) isFine = false;
        side.rounds.push(readFigures(plan));
        if (!flags.keepsData) await Deno.remove(plan.folder, { recursive: true });
        interruption.signal.throwIfAborted();
      }
    }
    return isFine;
  } finally {
    console.log(formatTables(flags.rows, sides));
    if (flags.keepsData) console.error(`The data and the logs are in ${programs}`);
    else await Deno.remove(programs, { recursive: true });
  }
}

/** Returns the command line that starts the driver. */
async function writeDriver(
  name: string,
  { runtime }: Benchmark,
  programs: string,
): Promise<string[]> {
  const entry = join(programs, "driver.ts");
  await Deno.writeTextFile(
    entry,
    `import { drive } from ${JSON.stringify(join(sources, "harness/driver.ts"))};
     import { benchmark } from ${JSON.stringify(join(sources, `${name}.ts`))};
     await drive(benchmark);`,
  );
  if (runtime === "deno") {
    return [Deno.execPath(), "run", "-A", `--config=${join(ROOT, "deno.json")}`, entry];
  }
  console.error("Building the client and the driver");
  await Deno.writeFile(join(programs, "client.mjs"), await bundleClient());
  await esbuild.build({
    entryPoints: { driver: entry, restate_handlers: join(sources, "peers/restate_handlers.ts") },
    outdir: programs,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
  });
  await esbuild.stop();
  return ["node", join(programs, "driver.mjs")];
}

async function planTurn(
  { contender, ovid, hasCompanion }: BenchSide,
  flags: BenchFlags,
  programs: string,
  rivals: TurnPlan["rivals"],
): Promise<TurnPlan> {
  const folder = await Deno.makeTempDir({ dir: programs, prefix: `${contender.name}-` });
  return {
    ...flags.settings,
    contender: contender.name,
    hasCompanion,
    rows: flags.rows.map(({ name }) => name),
    ovid,
    deno: Deno.execPath(),
    sources,
    programs,
    folder,
    figuresFile: join(folder, "figures.json"),
    rivals,
    freePorts: freePorts(portsPerTurn),
  };
}

/** The end of its standard input stops a driver. A signal would not get through `unshare`. */
async function runDriver([command = "", ...args]: string[], signal: AbortSignal): Promise<boolean> {
  signal.throwIfAborted();
  const driver = spawn(command, args, { stdio: ["pipe", "inherit", "inherit"] });
  signal.onabort = () => driver.stdin.end();
  const [code] = await once(driver, "exit");
  signal.onabort = null;
  return code === 0;
}

function readFigures({ figuresFile }: TurnPlan): TurnFigures {
  return existsSync(figuresFile) ? JSON.parse(Deno.readTextFileSync(figuresFile)) : {};
}
