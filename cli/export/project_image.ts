// The image of a project with a Dockerfile. Its tag is a hash of the files that go into it, so an
// export of new code restarts the containers, and never finds an old image under the same name.

import { createHash } from "node:crypto";
import { join, relative, SEPARATOR } from "@std/path";
import { exists, foldersAbove } from "../../box/if_there.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { BadGridError } from "../shell/command.ts";
import { isBackupMarker } from "./backup_files.ts";
import { buildContext, isInContext } from "./build_context.ts";
import type { ImageProject } from "./deployment.ts";
import { projectLabel, textOf } from "./dockerfile.ts";
import { backupsInImage } from "./exposed_backups.ts";
import { hasSecret } from "./ignore_copy.ts";

const inImageAdvice = "would be in the image; add it to .dockerignore";

function refusal(folder: string, path: string, why: string): BadGridError {
  return new BadGridError(`Cannot use the Dockerfile in ${folder}: ${JSON.stringify(path)} ${why}`);
}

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
  const inImage = (path: string) =>
    files.has(relative(Deno.realPathSync(folder), Deno.realPathSync(path)));
  const missing = modules.find((module) => !inImage(module));
  if (missing !== undefined) {
    throw refusal(
      folder,
      missing,
      "would not be in the image; move it there, or take it out of .dockerignore",
    );
  }
  const secret = secrets.filter(exists).find(inImage);
  if (secret !== undefined) throw refusal(folder, secret, inImageAdvice);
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
  return `${name}:${hash.digest("hex").slice(0, tagLength)}`;
}

const tagLength = 12;

/** The name that {@linkcode taggedImage} was given, without the hash that it has added. */
export function untaggedImage(image: string): string {
  return image.replace(new RegExp(`:[0-9a-f]{${tagLength}}$`), "");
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
 * Refuses a project whose image would have a backup, or a token or password that is written out in
 * the grid file.
 *
 * @param copies The files that will get the text of the grid file.
 * @throws {BadGridError}
 */
export function requireNoLeak(
  grid: Grid,
  { folder }: ImageProject,
  copies: readonly string[],
): void {
  const [backup] = backupsInImage(folder);
  if (backup !== undefined) throw refusal(folder, backup, `is a backup, and ${inImageAdvice}`);
  if (!hasSecret(grid)) return;
  const exposed = [grid.file, ...copies].map((path) => relative(folder, path))
    .find((path) => !path.startsWith(`..${SEPARATOR}`) && isInContext(folder, path));
  if (exposed === undefined) return;
  throw refusal(folder, exposed, `has the grid's token or password, and ${inImageAdvice}`);
}
