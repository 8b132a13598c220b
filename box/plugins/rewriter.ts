// Lets a caller change the JavaScript of the user's modules between their compilation and their run.

/** A user's module, compiled to JavaScript. */
export interface Script {
  /** The module's own file, absolute. */
  readonly file: string;
  readonly code: string;
  /** Its source map, as JSON; undefined if `code` is the text of the file. */
  readonly map?: string | undefined;
  /** The user's files that it imports, if its code no longer names them. */
  readonly imports?: readonly string[];
}

/** The code to run in place of a script, and its source map. */
export interface Rewritten {
  readonly code: string;
  readonly map: string;
}

/**
 * Changes modules before they run.
 *
 * @internal
 */
export interface Rewriter {
  /** Whether a rewritten module imports this file, which is then rewritten too. */
  wants(file: string): boolean;
  /** Returns undefined to leave the module as it is. */
  rewrite(script: Script): Rewritten | undefined;
  /** Called when a file, with all that it imports, runs without being rewritten. */
  skip(file: string, why: string): void;
}
