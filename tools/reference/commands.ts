// The generated part of docs/reference/commands.md: the help of every command.

import { commands } from "../../cli/commands.ts";
import { helpOf } from "../../cli/shell/command.ts";
import { table, verbatim } from "./markdown.ts";

export async function commandBlocks(): Promise<Record<string, string>> {
  const index = commands.map(({ name, group, summary }, at) => [
    group === commands[at - 1]?.group ? "" : group,
    `[\`${name}\`](#ovid-${name})`,
    summary,
  ]);
  const sections = await Promise.all(
    commands.map(async ({ name, summary, load }) =>
      `## ovid ${name}\n\n${verbatim(helpOf(await load(), summary))}`
    ),
  );
  return { commands: [table(["task", "command", "does"], index), ...sections].join("\n\n") };
}
