// The last step of a first start, run by the freshly unpacked runtime: writes the program's files beside it and renames
// the folder to its final name. This file is shipped inside the executable, so it must not import other files.

import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";

/** The program's files, by name. */
export interface Packed {
  readonly texts: Readonly<Record<string, string>>;
  /** Compressed with gzip, in base64. */
  readonly binaries: Readonly<Record<string, string>>;
}

/** How many versions stay, each with 100 MB. */
const versionsMax = 3;

/**
 * Puts the program's files into `folder`/lib, beside the runtime, and renames the folder to `target` atomically.
 *
 * If several processes unpack at the same time, the first one wins, and the others use its folder.
 */
export function unpack({ texts, binaries }: Packed, folder: string, target: string): void {
  Deno.mkdirSync(`${folder}/lib`);
  for (const [name, text] of Object.entries(texts)) {
    const inner = name.lastIndexOf("/");
    if (inner > 0) Deno.mkdirSync(`${folder}/lib/${name.slice(0, inner)}`, { recursive: true });
    Deno.writeTextFileSync(`${folder}/lib/${name}`, text, { createNew: true });
  }
  for (const [name, packed] of Object.entries(binaries)) {
    const bytes = gunzipSync(Buffer.from(packed, "base64"));
    Deno.writeFileSync(`${folder}/lib/${name}`, bytes, { createNew: true, mode: 0o700 });
  }
  const paths = Object.keys({ ...texts, ...binaries }).map((name) => `lib/${name}`);
  Deno.removeSync(`${folder}/unpack.js`);
  Deno.writeTextFileSync(`${folder}/in_use`, "");
  // After a power cut there must be no folder that looks complete but has empty files.
  for (const path of [...paths, "ovid"]) {
    using file = Deno.openSync(`${folder}/${path}`);
    file.syncSync();
  }
  // In /tmp any user may have created this name. An incomplete folder there is moved out of the way.
  if (exists(target) && !["ovid", ...paths].every((path) => exists(`${target}/${path}`))) {
    Deno.renameSync(target, `${folder}/damaged`);
  }
  try {
    Deno.renameSync(folder, target);
  } catch (error) {
    if (!exists(`${target}/lib/main.js`)) throw error;
  }
  // It moved along with the new folder.
  if (exists(`${target}/damaged`)) Deno.removeSync(`${target}/damaged`, { recursive: true });
  const place = target.replace(/\/[^/]*$/, "");
  removeOld(place);
  removeVersions(place);
}

/** Removes all versions but the latest, unless they run: each process of a version holds a lock on its file `in_use`. */
function removeVersions(place: string): void {
  const versions = Array.from(Deno.readDirSync(place), ({ name }) => `${place}/${name}`)
    .filter((path) => !path.startsWith(`${place}/new.`) && exists(`${path}/in_use`))
    .map((path) => ({ path, at: Deno.lstatSync(`${path}/in_use`).mtime?.getTime() ?? Infinity }))
    .sort((a, b) => b.at - a.at);
  for (const { path } of versions.slice(versionsMax)) {
    try {
      using file = Deno.openSync(`${path}/in_use`);
      if (!file.tryLockSync(true)) continue;
      const rest = `${place}/new.${crypto.randomUUID()}`;
      Deno.renameSync(path, rest);
      Deno.removeSync(rest, { recursive: true });
    } catch {
      // Another process has removed it, or we have no permission to.
    }
  }
}

/** Removes folders that killed starts left behind a day ago or earlier. */
function removeOld(folder: string): void {
  for (const { name } of Deno.readDirSync(folder)) {
    if (!name.startsWith("new.")) continue;
    try {
      const age = Date.now() - (Deno.lstatSync(`${folder}/${name}`).mtime?.getTime() ?? Date.now());
      if (age > 24 * 3600 * 1000) Deno.removeSync(`${folder}/${name}`, { recursive: true });
    } catch {
      // Another process has removed it, or we have no permission to.
    }
  }
}

function exists(path: string): boolean {
  try {
    Deno.lstatSync(path);
    return true;
  } catch {
    return false;
  }
}
