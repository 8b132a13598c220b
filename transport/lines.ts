// Decodes bytes into lines, with a limit. Every link, master port and pipe uses it. It does not interpret the lines.

import { lineBytesMax as lineBytesMaxDefault } from "../core/data/lengths.ts";
import { assert } from "../core/error.ts";
import { decodeUtf8 } from "../core/contract/text.ts";

/** The lines that a piece of input completed. After a problem, which may follow good lines, nothing more is decoded. */
export interface DecodedLines {
  /** The lines, each without its line feed or CRLF. */
  readonly lines: readonly string[];
  readonly problem: string | undefined;
}

const lineFeed = 10;
const keptBytesMin = 256;
const keptBytesSpare = 1 << 16;
const repeatedBytesMax = 64;
const nothing = new Uint8Array(0);

/**
 * Cuts a stream of bytes into lines of UTF-8 text. How the bytes are cut into pieces makes no difference.
 *
 * @example
 * ```ts
 * const decoder = new LineDecoder();
 * decoder.push(new TextEncoder().encode("ping a\nmsg 1")); // { lines: ["ping a"], problem: undefined }
 * decoder.push(new TextEncoder().encode(" 2 3 hi\n")); // { lines: ["msg 1 2 3 hi"], problem: undefined }
 * ```
 */
export class LineDecoder {
  /** The longest line, in bytes. */
  lineBytesMax: number;
  // The beginning of the incomplete line. Its buffer doubles, so that many small pieces of one long line cost no more
  // than one large piece.
  #kept = nothing;
  #keptBytes = 0;
  #problem: string | undefined;
  /** The last short input that ended with a line feed, and its result. */
  #lastBytes = nothing;
  #last: DecodedLines = { lines: [], problem: undefined };

  constructor(lineBytesMax: number = lineBytesMaxDefault) {
    this.lineBytesMax = lineBytesMax;
  }

  /** How many bytes of an incomplete line have arrived. */
  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** Whether the input so far ends inside a line. */
  get unfinished(): boolean {
    return this.#keptBytes > 0;
  }

  /**
   * Returns the lines that `bytes` complete. The bytes may be overwritten afterwards. For a short input that repeats,
   * as heartbeats do, it returns the same object.
   */
  push(bytes: Uint8Array): DecodedLines {
    if (this.#problem !== undefined) return { lines: [], problem: this.#problem };
    if (this.#keptBytes > 0) return this.#decodeNext(bytes);
    if (isSame(bytes, this.#lastBytes)) return this.#last;
    const result = this.#decodeNext(bytes);
    if (bytes.length <= repeatedBytesMax && this.#keptBytes === 0) {
      this.#lastBytes = bytes.slice();
      this.#last = result;
    }
    return result;
  }

  #decodeNext(bytes: Uint8Array): DecodedLines {
    const lines: string[] = [];
    let rest = bytes;
    if (this.#keptBytes > 0) {
      const end = bytes.indexOf(lineFeed);
      if (end < 0) {
        this.#keep(bytes);
        return { lines, problem: this.#problem };
      }
      this.#keep(bytes.subarray(0, end));
      this.#decode(this.#kept.subarray(0, this.#keptBytes), lines);
      this.#release();
      rest = bytes.subarray(end + 1);
    }
    // Fast path: most pieces end with a line feed.
    const last = rest.at(-1) === lineFeed ? rest.length - 1 : rest.lastIndexOf(lineFeed);
    if (last >= 0) this.#decode(rest.subarray(0, last), lines);
    if (last < rest.length - 1) this.#keep(rest.subarray(last + 1));
    return { lines, problem: this.#problem };
  }

  #keep(bytes: Uint8Array): void {
    if (this.#problem !== undefined || bytes.length === 0) return;
    const total = this.#keptBytes + bytes.length;
    if (total > this.lineBytesMax) return this.#failLong();
    if (total > this.#kept.length) {
      const larger = new Uint8Array(Math.max(total, keptBytesMin, 2 * this.#kept.length));
      assert(
        larger.length <= Math.max(keptBytesMin, 2 * this.lineBytesMax),
        "the buffer of a line is bounded",
      );
      larger.set(this.#kept.subarray(0, this.#keptBytes));
      this.#kept = larger;
    }
    this.#kept.set(bytes, this.#keptBytes);
    this.#keptBytes = total;
  }

  #release(): void {
    this.#keptBytes = 0;
    if (this.#kept.length > keptBytesSpare) this.#kept = nothing;
  }

  // Decodes whole lines, the last one without its line feed, so no character is cut in two.
  #decode(bytes: Uint8Array, lines: string[]): void {
    if (this.#problem !== undefined) return;
    if (bytes.length > this.lineBytesMax) return this.#decodeEach(bytes, lines);
    const text = decodeUtf8(bytes);
    if (text === undefined) return this.#decodeEach(bytes, lines);
    const first = lines.length;
    if (text.includes("\n")) { for (const line of text.split("\n")) lines.push(line); }
    else lines.push(text);
    if (!text.includes("\r")) return;
    for (let i = first; i < lines.length; i++) lines[i] = withoutReturn(lines[i] ?? "");
  }

  // The slow path, line by line, for input that breaks the limit or is not UTF-8: the lines before still count.
  #decodeEach(bytes: Uint8Array, lines: string[]): void {
    for (let start = 0; start <= bytes.length;) {
      const found = bytes.indexOf(lineFeed, start);
      const end = found < 0 ? bytes.length : found;
      if (end - start > this.lineBytesMax) return this.#failLong();
      const line = decodeUtf8(bytes.subarray(start, end));
      if (line === undefined) return this.#fail("a line is not UTF-8 text");
      lines.push(withoutReturn(line));
      start = end + 1;
    }
  }

  #failLong(): void {
    this.#fail(`a line is longer than ${this.lineBytesMax} bytes`);
  }

  #fail(problem: string): void {
    this.#problem = problem;
    this.#keptBytes = 0;
    this.#kept = nothing;
  }
}

function withoutReturn(line: string): string {
  return line.endsWith("\r") ? line.slice(0, -1) : line;
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}
