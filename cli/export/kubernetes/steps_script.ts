// The shell script beside a manifest. It has the commands that name the export's image, keys,
// addresses or the hash of its files, which a user cannot know beforehand.

import { basename, resolve } from "@std/path";
import { textOf } from "../../../box/if_there.ts";
import { unlessThrown } from "../../../core/error.ts";
import { shellLiteral } from "../../../core/text/wording.ts";
import { UsageError } from "../../shell/command.ts";

/** What the script does for one first argument. */
export interface ScriptSubcommand {
  readonly name: string;
  /** The further arguments, as the usage shows them. */
  readonly operands?: string;
  readonly doc: string;
  /** Shell commands, in which users' text is quoted. They find the further arguments in `$@`. */
  readonly commands: readonly string[];
}

const head = "#!/bin/sh\n# Made by `ovid export";

export function stepsScript(steps: readonly ScriptSubcommand[]): string {
  const usage = steps.map(({ name, operands = "", doc }) =>
    `  ${`${name} ${operands}`.padEnd(24)}${doc}`
  );
  return [
    `${head} kubernetes\`: the steps for the manifest beside it.`,
    "# Each export replaces this file. docs/operations/kubernetes.md has their order.",
    "set -eu",
    "usage() {",
    `  echo ${shellLiteral(["The steps of this export:", ...usage].join("\n"))} >&2`,
    "  exit 2",
    "}",
    "[ $# -gt 0 ] || usage",
    "step=$1",
    "shift",
    "case $step in",
    ...steps.flatMap(({ name, operands, commands }) => [
      `  ${name})`,
      // Ignoring an argument such as --namespace would change the wrong deployment.
      ...operands === undefined ? ["    [ $# -eq 0 ] || usage"] : [],
      ...commands.map((command) => `    ${command}`),
      "    ;;",
    ]),
    "  *) usage ;;",
    "esac",
    "",
  ].join("\n");
}

/**
 * The path of the script for a manifest at `out`; undefined if that is a device or a pipe.
 *
 * @throws {UsageError} if a file of the user's has that path.
 */
export function scriptPathOf(out: string): string | undefined {
  const isFile = unlessThrown(() => Deno.statSync(out).isFile) ?? true;
  if (!isFile || resolve(out).startsWith("/dev/")) return undefined;
  const path = `${out.replace(/\.ya?ml$/, "")}-steps.sh`;
  const before = textOf(path) ?? "";
  if (before === "" || before.startsWith(head)) return path;
  throw new UsageError(
    `Cannot write the steps for ${basename(out)}: no export has written ${path}. ` +
      "Move it away, or name another --out",
  );
}
