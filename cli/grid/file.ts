// The flags of the subcommands that read a grid file.

import type { LoadGridOptions, ReadGridOptions } from "../../admin/grid_file.ts";
import { type LoadedGrid, loadGridWith } from "../../admin/load.ts";
import { isFolder } from "../../box/if_there.ts";
import { printable } from "../../core/text/escape.ts";
import { type Flags, type ParsedArguments, UsageError } from "../shell/command.ts";
import { asFlag } from "../shell/flag_name.ts";
import { printError } from "../shell/output.ts";
import { loadEnvFile } from "./env_file.ts";
import { readSandbox } from "./sandbox.ts";

export { refused } from "../../admin/grid_file.ts";

export const pluginsFlag: Flags = {
  "--plugins FOLDER": "Also look for plugins in this folder",
};

/** The flags of every subcommand that reads a grid. */
export const gridFlags: Flags = {
  ...pluginsFlag,
  "--insecure":
    "Allow addresses that other machines can reach; anyone who can connect can act as any agent",
};

/** @throws {UsageError} if --plugins names no folder. */
export function readPluginFolders(call: Pick<ParsedArguments, "value">): string[] {
  const folder = call.value("plugins");
  if (folder === undefined) return [];
  if (isFolder(folder)) return [folder];
  throw new UsageError(
    `Cannot use ${JSON.stringify(folder)} for --plugins: there is no such folder`,
  );
}

export function readGridOptions(call: ParsedArguments): LoadGridOptions {
  return {
    pluginFolders: readPluginFolders(call),
    insecure: call.has("insecure"),
    sandbox: readSandbox(call),
    bundled: call.has("watch"),
    warn: (text) => printError(printable(`ovid: warning: ${text}`)),
    nameOption: asFlag,
  };
}

/**
 * Loads a grid from its file, or from a given text, and throws unless it can run. The variables of its
 * `.env` are set before its plugins load.
 */
export async function requireGrid(
  path: string,
  call: ParsedArguments,
  given: Pick<ReadGridOptions, "text" | "isStored" | "running"> = {},
): Promise<LoadedGrid> {
  const options = readGridOptions(call);
  // By a variable such as LD_PRELOAD, an untrusted folder could run code outside the sandbox.
  if (!options.sandbox?.all) loadEnvFile(path);
  return await loadGridWith(path, { ...options, ...given });
}
