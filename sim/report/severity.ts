// Summarizes the faults in an average run of a batch, so that a reader can tell what "fine" is
// worth.

/** The singular and plural of each figure, and the counters that add up to it. */
const figures: readonly (readonly [one: string, many: string, marks: RegExp])[] = [
  ["answer", "answers", /^answered\./],
  ["forced election", "forced elections", /^fault\.churn$/],
  ["crash", "crashes", /^fault\.(kill|powerCut|ambush|fullDisk|lostDisk|busyCrash)$/],
  // A message that is wrapped in an `ovid.` message is counted under both types, so skip the
  // wrapper.
  ["lost message", "lost messages", /^mail\.(lost|cut|down|unsent)\.(?!ovid\.)/],
  ["late message", "late messages", /^fault\.(straggler|reorder)$/],
  ["duplicate", "duplicates", /^fault\.(duplicate|runTwice)$/],
  ["failed attempt", "failed attempts", /^fault\.fail(Before|After)$/],
];

/** The figures that are shown even if they are 0, since a pass without them says little. */
const alwaysTold: readonly string[] = ["crashes", "lost messages"];

/** The average faults of a run, as one or two lines of at most `columns` characters. */
export function describeSeverity(
  tallies: ReadonlyMap<string, { readonly count: number }>,
  runs: number,
  columns: number,
  subject = "an average run",
): string[] {
  const items = figures.flatMap(([one, many, marks]) => {
    let total = 0;
    for (const [mark, { count }] of tallies) if (marks.test(mark)) total += count;
    if (total === 0) return alwaysTold.includes(many) ? `no ${many}` : [];
    const mean = runs === 1 ? total : Number((total / runs).toPrecision(2));
    return `${mean} ${mean === 1 ? one : many}`;
  });
  const text = `${subject} had ${items.join(", ")}`;
  if (text.length <= columns) return [text];
  const comma = text.lastIndexOf(",", columns - 1);
  return [text.slice(0, comma + 1), text.slice(comma + 2)];
}
