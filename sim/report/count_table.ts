// The counts of a run or a batch as a table: all of them, or those that matter most and fit on a screen.

import { plural } from "../../core/config/wording.ts";
import type { Scenario } from "../search/scenario.ts";

/** A mark, and its figures. */
export type CountRow = readonly [mark: string, ...figures: number[]];

/** How many marks are shown. `askForAll` ends the line that counts the others. */
export type CountsShown = "all" | { readonly rowsMax: number; readonly askForAll: string };

/** Two columns of this width fit into 100. */
const columnWidth = 49;
const figureWidth = 9;

/** The counts of messages and handlers, and the notes of Ovid's own protocols. */
const ofProtocols =
  /^(mail|handler|note\.(vr|paxos|group|lease|gobby|replica|replicas|client|box))\./;

/**
 * The lines of the table, with its heading if `headings` has any.
 *
 * @param rows In the order of their marks.
 */
export function countTable(
  rows: readonly CountRow[],
  headings: readonly string[],
  { sometimes = [] }: Pick<Scenario, "sometimes">,
  shown: CountsShown,
): string[] {
  const cell = ([mark, ...figures]: readonly (string | number)[]) => {
    const right = figures.map((figure) => ` ${figure}`.padStart(figureWidth)).join("");
    return `  ${mark}`.padEnd(columnWidth - right.length) + right;
  };
  const heading = headings.length === 0 ? [] : [cell(headings)];
  if (shown === "all") return [...heading, ...rows.map(cell)];
  const wanted = new Set(sometimes.map((each) => typeof each === "string" ? each : each.mark));
  const rankOf = ([mark]: CountRow) =>
    mark.startsWith("fault.") ? 2 : wanted.has(mark) ? 0 : ofProtocols.test(mark) ? 3 : 1;
  const ranked = rows.filter((row) => rankOf(row) < 3).sort((a, b) => rankOf(a) - rankOf(b));
  const fit = ranked.length <= shown.rowsMax
    ? ranked
    : ranked.filter((row) => cell(row).length <= columnWidth).slice(0, 2 * shown.rowsMax);
  const cells = rows.filter((row) => fit.includes(row)).map(cell);
  const height = cells.length <= shown.rowsMax ? cells.length : Math.ceil(cells.length / 2);
  const more = rows.length - cells.length;
  return [
    ...heading.map((line) => height < cells.length ? `${line} ${line}` : line),
    ...cells.slice(0, height).map((left, row) => `${left} ${cells[height + row] ?? ""}`.trimEnd()),
    ...more === 0 ? [] : [`  and ${plural(more, "more count")}${shown.askForAll}`],
  ];
}
