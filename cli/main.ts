// The program: reads the subcommand, runs it, and ends the process.

import { installPureGuards } from "../box/isolation/pure_guards.ts";
import { systemHas } from "../box/system.ts";
import { redactSpans } from "../box/telemetry/spans/redact_spans.ts";
import { inColumns } from "../core/text/wording.ts";
import { messageOf } from "../core/error.ts";
import {
  exitCodeOf,
  exitCodes,
  helpOf,
  parseCall,
  unknownWord,
  UsageError,
} from "./shell/command.ts";
import { commands } from "./commands.ts";
import { withoutSystemCalls } from "./shell/files.ts";
import { requireDeno } from "./shell/require_deno.ts";
import { leave } from "./shell/signals.ts";
import { prepareProcess, readLicenses, version } from "./shell/self.ts";
import { print, printError } from "./shell/output.ts";

/**
 * Runs the program and returns its exit code.
 *
 * @param args The arguments after `ovid`.
 */
export async function main(args: readonly string[]): Promise<number> {
  try {
    return await dispatch(args);
  } catch (error) {
    printError(`ovid: ${withoutSystemCalls(messageOf(error))}`);
    return exitCodeOf(error);
  }
}

async function dispatch(args: readonly string[]): Promise<number> {
  const [first, ...rest] = args;
  if (first === undefined || first === "help" || first === "--help" || first === "-h") {
    return await help(rest);
  }
  if (first === "version" || first === "--version" || first === "-V") {
    print(`ovid ${version}`);
    return exitCodes.fine;
  }
  if (first === "--licenses") {
    print((await readLicenses()).trimEnd());
    return exitCodes.fine;
  }
  // Hidden: the command with which a box starts its activity process.
  if (first === "--activities") {
    return await (await import("./activities/serve.ts")).serveActivities(rest[0]);
  }
  // Hidden: the command with which `ovid grade --agents` simulates a submission.
  if (first === "--graded") {
    return await (await import("./shell/run_confined.ts")).runConfined(() => run("sim", rest));
  }
  // GoOvid's own form: flags, then a config file and a box.
  const isFlag = first.startsWith("-") || args.length === 2;
  const isOriginal = isFlag && args.at(-2)?.endsWith(".json") === true &&
    !commands.some(({ name }) => name === first);
  return isOriginal ? await run("box", goOvidArgs(args)) : await run(first, rest);
}

// In GoOvid, -log takes no value; the log goes to GoOvid's usual place.
function goOvidArgs(args: readonly string[]): string[] {
  const box = systemHas.colonsInNames ? args.at(-1) : args.at(-1)?.replaceAll(":", "_");
  return args.map((arg) => /^--?log$/.test(arg) ? `--log=tmp/box_${box}.log` : arg);
}

async function run(name: string, args: readonly string[]): Promise<number> {
  const entry = commands.find((each) => each.name === name);
  if (entry === undefined) throw new UsageError(unknownWord(`command ${name}`, name, commands));
  installPureGuards();
  const command = await entry.load();
  const call = parseCall(command, args);
  if (call !== undefined) return await command.run(call);
  print(helpOf(command, entry.summary));
  return exitCodes.fine;
}

async function help([topic]: readonly string[]): Promise<number> {
  if (topic !== undefined && topic !== "help") return await run(topic, ["--help"]);
  const groups = Array.from(Map.groupBy(commands, ({ group }) => group));
  const described = groups.slice(0, 1).flatMap(([group, entries]) => [
    `${group}:`,
    ...inColumns(entries.map(({ name, summary }) => [`  ${name}`, summary])),
  ]);
  const named = groups.slice(1)
    .map(([group, entries]) => [`${group}:`, entries.map(({ name }) => name).join(", ")]);
  print([
    `ovid ${version}: distributed services made of agents`,
    "",
    "Usage: ovid COMMAND [ARGS...]",
    "",
    ...described,
    "",
    ...inColumns(named),
    "",
    "Begin with `ovid new service NAME`. `ovid help COMMAND` explains a command.",
  ].join("\n"));
  return exitCodes.fine;
}

if (import.meta.main) {
  requireDeno();
  prepareProcess();
  // Any command may run code that calls `fetch`, even while a plugin is imported.
  redactSpans();
  await leave(await main(Deno.args));
}
