// Standard output for a command that prints more lines than fit in memory, for another program to
// read.

import { inStretches } from "../../box/turns.ts";
import { messageOf } from "../../core/error.ts";
import { printableLines } from "../../core/text/escape.ts";
import { writeText } from "../../box/streams.ts";

const chunkLength = 256 * 1024;

/** Until the result is disposed, what users' code prints by `console` goes to standard error. */
export function divertConsole(): Disposable {
  const { log, info, debug, dir, table, error } = console;
  Object.assign(console, { log: error, info: error, debug: error, dir: error, table: error });
  return { [Symbol.dispose]: () => void Object.assign(console, { log, info, debug, dir, table }) };
}

/**
 * Prints lines as fast as their reader takes them, and returns early if it has gone, as after
 * `| head`. Signals are handled meanwhile. An undefined item prints nothing.
 */
export async function streamLines(lines: Iterable<string | undefined>): Promise<void> {
  const pause = inStretches();
  let chunk = "";
  for (const line of lines) {
    if (line !== undefined) chunk += `${line}\n`;
    await pause();
    if (chunk.length < chunkLength) continue;
    if (!await write(chunk)) return;
    chunk = "";
  }
  await write(chunk);
}

/** Returns false if the reader has gone. */
async function write(text: string): Promise<boolean> {
  try {
    await writeText(Deno.stdout, printableLines(text));
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.BrokenPipe) return false;
    throw new Error(`Cannot write to standard output: ${messageOf(error)}`, { cause: error });
  }
}
