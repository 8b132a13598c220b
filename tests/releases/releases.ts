// The releases. Each needs its files in api/, data/ and exports/. A release is called by its
// version, or by its commit if it is older than 0.1.0.

import { assert } from "@std/assert";

const commits: Readonly<Record<string, string>> = {
  "0.1.0": "b633f0ce",
  "0.2.0": "43c2b4a4",
  "0.3.0": "7843249f",
  "0.4.0": "f21e078b",
  "0.5.0": "272eb849",
};

export const latestRelease = "0.5.0";

/** The releases from which a rolling upgrade must work: 0.1.0 and later. */
export const rollingReleases: readonly string[] = Object.keys(commits);

/** All releases, the oldest first. */
export const releases: readonly string[] = ["dc2de9db", "3777d019", "8cd9f530", ...rollingReleases];

/** The commit of a release. Any other name is taken to be a commit already. */
export const commitOf = (release: string): string => commits[release] ?? release;

/** A release and all later ones. */
export function releasesSince(first: string): readonly string[] {
  assert(releases.includes(first), `There is no release "${first}"`);
  return releases.slice(releases.indexOf(first));
}
