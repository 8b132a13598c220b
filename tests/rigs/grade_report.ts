// The text that `ovid grade` prints piece by piece.

import {
  formatResult,
  formatSummary,
  type GradingReport,
  type ReportStyle,
} from "../../master/report.ts";

/** A whole report. No line feed at the end. */
export function formatReport(report: GradingReport, style: ReportStyle): string {
  const results = report.tests.map((result) => formatResult(result, style));
  return [...results, formatSummary(report, style)].join("\n");
}
