// Any two majorities of a set have a member in common.

/** The size of the smallest majority among `all` members. */
export const majorityOf = (all: number): number => Math.floor(all / 2) + 1;

export const isMajority = (some: number, all: number): boolean => some >= majorityOf(all);
