// The version markers of the small files that Ovid stores. A file without a marker counts as
// version 1.

import { OvidError } from "../../core/error.ts";

/** The version of each format that this build writes, and the newest that it reads. */
export const formatVersions = {
  agents: 1,
  birth: 1,
  progress: 1,
  restored: 1,
  version: 1,
  grid: 1,
  owner: 1,
  point: 1,
  sum: 1,
  backup: 2,
  gobby: 1,
} as const;

export type FormatName = keyof typeof formatVersions;

/** What to do about a file of a newer format. */
export const newerAdvice = "A newer version of Ovid wrote it; use that version";

/** Why this build cannot read a file of version `found`; undefined if it can. */
export function validateFormatVersion(format: FormatName, found: number): string | undefined {
  const known = formatVersions[format];
  if (found <= known) return undefined;
  return `its format has version ${found}, expected ${known}. ${newerAdvice}`;
}

/** @throws {OvidError} `format.newer` if the file at `path` has a version that this build cannot read. */
export function requireVersion(format: FormatName, found: number, path: string): void {
  const problem = validateFormatVersion(format, found);
  if (problem !== undefined) {
    throw new OvidError("format.newer", `Cannot read "${path}": ${problem}`);
  }
}

/** The words with which a text file begins, such as `ovid grid 1`. */
export function markerOf(format: FormatName): string {
  return `ovid ${format} ${formatVersions[format]}`;
}

/** A file's text after its marker; throws what {@linkcode requireVersion} throws. */
export function afterMarker(format: FormatName, text: string, path: string): string {
  const [marker = "", version = "1"] = new RegExp(`^ovid ${format} (\\d+)\\s?`).exec(text) ?? [];
  requireVersion(format, Number(version), path);
  return text.slice(marker.length);
}
