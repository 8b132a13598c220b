// The files of the certificates of a grid.

import { dirname } from "@std/path";
import type { GridSecurity } from "../../core/grid/grid.ts";
import { draftOf, makeFolderDurably, replaceFile } from "../../box/journal/replace_file.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import { authorityKeyOf, securityFiles } from "./security.ts";
import type { CheckedGrid } from "../load.ts";

/** The location of a grid's certificates, and where warnings about them go. */
export interface KeyFiles extends CheckedGrid {
  readonly security: GridSecurity;
  readonly warn: (text: string) => void;
}

export const clientName = /^[\w-][\w.-]{0,39}$/;

/** The files of a box or client, which are not those of the authority. */
export function ownFiles({ path, security }: KeyFiles, file: string): GridSecurity {
  const files = securityFiles(path, security, file);
  if (files.cert !== files.ca && files.key !== authorityKeyOf(files.ca)) return files;
  const why = `${files.ca} is that of the authority`;
  throw gridError("option.invalid", `Cannot use the name ${JSON.stringify(file)}: ${why}`);
}

/** Replaces a file in one step, so that a box never reads half of it. */
export async function writePem(path: string, text: string, mode: number): Promise<void> {
  try {
    makeFolderDurably(dirname(path));
    await Deno.remove(draftOf(path)).catch(() => {});
    replaceFile(path, text, { mode, createNew: true });
  } catch (error) {
    throw gridError("keys.failed", `Cannot write ${path}: ${describeFileError(error, "folder")}`);
  }
}
