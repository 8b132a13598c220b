// Reads the files of all scripts in a folder, and decides which lab each belongs to. A script that
// only starts servers and asks them could belong to several, so the other scripts in its folder
// decide.

import { basename, dirname } from "@std/path";
import { quote } from "../core/text/wording.ts";
import { messageOf } from "../core/error.ts";
import { decodeSavedText, type SavedTextError } from "../core/config/saved_text.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import { type ExpectedOutput, readExpected } from "./expected.ts";
import { type Lab, labs, recogniseLab } from "./labs.ts";
import {
  cleanLabLine,
  cleanLine,
  readLabScript,
  readScript,
  type ScriptFlaw,
} from "./saved_script.ts";
import { recogniseDialect, type ScriptDialect } from "./script.ts";
import { type FoundTest, gridsBeside } from "./suite.ts";

/** A lab, or the chatroom. */
export type AnyLab = Lab | "chatroom";

/** A script that can run. */
export interface ReadTest {
  readonly script: string;
  readonly expected: ExpectedOutput;
  /** The lab that the test belongs to; undefined for the chatroom. */
  readonly lab: Lab | undefined;
  readonly dialect: ScriptDialect;
  /** Problems in the test's files, each with file and line. */
  readonly warnings: readonly string[];
  /** Whether a failure may be due to how the test's files were read. */
  readonly isDoubtful: boolean;
  /** Whether the test expects output that no server can give. */
  readonly isUnmeetable: boolean;
}

export interface TestFileOptions {
  /** The lab of all scripts; by default it is recognised. */
  readonly lab?: AnyLab | undefined;
  /** The grid of all scripts that name boxes; by default the only JSON file beside each. */
  readonly config?: string | undefined;
  /** How messages name these options; by default as a program writes them. */
  readonly nameOption?: OptionNamer | undefined;
}

interface SavedFile {
  readonly name: string;
  readonly text: string;
  /** The warning that the file is not in UTF-8, so that its encoding was guessed. */
  readonly guess?: SavedTextError | undefined;
}

interface Saved {
  readonly test: FoundTest;
  readonly input: SavedFile;
  readonly output: SavedFile;
  /** The lab that the test's own lines reveal, if any. */
  readonly lab: AnyLab | undefined;
}

const flawsMax = 10;

/** Reads the tests. Returns each one by its name, or the error that keeps it from running. */
export async function readTestFiles(
  tests: readonly FoundTest[],
  options: TestFileOptions,
): Promise<ReadonlyMap<string, ReadTest | Error>> {
  const read = new Map<string, ReadTest | Error>();
  const fail = ({ name }: FoundTest) => (error: unknown) =>
    void read.set(name, new Error(messageOf(error)));
  const all: Saved[] = [];
  for (const test of tests) {
    await readSaved(test, options).then((saved) => all.push(saved), fail(test));
  }
  const revealed = all.filter(({ lab }) => lab !== undefined);
  for (const saved of all) {
    const { test } = saved;
    await interpretTest(saved, revealed, options).then(
      (each) => read.set(test.name, each),
      fail(test),
    );
  }
  return read;
}

async function readSaved(test: FoundTest, options: TestFileOptions): Promise<Saved> {
  const { name, drawn } = test;
  if (drawn !== undefined) {
    const input = { name, text: drawn.script };
    const output = { name, text: drawn.expected };
    return { test, input, output, lab: "chatroom" };
  }
  const output = await readFile(test.input.replace(/\.input$/, ".output"));
  const input = await readFile(test.input);
  return { test, input, output, lab: options.lab ?? labOf(input.text, output.text) };
}

async function readFile(path: string): Promise<SavedFile> {
  const name = basename(path);
  const bytes = await Deno.readFile(path).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
    throw new Error(`There is no ${JSON.stringify(name)} beside the script`);
  });
  let guess: SavedTextError | undefined;
  const text = decodeSavedText(bytes, name, { onGuess: (warning) => guess = warning });
  return { name, text, guess };
}

/**
 * The lab that a script reveals; undefined if it has only commands that the chatroom or several
 * labs have.
 */
export function labIn(script: string): Lab | undefined {
  const lines = script.split("\n");
  return labs.find((lab) => lines.some((line) => lab.sign.test(cleanLabLine(line, lab)))) ??
    recogniseLab(script);
}

