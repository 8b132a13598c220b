// Counts the lines that a batch of a grid file reaches, and reads --fail-on-untested.

import type { RehearsalBaseline } from "../../sim/report/repeat_command.ts";
import type { Summary } from "../../sim/report/summary.ts";
import { type Demand, untestedKinds } from "../../sim/simulate/options.ts";
import type { Untested } from "../../sim/simulate/untested.ts";
import { type ParsedArguments, unknownWord, UsageError } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { loadWatched, readSimulatedGrid } from "./grid_scenario.ts";

/**
 * Loads a grid whose lines are counted; undefined for a single run, a rehearsal, or another kind of
 * scenario.
 *
 * @throws {UsageError} if --fail-on-untested cannot be used as it is.
 */
export async function loadUntested(
  name: string,
  from: RehearsalBaseline | undefined,
  call: ParsedArguments,
): Promise<Untested | undefined> {
  const demand = readDemand(call);
  const refuse = (why: string) => new UsageError(`Cannot use --fail-on-untested${why}`);
  const runs = call.integer("runs", 1, 1_000_000_000);
  const isBatch = runs === undefined ? call.value("seconds") !== undefined : runs > 1;
  const obstacle = !name.endsWith(".json")
    ? ` for ${name}, expected a grid file`
    : from !== undefined
    ? " in a rehearsal"
    : !isBatch && !call.has("count-lines")
    ? " for one run: add --runs N or --seconds S"
    : undefined;
  if (obstacle !== undefined) {
    if (demand.kinds.length > 0) throw refuse(obstacle);
    return undefined;
  }
  // With --json there is no summary to show the count in.
  if (call.has("json") && demand.kinds.length === 0) return undefined;
  // These load on demand, since only line coverage needs the parser.
  const { LineCoverage } = await import("../../sim/simulate/lines/line_coverage.ts");
  const { Untested } = await import("../../sim/simulate/untested.ts");
  const coverage = new LineCoverage();
  const file = await coverage.load((rewriter) => readSimulatedGrid(name, call, { rewriter }));
  const untested = new Untested(name, await loadWatched(file), coverage);
  const problem = untested.problemWith(demand);
  if (problem !== undefined) throw refuse(`: ${problem}`);
  return untested;
}

/** Prints what is untested under --fail-on-untested, and returns whether anything is. */
export function reportUntested(
  untested: Untested,
  { isReached }: Summary,
  call: ParsedArguments,
): boolean {
  const objection = untested.objection(readDemand(call), isReached, "--accept-untested");
  if (objection !== undefined) printError(`ovid: the runs ${objection}`);
  return objection !== undefined;
}

function readDemand(call: ParsedArguments): Demand {
  const word = call.value("fail-on-untested");
  const accepted = call.values("accept-untested").flatMap((list) => list.split(/,\s*/));
  const kinds = untestedKinds.filter((kind) => word === "all" || word === kind);
  if (word !== undefined && kinds.length === 0) {
    const words = [...untestedKinds, "all"];
    throw new UsageError(unknownWord(`kind ${word} for --fail-on-untested`, word, words));
  }
  if (word === undefined && accepted.length > 0) {
    throw new UsageError("Cannot use --accept-untested without --fail-on-untested KIND");
  }
  return { kinds, accepted };
}
