// The commits of the releases. A release that is listed here needs its files in api/, data/ and exports/.

export const latestRelease = "43c2b4a4";

/** All releases, the oldest first. */
export const releases: readonly string[] = [
  "dc2de9db",
  "3777d019",
  "8cd9f530",
  "b633f0ce",
  latestRelease,
];

/** A release and all later ones. */
export const releasesSince = (first: string): readonly string[] =>
  releases.slice(releases.indexOf(first));

/** The releases from which a rolling upgrade must work: 0.1.0 and later. */
export const rollingReleases: readonly string[] = releasesSince("b633f0ce");

/** Whether the gate starts the boxes of an archive. Several boxes take seconds, so `test:e2e` has those of older releases. */
export const startsInGate = (archive: string): boolean =>
  archive.includes("_one_") || archive.startsWith(latestRelease);
