// The rules of a handover that depend only on their arguments.

/** The rules of a handover. A test can break one to check that the error is noticed. */
export type HandoverRules = typeof handoverRules;

/** See {@linkcode HandoverRules}. */
export const handoverRules = {
  /** Whether a target may take what it has of a source for all of it, by whether that source has closed. */
  mayOpen: (isClosed: boolean) => isClosed,
  /** Whether a group may go on with its agent, by whether it has closed. */
  mayWrite: (isClosed: boolean) => !isClosed,
};
