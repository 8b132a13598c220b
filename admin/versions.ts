// A loaded grid as one version of a running grid: its text, its fingerprint, and the hashes of its code.

import { basename, dirname, resolve } from "@std/path";
import { fingerprintOf, type GridVersion } from "../core/grid/change.ts";
import type { WrittenGrid } from "../core/config/change/difference.ts";
import { unplacedFingerprintOf } from "../core/config/change/placed.ts";
import type { BoxId } from "../core/id.ts";
import type { ActivitiesByAgent } from "../box/devices/activities.ts";
import { ifThere } from "../box/if_there.ts";
import { activityModules } from "./activities.ts";
import { gridError } from "./error.ts";
import type { LoadedGrid } from "./load.ts";

function sourceOf({ written, path }: LoadedGrid): NonNullable<LoadedGrid["written"]> {
  if (written !== undefined) return written;
  const cannot = `Cannot change grid ${JSON.stringify(path)}`;
  throw gridError("option.invalid", `${cannot}: it does not come from loadGrid()`);
}

export function versionOf(loaded: LoadedGrid): GridVersion {
  const { grid, path } = loaded;
  const { text } = sourceOf(loaded);
  const source = unplacedFingerprintOf(writtenOf(loaded));
  const version = {
    text,
    fingerprint: fingerprintOf(grid),
    file: basename(path),
    boxes: grid.boxes,
  };
  return source === undefined ? version : { ...version, source };
}

export function writtenOf(loaded: LoadedGrid): WrittenGrid {
  return { draft: sourceOf(loaded).draft, grid: loaded.grid };
}

/** A hash for each plugin of a grid, by its type, and for each module with activities of one box, by its path. */
export type CodeHashes = { readonly [name: string]: string };

/** Those plugins and modules, each with what was made of it, as far as that has been loaded. */
export function modulesOf(
  loaded: LoadedGrid,
  box: BoxId,
  activities: ActivitiesByAgent = {},
): { name: string; file: string; code: object | undefined }[] {
  const plugins = [...loaded.types].flatMap(([name, { file, definition: code }]) =>
    file ? { name, file, code } : []
  );
  const modules = activityModules(loaded, box).map(({ file, users: [user] }) => (
    { name: user?.entry.activities ?? file, file, code: activities[user?.name ?? ""] }
  ));
  return [...plugins, ...modules];
}

/** The hashes of the files as they are now. */
export async function codeOf(loaded: LoadedGrid, box: BoxId): Promise<CodeHashes> {
  const hashed = modulesOf(loaded, box)
    .map(async ({ name, file }) => [name, await hashOf([...textsOf(file).values()])]);
  return Object.fromEntries(await Promise.all(hashed));
}

/** Finds what a script imports by a relative path. A text that only looks so adds a file to the hash, or nothing. */
const relativeImport =
  /\b(?:from|import)\s*\(?\s*["'](\.\.?\/[^"'\n]+\.(?:[cm]?[jt]sx?|json))["']/g;

/** The texts of a file, and of the files beside or below it that it imports. Packages are left to the lock file. */
export function textsOf(file: string): Map<string, string> {
  const texts = new Map([[file, ""]]);
  for (const each of texts.keys()) {
    // Git may have checked the file out with other line ends.
    const text = ifThere(() => Deno.readTextFileSync(each))?.replaceAll("\r\n", "\n") ?? "";
    texts.set(each, text);
    for (const [, path = ""] of text.matchAll(relativeImport)) {
      const imported = resolve(dirname(each), path);
      if (imported.startsWith(dirname(file))) texts.getOrInsert(imported, "");
    }
  }
  return texts;
}

export async function hashOf(texts: readonly string[]): Promise<string> {
  const bytes = new TextEncoder().encode(JSON.stringify(texts));
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
}

/** Whether any of these files, or one that it imports, has been written since this time of day. */
export function isWrittenSince(files: Iterable<string>, at: number): boolean {
  return [...files].flatMap((file) => [...textsOf(file).keys()])
    .some((file) => {
      // A copy may keep the time of its original as `mtime`, and `ctime` has only whole seconds.
      const { mtime, ctime } = ifThere(() => Deno.statSync(file)) ?? {};
      return Math.max(Number(mtime ?? 0), Number(ctime ?? 0)) > at;
    });
}
