// A store in a journal's folder may be a symbolic link, as to another disk. SQLite keeps its log beside the link's
// target. So every path that is derived from a store's path, and every rename, must begin at that target.

import { join, resolve } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { isLink } from "../if_there.ts";

/** The file that has the rows of a store, whether it exists or not. */
export function storeFileOf(folder: string, name: string): string {
  const path = join(folder, name);
  if (!isLink(path)) return path;
  // The target may be missing for now, as on a disk that is not mounted yet.
  return unlessThrown(() => Deno.realPathSync(path)) ??
    resolve(Deno.realPathSync(folder), Deno.readLinkSync(path));
}
