// Who runs this command, for the log of a box.

import { userInfo } from "node:os";
import { unlessThrown } from "../../core/error.ts";

/** The user of a container may have only a number. */
export function userName(): string {
  return unlessThrown(() => userInfo().username) ?? `user ${Deno.uid()}`;
}
