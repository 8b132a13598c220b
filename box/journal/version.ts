// Records which stage of which grid change a box has entered. The config agent's records in the
// journal are authoritative. This copy is for readers that cannot open that journal: the machine's
// other boxes, and the program that starts them.

import { join } from "@std/path";
import type { ChangeProgress } from "../../core/grid/change.ts";
import type { AgentId } from "../../core/id.ts";
import { exists } from "../if_there.ts";
import { readCheckedJson, type Unchecked, writeCheckedJson } from "./checked_file.ts";
import { isUncheckedVersion } from "./legacy/format3_files.ts";
import { syncFolderOf } from "./replace_file.ts";

const fileName = "version";

/** A stage of a grid change that a box has entered. Data that it no longer needs are deleted. */
export interface Entered {
  readonly box: string;
  readonly progress: ChangeProgress;
  /** The replicas whose groups the change has founded so far. */
  readonly founded: readonly AgentId[];
}

/**
 * The stage that the box with the journal `folder` entered last; undefined if its grid never
 * changed.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readEntered(folder: string, unchecked?: Unchecked): Entered | undefined {
  const path = join(folder, fileName);
  const advice = "It is only a copy, so delete it";
  const fields = readCheckedJson("version", path, advice, isUncheckedVersion, unchecked);
  return fields as Entered | undefined;
}

export function writeEntered(folder: string, entered: Entered): void {
  writeCheckedJson("version", join(folder, fileName), entered);
}

export function forgetEntered(folder: string): void {
  const path = join(folder, fileName);
  if (!exists(path)) return;
  Deno.removeSync(path);
  syncFolderOf(path);
}