function labOf(script: string, output: string): AnyLab | undefined {
  const isChatroom = /^[ \t]*\S+[ \t]+(alive|broadcast)\b/im.test(cleanLines(script)) ||
    /^(alive|messages)\b/m.test(output);
  return labIn(script) ?? (isChatroom ? "chatroom" : undefined);
}

function cleanLines(script: string): string {
  return script.split("\n").map(cleanLine).join("\n");
}

/** Infers a script's lab from the scripts in its folder, or else from all scripts. */
function labAround(
  { test, input, output }: Saved,
  revealed: readonly Saved[],
  nameOption: OptionNamer,
): AnyLab {
  const beside = revealed.filter((other) => dirname(other.test.input) === dirname(test.input));
  const around = [
    ...new Set((beside.length > 0 ? beside : revealed).flatMap(({ lab }) => lab ?? [])),
  ];
  const fitting = around.filter((lab) => lab !== "chatroom").filter((lab) =>
    readLabScript(input.text, lab, output.text).flaws.every(({ weight }) => weight === "harmless")
  );
  // If no output is expected, the chatroom's master runs the script as well as any other.
  if (output.text.trim() === "" && around.length > 1) return "chatroom";
  if (fitting.length > 1) {
    const titles = fitting.map(({ title }) => quote(title)).join(" or ");
    throw new Error(
      `${input.name} may belong to the lab ${titles}; name one with ${nameOption("lab")}`,
    );
  }
  return fitting[0] ?? "chatroom";
}

async function interpretTest(
  saved: Saved,
  revealed: readonly Saved[],
  { config, lab: named, nameOption = asInCode }: TestFileOptions,
): Promise<ReadTest> {
  const { test, input, output } = saved;
  const any = saved.lab ?? labAround(saved, revealed, nameOption);
  const lab = any === "chatroom" ? undefined : any;
  // A script without servers does not reveal its dialect, but the files around it may.
  const hasGrid = async () => config !== undefined || (await gridsBeside(test.input)).length === 1;
  const dialect = lab !== undefined
    ? "numeric"
    : recogniseDialect(cleanLines(input.text)) ?? (await hasGrid() ? "box" : "numeric");
  const script = lab === undefined
    ? readScript(input.text, dialect, output.text)
    : readLabScript(input.text, lab, output.text);
  const expected = readExpected(output.text, lab, script.text, nameOption);
  // A guessed encoding matters only if just one file needed it. If both are in the same code page,
  // any guess gives the same comparison.
  const isMixed = (input.guess === undefined) !== (output.guess === undefined) &&
    /\P{ASCII}/u.test(script.text + expected.meant);
  const flawsOf = ({ name, guess }: SavedFile, found: readonly ScriptFlaw[]) => {
    const weight = isMixed ? "doubtful" : "harmless";
    const guessed = guess && { line: guess.line, why: `It ${guess.reason}`, weight };
    return [...guessed ? [guessed] : [], ...found].map((flaw) => ({ ...flaw, name }));
  };
  const isEmpty = script.text.trim() === "" && expected.meant !== "";
  if (isEmpty) throw new Error(`${input.name} has no commands, but ${output.name} has answers`);
  const flaws = [...flawsOf(input, script.flaws), ...flawsOf(output, expected.flaws)];
  const written = revealed.filter((other) => other.test.drawn === undefined).map(({ lab }) => lab);
  const around = named === undefined ? written : [named];
  if (test.drawn !== undefined && around.length > 0 && !around.includes("chatroom")) {
    const why = "A seed draws a script for the chatroom, but these tests are for another lab";
    flaws.push({ name: input.name, line: 1, why, weight: "unmeetable" });
  }
  const fatal = flaws.filter(({ weight }) => weight === "fatal");
  const shown = fatal.length > 0 ? fatal : flaws;
  const warnings = shown.slice(0, flawsMax).map(({ name, line, why }) => `${name}:${line}: ${why}`);
  if (shown.length > flawsMax) warnings.push(`and ${shown.length - flawsMax} more such lines`);
  if (fatal.length > 0) throw new Error(warnings.join("\n"));
  const isDoubtful = flaws.some(({ weight }) => weight === "doubtful");
  const isUnmeetable = flaws.some(({ weight }) => weight === "unmeetable");
  return { script: script.text, expected, lab, dialect, warnings, isDoubtful, isUnmeetable };
}
