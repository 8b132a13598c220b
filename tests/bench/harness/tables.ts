// The results as Markdown: the median of each figure over the rounds, and the ratios between sides.

import { median } from "../../../master/bench/contest.ts";
import type { BenchRow, TurnFigures } from "./benchmark.ts";
import type { BenchSide } from "./sides.ts";

export interface SideResult extends Pick<BenchSide, "name" | "rivals"> {
  /** A turn that has failed lacks some rows. */
  readonly rounds: readonly TurnFigures[];
}

type RowName = Pick<BenchRow, "name">;

/** Rows whose figures begin with the same column share a table. */
export function formatTables(rows: readonly RowName[], sides: readonly SideResult[]): string {
  const turns = sides.flatMap(({ rounds }) => rounds);
  const columnsOf = ({ name }: RowName) => turns.flatMap((turn) => Object.keys(turn[name] ?? {}));
  const measured = rows.filter((row) => columnsOf(row).length > 0);
  return Array.from(Map.groupBy(measured, (row) => columnsOf(row)[0]).values(), (group) => {
    const columns = [...new Set(group.flatMap(columnsOf))];
    const lines = group.flatMap(({ name }) => linesOf(name, columns, sides));
    return markdownTable(["row", "contender", ...columns], lines);
  }).join("\n\n");
}

/** A line for each side, and then one for each ratio. A ratio is taken within each round. */
function linesOf(row: string, columns: string[], sides: readonly SideResult[]): string[][] {
  const valuesOf = ({ rounds }: SideResult, column: string): number[] =>
    rounds.map((turn) => turn[row]?.[column] ?? NaN);
  const ratiosOf = (side: SideResult, rival: SideResult, column: string): number[] =>
    valuesOf(side, column).map((value, round) => value / (valuesOf(rival, column)[round] ?? NaN));
  const lineOf = (name: string, format: (column: string) => string): string[] => {
    return [row, name, ...columns.map(format)];
  };
  return [
    ...sides.map((side) => lineOf(side.name, (column) => formatMedian(valuesOf(side, column)))),
    ...sides.flatMap((side) =>
      sides.filter(({ name }) => side.rivals.includes(name)).map((rival) =>
        lineOf(`${side.name} : ${rival.name}`, (each) => formatRatio(ratiosOf(side, rival, each)))
      )
    ),
  ];
}

/** One row of one turn as a line, with its ratios to the rivals that have measured that row. */
export function formatRow(
  { name }: RowName,
  turn: TurnFigures,
  rivals: Readonly<Record<string, TurnFigures>>,
): string {
  return Object.entries(turn[name] ?? {}).flatMap(([column, value]) => {
    if (value === undefined) return [];
    const ratios = Object.entries(rivals).map(([rival, figures]) => {
      const ratio = formatRatio([value / (figures[name]?.[column] ?? NaN)]);
      return ratio === "" ? "" : ` (${ratio} times ${rival})`;
    });
    return `${column}: ${formatMedian([value])}${ratios.join("")}`;
  }).join("; ");
}

const formatNumber = (value: number, maximumSignificantDigits: number): string =>
  value.toLocaleString("en", { maximumSignificantDigits });

function formatMedian(rounds: readonly number[]): string {
  const values = rounds.filter(Number.isFinite);
  return values.length === 0 ? "" : formatNumber(median(values), 3);
}

/** The median, and with several rounds also the least and the most. */
function formatRatio(rounds: readonly number[]): string {
  const ratios = rounds.filter(Number.isFinite);
  if (ratios.length === 0) return "";
  const [middle, least, most] = [median(ratios), Math.min(...ratios), Math.max(...ratios)]
    .map((ratio) => formatNumber(ratio, 2));
  return ratios.length === 1 ? `${middle}` : `${middle} (${least} to ${most})`;
}

export function markdownTable(headings: readonly string[], lines: readonly string[][]): string {
  const widths = headings.map((heading, at) =>
    Math.max(heading.length, ...lines.map((cells) => cells[at]?.length ?? 0))
  );
  return [headings, widths.map((width) => "-".repeat(width)), ...lines]
    .map((cells) => `| ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(" | ")} |`)
    .join("\n");
}
