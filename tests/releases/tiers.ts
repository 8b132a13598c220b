// Chooses the tier in which an archive is tested, so that a new release does not slow down
// the gate. data_test.ts opens the data of every format in the gate.

import { latestRelease } from "./releases.ts";

const hasOneBox = (archive: string): boolean => /_one(_|$)/.test(archive);

/**
 * Returns what declares the test of an archive. The gate has the archives of the latest release, and
 * `test:e2e` the older ones. A test file passes the rigs, since the runner looks for their import.
 */
export function tierOfArchive<T>(archive: string, rigs: { slow: T; verySlow: T }): T | typeof Deno {
  if (!archive.startsWith(latestRelease)) return rigs.verySlow;
  return hasOneBox(archive) ? Deno : rigs.slow;
}

/** Whether the gate starts an archive that a longer test in e2e/ starts anyway. */
export const startsInGate = (archive: string): boolean =>
  hasOneBox(archive) || archive.startsWith(latestRelease);
