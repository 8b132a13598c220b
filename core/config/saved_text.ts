// Turns the bytes of a file that somebody saved into text, whatever their editor or shell made of it. A plain decoder
// turns every invalid byte into the same character, so that two different values would compare as equal.

import { decodeUtf8 } from "../contract/text.ts";

/** A file that is not text, or whose encoding is unclear. */
export class SavedTextError extends SyntaxError {
  constructor(
    readonly file: string,
    /** The line number, from 1. */
    readonly line: number,
    /** What was found and what to do, without file and line. */
    readonly reason: string,
  ) {
    super(`Cannot read ${JSON.stringify(file)}: line ${line} ${reason}`);
  }
}

export interface SavedTextOptions {
  /**
   * Accepts a file that is not UTF-8 as Windows-1252, in which different bytes are different characters, and is told so.
   * It is a guess: nothing in a file names its code page. By default such a file is refused.
   */
  readonly onGuess?: (warning: SavedTextError) => void;
}

const advice = "save the file as UTF-8";

// File formats that are refused, by their first bytes. The byte order mark of UTF-32 begins like
// that of UTF-16.
const otherFormats: readonly (readonly [start: string, name: string])[] = [
  ["\xff\xfe\0\0", "UTF-32"],
  ["\0\0\xfe\xff", "UTF-32"],
  ["PK\x03\x04", "a zip archive or an office document"],
  ["\x1f\x8b", "a gzip archive"],
  ["{\\rtf", "rich text (RTF)"],
];

/**
 * The text of a file in UTF-8 or UTF-16, with or without a byte order mark. Lines end in a line feed, also if they ended
 * in CR or CRLF, and keep their numbers.
 *
 * @param file The name for errors.
 * @throws {SavedTextError} if the bytes are anything else.
 */
export function decodeSavedText(
  bytes: Uint8Array,
  file: string,
  { onGuess }: SavedTextOptions = {},
): string {
  const [, other] = otherFormats.find(([start]) => startsWith(bytes, start)) ?? [];
  if (other !== undefined) {
    throw new SavedTextError(file, 1, `begins like ${other}; ${advice} plain text`);
  }
  const order = byteOrderOf(bytes);
  const text = order === undefined
    ? decodeUtf8(bytes) ?? decodeCodePage(bytes, file, onGuess)
    : decodeUtf16(bytes, order, file);
  // What >> of PowerShell appends to a file in UTF-8.
  const mixed = text.includes("\0") ? text.search(/\0[^\0]\0/) : -1;
  if (mixed >= 0) {
    const reason = `has zero bytes, as if a part of the file were in UTF-16; ${advice}`;
    throw new SavedTextError(file, lineAt(text, mixed), reason);
  }
  const lines = text.includes("\r") ? text.replace(/\r+\n?/g, lineFeedsFor) : text;
  // Files that were joined have a mark at the start of each part, and copy of Windows ends them with Ctrl-Z.
  const unmarked = lines.includes("\uFEFF") ? lines.replace(/(?<=^|\n)\uFEFF+/g, "") : lines;
  return unmarked.endsWith("\x1a") ? unmarked.slice(0, -1) : unmarked;
}

// A file that was converted to CRLF twice has CR CR LF.
function lineFeedsFor(ends: string): string {
  return ends.endsWith("\n") ? "\n" : "\n".repeat(ends.length);
}

function startsWith(bytes: Uint8Array, start: string): boolean {
  return Array.from(start).every((sign, index) => bytes[index] === sign.charCodeAt(0));
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).replace(/\r+\n?/g, lineFeedsFor).split("\n").length;
}

type ByteOrder = "utf-16le" | "utf-16be";

/**
 * The byte order of UTF-16 text; undefined for other bytes. Without a byte order mark, the zero
 * halves of ASCII characters reveal it.
 */
function byteOrderOf(bytes: Uint8Array): ByteOrder | undefined {
  if (startsWith(bytes, "\xff\xfe")) return "utf-16le";
  if (startsWith(bytes, "\xfe\xff")) return "utf-16be";
  // Every format that Ovid reads begins with an ASCII character, except for expected output.
  if (bytes.length >= 2 && (bytes[0] === 0) !== (bytes[1] === 0)) {
    return bytes[0] === 0 ? "utf-16be" : "utf-16le";
  }
  if (bytes.length % 2 !== 0) return undefined;
  // Otherwise the first line end tells: in UTF-8 it has no zero beside it.
  const end = bytes.findIndex((byte) => byte === 0x0a || byte === 0x0d);
  if (end < 0 || bytes[end ^ 1] !== 0) return undefined;
  return end % 2 === 0 ? "utf-16le" : "utf-16be";
}

function decodeUtf16(bytes: Uint8Array, order: ByteOrder, file: string): string {
  try {
    return new TextDecoder(order, { fatal: true }).decode(bytes);
  } catch {
    const text = new TextDecoder(order).decode(bytes);
    const reason = `has half a character of UTF-16; ${advice}`;
    throw new SavedTextError(file, lineAt(text, text.indexOf("\uFFFD")), reason);
  }
}

function decodeCodePage(
  bytes: Uint8Array,
  file: string,
  onGuess: SavedTextOptions["onGuess"],
): string {
  const lossy = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  const offset = firstInvalidByte(bytes, lossy);
  const guess = new TextDecoder("windows-1252").decode(bytes);
  const byte = `0x${bytes[offset]?.toString(16).toUpperCase()}`;
  const line = lineAt(guess, offset);
  const found = `has the byte ${byte}, which is not UTF-8`;
  // With valid UTF-8 in other places, no single code page is right.
  if (onGuess === undefined || /[^\p{ASCII}\uFFFD]/u.test(lossy)) {
    throw new SavedTextError(file, line, `${found}; ${advice}`);
  }
  onGuess(
    new SavedTextError(file, line, `${found}, so the file is read as Windows-1252; ${advice}`),
  );
  return guess;
}

/** Valid bytes survive decoding and encoding, so the first difference lies in the first invalid character. */
function firstInvalidByte(bytes: Uint8Array, lossy: string): number {
  const again = new TextEncoder().encode(lossy);
  const offset = bytes.findIndex((byte, index) => byte !== again[index]);
  return offset < 0 ? bytes.length - 1 : offset;
}
