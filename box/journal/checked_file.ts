// Small files with a CRC-32C checksum. The format of each file fixes where its checksum is, which is
// a place that a reader of the same file without a checksum ignores:
//
//   in the first line    ovid grid 1 5d0f3a1c
//   in a line of JSON    {"checksum":"5d0f3a1c",...}
//   in a second file     NAME.sum, if releases use the whole text of NAME

import { crc32c } from "../../core/data/crc.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { OvidError, unlessThrown } from "../../core/error.ts";
import { textIfThere } from "../if_there.ts";
import { afterMarker, type FormatName, markerOf } from "./markers.ts";
import { replaceFile } from "./replace_file.ts";

type Mode = Pick<Deno.WriteFileOptions, "mode">;

export function checksumOf(text: string): string {
  return crc32c(new TextEncoder().encode(text)).toString(16).padStart(8, "0");
}

/**
 * The error for a damaged file.
 *
 * @param advice What the operator should do about it.
 */
export function damaged(path: string, advice: string): OvidError {
  return new OvidError("journal.corrupt", `Cannot read "${path}": it is damaged. ${advice}`);
}

/** The value of a JSON text; undefined if it is not JSON. */
export function jsonIfAny(text: string): unknown {
  return unlessThrown(() => JSON.parse(text));
}

/** A file's decoded content, and whether a checksum has confirmed it. */
export interface CheckedContent<T> {
  readonly value: T;
  readonly isChecked: boolean;
}

/** What a read does with an intact file of format 3 or below, which has no checksum. */
export type Unchecked = "keep" | "addChecksum";

/** Decodes one kind of file. Both functions return undefined for a text that they do not accept. */
export interface Decoder<T> {
  readonly format: FormatName;
  /** What to do if the file is damaged. */
  readonly advice: string;
  readonly checked: (text: string) => T | undefined;
  /** Decodes a text without a checksum. Must reject a damaged or truncated checksummed text. */
  readonly unchecked?: (text: string) => T | undefined;
}

/**
 * Reads a file that begins with its format and version; undefined if there is no such file.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readContent<T>(path: string, decoder: Decoder<T>): CheckedContent<T> | undefined {
  const { format, advice, checked, unchecked } = decoder;
  const text = textIfThere(path);
  if (text === undefined) return undefined;
  const confirmed = checked(text);
  const value = confirmed ?? unchecked?.(text);
  if (value !== undefined) return { value, isChecked: confirmed !== undefined };
  // The checksum covers the version. If it matches when the current version is assumed, the version
  // digit is damaged, and the file is not of a newer format.
  const asPresent = [" ", "\n"].map((gap) => text.replace(/^ovid \w+ ../s, markerOf(format) + gap));
  if (asPresent.every((each) => checked(each) === undefined)) afterMarker(format, text, path);
  throw damaged(path, advice);
}

/** The text of a file: a line with its marker and checksum, and then `body`. */
export function withHeader(format: FormatName, body: string): string {
  const marker = markerOf(format);
  return `${marker} ${checksumOf(`${marker}\n${body}`)}\n${body}`;
}

/** What follows the first line of a text; undefined unless that line has the right marker and checksum. */
export function checkedBody(format: FormatName, text: string): string | undefined {
  const body = text.slice(text.indexOf("\n") + 1);
  return text === withHeader(format, body) ? body : undefined;
}

/** Atomically replaces a file with a checksummed header and `body`. */
export function writeChecked(format: FormatName, path: string, body: string, options?: Mode): void {
  replaceFile(path, withHeader(format, body), options);
}

/**
 * The body of a checksummed file; undefined if there is no such file.
 *
 * @param advice What the operator should do if the file is damaged.
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readChecked(format: FormatName, path: string, advice: string): string | undefined {
  return readContent(path, { format, advice, checked: (text) => checkedBody(format, text) })?.value;
}

type Fields = { readonly [key: string]: unknown };

function jsonText(format: FormatName, fields: object): string {
  return `${markerOf(format)}\n${JSON.stringify(fields)}\n`;
}

function checkedJsonText(format: FormatName, fields: object): string {
  return jsonText(format, { checksum: checksumOf(jsonText(format, fields)), ...fields });
}

/** Replaces a file with its marker and a line of JSON, which has the checksum. */
export function writeCheckedJson(format: FormatName, path: string, fields: object): void {
  replaceFile(path, checkedJsonText(format, fields));
}

/**
 * Reads what {@linkcode writeCheckedJson} writes, or the same without a checksum.
 *
 * @param isReleased Whether a file without a checksum may have these fields.
 * Must reject unknown keys.
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readCheckedJson(
  format: FormatName,
  path: string,
  advice: string,
  isReleased: (fields: Fields) => boolean,
  unchecked: Unchecked | undefined,
): Fields | undefined {
  const fieldsIn = (text: string): Fields => fieldsOf(jsonIfAny(text.slice(text.indexOf("\n"))));
  const found = readContent<Fields>(path, {
    format,
    advice,
    checked(text) {
      const { checksum: _, ...fields } = fieldsIn(text);
      return text === checkedJsonText(format, fields) ? fields : undefined;
    },
    unchecked(text) {
      const fields = fieldsIn(text);
      return text === jsonText(format, fields) && isReleased(fields) ? fields : undefined;
    },
  });
  if (found?.isChecked === false && unchecked === "addChecksum") {
    writeCheckedJson(format, path, found.value);
  }
  return found?.value;
}

/** The path of the file that holds the checksum of the file at `path`. */
export const sumFileOf = (path: string): string => `${path}.sum`;

/** Writes the checksum of `text` beside the file at `path`. Several processes may do so at once. */
export function writeSumFile(path: string, text: string, options?: Mode): void {
  const file = sumFileOf(path);
  const draft = `${file}.${crypto.randomUUID()}.new`;
  replaceFile(file, withHeader("sum", `${checksumOf(text)}\n`), { ...options, draft });
}

/** Creates a file and its checksum file. A crash may leave only the checksum, which is ignored. */
export function writeWithSumFile(path: string, text: string, options?: Mode): void {
  writeSumFile(path, text, options);
  replaceFile(path, text, options);
}

/**
 * The text of a file whose checksum, if any, is beside it; undefined if there is no such file.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readWithSumFile(path: string, advice: string): CheckedContent<string> | undefined {
  const value = textIfThere(path);
  if (value === undefined) return undefined;
  const sum = readChecked("sum", sumFileOf(path), "Delete it; the next start writes it again");
  if (sum !== undefined && sum !== `${checksumOf(value)}\n`) throw damaged(path, advice);
  return { value, isChecked: sum !== undefined };
}
