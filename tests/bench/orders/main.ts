// A service for orders in Ovid and in PostgreSQL: docs/reference/performance.md has the method.
// Each contender gets a new driver, which runs on Node, as both products' clients usually do.

import { execFileSync } from "node:child_process";
import { fromFileUrl, join } from "@std/path";
import * as esbuild from "esbuild";
import { messageOf } from "../../../core/error.ts";
import { bundleClient } from "../../../tools/binary/bundle.ts";
import { freePorts } from "../../ports.ts";
import { type Flags, help, parseFlags, requirePrograms } from "./flags.ts";
import type { Figures, Plan, Result } from "./plan.ts";
import { hasSyncDelay } from "./rows.ts";
import { formatTables } from "./tables.ts";

const sourceOf = (path: string): string => fromFileUrl(import.meta.resolve(path));

async function writePrograms(folder: string, { rows }: Flags): Promise<void> {
  await Deno.writeFile(join(folder, "client.mjs"), await bundleClient());
  await Deno.copyFile(sourceOf("../peers/order.ts"), join(folder, "order.ts"));
  await esbuild.build({
    entryPoints: [sourceOf("./driver/main.ts")],
    outfile: join(folder, "driver.mjs"),
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20",
  });
  await esbuild.stop();
  if (!rows.some(hasSyncDelay)) return;
  const library = join(folder, "slow_sync.so");
  execFileSync("cc", ["-shared", "-fPIC", "-o", library, sourceOf("./slow_sync.c"), "-ldl"]);
}

async function runDriver(plan: Plan, signal: AbortSignal): Promise<Figures[]> {
  signal.throwIfAborted();
  await Deno.mkdir(plan.folder);
  const args = [join(plan.programs, "driver.mjs"), JSON.stringify(plan)];
  const driver = new Deno.Command("node", { args, stdout: "piped", signal }).spawn();
  const { success, stdout } = await driver.output();
  if (!success) throw new Error(`The turn of ${plan.product} did not finish`);
  await Deno.remove(plan.folder, { recursive: true });
  return JSON.parse(new TextDecoder().decode(stdout));
}

async function compare(flags: Flags): Promise<void> {
  const interruption = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => interruption.abort());
  }
  const programs = await Deno.makeTempDir({ dir: flags.data, prefix: "ovid-orders-" });
  const results: Result[] = [];
  try {
    // PostgreSQL may run as another user.
    Deno.umask(0o022);
    await Deno.chmod(programs, 0o755);
    console.error("Building the client and the driver");
    await writePrograms(programs, flags);
    for (const contender of flags.only) {
      const ports = freePorts(2 * contender.copies);
      const plan = { ...flags, ...contender, programs, folder: join(programs, "servers"), ports };
      results.push({ ...contender, figures: await runDriver(plan, interruption.signal) });
    }
  } finally {
    if (results.length > 0) console.log(formatTables(flags.rows, results));
    await Deno.remove(programs, { recursive: true });
  }
}

function fail(error: unknown, code: number): never {
  console.error(messageOf(error));
  Deno.exit(code);
}

function readFlags(): Flags {
  try {
    const flags = parseFlags(Deno.args);
    requirePrograms(flags);
    return flags;
  } catch (error) {
    fail(error, 2);
  }
}

if (Deno.args.includes("--help")) console.log(help);
else await compare(readFlags()).catch((error) => fail(error, 1));
