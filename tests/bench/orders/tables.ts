// The results as Markdown: a table for each row, with Ovid's figures over PostgreSQL's.

import type { Figures, Result } from "./plan.ts";
import { type Row, titleOf } from "./rows.ts";

const formatNumber = (value: number | undefined, maximumSignificantDigits: number): string =>
  value !== undefined && Number.isFinite(value)
    ? value.toLocaleString("en", { maximumSignificantDigits })
    : "";

export function formatTables(rows: readonly Row[], results: readonly Result[]): string {
  return rows.map((row, index) => formatTable(titleOf(row), results, index)).join("\n\n");
}

function formatTable(title: string, results: readonly Result[], index: number): string {
  const figuresOf = (result: Result): Figures => result.figures[index] ?? {};
  const columns = [...new Set(results.flatMap((result) => Object.keys(figuresOf(result))))];
  const lines: string[][] = [];
  for (const [copies, group] of Map.groupBy(results, ({ copies }) => copies)) {
    for (const result of group) {
      const cells = columns.map((column) => formatNumber(figuresOf(result)[column], 3));
      lines.push([result.product, `${copies}`, ...cells]);
    }
    const ovid = group.find(({ product }) => product === "Ovid");
    const peer = group.find(({ product }) => product === "PostgreSQL");
    if (ovid === undefined || peer === undefined) continue;
    const ratios = columns.map((column) =>
      formatNumber((figuresOf(ovid)[column] ?? NaN) / (figuresOf(peer)[column] ?? NaN), 2)
    );
    lines.push(["Ovid : PostgreSQL", `${copies}`, ...ratios]);
  }
  return markdownTable([title, "copies", ...columns], lines);
}

export function markdownTable(headings: readonly string[], lines: readonly string[][]): string {
  const widths = headings.map((heading, at) =>
    Math.max(heading.length, ...lines.map((cells) => cells[at]?.length ?? 0))
  );
  return [headings, widths.map((width) => "-".repeat(width)), ...lines]
    .map((cells) => `| ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(" | ")} |`)
    .join("\n");
}
