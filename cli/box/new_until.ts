// The form in which an export has --new. A supervisor repeats its command line for years, and a
// box in a new container has no memory that would tell it of a later loss.

/** How long after its export a box may begin empty. */
const newForMs = 24 * 3600 * 1000;

/** The deadline for an export that is made at `now`. */
export const newDeadline = (now: number): string => new Date(now + newForMs).toISOString();

/** The flags for a box of an export with this deadline, if it has one. */
export const newFlags = (deadline: string | undefined): string[] =>
  deadline === undefined ? [] : [`--new-until=${deadline}`];

/** The line at the top of such an export. */
export const newHints = (deadline: string | undefined): string[] =>
  deadline === undefined ? [] : [`Made with --new: its boxes may begin empty until ${deadline}.`];
