// The definition of a subcommand: its help, its flags, and its function.

import { parseArgs } from "@std/cli/parse-args";
import { normalize } from "@std/path";
import { closestString, levenshteinDistance } from "@std/text";
import { count, inColumns, quote } from "../../core/text/wording.ts";
import type { GridErrorCode } from "../../admin/error.ts";
import { exists } from "../../box/if_there.ts";
import { messageOf, OvidError } from "../../core/error.ts";
import { parseSeed } from "../../core/random.ts";
import { printable } from "../../core/text/escape.ts";

export { drawSeed } from "../../admin/seed.ts";

/** The exit codes, for scripts. */
export const exitCodes = {
  fine: 0,
  /** The command found a failure: a test that fails, a box that ended badly. */
  failure: 1,
  usage: 2,
  /** The grid file cannot run. */
  badGrid: 3,
} as const;

/**
 * The flags of a subcommand as its help shows them: `--runs N`, or `--json` for one without a
 * value, and what each does. A flag without a description is not shown: it is for use between parts
 * of the program.
 */
export type Flags = Readonly<Record<`--${string}`, string>>;

/** A parsed entry of {@linkcode Flags}. */
export interface Flag {
  readonly name: string;
  /** The placeholder for the flag's value; undefined for a flag without a value. */
  readonly value: string | undefined;
  readonly doc: string;
}

export function flagsIn(flags: Flags): Flag[] {
  return Object.entries(flags).map(([shown, doc]) => {
    const [name = "", value] = shown.slice(2).split(" ");
    return { name, value, doc };
  });
}

/**
 * An example in a subcommand's help, and what it needs in order to run. The tests run every
 * example.
 */
export interface CommandExample {
  readonly doc: string;
  /** The lines that the user types into the command. */
  readonly input?: readonly string[];
  /** Commands that must run before the example. */
  readonly after?: readonly string[];
  /** Commands that must keep running during the example. */
  readonly beside?: readonly string[];
  /** For a command that runs until it is stopped, the text that it prints once it is ready. */
  readonly serves?: string;
  /** The expected exit code, or the possible ones; default 0. */
  readonly code?: number | readonly number[];
}

export interface Command {
  readonly name: string;
  /** The operands and flags, after the name. */
  readonly synopsis: string;
  readonly doc?: string;
  readonly flags: Flags;
  /** Other spellings of flags, such as a single letter. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** The examples, keyed by their command lines. A plain string is an example's description. */
  readonly examples: Readonly<Record<string, string | CommandExample>>;
  /** The words that shell completion offers for the first operand, besides paths. */
  readonly words?: readonly string[];
  /** The minimum and maximum number of operands. */
  readonly operands: readonly [least: number, most: number];
  /**
   * Whether its first operand may be left out for {@linkcode defaultGrid}. Not for commands that
   * change a grid.
   */
  readonly hasDefaultGrid?: boolean;
  /** Groups of flags of which only one can be given. */
  readonly alternatives?: readonly (readonly string[])[];
  /** Flags that may be given several times. Their values are joined with commas. */
  readonly repeatable?: readonly string[];
  /** Whether the last value of any other repeated flag counts, as in a program that it imitates. */
  readonly takesLastValue?: boolean;
  run(call: ParsedArguments): Promise<number>;
}

/** What a subcommand accepts. */
export type Usage = Omit<Command, "doc" | "examples" | "words" | "run">;

/** The operands and flags that the user gave to a subcommand. */
export interface ParsedArguments {
  readonly operands: readonly string[];
  /** Whether a flag without value was given. */
  has(flag: string): boolean;
  /** The value of a flag; undefined if it was not given. */
  value(flag: string): string | undefined;
  /** Each value of a repeatable flag. */
  values(flag: string): readonly string[];
  /** The value of a flag as a whole number from `min` to `max`. */
  integer(flag: string, min: number, max: number): number | undefined;
}

/** Wrong usage of a command: exit code 2. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The error for a text that the user has given for a flag or an operand. */
export function badValue(what: string, text: string, expected: string): UsageError {
  return new UsageError(`Cannot use ${JSON.stringify(text)} for ${what}, expected ${expected}`);
}

/** Rethrows an error as a {@linkcode UsageError}, since the user's input caused it. */
export function blameUser(error: unknown): never {
  throw new UsageError(messageOf(error));
}

