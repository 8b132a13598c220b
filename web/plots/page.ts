// The page of a comparison: a plot for each figure, and the table. It has no script, and each plot
// is an SVG that a reader can save.

import { plural } from "../../core/text/wording.ts";
import { escapeXml } from "../../core/text/xml.ts";
import type { Figure } from "../../sim/compare/figures.ts";
import { failuresOf, type SweepResults } from "../../sim/compare/results.ts";
import { figuresTable, sweepTable, type TextTable } from "../../sim/compare/tables.ts";
import { chartSvg, spreadShares, titleOf } from "./chart.ts";

const style = `
body { margin: 24px; color: #1b2530; background: #ffffff; font: 15px/1.45 system-ui, sans-serif; }
h1, code { overflow-wrap: anywhere; }
.failed { color: #bd2630; }
.plots { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(420px, 100%), 1fr)); gap: 16px; }
.plots img { width: 100%; border: 1px solid #ccd4dc; border-radius: 6px; }
.table { overflow-x: auto; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: 3px 12px; border-bottom: 1px solid #ccd4dc; text-align: right; white-space: pre; }
th:first-child, td:first-child { text-align: left; }`;

/** The figures that have something to show, the chief ones first. */
function plottedIn({ figures, measurements }: SweepResults): Figure[] {
  const valuesOf = ({ of }: Figure) => measurements.map(({ runs }) => of(runs));
  const seen = new Set<string>();
  return figures.filter((figure) => {
    if (figure.isSum || !valuesOf(figure).some((value) => value)) return false;
    // The only kind of operation has the same values as all kinds together.
    const values = JSON.stringify([figure.label, valuesOf(figure)]);
    return !seen.has(values) && seen.add(values);
  }).sort((a, b) => Number(b.heading !== undefined) - Number(a.heading !== undefined));
}

function plotHtml(figure: Figure, comparison: SweepResults): string {
  const svg = encodeURIComponent(chartSvg(figure, comparison).toWellFormed());
  return `<img alt="${escapeXml(titleOf(figure))}" src="data:image/svg+xml,${svg}">`;
}

function tableHtml([headings = [], ...rows]: TextTable): string {
  const rowHtml = (tag: string, cells: readonly string[]) =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeXml(cell)}</${tag}>`).join("")}</tr>`;
  return [rowHtml("th", headings), ...rows.map((row) => rowHtml("td", row))].join("\n");
}

/** @param command The command that measures the same again. */
export function plotsPage(comparison: SweepResults, command: string): string {
  const { axes, measurements } = comparison;
  const protocols = [...new Set(measurements.map(({ protocol }) => protocol))].join(", ");
  const names = axes.map(({ name }) => name).join(", ");
  const title = escapeXml(axes.length === 0 ? protocols : `${protocols} by ${names}`);
  const seeds = plural(measurements[0]?.runs.length ?? 0, "seed");
  const [low, high] = spreadShares.map((share) => 100 * share);
  const failed = measurements.flatMap(failuresOf).length;
  const warning = `${
    plural(failed, "run")
  } failed. The figures include what was measured until then.`;
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="icon" href="data:,">
<style>${style}</style>
</head>
<body>
<h1>${title}</h1>
<p><code>${escapeXml(command)}</code></p>
<p>A dot is the figure of ${seeds} together. Its bar spans the ${low}th to the ${high}th percentile
of the single seeds. Each plot is an SVG image that you can save.</p>
${failed === 0 ? "" : `<p class="failed">${warning}</p>`}
<div class="plots">
${plottedIn(comparison).map((figure) => plotHtml(figure, comparison)).join("\n")}
</div>
<h2>Figures</h2>
<div class="table"><table>
${tableHtml(axes.length === 0 ? figuresTable(comparison) : sweepTable(comparison))}
</table></div>
</body>
</html>
`;
}
