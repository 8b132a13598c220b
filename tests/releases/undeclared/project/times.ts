// The times of day of the archives.

export const hourMs = 3_600_000;
export const writtenAt: number = Date.UTC(2026, 11, 1);

/** Slow activities, alarms and questions do not end before this time. */
export const unblockedAt: number = writtenAt + 6 * hourMs;
