// The leaders of agents and shards spread over their boxes: at the start, when a box is lost, and when it returns.

import { assertEquals, assertLessOrEqual } from "@std/assert";
import { a, b, c, counterOn, d, e } from "../rigs/change.ts";
import { worldOf } from "../rigs/copies.ts";

const executorsIn = (world) =>
  [...world.grid.agents.values()].filter(({ type }) => type.endsWith("#actor"));

/** How many agents or shards each box runs. */
function loadsIn(world) {
  const acting = executorsIn(world).filter(({ id, box }) =>
    world.isUp(box) && world.stateOf(id)?.phase.status === "acting"
  );
  return world.grid.boxes.map((box) => acting.filter((each) => each.box === box).length);
}

const latestTermIn = (world) =>
  Math.max(...executorsIn(world).map(({ id }) => world.stateOf(id)?.term ?? 0));

for (const consensus of ["vr", "paxos"]) {
  const place = { boxes: [a, b, c], consensus };
  const grids = {
    agents: Object.fromEntries([..."uvwxyz"].map((name) => [name, counterOn(place)])),
    shards: { x: counterOn({ ...place, shard: { by: "key", into: 6 } }) },
  };
  for (const [kind, agents] of Object.entries(grids)) {
    for (const [end, box, loads] of [["crash", a, [0, 3, 3]], ["stop", b, [3, 0, 3]]]) {
      Deno.test(`${consensus}: six ${kind} stay evenly spread through a ${end} and a return`, () => {
        const world = worldOf(agents);
        world.start();
        world.runFor(1500);
        assertEquals([loadsIn(world), latestTermIn(world)], [[2, 2, 2], 1]);
        world[end](box);
        world.runFor(400);
        assertEquals([loadsIn(world), latestTermIn(world)], [loads, 2]);
        world.start(box);
        world.runFor(12_500);
        assertEquals([loadsIn(world), latestTermIn(world)], [[2, 2, 2], 3]);
      });
    }
  }

  for (const [lateMs, claimMs] of [[600, 1000], [3000, 12_500]]) {
    Deno.test(`${consensus}: agents do not wait for a preferred box that starts ${lateMs} ms late`, () => {
      const world = worldOf(grids.agents);
      world.start(a, b);
      world.runFor(lateMs);
      assertEquals(loadsIn(world), [4, 2, 0]);
      world.start(c);
      world.runFor(claimMs);
      assertEquals(loadsIn(world), [2, 2, 2]);
    });
  }

  Deno.test(`${consensus}: with copies, several boxes take the shards of a lost one`, () => {
    const shard = { by: "key", into: 20, copies: 3 };
    const world = worldOf({ x: counterOn({ boxes: [a, b, c, d, e], consensus, shard }) });
    world.start();
    world.runFor(1000);
    assertEquals(loadsIn(world), [4, 4, 4, 4, 4]);
    world.crash(c);
    world.runFor(400);
    assertEquals(loadsIn(world).reduce((sum, load) => sum + load), 20);
    assertLessOrEqual(Math.max(...loadsIn(world)), 6);
  });
}