/** Runs `read` on the user's input, and rethrows its errors as a {@linkcode UsageError}. */
export function givenByUser<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    return blameUser(error);
  }
}

/** A grid that cannot run, with its problems in the message: exit code 3. */
export class BadGridError extends Error {
  override readonly name = "BadGridError";
}

const exitCodesOfGrids: Readonly<Record<string, number>> = {
  "apply.conflict": exitCodes.failure,
  "apply.declined": exitCodes.failure,
  "apply.deletes_data": exitCodes.usage,
  "apply.forbidden": exitCodes.failure,
  "apply.rehearsal_failed": exitCodes.failure,
  "apply.unfinished": exitCodes.failure,
  "apply.unprepared": exitCodes.failure,
  "apply.unreachable": exitCodes.failure,
  "apply.unsupported": exitCodes.badGrid,
  "backup.damaged": exitCodes.usage,
  "backup.failed": exitCodes.failure,
  "backup.incomplete": exitCodes.failure,
  "folder.exists": exitCodes.usage,
  "folder.missing": exitCodes.failure,
  "folder.unwritable": exitCodes.usage,
  "grid.invalid": exitCodes.badGrid,
  "grid.unreadable": exitCodes.badGrid,
  "keys.failed": exitCodes.failure,
  "keys.unreadable": exitCodes.badGrid,
  "keys.unusable": exitCodes.failure,
  "option.invalid": exitCodes.usage,
  "release.failed": exitCodes.failure,
  "restore.incomplete": exitCodes.usage,
  "restore.no_majority": exitCodes.usage,
  "restore.no_point": exitCodes.usage,
  "restore.unfit": exitCodes.usage,
  "start.failed": exitCodes.failure,
  "start.foreign_data": exitCodes.badGrid,
  "start.needs_new": exitCodes.usage,
} satisfies Record<GridErrorCode, number>;

/** The exit code of a command that has thrown `error`. */
export function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError) return exitCodes.usage;
  if (error instanceof BadGridError) return exitCodes.badGrid;
  return (error instanceof OvidError ? exitCodesOfGrids[error.code] : undefined) ??
    exitCodes.failure;
}

/** The grid file of the current folder, if it has one. */
export const defaultGrid = (): string | undefined => exists("grid.json") ? "grid.json" : undefined;

const common: Flags = { "--help": "Show this help" };

/**
 * Parses the arguments of `command`; undefined if they ask for help.
 *
 * @throws {UsageError} for an unknown flag, a missing value, or too many operands.
 */
