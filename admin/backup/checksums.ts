// The files that hold a backup's version and its checksums.

import { join } from "@std/path";
import type { OvidError } from "../../core/error.ts";
import { exists, namesIn, textIfThere } from "../../box/if_there.ts";
import { afterMarker, formatVersions } from "../../box/journal/markers.ts";
import { replaceFile } from "../../box/journal/replace_file.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import { megabytes, type OnProgress, sometimes } from "../progress.ts";

const name = "SHA256SUMS";

/** The file with the version of a backup. */
export const markerName = "FORMAT";

export const markerText = (version: number): string => `ovid backup ${version}\n`;

const unfinishedText = "unfinished\n";

/** Makes `requireWhole` refuse a folder until `writeSums`. A backup that is killed cannot remove its folder. */
export function markUnfinished(folder: string): void {
  replaceFile(join(folder, name), unfinishedText);
}

/** Writes the checksums of these files, whose paths are relative to the folder. */
export async function writeSums(
  folder: string,
  files: readonly string[],
  onProgress?: OnProgress,
): Promise<void> {
  const sumOf = fileHasher(onProgress);
  const lines: string[] = [];
  for (const file of files) lines.push(`${await sumOf(join(folder, file))}  ${file}\n`);
  replaceFile(join(folder, name), lines.join(""));
}

/** Whether {@linkcode requireWhole} proves that the files of a folder are as a backup wrote them. */
export const hasSums = (folder: string): boolean => exists(join(folder, name));

/**
 * Checks all files that have a checksum. A copy of the data of a stopped grid has none.
 *
 * @throws {OvidError} `backup.damaged` if a file is missing, or is not what the backup has written, or if the list of
 * checksums is damaged itself.
 * @throws {OvidError} `format.newer`
 */
export async function requireWhole(folder: string, onProgress?: OnProgress): Promise<void> {
  const marker = join(folder, markerName);
  const list = join(folder, name);
  const [format, text] = [marker, list].map(textIfThere);
  if (format !== undefined) await requireKnown(marker, format, text);
  if (text === undefined) return;
  if (text === unfinishedText) {
    const why = "its backup was interrupted, or is still running. Use another backup";
    throw gridError("backup.damaged", `Cannot read ${JSON.stringify(folder)}: ${why}`);
  }
  const advice = `Copy the backup again; delete ${JSON.stringify(list)} ` +
    "if a grid has run with these data since, or if only that list is damaged";
  const refuse = (path: string, problem: string): OvidError =>
    gridError("backup.damaged", `Cannot read ${JSON.stringify(path)}: ${problem}. ${advice}`);
  const lines = [...text.matchAll(/([\da-f]{64}) {2}(.+)\n/gy)];
  if (text === "" || lines.map(([line]) => line).join("") !== text) {
    throw refuse(list, "it is damaged");
  }
  const sumOf = fileHasher(onProgress);
  for (const [, sum, file = ""] of lines) {
    const problem = await sumOf(join(folder, file))
      .then((found) => found !== sum && "it is not as ovid backup wrote it", describeFileError);
    if (problem !== false) throw refuse(join(folder, file), problem);
  }
  // A list that was cut at the end of a line is well-formed.
  const unlisted = filesOfBackup(folder).find((file) => !lines.some((line) => line[2] === file));
  if (unlisted !== undefined) throw refuse(list, `it has no checksum of ${unlisted}`);
}

/**
 * Checks a backup's version.
 *
 * @param sums The list of checksums. If it has that of a known version, another text is damage, and not a newer
 * version.
 */
async function requireKnown(path: string, format: string, sums = ""): Promise<void> {
  const known = Array.from({ length: formatVersions.backup }, (_, index) => markerText(index + 1));
  const { createHash } = await import("node:crypto");
  const listed = known.findLast((each) =>
    sums.includes(`${createHash("sha256").update(each).digest("hex")}  ${markerName}\n`)
  );
  if (listed === undefined ? known.includes(format) : format === listed) return;
  if (listed === undefined) afterMarker("backup", format, path);
  const line = (listed ?? markerText(formatVersions.backup)).trim();
  const advice = `Copy the backup again, or replace its text with the line "${line}"`;
  throw gridError("backup.damaged", `Cannot read "${path}": it is damaged. ${advice}`);
}

/** The files in a folder that have the names of those in a backup. */
function filesOfBackup(folder: string): string[] {
  const copied = namesIn(folder).flatMap((box) =>
    namesIn(join(folder, box, "journal"))
      .filter((file) => /^(agents\.json|(journal|snapshot)-\d+|store-[\w-]+\.sqlite)$/.test(file))
      .map((file) => `${box}/journal/${file}`)
  );
  return exists(join(folder, markerName)) ? [markerName, ...copied] : copied;
}

/** Returns a function that gives the checksum of one file at a time. */
function fileHasher(onProgress: OnProgress | undefined): (path: string) => Promise<string> {
  const tell = sometimes(onProgress);
  const part = new Uint8Array(1024 * 1024);
  let bytes = 0;
  return async (path) => {
    const hash = (await import("node:crypto")).createHash("sha256");
    using file = await Deno.open(path);
    for (let count; (count = await file.read(part)) !== null;) {
      hash.update(part.subarray(0, count));
      bytes += count;
      tell(() => `computed the checksums of ${megabytes(bytes)}`);
    }
    return hash.digest("hex");
  };
}
