// Formats line numbers as ranges, such as `listing.ts:52, 60-62`.

/** A range may bridge up to this many consecutive lines that have no handler code. */
const gapMax = 3;

/**
 * The lines of a file that never ran, as the items of a list. The first has the name of the file.
 *
 * @param lines Whether each line of handlers ran, in order.
 */
export function formatUnrun(name: string, lines: ReadonlyMap<number, boolean>): string[] {
  const ranges: { first: number; last: number }[] = [];
  let open: (typeof ranges)[number] | undefined;
  for (const [line, hasRun] of lines) {
    if (hasRun) open = undefined;
    else if (open !== undefined && line - open.last <= gapMax + 1) open.last = line;
    else ranges.push(open = { first: line, last: line });
  }
  return ranges.map(({ first, last }, index) =>
    `${index === 0 ? `${name}:` : ""}${first}${last === first ? "" : `-${last}`}`
  );
}
