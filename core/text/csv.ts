// Writes the lines of a CSV file, which people open in spreadsheets.

import { printable } from "./escape.ts";

export function csvCell(value: string | number): string {
  const text = printable(String(value).replaceAll(/[\r\n]/g, " "));
  // Spreadsheets would execute a name like =1+1 as a formula. In many countries they also begin a
  // cell at a semicolon.
  const safe = text.replace(/(^|;)(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'");
  return /[",]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export const csvLine = (cells: readonly (string | number)[]): string =>
  cells.map(csvCell).join(",");
