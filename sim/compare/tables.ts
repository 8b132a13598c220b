// The results of a comparison as rows of cells, for a terminal, a page and CSV.

import { formatValue } from "./axes.ts";
import { type Figure, formatFigure } from "./figures.ts";
import { failuresOf, type Measurement, type SweepResults, verdictOf } from "./results.ts";

/** The first row has the headings. */
export type TextTable = readonly (readonly string[])[];

/** A column for each protocol, and a row for each figure. */
export function figuresTable({ figures, measurements }: SweepResults): TextTable {
  const row = (label: string, cell: (each: Measurement) => string) => [
    label,
    ...measurements.map(cell),
  ];
  return [
    row("", ({ protocol }) => protocol),
    row("verdict", verdictOf),
    row("seeds that failed", (each) => String(failuresOf(each).length)),
    ...figures.map((figure) =>
      row(
        figure.part === undefined ? figure.label : `  ${figure.part}`,
        ({ runs }) => formatFigure(figure, figure.of(runs)),
      )
    ),
  ];
}

/** A row for each protocol and point, with the chief figures of which any row has samples. */
export function sweepTable(comparison: SweepResults): TextTable {
  const { figures, measurements } = comparison;
  const shown = figures.filter(({ heading, of }) =>
    heading !== undefined && measurements.some(({ runs }) => of(runs) !== undefined)
  );
  return rowsOf(comparison, shown, ({ heading = "" }) => heading, formatFigure);
}

/** A row for each protocol and point, with all figures as plain numbers, or empty without samples. */
export function numbersTable(comparison: SweepResults): TextTable {
  const format = (_: Figure, value: number | undefined) =>
    value === undefined ? "" : String(Number(value.toFixed(3)));
  return rowsOf(comparison, comparison.figures, ({ id }) => id, format);
}

function rowsOf(
  { axes, measurements }: SweepResults,
  figures: readonly Figure[],
  headingOf: (figure: Figure) => string,
  format: (figure: Figure, value: number | undefined) => string,
): TextTable {
  return [
    ["protocol", ...axes.map(({ name }) => name), "failed", ...figures.map(headingOf)],
    ...measurements.map((each) => [
      each.protocol,
      ...each.point.map(([, value]) => formatValue(value)),
      String(failuresOf(each).length),
      ...figures.map((figure) => format(figure, figure.of(each.runs))),
    ]),
  ];
}
