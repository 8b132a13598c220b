// `ovid completions`: scripts that let shells complete commands, flags and their values, from the
// same table as the help.

import {
  type Command,
  type CommandEntry,
  exitCodes,
  type Flag,
  flagsIn,
  unknownWord,
  UsageError,
} from "./shell/command.ts";
import { print } from "./shell/output.ts";

const shells = ["bash", "zsh", "fish"] as const;

/** Makes the `completions` command for a list of commands. */
export const completing = (commands: readonly CommandEntry[]): Command => ({
  name: "completions",
  synopsis: "bash|zsh|fish",
  doc: `Put it where the shell reads it at its start:

  bash  eval "$(ovid completions bash)" in ~/.bashrc
  zsh   ovid completions zsh > a file _ovid in a folder of $fpath
  fish  ovid completions fish > ~/.config/fish/completions/ovid.fish`,
  words: shells,
  operands: [1, 1],
  flags: {},
  examples: { "ovid completions bash": "The functions for bash" },
  async run(call) {
    const [name = ""] = call.operands;
    const shell = shells.find((each) => each === name);
    if (shell === undefined) {
      throw new UsageError(unknownWord(`shell ${name}`, name, shells));
    }
    // The help lists commands by task, but a shell offers them by name.
    const byName = commands.toSorted((a, b) => a.name < b.name ? -1 : 1);
    const loaded = await Promise.all(
      byName.map(async ({ summary, load }) => ({ ...await load(), summary })),
    );
    print(
      writers[shell]([...loaded, { ...helpCommand, words: byName.map(({ name }) => name) }]).join(
        "\n",
      ),
    );
    return exitCodes.fine;
  },
});

type Completed = Pick<Command, "name" | "flags" | "words"> & { readonly summary: string };

// main.ts handles this command itself.
const helpCommand: Completed = {
  name: "help",
  summary: "Show the help of a command",
  flags: {},
};

function flagsOf({ flags }: Completed): readonly Flag[] {
  return flagsIn({ ...flags, "--help": "Show its help" }).filter(({ doc }) => doc !== "");
}

function takesPath({ value }: Flag): boolean {
  return value === "FILE" || value === "FOLDER" || value === "GRID";
}

const writers = { bash: bashLines, zsh: zshLines, fish: fishLines };

/** The flags that take a value. The word after such a flag is not an operand. */
function valued(command: Completed): string {
  const taking = flagsOf(command).filter(({ value }) => value !== undefined);
  return taking.map(({ name }) => `--${name}`).join(" ");
}

function bashLines(all: readonly Completed[]): string[] {
  const names = all.map(({ name }) => name).join(" ");
  const cases = all.flatMap((each) => [
    `    ${each.name})`,
    `      flags="${flagsOf(each).map(({ name }) => `--${name}`).join(" ")}"`,
    `      valued=" ${valued(each)} "`,
    `      words="${(each.words ?? []).join(" ")}"`,
    "      ;;",
  ]);
  return [
    '# Completion of ovid for bash: eval "$(ovid completions bash)"',
    "_ovid() {",
    "  local current=${COMP_WORDS[COMP_CWORD]} flags= valued= words= at",
    "  COMPREPLY=()",
    '  if [ "$COMP_CWORD" -eq 1 ]; then',
    `    COMPREPLY=($(compgen -W "${names}" -- "$current"))`,
    "    return",
    "  fi",
    "  case ${COMP_WORDS[1]} in",
    ...cases,
    "  esac",
    // Bash splits --flag=value into three words. Only the first operand completes to a command's
    // words.
    "  for ((at = 2; at < COMP_CWORD; at++)); do",
    "    case ${COMP_WORDS[at]} in",
    "      =) ((at++)) ;;",
    '      -*) [[ $valued == *" ${COMP_WORDS[at]} "* && ${COMP_WORDS[at + 1]} != = ]] && ((at++)) ;;',
    "      *) words= ;;",
    "    esac",
    "  done",
    '  if ((at > COMP_CWORD)) || [ "$current" = = ]; then return; fi',
    "  case $current in",
    '    -*) COMPREPLY=($(compgen -W "$flags" -- "$current")) ;;',
    '    *) COMPREPLY=($(compgen -W "$words" -- "$current")) ;;',
    "  esac",
    "}",
    // Fall back to completing file names.
    "complete -o default -F _ovid ovid",
  ];
}

function zshLines(all: readonly Completed[]): string[] {
  const quoted = (text: string) => `'${text.replaceAll("'", "'\\''")}'`;
  // Colons and brackets separate the fields of a specification.
  const field = (text: string) => text.replaceAll(/[\\:[\]]/g, "\\$&");
  const cases = all.flatMap((each) => [
    `    ${each.name})`,
    "      _arguments -S \\",
    ...flagsOf(each).map((flag) => {
      const taken = flag.value === undefined
        ? ""
        : `:${field(flag.value)}:${takesPath(flag) ? "_files" : ""}`;
      return `        ${quoted(`--${flag.name}[${field(flag.doc)}]${taken}`)} \\`;
    }),
    ...each.words === undefined
      ? []
      : [`        ${quoted(`1: :{ compadd -- ${each.words.join(" ")}; _files }`)} \\`],
    "        '*: :_files'",
    "      ;;",
  ]);
  return [
    "#compdef ovid",
    "_ovid() {",
    "  local -a commands",
    "  commands=(",
    ...all.map(({ name, summary }) => `    ${quoted(`${name}:${field(summary)}`)}`),
    "  )",
    "  if (( CURRENT == 2 )); then",
    "    _describe command commands",
    "    return",
    "  fi",
    "  local command=${words[2]}",
    "  shift words",
    "  (( CURRENT-- ))",
    "  case $command in",
    ...cases,
    "  esac",
    "}",
    'if [ "$funcstack[1]" = _ovid ]; then _ovid "$@"; else compdef _ovid ovid; fi',
  ];
}

function fishLines(all: readonly Completed[]): string[] {
  const quoted = (text: string) => `'${text.replaceAll(/['\\]/g, "\\$&")}'`;
  return [
    "# Completion of ovid for fish",
    "function __ovid_command -d 'Whether the command is the one given, none at first'",
    "  set -l typed (commandline -opc)",
    '  test "$typed[2]" = "$argv[1]"',
    "end",
    "function __ovid_operand -d 'Whether its first operand is to come; its flags with values follow'",
    "  __ovid_command $argv[1]; or return",
    "  set -l typed (commandline -opc)",
    "  set -l value no",
    "  for word in $typed[3..-1]",
    "    if test $value = yes",
    "      set value no",
    "    else if not string match -q -- '-*' $word",
    "      return 1",
    "    else if contains -- $word $argv[2..-1]",
    "      set value yes",
    "    end",
    "  end",
    "end",
    ...all.flatMap((each) => {
      const { name, summary, words = [] } = each;
      const seen = `-n ${quoted(`__ovid_command ${name}`)}`;
      const first = `-n ${quoted(`__ovid_operand ${name} ${valued(each)}`)}`;
      return [
        `complete -c ovid -n __ovid_command -f -a ${name} -d ${quoted(summary)}`,
        ...flagsOf(each).map((flag) => {
          const taken = flag.value === undefined ? "" : takesPath(flag) ? " -r -F" : " -x";
          return `complete -c ovid ${seen} -l ${flag.name}${taken} -d ${quoted(flag.doc)}`;
        }),
        ...words.length === 0 ? [] : [`complete -c ovid ${first} -a ${quoted(words.join(" "))}`],
      ];
    }),
  ];
}
