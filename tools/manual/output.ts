// Checks that the manual shows real output, and no patterns. The tests that play the pages mask
// what varies, in tests/e2e/shared/shown_output.ts.

/** The pages that users read. The reference of commands is generated from their help. */
const PAGE = /^(README|(docs|examples)\/(?!reference\/(protocols\/)?commands\.md).*)\.md$/;

/** The places where `ovid check --data` prints three dots itself. */
const PRINTED_DOTS = /", \.\.\.\)$|as with \.\.\.old\b/g;

/** A problem for each line of a `text` or `console` block that abridges output with `...`. */
export function findAbridgedOutput(path: string, lines: readonly string[]): string[] {
  if (!PAGE.test(path)) return [];
  let language = "";
  return lines.flatMap((line, index) => {
    const text = line.trim();
    language = /^```(\w*)/.exec(text)?.[1] ?? language;
    const isOutput = language === "text" || language === "console" && !/^[$&>] /.test(text);
    if (!isOutput || text === "..." || !text.replace(PRINTED_DOTS, "").includes("...")) return [];
    const advice = "show the real line, and mask what varies in tests/e2e/shared/shown_output.ts";
    return [`${path}:${index + 1}: has "..." inside a line of output: ${advice}`];
  });
}
