// Chooses the tier in which an archive is tested, so that a new release does not slow down
// `deno task test`.

import { latestRelease } from "./releases.ts";

const hasOneBox = (archive: string): boolean => /_one(_|$)/.test(archive);

/** Whether `deno task test` opens an archive: only those of one box of the latest release. */
export const isQuick = (archive: string): boolean =>
  hasOneBox(archive) && archive.startsWith(latestRelease);

/** Whether the gate starts an archive that a longer test in e2e/ starts anyway. */
export const startsInGate = (archive: string): boolean =>
  hasOneBox(archive) || archive.startsWith(latestRelease);
