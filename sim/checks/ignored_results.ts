// Warns of an `always` or `atEnd` that returns a failure instead of throwing it. The run does not
// fail, since a check in JavaScript may return such a value by chance, as `isWrong && fail()` does.

/** Whether the result of a check may have been meant as a failure. */
export const looksLikeFailure = (result: unknown): boolean =>
  result === false || (typeof result === "string" && result !== "") || result instanceof Error;

/** The mark of a run in which `always` or `atEnd` returned a failure instead of throwing it. */
export const ignoredMark = (name: string, part: string): string => `ignored.${part}.${name}`;

/** The warning lines for the invariants whose `ignoredMark` some run has reached. */
export function ignoredResults(
  invariants: readonly { readonly name: string }[],
  isReached: (mark: string) => boolean,
): string[] {
  return invariants.flatMap(({ name }) =>
    ["always", "atEnd"].filter((part) => isReached(ignoredMark(name, part))).flatMap((part) => [
      `WARNING: invariant ${name} may be broken: ${part}() returned a string, false or an error.`,
      `That result is ignored. To fail the run, throw an Error from ${part}().`,
    ])
  );
}
