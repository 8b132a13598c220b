// Reads lines from standard input, and the control lines that a parent sends to its boxes.

import { printableLines } from "../../core/text/escape.ts";
import { readLines, writeAll } from "../../box/streams.ts";
import { fieldsOf } from "../../core/data/record.ts";

export { readLines, writeAll };

/**
 * The bytes of standard input, or of a connection, as they arrive. Deno's own streams would add 3
 * ms to each start.
 */
export async function* standardInput(
  input: Pick<Deno.Conn, "read"> = Deno.stdin,
): AsyncGenerator<Uint8Array> {
  const buffer = new Uint8Array(1 << 16);
  for (;;) {
    const count = await input.read(buffer);
    if (count === null) return;
    yield buffer.slice(0, count);
  }
}

/** What {@linkcode typedLines} may do besides reading lines. */
export interface TypedOptions {
  /** Called on Ctrl-C. Without it, Ctrl-C ends the input. */
  readonly interrupt?: () => void;
  /** Ends the input when it aborts. */
  readonly signal?: AbortSignal;
  /** Tab completion: returns the choices, and the part of the line that they replace. */
  readonly completer?: (line: string) => [choices: string[], part: string];
}

/** The lines that a person types, with history, until Ctrl-D. */
export async function* typedLines(
  prompt: string,
  { interrupt, ...options }: TypedOptions = {},
): AsyncGenerator<string> {
  // Imported lazily, since most runs have no terminal.
  const { createInterface } = await import("node:readline");
  const { stdin: input, stdout: output } = await import("node:process");
  const terminal = createInterface({ input, output, prompt, ...options });
  if (interrupt !== undefined) terminal.on("SIGINT", interrupt);
  // After Ctrl-D during a command there must be no further prompt.
  let open = true;
  terminal.on("close", () => open = false);
  terminal.prompt();
  try {
    for await (const line of terminal) {
      yield line;
      if (open) terminal.prompt();
    }
  } finally {
    terminal.close();
  }
}

/**
 * Prints a line for a command that runs until it is stopped. If the reader has gone, as after
 * `| head`, it stops the process; `console.log` would not notice.
 */
export function printOn(lines: string): void {
  printRawOn(printableLines(lines));
}

/** Like {@linkcode printOn}, for lines that were escaped before they were coloured. */
export function printRawOn(lines: string): void {
  try {
    writeAll(Deno.stdout, `${lines}\n`);
  } catch (error) {
    if (!(error instanceof Deno.errors.BrokenPipe)) throw error;
    Deno.kill(Deno.pid, "SIGTERM");
  }
}

/**
 * What a parent writes to a supervised box, one JSON text for each line. When the pipe closes, the
 * box ends.
 */
export type Control =
  /** A line for the terminal. */
  | { readonly line: string }
  /** The terminal's input has ended; the pipe stays open. */
  | { readonly eof: true }
  /** All boxes are about to end: let the running activities end. */
  | { readonly drain: true }
  /** Other code is about to be tried on the data: replace the records by a snapshot. */
  | { readonly fold: true };

export function formatControl(control: Control): string {
  return `${JSON.stringify(control)}\n`;
}

/**
 * Parses a control line.
 *
 * @throws {SyntaxError} if it is not a {@linkcode Control}.
 */
export function parseControl(line: string): Control {
  const fields = fieldsOf(JSON.parse(line));
  if (typeof fields.line === "string") return { line: fields.line };
  if (fields.eof === true) return { eof: true };
  if (fields.drain === true) return { drain: true };
  if (fields.fold === true) return { fold: true };
  throw new SyntaxError(`Cannot read control line ${JSON.stringify(line.slice(0, 80))}`);
}

/** Asks a question on standard error, and returns whether the user has typed yes. */
export async function askYesOrNo(question: string): Promise<boolean> {
  writeAll(Deno.stderr, `${question} [y/N] `);
  for await (const line of readLines(standardInput())) return /^y(es)?$/i.test(line.trim());
  return false;
}
