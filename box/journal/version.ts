// Says which stage of which change a box has entered. The steward's records in the journal decide what the box runs. This
// copy is for those who cannot open that journal: the other boxes of the machine, and the program that starts them all.

import { join } from "@std/path";
import type { Progress } from "../../core/change.ts";
import { messageOf, OvidError } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { ifThere } from "../if_there.ts";
import { afterMarker, markerOf } from "./markers.ts";
import { replaceFile } from "./replace_file.ts";

const fileName = "version";

/** A stage that a box has entered. The data that it no longer needs are gone. */
export interface Entered {
  readonly box: string;
  readonly progress: Progress;
  /** The replicas whose groups the change has founded so far. */
  readonly founded: readonly AgentId[];
}

/** What the box with the journal `folder` has entered last; undefined if its grid was never changed. */
export function readEntered(folder: string): Entered | undefined {
  const path = join(folder, fileName);
  const found = ifThere(() => Deno.readTextFileSync(path));
  if (found === undefined) return undefined;
  const text = afterMarker("version", found, path);
  try {
    return JSON.parse(text);
  } catch (error) {
    const advice = "It is only a copy, so delete it";
    throw new OvidError("journal.corrupt", `Cannot read "${path}": ${messageOf(error)}. ${advice}`);
  }
}

export function writeEntered(folder: string, entered: Entered): void {
  replaceFile(join(folder, fileName), `${markerOf("version")}\n${JSON.stringify(entered)}\n`);
}

export function forgetEntered(folder: string): void {
  ifThere(() => Deno.removeSync(join(folder, fileName)));
}
