// The files of a release: their names, their checksums, and the package under the owner's scope.

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "@std/path";

export interface ReleaseBuild {
  readonly version: string;
  /** The absolute path of the folder with the release's files. */
  readonly folder: string;
  /** The owner's scope on npm, without the `@`. */
  readonly scope?: string | undefined;
  /** The repository's web address, which GitHub gives to its workflows. */
  readonly repository?: string | undefined;
}

/** The systems that get an executable, as Node names them. */
export const PLATFORMS: readonly string[] = [
  "linux-x64",
  "linux-arm64",
  "darwin-x64",
  "darwin-arm64",
];

export const CHECKSUMS = "SHA256SUMS";

export function executableName(version: string, platform: string): string {
  return `ovid-${version}-${platform}`;
}

/** The name that `npm pack` would give the archive. */
export function archiveName(version: string, scope?: string): string {
  return `${scope === undefined ? "" : `${scope}-`}ovid-${version}.tgz`;
}

/** The names of all files of a complete release, except for the checksums. */
export function assetNames({ version, scope }: ReleaseBuild): string[] {
  return [
    ...PLATFORMS.map((platform) => executableName(version, platform)),
    archiveName(version),
    ...scope === undefined ? [] : [archiveName(version, scope)],
  ];
}

/** Writes the checksums of the files that are built so far, in the format of `sha256sum`. */
export async function writeChecksums(release: ReleaseBuild): Promise<void> {
  let text = "";
  for (const name of assetNames(release)) {
    const path = join(release.folder, name);
    if (!existsSync(path)) continue;
    text += `${createHash("sha256").update(await Deno.readFile(path)).digest("hex")}  ${name}\n`;
  }
  await Deno.writeTextFile(join(release.folder, CHECKSUMS), text);
}

/** The files of the npm package, renamed to `@SCOPE/ovid`. */
export function underScope(
  files: ReadonlyMap<string, Uint8Array>,
  scope: string,
  repository?: string,
): Map<string, Uint8Array> {
  const manifest = {
    ...JSON.parse(new TextDecoder().decode(files.get("package.json"))),
    name: `@${scope}/ovid`,
    // npm compares this field with the repository whose workflow publishes the package.
    ...repository && { repository: { type: "git", url: `git+${repository}.git` } },
  };
  const text = `${JSON.stringify(manifest, undefined, 2)}\n`;
  return new Map(files).set("package.json", new TextEncoder().encode(text));
}
