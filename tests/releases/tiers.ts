// Chooses the tier in which an archive is tested, so that a new release does not slow down
// `deno task test`.

import { slow } from "../rigs/slow.ts";
import { latestRelease } from "./releases.ts";

const hasOneBox = (archive: string): boolean => /_one(_|$)/.test(archive);

/** Registers a quick test for one box of the latest release, and a slow one for other archives. */
export const tierOf = (archive: string): typeof slow =>
  hasOneBox(archive) && archive.startsWith(latestRelease) ? Deno : slow;

/** Whether the gate starts an archive that a longer test in e2e/ starts anyway. */
export const startsInGate = (archive: string): boolean =>
  hasOneBox(archive) || archive.startsWith(latestRelease);
