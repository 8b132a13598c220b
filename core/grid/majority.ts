// Any two majorities of a set have a member in common.

/** The smallest majority of so many. */
export const majorityOf = (all: number): number => Math.floor(all / 2) + 1;

export const isMajority = (some: number, all: number): boolean => some >= majorityOf(all);
