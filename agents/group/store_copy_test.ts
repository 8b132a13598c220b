// Which source may end the copy of a replica that gets checkpoints from several others.

import { assertEquals } from "@std/assert";
import { runScenario } from "../../sim/search/run.ts";
import { slow } from "../../tests/rigs/slow.ts";
import { clientsScenario } from "../../tests/sim/register_trials.ts";
import { ensureRowsFor } from "./store_copy.ts";

/** The records that a source must have, after a replica with 11 records has got these checkpoints. */
function untilAfter(...checkpoints: number[]) {
  const state = {};
  const step = {
    state,
    store: { position: 11 },
    ctx: { self: "a", from: "b", wallNow: 0, random: () => 0, setTimer() {} },
    consensus: { leader: () => "c", members: () => ["a", "b", "c"].map((agent) => ({ agent })) },
  };
  for (const records of checkpoints) assertEquals(ensureRowsFor(step, { records }), false);
  return state.upkeep.copying.until;
}

Deno.test("a copy ends at the first checkpoint that it brings within reach", () => {
  assertEquals([untilAfter(18, 14), untilAfter(14, 18)], [14, 14]);
});

Deno.test("a checkpoint whose records the replica has already does not end a copy early", () => {
  assertEquals([untilAfter(18, 9), untilAfter(18, 11)], [18, 18]);
});

slow.test("a group goes on if only a replica that has lost its disk reaches both others", () => {
  const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
  const scenario = clientsScenario({ boxes, consensus: "paxos" });
  const { failure } = runScenario(scenario, 700878n, { brief: true });
  assertEquals(failure, undefined);
});
