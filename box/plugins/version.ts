// The type of a module's version. It is apart from watch.ts because the public types refer to it, and must compile
// without TypeScript's library for `AsyncDisposable`.

/**
 * One version of a module.
 *
 * @internal
 */
export interface Version {
  /** The module's own file, absolute. */
  readonly file: string;
  /** The files whose change may give another version, absolute. */
  readonly inputs: readonly string[];
  /** A text that differs between any two versions. */
  readonly content: string;
}
