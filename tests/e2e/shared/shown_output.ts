// Compares what a command printed with what a page of the manual shows. A page shows the output of
// one real run, so the parts that vary between runs are masked here, in both texts.

import { assert } from "@std/assert";

/** What varies. Each pattern is narrow, so that a wrong total, exit code or word still fails. */
const varying: readonly RegExp[] = [
  // The figures in a box's row of `ovid status`, and the box that leads a group.
  /(?<=^[\d.]+:\d+ )\d+\.\d+\.\d+(?: -| [\d./]+(?: ?(?:[kMGTP]?B|ms|[smhd]))?)+$/g,
  /\d+(?= leads,)/g,
  // Times of day and durations. Simulated times have three decimals, and do not vary.
  /\b\d\d:\d\d:\d\d\.\d+/g,
  /(?<![\w.])\d+(?:\.\d)? ?m?s\b/g,
  // The hashes of grids and of simulations.
  /\b(?:[\da-f]{8}){1,2}\b/g,
  // The id of a piece of work, and where it is between its attempts.
  /^\w+(?:-\w+)?:\w+-\w+-\w+(?= activity )/g,
  /(?<= activity \w+ \w+ )(?:waiting|running) \d+/g,
  // The cursor of a list.
  /(?<=--after )\S+/g,
  // The counts of a search or a rehearsal, which depend on its size and on the machine.
  /[\d.]+(?: [kM])?(?= events,| a second;| virtual hours)/g,
  /(?<=^ +[a-z]+\.[\w.]+ )\d+ \d+$/g,
  /(?<=rehearsal has passed )\d+ runs?/g,
  // What the examples have done by the time that they are asked.
  /(?<=^\d+ wrong of )\d+$/g,
  /(?<="charged":)\d+|(?<="owes":)(?:true|false)/g,
  /(?<=^down: )(?:none|cat|dog|cat, dog|dog, cat)(?=;)|(?<=suspicions so far: )\d+/g,
];

/**
 * Replaces each stretch of characters that the patterns match by one `#`. All patterns see the same
 * text, since a random value can contain what another pattern matches: an id may end in `-3s`.
 */
function masked(line: string): string {
  // The width of a column depends on its values, so the spaces between columns count as one.
  // After an import or a move, an agent checks its defaults for a moment.
  const narrow = line.replace(/(?<=\S) +/g, " ").replace(" has defaults to store,", "");
  const characters = narrow.split("");
  for (const { 0: match, index } of varying.flatMap((pattern) => [...narrow.matchAll(pattern)])) {
    characters.fill("#", index, index + match.length);
  }
  return characters.join("").replace(/#+/g, "#");
}

/** Whether a page that shows `shown` is right. A line that is only `...` stands for any lines. */
export function isShown(printed: string, shown: string): boolean {
  const pattern = shown.replace(
    /^(\.\.\.\n)|.+/gm,
    (line, gap) => gap ? "(?:.*\\n)*?" : RegExp.escape(masked(line)),
  );
  return new RegExp(`^${pattern}$`).test(printed.replace(/.+/g, masked));
}

/** Fails with both texts unless the page is right. `what` has the command and its output. */
export function assertShown(printed: string, shown: string, what: string): void {
  assert(isShown(printed, shown), `${what}\nThe page shows:\n${shown}`);
}
