// Who runs this command, for the log of a box.

import { userInfo } from "node:os";
import { unlessThrown } from "../../core/error.ts";

/** The user's name, or else the user id, since a container's user may have no name. */
export function userName(): string {
  return unlessThrown(() => userInfo().username) ?? `user ${Deno.uid()}`;
}
