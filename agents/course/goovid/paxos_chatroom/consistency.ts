// Checks whether replicas have decided the same. It compares their dumps line by line, as GoOvid's checkConsistency
// does.

/** A dump and where it was found. */
export interface Dump {
  readonly name: string;
  readonly text: string;
}

/** A line in which two dumps differ. */
export interface DumpDifference {
  /** From 1. */
  readonly line: number;
  readonly first: { readonly name: string; readonly text: string };
  readonly second: { readonly name: string; readonly text: string };
}

/** Marks a slot that was not decided when its replica wrote the dump. It matches any line of another dump. */
export const hole = "hole";

/** The first line in which two dumps differ. A dump that ends sooner knows less, but does not differ. */
export function findDifference(dumps: readonly Dump[]): DumpDifference | undefined {
  const all = dumps.map(({ name, text }) => ({ name, lines: linesOf(text) }));
  const longest = Math.max(0, ...all.map(({ lines }) => lines.length));
  for (let index = 0; index < longest; index++) {
    let first: DumpDifference["first"] | undefined;
    for (const { name, lines } of all) {
      const text = lines[index];
      if (text === undefined || text === hole) continue;
      first ??= { name, text };
      if (text !== first.text) return { line: index + 1, first, second: { name, text } };
    }
  }
}

function linesOf(text: string): string[] {
  const lines = text.split(/\r?\n/);
  if (lines.at(-1) === "") lines.pop();
  return lines;
}
