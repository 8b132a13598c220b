// `electionTimeoutMs` and `leaseMs` in an agent's entry: on boxes that are far apart, and while the lease changes.

import { assert, assertEquals } from "@std/assert";
import { parseGrid } from "../../core/config/parse.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";
import { tillOf } from "../rigs/replicated_tills.ts";

const code = tillOf(1);
const [sell, look] = [{ type: "sell", key: "a" }, { type: "look", key: "a" }];

function start(entry: object, roundTripMs = 1): ChangingCode {
  const latency = { minUs: 450 * roundTripMs, maxUs: 500 * roundTripMs };
  const agents = { till: { type: "code", boxes, ...entry } };
  const types = { asks: ["sell", "look"], answers: ["total"] };
  const grid = new ChangingCode(agents, code, types, 1n, undefined, { latency });
  grid.world.runFor(500 + 30 * roundTripMs);
  return grid;
}

const electionsOf = (grid: ChangingCode): number =>
  grid.noted("vr.view_change.started").length + grid.noted("paxos.scout").length;

/** Checks that the leader counts on no promise for longer than the replica that made it keeps it. */
function assertLeaseIsCovered(grid: ChangingCode): void {
  const { world } = grid;
  const leader = String(grid.leader()?.leader);
  const restMs = (agent: string, until: number) =>
    until - world.clock(world.boxOf(agent)).now(world.nowUs);
  const { grants } = Object(world.stateOf(leader));
  assertEquals(grants.size, 2);
  for (const [agent, { until }] of grants) {
    const keptMs = restMs(agent, Object(world.stateOf(agent)).promisedUntil);
    assert(
      restMs(leader, until) <= Math.max(0, keptMs),
      `${agent} keeps its promise for ${keptMs} ms`,
    );
  }
}

for (const consensus of ["vr", "paxos"]) {
  for (const [roundTripMs, electionTimeoutMs] of [[20, 120], [80, 500], [160, 1000], [300, 1800]]) {
    Deno.test(`${consensus}: shards with round trips of ${roundTripMs} ms keep their leaders, and fail over`, () => {
      const grid = start(
        { consensus, electionTimeoutMs, shard: { by: "key", into: 2 } },
        roundTripMs,
      );
      // Each shard moves to its preferred box within 10 s.
      grid.world.runFor(11_000);
      const elections = electionsOf(grid);
      for (let sales = 1; sales <= 5; sales++) {
        grid.world.runFor(1000);
        assertEquals(grid.ask("till", sell, 4 * roundTripMs).sales, sales);
        // The caller's own round trip, and one round of heartbeats.
        assertEquals(grid.ask("till", look, 2.5 * roundTripMs).sales, sales);
      }
      assertEquals(electionsOf(grid), elections);
      for (const box of boxes) {
        grid.world.crash(box);
        grid.world.runFor(electionTimeoutMs);
        assertEquals(grid.ask("till", look, 4 * electionTimeoutMs).sales, 5);
        grid.start(box, code, 5 * electionTimeoutMs);
      }
    });
  }

  Deno.test(`${consensus}: without a lease, a query asks a majority`, () => {
    const grid = start({ consensus, electionTimeoutMs: 500 }, 80);
    grid.ask("till", sell);
    const { now } = grid.world;
    assertEquals(grid.ask("till", look).sales, 1);
    assert(grid.world.now - now > 140);
  });

  Deno.test(`${consensus}: replicas that restart with a shorter lease keep their promises, and say how long the new ones last`, () => {
    const grid = start({ consensus, leaseMs: 3000 });
    grid.ask("till", sell);
    grid.setLease(100);
    for (const box of [boxes[1], boxes[2], boxes[1]]) {
      grid.start(box, code, 200);
      assertLeaseIsCovered(grid);
    }
    grid.world.runFor(4000);
    grid.ask("till", sell);
    assertLeaseIsCovered(grid);
    // The long lease delays no later restart.
    grid.start(boxes[1], code, 200);
    grid.world.crash(boxes[0]);
    assertEquals(grid.ask("till", look).sales, 2);
  });
}

Deno.test("an entry's times must be whole milliseconds in their range, and stand beside boxes", () => {
  const problemsOf = (entry: object) =>
    parseGrid(JSON.stringify({ a: { type: "code", ...entry } }), "g.json").problems
      .map(({ found, wanted, hint }) => `${found}: ${hint ?? wanted}`);
  assertEquals(problemsOf({ boxes, electionTimeoutMs: 50, leaseMs: 60_000 }), []);
  assertEquals(problemsOf({ boxes, electionTimeoutMs: 49, leaseMs: "1s" }), [
    "is 49: a whole number of milliseconds, 50 to 60000",
    'is "1s": a whole number of milliseconds, 0 to 60000',
  ]);
  assertEquals(problemsOf({ box: boxes[0], leaseMs: 0 }), [
    'needs "boxes": Use "boxes" in place of "box", or remove "leaseMs"',
  ]);
});
