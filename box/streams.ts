// Reads lines from pipes, and writes whole texts to pipes and files.

import { LineDecoder } from "../transport/lines.ts";

const encoder = new TextEncoder();

/** Writes a whole text, in as many writes as the system needs. */
export async function writeText(output: Pick<Deno.FsFile, "write">, text: string): Promise<void> {
  for (let rest = encoder.encode(text); rest.length > 0;) {
    rest = rest.subarray(await output.write(rest));
  }
}

/** Writes a whole text before it returns. */
export function writeAll(output: Pick<Deno.FsFile, "writeSync">, text: string): void {
  for (let rest = encoder.encode(text); rest.length > 0;) {
    rest = rest.subarray(output.writeSync(rest));
  }
}

/**
 * The lines of a stream of bytes; the last one may lack its line feed.
 *
 * @throws {SyntaxError} for a line that is too long or not UTF-8.
 */
export async function* readLines(
  stream: AsyncIterable<Uint8Array>,
  lineBytesMax: number = 1024 * 1024,
): AsyncGenerator<string> {
  const decoder = new LineDecoder(lineBytesMax);
  for await (const bytes of stream) {
    const { lines, problem } = decoder.push(bytes);
    yield* lines;
    if (problem !== undefined) throw new SyntaxError(`Cannot read standard input: ${problem}`);
  }
  if (decoder.unfinished) yield* decoder.push(encoder.encode("\n")).lines;
}
