// Errors that callers act on, and assertions that are always on.

/** An error with a code that a program can act on. */
export class OvidError extends Error {
  /** Tells it from other errors where `instanceof` cannot, as between two copies of this module. */
  override readonly name = "OvidError";

  /** Makes an error with a code, and perhaps with the error behind it as its `cause`. */
  constructor(
    /** What kind of error, in dotted lower case: `journal.corrupt`. */
    readonly code: string,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/**
 * Fails if a programmer's belief is wrong. Always on: a box with a broken belief must not go on.
 *
 * @throws {Error} if `condition` is false.
 */
export function assert(condition: boolean, belief: string): asserts condition {
  if (!condition) throw new Error(`Broken belief: ${belief}`);
}

/** The stack of any thrown value, with its message. */
export function stackOf(error: unknown): string {
  return error instanceof Error ? error.stack ?? error.message : String(error);
}

/** The message of any thrown value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** How many characters of an error's message are stored. */
export const errorLengthMax = 1000;
