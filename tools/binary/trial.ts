// Tries an executable as a new user would: writes an agent, checks, simulates and tests it, and asks it in a real box.
// Printing a version proves little: in what `deno compile` makes, plugins, tests and child processes take other paths.
//   deno run -A tools/binary/trial.ts FILE ...

import { getAvailablePort } from "@std/net";
import { join, resolve } from "@std/path";
import { version } from "../../cli/shell/self.ts";
import { readArguments } from "../arguments.ts";
import { conclude } from "../files.ts";

/** The time limit for each command. */
const commandMsMax = 60_000;
/** How long a box has to stop before it is killed. */
const stopMsMax = 5_000;

const grid = "counter.json";

/** An agent that prints the result of an activity, and ends its grid. */
const callerFiles = {
  "calls.ts": 'export default { call: () => "the activity has run" };',
  "caller.ts": `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "caller", protocol: {}, on: {}, devices: ["terminal"], onDevice: { terminal() {} },
  activities: { call: { input: z.null(), output: z.string() } },
  start: (_state, ctx) => void ctx.run("call", null),
  onResult: {
    call(_state, { value, error }, ctx) {
      ctx.output("terminal", { type: "print", text: value ?? error });
      ctx.stop();
    },
  },
});`,
};

/** Returns the first thing that the executable cannot do, or undefined if it passes. */
export async function tryExecutable(path: string): Promise<string | undefined> {
  const cwd = await Deno.makeTempDir({ prefix: "ovid-trial-" });
  const ovid = (args: readonly string[], expected: string) => run(path, args, expected, cwd);
  try {
    await ovid(["--version"], `ovid ${version}\n`);
    await ovid(["new", "agent", "counter"], `wrote ${grid}`);
    await ovid(["check", grid], "counter");
    await ovid(["sim", grid, "1", "--runs", "4"], "fine 4,");
    await ovid(["test"], "| 0 failed");
    const text = await Deno.readTextFile(join(cwd, grid));
    const box = `127.0.0.1:${getAvailablePort()}`;
    await Deno.writeTextFile(join(cwd, grid), text.replace(/127\.0\.0\.1:\d+/, box));
    const status = ["status", grid, box, "--ready", `--wait=${commandMsMax * 0.75}`];
    const add = JSON.stringify({ type: "add", amount: 2 });
    const send = ["send", grid, "counter", add, `--timeout=${commandMsMax / 2}`];
    await besideBox(path, cwd, async (cancel) => {
      await run(path, status, `${box} is ready`, cwd, cancel);
      await run(path, send, '"total":2', cwd, cancel);
    });
    const caller = { type: "./caller.ts", activities: "./calls.ts", box };
    for (
      const [name, text] of Object.entries({
        ...callerFiles,
        "caller.json": JSON.stringify({ caller }),
      })
    ) {
      await Deno.writeTextFile(join(cwd, name), text);
    }
    await ovid(["box", "caller.json"], "the activity has run");
    return undefined;
  } catch (error) {
    if (error instanceof Error) return error.message;
    throw error;
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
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
  if (!new TextDecoder().decode(output.stdout).includes(expected)) {
    throw new Error(`${command} did not print ${JSON.stringify(expected.trim())}`);
  }
}

/** Does `work` while the grid runs. If the grid ends first, it cancels the work and is the reason for the failure. */
async function besideBox(
  path: string,
  cwd: string,
  work: (cancel: AbortSignal) => Promise<void>,
): Promise<void> {
  const box = new Deno.Command(path, {
    args: ["box", grid],
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const ended = new AbortController();
  const output = box.output().finally(() => ended.abort());
  try {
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
  const why = lines.find((line) => /^ovid: |error/i.test(line)) ?? lines.at(-1);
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
