// The arguments of the tools, which are checked as strictly as those of `ovid`.

import { parseCall, type ParsedArguments, UsageError } from "../cli/shell/command.ts";
import { messageOf } from "../core/error.ts";

/**
 * Reads the arguments of a tool. `synopsis` lists its flags, and its operands if it takes any:
 * `[--seeds N] [--quick] [PATH ...]`.
 *
 * @throws {UsageError} for an unknown flag, a missing value, an operand that the tool does not take, or `--help`.
 */
export function readArguments(
  synopsis: string,
  args: readonly string[] = Deno.args,
): ParsedArguments {
  const shown = synopsis.matchAll(/\[(--[a-z-]+(?: [A-Z]+)?)\]/g);
  const flags = Object.fromEntries(Array.from(shown, ([, flag]) => [flag, "A flag of this tool"]));
  const call = parseCall({ name: "", synopsis, flags, operands: [0, Infinity] }, args);
  if (call === undefined) throw new UsageError(`This tool takes ${synopsis}`);
  const [operand] = call.operands;
  if (operand === undefined || synopsis.endsWith(" ...]")) return call;
  throw new UsageError(`Unknown argument ${JSON.stringify(operand)}, expected ${synopsis}`);
}

/** Runs a tool, and reports its error as `ovid` does: with a message and an exit code. */
export async function runTool(main: () => Promise<void>): Promise<void> {
  try {
    await main();
  } catch (error) {
    console.error(messageOf(error));
    Deno.exitCode = error instanceof UsageError ? 2 : 1;
  }
}
