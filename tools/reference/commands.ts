// The generated parts of docs/reference/commands.md and docs/reference/protocols/commands.md: the help
// of the commands, and once what several of them share.

import { commands } from "../../cli/commands.ts";
import { type Command, helpOf } from "../../cli/shell/command.ts";
import { table, verbatim } from "./markdown.ts";

/** The groups whose commands get only a line, since other pages of the manual describe them. */
const listedGroups = ["Teach", "Ported programs"];

/** The other commands that the author of a service does not need. */
const protocolCommands = ["gobby", "explore", "judge", "bench"];

interface LoadedCommand {
  readonly group: string;
  readonly summary: string;
  readonly command: Command;
}

const loadCommands = (): Promise<LoadedCommand[]> =>
  Promise.all(
    commands.map(async ({ group, summary, load }) => ({ group, summary, command: await load() })),
  );

const isListed = ({ group }: LoadedCommand): boolean => listedGroups.includes(group);
const isForProtocols = ({ command }: LoadedCommand): boolean =>
  protocolCommands.includes(command.name);

const sharedAmong = (loaded: readonly LoadedCommand[]): Map<string, string> =>
  sharedFlags(loaded.filter((each) => !isListed(each)).map(({ command }) => command));

const sectionsOf = (described: readonly LoadedCommand[], shared: Map<string, string>): string =>
  described.map(({ command, summary }) =>
    `## ovid ${command.name}\n\n${verbatim(shortHelpOf(command, summary, shared))}`
  ).join("\n\n");

export async function commandBlocks(): Promise<Record<string, string>> {
  const loaded = await loadCommands();
  const described = loaded.filter((each) => !isListed(each) && !isForProtocols(each));
  const shared = sharedAmong(loaded);
  const index = Array.from(
    Map.groupBy(described, ({ group }) => group),
    ([group, members]) => [group, linksTo(members.map(({ command }) => command))],
  );
  const withDefaultGrid = linksTo(
    loaded.map(({ command }) => command).filter(({ hasDefaultGrid }) => hasDefaultGrid),
  );
  return {
    index: [
      table(["task", "commands"], index),
      `In a folder with a \`grid.json\`, you may leave out \`GRID\` for ${withDefaultGrid}.`,
    ].join("\n\n"),
    shared: table(["flag", "does"], Array.from(shared, ([flag, doc]) => [`\`${flag}\``, doc])),
    commands: sectionsOf(described, shared),
  };
}

export async function protocolCommandBlocks(): Promise<Record<string, string>> {
  const loaded = await loadCommands();
  return {
    commands: sectionsOf(loaded.filter(isForProtocols), sharedAmong(loaded)),
    listed: loaded.filter(isListed).map(({ command, summary }) =>
      `- \`ovid ${command.name} ${command.synopsis}\`: ${summary}.`
    ).join("\n"),
  };
}

const linksTo = (named: readonly { readonly name: string }[]): string =>
  named.map(({ name }) => `[\`${name}\`](#ovid-${name})`).join(", ");

/** The flags that several commands describe alike, each with its most frequent description. */
export function sharedFlags(all: readonly Pick<Command, "flags">[]): Map<string, string> {
  const uses = all.flatMap(({ flags }) => Object.entries(flags)).filter(([, doc]) => doc !== "");
  const repeated = [...Map.groupBy(uses, (use) => use.join("\n")).values()]
    .filter(({ length }) => length > 1);
  // Of two descriptions of one flag, the map keeps the later one.
  const shared = new Map(repeated.toSorted((a, b) => a.length - b.length).flat());
  return new Map([...shared].toSorted(([a], [b]) => a < b ? -1 : 1));
}

/** The help of a command without its examples, and with only the names of its shared flags in place of `--help`. */
export function shortHelpOf(
  command: Command,
  summary: string,
  shared: ReadonlyMap<string, string>,
): string {
  const isShared = ([flag, doc]: [string, string]): boolean => shared.get(flag) === doc;
  const entries = Object.entries(command.flags);
  const flags = Object.fromEntries(entries.filter((entry) => !isShared(entry)));
  const names = entries.filter(isShared).map(([flag]) => flag.split(" ")[0]);
  return helpOf({ ...command, flags, hasDefaultGrid: false }, summary)
    .replace(/^ {2}--help .*\n/m, names.length > 0 ? `Shared flags: ${names.join(", ")}\n` : "")
    .replace(/^Flags:\n(?! )\n?/m, "")
    .replace(/^Examples:$.*/ms, "");
}
