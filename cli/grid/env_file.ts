// The file `.env` of a grid, which has the secrets and settings of its boxes.

import { dirname, join, resolve } from "@std/path";
import { exists, foldersAbove, isFile } from "../../box/if_there.ts";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import { printable } from "../../core/text/escape.ts";
import { decodeUtf8 } from "../../core/contract/text.ts";
import { describeFileError } from "../../admin/files.ts";
import { BadGridError } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { type ParsedEnv, parseEnv } from "./env_syntax.ts";
import { listAsSecrets } from "../../transport/redaction.ts";

export interface EnvFile extends ParsedEnv {
  readonly file: string;
  /** Whether the file is not UTF-8 with LF or CRLF line ends, which other programs need. */
  readonly isConverted: boolean;
  /** Whether some line ends in CRLF, which Ovid reads as LF even inside a value. */
  readonly hasCrlf: boolean;
}

/**
 * The path of the `.env` beside the grid file, unless only its project has one. It need not exist.
 * A folder of that name does not count: it is often a virtual environment of Python.
 */
export function envFileOf(gridFile: string): string {
  const beside = join(dirname(resolve(gridFile)), ".env");
  const project = foldersAbove(beside).find((folder) => exists(join(folder, "package.json")));
  const shared = project === undefined ? beside : join(project, ".env");
  return !isFile(beside) && isFile(shared) ? shared : beside;
}

/**
 * Sets the variables of that file which are not set yet. Its other problems are only warnings: a
 * supervisor may have read it.
 *
 * @throws {BadGridError} if a variable would get a damaged value, such as half a password.
 */
export function loadEnvFile(gridFile: string): void {
  const { file, assignments = [], problems = [] } = readEnvFile(gridFile) ?? {};
  // The last assignment to a name wins.
  const latest = new Map(assignments.map((each) => [each.name, each]));
  const unset = [...latest.values()].filter(({ name }) => !Deno.env.has(name));
  const [flaw] = unset.flatMap(({ flaw }) => flaw ?? []);
  if (flaw !== undefined) throw new BadGridError(`Cannot use ${JSON.stringify(file)}: ${flaw}`);
  for (const problem of problems) printError(printable(`ovid: warning: ${file}: ${problem}`));
  listAsSecrets(assignments.map(({ name }) => name));
  for (const { name, value } of unset) Deno.env.set(name, value);
}

/** Reads and parses a grid's `.env`; undefined if there is no such file. */
export function readEnvFile(gridFile: string): EnvFile | undefined {
  let file: string | undefined;
  try {
    file = envFileOf(gridFile);
    if (!isFile(file)) return undefined;
    const bytes: Uint8Array = Deno.readFileSync(file);
    const guesses: string[] = [];
    const text = decodeSavedText(bytes, file, {
      onGuess: (why) => guesses.push(describeFileError(why)),
    });
    const parsed = parseEnv(text);
    const raw = decodeUtf8(bytes);
    const hasCrlf = raw?.includes("\r\n") === true;
    const isConverted = text !== raw?.replaceAll(/^\ufeff|\r(?=\n)/g, "");
    return { ...parsed, file, problems: [...guesses, ...parsed.problems], isConverted, hasCrlf };
  } catch (error) {
    // A wrong path of the grid gets its own error.
    if (file === undefined) return undefined;
    const problems = [`cannot read it: ${describeFileError(error)}`];
    return { file, assignments: [], ignored: [], problems, isConverted: false, hasCrlf: false };
  }
}
