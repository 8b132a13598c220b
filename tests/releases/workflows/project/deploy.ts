// What varies in the project that the archives hold: the deploy, and the time of day.

/** The release runs deploys 1 and 2. Tests edit this line to 3, which mends the bugs. */
export const deploy: number = 1;

export const hourMs = 3_600_000;
export const writtenAt: number = Date.UTC(2026, 11, 1);

/** Slow activities and questions do not end before this time. */
export const unblockedAt: number = writtenAt + 6 * hourMs;
