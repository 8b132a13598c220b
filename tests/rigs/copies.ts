// Counts the work of the boxes of a sharded counter in the simulator, without faults.

import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { formatRequest, makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { counterOn, keyedCounter, written } from "./change.ts";

/** A new grid of counters and askers, whose boxes have not started. */
export function worldOf(agents, seed = 1n) {
  const { grid } = written(agents);
  const asker = makeAsker("asker", ["add"], ["total"]);
  const types = { "./counter.ts": keyedCounter, vr_client: vrClient, asker };
  const definitions = withParts(new Map(Object.entries(types)), grid);
  return new World({ grid: asNew(grid, definitions), definitions, seed });
}

/** Each write waits for the one before, so that no two share a record. There are two shards for each box. */
export function countWork({ boxes: length, copies, writes }) {
  const boxes = Array.from({ length }, (_, index) => `10.0.0.${index + 1}:5000`);
  const world = worldOf({
    counter: counterOn({ boxes, shard: { by: "key", into: 2 * length, copies } }),
    ann: { type: "asker", box: "10.0.1.1:5000" },
  });
  const records = new Map(boxes.map((box) => [box, 0]));
  let messages = 0;
  world.start();
  world.runFor(1000);
  world.observe((event) => {
    if (event.kind === "mail") messages++;
    if (event.kind === "append") records.set(event.box, records.get(event.box) + 1);
  });
  world.runFor(1000);
  const idle = messages / length;
  for (let number = 1; number <= writes; number++) {
    const add = { type: "add", key: `key${number}`, amount: 1 };
    world.line("ann", formatRequest("counter", add, number));
    world.runUntil(() => world.printed("ann").length >= number, { withinMs: 1000 });
  }
  world.runFor(200);
  const all = records.values().reduce((sum, count) => sum + count);
  return { records: all / writes, busiest: Math.max(...records.values()) / (all / length), idle };
}
