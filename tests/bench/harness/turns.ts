// Measures servers that are all up, and take short turns at the same work. A machine whose speed drifts then slows them
// alike. Each server's time counts from the first turn to the end, and so includes its work between its turns.

import { inTurn } from "../../../master/bench/contest.ts";
import { processorUsOf } from "./usage.ts";

export interface MeasuredServer {
  /** Its process. The processes below it count too. */
  pid(): number;
  /** Resolves once the background writes that follow from so many calls are done. */
  finishWrites(count: number): Promise<unknown>;
}

export interface Turns<Server> {
  readonly count: number;
  readonly hasWrites: boolean;
  /** Does the work of one turn, and returns how many calls that were. */
  take(server: Server, turn: number): Promise<number>;
}

/** The processor time of each server for one call, in µs. */
export async function measureTurns<Server extends MeasuredServer>(
  servers: readonly Server[],
  { count, hasWrites, take }: Turns<Server>,
): Promise<number[]> {
  const sides = servers.map((server) => ({ server, calls: 0, us: processorUsOf(server.pid()) }));
  for (let turn = 0; turn < count; turn++) {
    for (const side of inTurn(sides, turn)) side.calls += await take(side.server, turn);
  }
  if (hasWrites) {
    await Promise.all(sides.map(({ server, calls }) => server.finishWrites(calls)));
  }
  return sides.map(({ server, calls, us }) => (processorUsOf(server.pid()) - us) / calls);
}
