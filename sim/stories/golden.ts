// Golden transcripts: stories of a protocol as text files. A block has one or more commands, a line
// of four dashes, and the output; blank lines separate blocks, and lines that begin with # are
// comments. This file parses such a text, has a `Teller` run the commands, and replaces the output.

import { messageOf } from "../../core/error.ts";

/**
 * Carries out the commands of a golden transcript; {@linkcode Story} does it in a simulated world.
 */
export interface Teller {
  /**
   * Carries out one command.
   *
   * @throws {Error} if the command does not exist or fails.
   */
  tell(command: string): void;
  /** What happened since the last call, one line each. */
  take(): readonly string[];
}

/** What {@linkcode retell} needs besides the text. */
export interface RetellOptions {
  /** The name of the file, for errors. */
  readonly file: string;
  /** Carries out the commands; {@linkcode storyOf} makes one. */
  readonly teller: Teller;
}

interface Line {
  readonly number: number;
  readonly text: string;
}

const rule = "----";

/**
 * Replays a golden transcript, and returns the same comments and commands with fresh output. A test
 * passes if the text comes back unchanged.
 *
 * @example A store whose box crashes; the text would normally be in a file.
 * ```ts
 * import { kvsCast } from "../scenarios/kvs/cast.ts";
 * import { storyOf } from "./story.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const text = `# What was answered must not be lost in a crash.
 * quietly
 * grid kvs seed=1
 * start
 * client c1 put color blue
 * stabilize
 * restart store
 * client c1 get color
 * stabilize
 * ----
 * c1_user  >  ok
 * c1_user  >  blue
 * (8 lines left out)
 * `;
 * assertEquals(retell(text, { file: "crash.txt", teller: storyOf([kvsCast]) }), text);
 * ```
 *
 * @throws {SyntaxError} with file and line, if the text has no block, contains something that is
 * not a block, or a command fails.
 */
export function retell(text: string, { file, teller }: RetellOptions): string {
  const paragraphs = paragraphsOf(text);
  if (paragraphs.flat().every(isComment)) {
    const wanted = `commands, a line ${rule}, and what happened`;
    throw new SyntaxError(`Cannot tell ${file}: it has no block, expected ${wanted}`);
  }
  const retold = paragraphs.map((lines) => {
    if (lines.every(isComment)) return lines.map(({ text }) => text).join("\n");
    const head = headOf(lines, file);
    for (const line of head) {
      if (!isComment(line)) tellLine(teller, line, file);
    }
    const happened = teller.take();
    requireLegible(happened, `${file}:${head[0]?.number}`);
    return [...head.map(({ text }) => text), rule, ...happened].join("\n");
  });
  return `${retold.join("\n\n")}\n`;
}

function paragraphsOf(text: string): Line[][] {
  const paragraphs: Line[][] = [[]];
  text.split("\n").forEach((text, index) => {
    if (text.trim() === "") paragraphs.push([]);
    else paragraphs.at(-1)?.push({ number: index + 1, text });
  });
  return paragraphs.filter((lines) => lines.length > 0);
}

function isComment({ text }: Line): boolean {
  return text.startsWith("#");
}

/**
 * The lines of a block before its four dashes. The lines after them are the old result, which will
 * be replaced.
 */
function headOf(lines: readonly Line[], file: string): readonly Line[] {
  const end = lines.findIndex(({ text }) => text === rule);
  const at = (line: Line | undefined) => `${file}:${line?.number}`;
  if (end < 0) {
    throw new SyntaxError(`${at(lines[0])}: the block has no line ${rule} behind its commands`);
  }
  const head = lines.slice(0, end);
  if (head.every(isComment)) {
    throw new SyntaxError(`${at(lines[end])}: no command stands before ${rule}`);
  }
  // A comment or a second rule in the output means that a blank line is missing. Rewriting would
  // lose the next block.
  const stray = lines.slice(end + 1).find((line) => isComment(line) || line.text === rule);
  if (stray !== undefined) {
    throw new SyntaxError(
      `${at(stray)}: "${stray.text}" stands in what happened, expected a blank line before a block`,
    );
  }
  return head;
}

function tellLine(teller: Teller, { number, text }: Line, file: string): void {
  try {
    teller.tell(text);
  } catch (error) {
    throw new SyntaxError(`${file}:${number}: ${messageOf(error)}`, { cause: error });
  }
}

/** Throws if a line of output would be parsed as something else when the file is read again. */
function requireLegible(lines: readonly string[], place: string): void {
  for (const line of lines) {
    if (line.trim() !== "" && line !== rule && !line.startsWith("#") && !line.includes("\n")) {
      continue;
    }
    throw new SyntaxError(`${place}: ${JSON.stringify(line)} cannot stand in what happened`);
  }
}
