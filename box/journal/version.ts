// Says which stage of which change a box has entered. The config agent's records in the journal decide what the box
// runs. This copy is for those who cannot open that journal: the other boxes of the machine, and the program that
// starts them all.

import { join } from "@std/path";
import type { Progress } from "../../core/grid/change.ts";
import type { AgentId } from "../../core/id.ts";
import { exists } from "../if_there.ts";
import { readCheckedJson, type Unchecked, writeCheckedJson } from "./checked_file.ts";
import { isUncheckedVersion } from "./legacy/format3_files.ts";
import { syncFolderOf } from "./replace_file.ts";

const fileName = "version";

/** A stage that a box has entered. The data that it no longer needs are gone. */
export interface Entered {
  readonly box: string;
  readonly progress: Progress;
  /** The replicas whose groups the change has founded so far. */
  readonly founded: readonly AgentId[];
}

/**
 * What the box with the journal `folder` has entered last; undefined if its grid was never changed.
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
