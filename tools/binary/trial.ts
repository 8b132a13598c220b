// Tries an executable as a new user would: writes an agent, checks, simulates and tests it. Then it stores an entity,
// runs an activity that uses packages, and checks that a sandbox is closed.
// Printing a version proves little: in what `deno compile` makes, plugins, tests and child processes take other paths.
//   deno run -A tools/binary/trial.ts FILE ...

import { globSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { getAvailablePort } from "@std/net";
import { dirname, join, resolve } from "@std/path";
import { version } from "../../cli/shell/self.ts";
import { readArguments } from "../arguments.ts";
import { conclude } from "../files.ts";
import { inScratch } from "../scratch.ts";
import { activityResult, trialFiles } from "./trial_files.ts";

/** The time limit for each command. */
const commandMsMax = 60_000;
/** How long a box has to stop before it is killed. */
const stopMsMax = 5_000;

const grid = "counter.json";
const storedGrid = "tally.json";
const dataFolder = "data";

/** Returns the first thing that the executable cannot do, or undefined if it passes. */
export function tryExecutable(path: string): Promise<string | undefined> {
  return inScratch((cwd) => tryInFolder(path, cwd));
}

/** Lets executables unpack into a temporary cache during `work`. The user's cache stays as it is. */
export function withEmptyCache<T>(work: () => Promise<T>): Promise<T> {
  return inScratch(async (cache) => {
    const before = Deno.env.get("OVID_CACHE");
    Deno.env.set("OVID_CACHE", cache);
    try {
      return await work();
    } finally {
      if (before === undefined) Deno.env.delete("OVID_CACHE");
      else Deno.env.set("OVID_CACHE", before);
    }
  });
}

async function tryInFolder(path: string, cwd: string): Promise<string | undefined> {
  const ovid = (args: readonly string[], expected: string) => run(path, args, expected, cwd);
  try {
    await ovid(["--version"], `ovid ${version}\n`);
    await ovid(["new", "agent", "counter", "--into=."], `wrote ${grid}`);
    await ovid(["check", grid], "counter");
    await ovid(["sim", grid, "1", "--runs", "4"], "fine 4,");
    await ovid(["test"], "| 0 failed");
    const box = `127.0.0.1:${getAvailablePort()}`;
    for (const [name, text] of Object.entries(trialFiles(cwd, box))) {
      await Deno.mkdir(dirname(join(cwd, name)), { recursive: true });
      await Deno.writeTextFile(join(cwd, name), text);
    }
    const add = JSON.stringify({ type: "add", name: "a", amount: 2 });
    const send = ["send", storedGrid, "tally", add, `--timeout=${commandMsMax / 2}`];
    await besideBox(path, { cwd, grid: storedGrid, address: box }, async (cancel) => {
      await run(path, send, '"total":2', cwd, cancel);
      // A compaction moves the entity from the journal to its store.
      await run(path, ["compact", storedGrid], "", cwd, cancel);
    });
    if (!hasStoredEntity(join(cwd, dataFolder))) return "ovid box wrote no entity to a store";
    await ovid(["box", "caller.json"], activityResult);
    await ovid(["check", "confined.json", "--sandbox"], "confined");
    return undefined;
  } catch (error) {
    if (error instanceof Error) return error.message;
    throw error;
  }
}

/** Whether a store below `folder` has an entity. */
function hasStoredEntity(folder: string): boolean {
  return globSync("**/store-*.sqlite", { cwd: folder }).some((file) => {
    using store = new DatabaseSync(join(folder, file), { readOnly: true });
    return store.prepare("select 1 from entity").get() !== undefined;
  });
}

/** Runs a command, which must succeed and print `expected`. */
async function run(
  path: string,
  args: readonly string[],
  expected: string,
  cwd: string,
  cancel?: AbortSignal,
): Promise<void> {
  const timeout = AbortSignal.timeout(commandMsMax);
  const output = await new Deno.Command(path, {
    args: [...args],
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    signal: cancel === undefined ? timeout : AbortSignal.any([timeout, cancel]),
  }).output();
  const command = `ovid ${args[0]}`;
  if (timeout.aborted) throw new Error(`${command} took more than ${commandMsMax / 1000} s`);
  if (!output.success) throw new Error(`${command} ${endOf(output)}`);
  const printed = new TextDecoder().decode(output.stdout);
  if (!printed.includes(expected)) {
    const [first] = printed.trim().split("\n", 1);
    const instead = first ? `, but: ${first}` : "";
    throw new Error(`${command} did not print ${JSON.stringify(expected.trim())}${instead}`);
  }
}

/**
 * Starts a box, does `work` once it is ready, and stops it. If the box ends first, that cancels the
 * work and is the reason for the failure.
 */
export async function besideBox(
  path: string,
  { cwd, grid, address }: { cwd: string; grid: string; address: string },
  work: (cancel: AbortSignal) => Promise<void>,
): Promise<void> {
  const box = new Deno.Command(path, {
    args: ["box", grid, address, `--data=${dataFolder}`, "--new"],
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const ended = new AbortController();
  const output = box.output().finally(() => ended.abort());
  try {
    const status = ["status", grid, address, "--ready", `--wait=${commandMsMax * 0.75}`];
    await run(path, status, `${address} is ready`, cwd, ended.signal);
    await work(ended.signal);
  } catch (error) {
    throw ended.signal.aborted ? new Error(`ovid box ${endOf(await output)}`) : error;
  } finally {
    if (!ended.signal.aborted) box.kill("SIGTERM");
    const timer = setTimeout(() => box.kill("SIGKILL"), stopMsMax);
    await output;
    clearTimeout(timer);
  }
}

/** How a command ended, with the line of its output that is most likely to say why. */
function endOf({ code, stdout, stderr }: Deno.CommandOutput): string {
  const decoder = new TextDecoder();
  const lines = (decoder.decode(stdout) + decoder.decode(stderr)).trim().split("\n");
  const why = lines.find((line) => /^ovid: |error|cannot /i.test(line)) ?? lines.at(-1);
  return `ended with exit code ${code}${why ? `: ${why.trim()}` : ""}`;
}

if (import.meta.main) {
  const { operands } = readArguments("[FILE ...]");
  const problems = operands.length === 0 ? ["Name the executable to try, such as dist/ovid"] : [];
  for (const path of operands) {
    const failure = await tryExecutable(resolve(path));
    if (failure === undefined) console.log(`${path}: works`);
    else problems.push(`${path}: ${failure}`);
  }
  conclude(problems);
}
