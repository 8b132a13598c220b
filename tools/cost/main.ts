// `deno task cost`: what one operation costs real boxes and their activity processes, in counts that do not depend on the
// machine's load. Clocks stand still during calls, so heartbeats and overload control hardly count. Nor do counts see
// the work of SQLite or of the kernel. CONTRIBUTING.md explains the columns and the flags.

import { exitCodeOf, exitCodes, UsageError } from "../../cli/shell/command.ts";
import { codes, leave } from "../../cli/shell/signals.ts";
import { messageOf } from "../../core/error.ts";
import { markdownTable } from "../../tests/bench/harness/tables.ts";
import { readArguments } from "../arguments.ts";
import { ROOT } from "../files.ts";
import {
  type Figures,
  figuresFile,
  figuresOf,
  findRegressions,
  readFigures,
  writeFigures,
} from "./figures.ts";
import { measure } from "./measure.ts";
import { type MeasuredProgram, prepareProgram } from "./program.ts";
import { formatFunctions, formatTotals } from "./table.ts";

const countColumns = ["calls", "heap", "json", "reads", "rows", "syncs"];
const timeColumns = ["boxes", "activities"];

async function main(scratch: string): Promise<number> {
  const call = readArguments("[--top N] [--time] [--boxes N] [--update] [PROGRAM ...]");
  const paths = call.operands.length > 0 ? call.operands : [ROOT];
  const boxes = call.integer("boxes", 1, 9) ?? 1;
  const top = call.integer("top", 1, 10_000) ?? 0;
  const isTimed = call.has("time");
  const hasFigures = paths.length === 1 && boxes === 1 && !isTimed;
  if (isTimed && top > 0) throw new UsageError("--top needs counts, so leave out --time");
  if (call.has("update") && !hasFigures) {
    throw new UsageError("--update records only the counts of one program on one box");
  }

  const programs: MeasuredProgram[] = [];
  for (const path of paths) programs.push(await prepareProgram(path, { scratch, isTimed }));
  console.error(`Measuring ${isTimed ? "microseconds of processor time" : "counts"} per operation`);
  const columns = isTimed ? timeColumns : countColumns;
  const recorded = hasFigures ? readFigures() : {};
  const measured: Figures = {};
  const lines: string[][] = [];
  for await (const [operation, costs] of measure(programs, { boxes, isTimed, scratch })) {
    for (const [index, { totals, functions }] of costs.entries()) {
      const base = index > 0 ? costs[0] : undefined;
      const title = paths.length > 1 ? `${operation} of ${paths[index]}` : operation;
      lines.push([title, ...formatTotals(columns, totals, base?.totals ?? recorded[operation])]);
      const calls = formatFunctions(functions, base?.functions).slice(0, top);
      if (top > 0) console.log([`${title}:`, ...calls].join("\n"));
      if (hasFigures) measured[operation] = figuresOf(totals);
    }
  }
  console.log(markdownTable(["operation", ...columns], lines));

  if (!hasFigures) return exitCodes.fine;
  if (!call.has("update")) return judge(measured, recorded);
  writeFigures(measured);
  console.log(`Wrote ${figuresFile}`);
  return exitCodes.fine;
}

/** Prints the regressions, and then the totals that .ci/run reads. Returns the exit code. */
function judge(measured: Figures, recorded: Figures): number {
  let passed = 0;
  let failed = 0;
  for (const [operation, figures] of Object.entries(measured)) {
    const regressions = findRegressions(figures, recorded[operation]);
    for (const regression of regressions) console.log(`${operation}: ${regression}`);
    if (regressions.length > 0) failed++;
    else passed++;
  }
  if (failed > 0) console.log("Find the cause with --top 25, or accept the cost with --update");
  console.log(`${failed > 0 ? "FAILED" : "ok"}: ${passed} passed, ${failed} failed`);
  return failed > 0 ? exitCodes.failure : exitCodes.fine;
}

if (import.meta.main) {
  const scratch = await Deno.makeTempDir({ prefix: "ovid-cost-" });
  addEventListener("unload", () => Deno.removeSync(scratch, { recursive: true }));
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => leave(codes[signal]));
  }
  try {
    await leave(await main(scratch));
  } catch (error) {
    console.error(messageOf(error));
    await leave(exitCodeOf(error));
  }
}