export function parseCall(command: Usage, args: readonly string[]): ParsedArguments | undefined {
  const flags = flagsIn({ ...command.flags, ...common });
  const aliases: Readonly<Record<string, string>> = { h: "help", ...command.aliases };
  const unknown: string[] = [];
  const spelled = goStyle(args, flags);
  // Web pages and word processors turn -- into a typographic dash. Such a flag would pass for an operand.
  const pasted = flagsOf(args).find((arg) => /^-?[\u2010-\u2015\u2212\uff0d]+-?[a-z]/.test(arg));
  if (pasted !== undefined) {
    throw new UsageError(
      `Cannot use ${
        quote(pasted)
      }, which begins with a typographic dash. Write a flag with --, or put -- before an operand`,
    );
  }
  // Refuse two forms before parsing: --_, since the parser stores operands under "_", and clusters
  // of one-letter flags, which Ovid lacks and which can take the parser seconds.
  const [own] = flagsOf(spelled).filter((arg) =>
    /^(--_(=|$)|-[^-])/s.test(arg) && !Object.hasOwn(aliases, arg.slice(1))
  );
  if (own !== undefined) throw unknownFlag(own, flags);
  const valued = flags.filter((flag) => flag.value !== undefined).map((flag) => flag.name);
  const collected = parseArgs(spelled, {
    boolean: flags.filter((flag) => flag.value === undefined).map((flag) => flag.name),
    string: [...valued, "_"],
    alias: aliases,
    collect: valued,
    unknown: (arg, key) => {
      if (key === undefined) return true;
      unknown.push(arg);
      return false;
    },
  });
  if (collected.help === true) return undefined;
  const [first] = unknown;
  if (first !== undefined) throw unknownFlag(first, flags);
  const parsed: Record<string, unknown> = { ...collected };
  for (const flag of valued.filter((flag) => !command.repeatable?.includes(flag))) {
    parsed[flag] = soleValue(command, flag, [parsed[flag] ?? []].flat().map(String));
  }
  for (const group of command.alternatives ?? []) {
    const [one, other] = group.filter((flag) =>
      [parsed[flag] ?? []].flat().some((value) => value !== false)
    );
    if (other === undefined) continue;
    throw new UsageError(`Cannot use --${one} with --${other}. Leave out one of them`);
  }
  const operands = collected._.map(String);
  const [least, most] = command.operands;
  const lacksGrid = operands.length === least - 1 && !operands[0]?.endsWith(".json");
  const grid = command.hasDefaultGrid && lacksGrid ? defaultGrid() : undefined;
  if (grid !== undefined) operands.unshift(grid);
  if (operands.length < least || operands.length > most) {
    const found = `Cannot run ovid ${command.name} with ${count(operands.length, "operand")}`;
    const hint = command.hasDefaultGrid && lacksGrid ? "; this folder has no grid.json" : "";
    throw new UsageError(`${found}, expected ${command.synopsis}${hint}`);
  }
  checkFileFlags(flags, parsed, operands);
  const valueOf = (flag: string): string | undefined => {
    const found: unknown = parsed[flag];
    const given = Array.isArray(found) ? found.length > 0 && found.join(",") : found;
    if (given === undefined || given === false) return undefined;
    if (typeof given !== "string" || given === "") {
      const { value } = flags.find(({ name }) => name === flag) ?? {};
      throw new UsageError(`Cannot use --${flag} without a value, expected --${flag} ${value}`);
    }
    return given;
  };
  return {
    operands,
    has: (flag) => parsed[flag] === true,
    value: valueOf,
    values: (flag) => [parsed[flag] ?? []].flat().map(String),
    integer(flag, min, max) {
      const text = valueOf(flag);
      return text === undefined ? undefined : wholeNumber(`--${flag}`, text, min, max);
    },
  };
}

/** The only value of a flag that is not repeatable; undefined if the flag was not given. */
function soleValue(command: Usage, flag: string, values: readonly string[]): string | undefined {
  if (new Set(values).size <= 1 || command.takesLastValue) return values.at(-1);
  const given = values.map((value) => JSON.stringify(value)).join(" and ");
  throw new UsageError(`Cannot use --${flag} with ${given}. Give it only once`);
}

/**
 * Refuses a FILE flag that names the same file as an operand, or an image format other than SVG.
 */
function checkFileFlags(
  flags: readonly Flag[],
  parsed: Readonly<Record<string, unknown>>,
  operands: readonly string[],
): void {
  const read = operands.map(normalize);
  for (const { name, value } of flags) {
    const file = parsed[name];
    if (value !== "FILE" || typeof file !== "string") continue;
    const use = `${JSON.stringify(file)} for --${name}`;
    if (read.includes(normalize(file))) {
      throw new UsageError(`Cannot use ${use} as well. Name another file`);
    }
    if (/\.(png|jpe?g|gif|webp|pdf)$/i.test(file)) {
      throw new UsageError(`Cannot use ${use}: Ovid does not write that format. Pictures are SVG`);
    }
  }
}

/**
 * @throws {UsageError} if `text`, which the user gave for `what`, is not a number from `min` to
 * `max`.
 */
export function wholeNumber(what: string, text: string, min: number, max: number): number {
  const number = Number(text);
  if (/^\d+$/.test(text) && number >= min && number <= max) return number;
  throw badValue(what, text, `a whole number from ${min} to ${max}`);
}

/** Parses a seed, which must be an unsigned 64-bit number, or throws a {@linkcode UsageError}. */
export function readSeed(text: string): bigint {
  return givenByUser(() => parseSeed(text));
}

function unknownFlag(arg: string, flags: readonly Flag[]): UsageError {
  // No flag begins with a digit: this is a value, such as a negative number.
  if (/^-[\d.]/.test(arg)) {
    return new UsageError(`Unknown flag ${arg}. If it is a value, put -- before it`);
  }
  const name = arg.replace(/^-+/, "").replace(/=.*/s, "");
  const shown = flags.filter(({ doc }) => doc !== "");
  return new UsageError(unknownWord(`flag ${arg}`, name, shown, [], "--"));
}

