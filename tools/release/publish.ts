// Publishes the files that the builds have tried, through the programs `gh` and `npm`.

import { existsSync } from "node:fs";
import { join } from "@std/path";
import { ROOT } from "../files.ts";
import { inScratch } from "../scratch.ts";
import { archiveName, assetNames, CHECKSUMS, type ReleaseBuild, writeChecksums } from "./assets.ts";
import { run } from "./run.ts";

/** Creates the GitHub release of an existing tag. `gh` keeps it a draft until all files are there. */
export async function publishToGitHub(release: ReleaseBuild, notes: string): Promise<void> {
  const { version, folder, repository } = release;
  const tag = `v${version}`;
  const assets = requireAssets(folder, assetNames(release));
  await writeChecksums(release);
  await inScratch(async (scratch) => {
    const notesFile = join(scratch, "notes.md");
    const text = repository === undefined
      ? notes
      : resolveLinks(notes, `${repository}/blob/${tag}/CHANGELOG.md`);
    await Deno.writeTextFile(notesFile, `${text}\n`);
    const flags = ["--verify-tag", "--title", `Ovid ${version}`, "--notes-file", notesFile];
    if (isPrerelease(version)) flags.push("--prerelease");
    await run("gh", ["release", "create", tag, ...flags, ...assets, join(folder, CHECKSUMS)], ROOT);
  });
}

/** Publishes `@SCOPE/ovid`, and nothing without a scope: npm's `ovid` is another project. */
export async function publishToNpm({ version, folder, scope }: ReleaseBuild): Promise<void> {
  if (scope === undefined) return console.log("Nothing is published to npm, since no scope is set");
  const archive = requireAssets(folder, [archiveName(version, scope)]);
  const flags = ["--access", "public", ...isPrerelease(version) ? ["--tag", "next"] : []];
  await run("npm", ["publish", ...archive, ...flags], folder);
}

function isPrerelease(version: string): boolean {
  return version.includes("-");
}

/** Makes Markdown's links absolute, so that the notes lead to the manual of their own version. */
function resolveLinks(markdown: string, base: string): string {
  return markdown.replaceAll(/(?<=\]\()[^\s)]+(?=\))/g, (link) => new URL(link, base).href);
}

/** Returns the paths of files, all of which must exist. */
function requireAssets(folder: string, names: readonly string[]): string[] {
  const missing = names.filter((name) => !existsSync(join(folder, name)));
  if (missing.length === 0) return names.map((name) => join(folder, name));
  throw new Error(
    `Cannot publish: ${folder} lacks ${
      missing.join(", ")
    }. Run deno task release on each system, and collect its files there`,
  );
}
