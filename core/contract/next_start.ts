// Pending work that only other code or another grid can help has no time for its retry. The host
// retries it once after each start of its agent, and after each change of the grid.

/** The stored due time of such work. */
export const atNextStart = Number.MAX_SAFE_INTEGER;

export const awaitsNextStart = (
  { at, error }: { readonly at: number; readonly error?: string | undefined },
): boolean => at === atNextStart && error !== undefined;
