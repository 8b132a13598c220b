// Gives a grid of each program the same bursts of calls, and divides what its probes read by the number of calls.

import { inTurn } from "../../master/bench/contest.ts";
import { MeasuredGrid, type MeasuredGridOptions } from "./grid.ts";
import { burstLength, type MeasuredOperation, operations } from "./operations.ts";
import { add, type CostReading, type Counts } from "./probe/protocol.ts";
import type { MeasuredProgram } from "./program.ts";

/** Yields the name of each operation, with the cost of one call in each program. */
export async function* measure(
  programs: readonly MeasuredProgram[],
  options: MeasuredGridOptions,
): AsyncGenerator<[operation: string, costs: CostReading[]]> {
  await using stack = new AsyncDisposableStack();
  const grids = programs.map((program) => stack.use(new MeasuredGrid(program, options)));
  await Promise.all(grids.map((grid) => grid.prepare()));
  const turnover = () => grids.reduce((sum, { meter }) => sum + meter.turnover, 0);
  for (const operation of operations) {
    // Times vary more than counts, and the optimizer needs a longer warm-up.
    const bursts = options.isTimed ? 5 * operation.bursts : operation.bursts;
    const warmUpBursts = options.isTimed ? bursts : Math.min(bursts, 4);
    await runRound(grids, operation, warmUpBursts);
    const turnoverBefore = turnover();
    const costs = await runRound(grids, operation, bursts);
    if (turnover() !== turnoverBefore) {
      throw new Error(`Cannot measure "${operation.name}": a process started or ended meanwhile`);
    }
    yield [operation.name, costs];
  }
}

async function runRound(
  grids: readonly MeasuredGrid[],
  operation: MeasuredOperation,
  bursts: number,
): Promise<CostReading[]> {
  for (let burst = 0; burst < bursts; burst++) {
    // All grids meet the same load of the machine, and take turns to go first.
    await Promise.all(inTurn(grids, burst).map((grid) => grid.burst(operation)));
  }
  const calls = bursts * burstLength;
  return await Promise.all(grids.map(async ({ meter }) => {
    // A heartbeat tells the followers of the last commit.
    await meter.tick(5);
    const readings = await meter.read();
    return {
      totals: perCall(readings.map(({ totals }) => totals), calls),
      functions: perCall(readings.map(({ functions }) => functions), calls),
    };
  }));
}

function perCall(ofProcesses: readonly Counts[], calls: number): Counts {
  const sums: Counts = {};
  for (const counts of ofProcesses) {
    for (const [name, amount] of Object.entries(counts)) add(sums, name, amount / calls);
  }
  return sums;
}
