// The image of a project with a Dockerfile. Its tag is a hash of the files that go into it, so an
// export of new code restarts the containers, and never finds an old image under the same name.

import { createHash } from "node:crypto";
import { join, relative } from "@std/path";
import { exists, foldersAbove } from "../../box/if_there.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { BadGridError } from "../shell/command.ts";
import { isBackupMarker } from "./backup_files.ts";
import { buildContext } from "./build_context.ts";
import type { ImageProject } from "./deployment.ts";
import { projectLabel, textOf } from "./dockerfile.ts";

/** The project around a grid whose Dockerfile has Ovid's label, if any. */
export function findImageProject(gridFile: string): ImageProject | undefined {
  const label = new RegExp(`^LABEL +${RegExp.escape(projectLabel)}="?(/[^\\s"]*)`, "m");
  for (const folder of foldersAbove(gridFile)) {
    const [, place] = label.exec(textOf(join(folder, "Dockerfile"))) ?? [];
    if (place !== undefined) return { folder, place };
    // Stop at a folder from `ovid export folder`, which has packages of its own.
    if (exists(join(folder, "node_modules", "deno.jsonc"))) return undefined;
  }
}

/**
 * The image `name`, with a tag unless it has one.
 *
 * @throws {BadGridError} if the image would lack one of the user's `modules`, or would have one of
 * the `secrets`.
 */
export function taggedImage(
  name: string,
  { folder }: ImageProject,
  { modules, secrets }: {
    readonly modules: readonly string[];
    readonly secrets: readonly string[];
  },
): string {
  const files = new Set(buildContext(folder));
  const refuse = (path: string, why: string) =>
    new BadGridError(`Cannot use the Dockerfile in ${folder}: ${JSON.stringify(path)} ${why}`);
  const inImage = (path: string) =>
    files.has(relative(Deno.realPathSync(folder), Deno.realPathSync(path)));
  const missing = modules.find((module) => !inImage(module));
  if (missing !== undefined) {
    throw refuse(
      missing,
      "would not be in the image; move it there, or take it out of .dockerignore",
    );
  }
  const secret = secrets.filter(exists).find(inImage);
  if (secret !== undefined) throw refuse(secret, "would be in the image; add it to .dockerignore");
  if (/[:@][^/]*$/.test(name)) return name;
  const hash = createHash("sha256").update(textOf(join(folder, "Dockerfile")));
  for (const file of files) {
    const path = join(folder, file);
    if (isBackupMarker(path)) continue;
    const bytes = Deno.lstatSync(path).isSymlink
      ? new TextEncoder().encode(Deno.readLinkSync(path))
      : Deno.readFileSync(path);
    if (!mayBeExport(bytes)) hash.update(`${file}\0${bytes.length}\0`).update(bytes);
  }
  return `${name}:${hash.digest("hex").slice(0, 12)}`;
}

/**
 * Whether a file may be the output of an export, which must not change the image's tag. That file
 * is empty while a shell redirects to it.
 */
function mayBeExport(bytes: Uint8Array): boolean {
  const head = new TextDecoder().decode(bytes.subarray(0, 64));
  return head === "" || /^(#!.*\n)?# Made by `ovid export/.test(head);
}

/**
 * A warning if the grid has a token written out, and the image would have the grid or its `copies`.
 */
export function tokenWarning(
  { file, agents }: Grid,
  { folder }: ImageProject,
  copies: readonly string[],
): string | undefined {
  if (!agents.values().some(({ attrs }) => typeof attrs.token === "string")) return undefined;
  const files = buildContext(folder);
  const exposed = [file, ...copies].find((path) => files.includes(relative(folder, path)));
  return exposed &&
    `${exposed} has a token, and would be in the image; add it to .dockerignore, and export again`;
}