/** The arguments before `--`. */
function flagsOf(args: readonly string[]): readonly string[] {
  const end = args.indexOf("--");
  return end < 0 ? args : args.slice(0, end);
}

// Go programs write -debug and -master=10000 with one dash. Ovid has no clusters of one-letter
// flags, so one dash before a known name can only mean that flag. Arguments after -- are not our
// flags.
function goStyle(args: readonly string[], flags: readonly Flag[]): string[] {
  const end = flagsOf(args).length;
  return args.map((arg, index) => {
    if (index >= end) return arg;
    const name = /^-([a-z][a-z-]+)(=|$)/.exec(arg)?.[1];
    return name !== undefined && flags.some((flag) => flag.name === name) ? `-${arg}` : arg;
  });
}

/**
 * Builds a message such as "Unknown flag --dbug. Did you mean --debug?", from `what` as the user
 * wrote it and the closest word of `known`.
 *
 * @param more Words that may be meant, but are too many to list.
 */
export function unknownWord(
  what: string,
  word: string,
  known: readonly (string | { readonly name: string })[],
  more: readonly string[] = [],
  dashes = "",
): string {
  const shown = known.map((each) => typeof each === "string" ? each : each.name);
  const all = [...shown, ...more];
  const nearest = all.length === 0 ? undefined : closestString(word, all);
  const isNear = nearest !== undefined &&
    levenshteinDistance(word, nearest) <= Math.max(1, Math.ceil(word.length / 3));
  if (isNear) return `Unknown ${what}. Did you mean ${dashes}${nearest}?`;
  return `Unknown ${what}, expected one of ${shown.map((name) => dashes + name).join(", ")}`;
}

/** The help of one subcommand, which begins with its summary. */
export function helpOf(command: Command, summary: string): string {
  const lines = [`ovid ${command.name} ${command.synopsis}`.trim(), "", `${summary}.`];
  if (command.doc !== undefined) lines.push("", command.doc);
  if (command.hasDefaultGrid) lines.push("GRID may be left out in a folder with a grid.json.");
  const flags = Object.entries({ ...command.flags, ...common }).filter(([, doc]) => doc !== "");
  lines.push("", "Flags:", ...inColumns(flags.map(([shown, doc]) => [`  ${shown}`, doc])));
  lines.push("", "Examples:");
  for (const [line, about] of Object.entries(command.examples)) {
    const { doc, input = [] } = typeof about === "string" ? { doc: about } : about;
    lines.push(`  ${line}`, ...input.map((typed) => `    > ${typed}`), `      ${doc}`);
  }
  return lines.join("\n");
}

/** A subcommand that has not been loaded. */
export interface CommandEntry {
  readonly name: string;
  /** The heading under which the help lists the command. */
  readonly group: string;
  readonly summary: string;
  load(): Promise<Command>;
}

/** The exit codes of the commands that judge a run or a history. */
export const verdictCodes = {
  fine: exitCodes.fine,
  safety: 10,
  liveness: 11,
  determinism: 12,
  unknown: exitCodes.failure,
} as const;

/** The members of `flags` that `call` has, with or without a value. */
export const givenFlags = (call: ParsedArguments, flags: readonly string[]): string[] =>
  flags.filter((flag) => call.has(flag) || call.value(flag) !== undefined);

/** The arguments that give a child process those of `flags` that `call` has. */
export const passFlags = (call: ParsedArguments, flags: readonly string[]): string[] =>
  givenFlags(call, flags).map((flag) =>
    call.has(flag) ? `--${flag}` : `--${flag}=${call.value(flag)}`
  );

/** Throws "Cannot use --FLAG `where`" for the first of `flags` that the user has given. */
export function refuseFlags(call: ParsedArguments, flags: readonly string[], where: string): void {
  const [flag] = givenFlags(call, flags);
  if (flag !== undefined) throw new UsageError(`Cannot use --${flag} ${where}`);
}

/** Returns `word` if it is one of the choices, or throws a {@linkcode UsageError}. */
export function readChoice<T extends string>(what: string, word: string, choices: readonly T[]): T {
  const found = choices.find((each) => each === word);
  if (found !== undefined) return found;
  throw new UsageError(unknownWord(`${what} ${printable(word)}`, word, choices));
}
