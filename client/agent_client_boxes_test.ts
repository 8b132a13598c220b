// An AgentClient with an agent on three real boxes in this process.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../agents/group/client/client.ts";
import { asNew } from "../agents/new_group.ts";
import { withParts } from "../agents/replicated/definitions.ts";
import { Box } from "../box/box.ts";
import { parseGrid } from "../core/config/parse.ts";
import { defineAgent } from "../core/definitions/define.ts";
import type { Envelope } from "../core/messages/envelope.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { AgentClient } from "./agent_client.ts";

/** Gives each question a place in the order of arrival, once. */
const queue = defineAgent({
  type: "queue",
  protocol: {
    join: z.object({ id: z.int(), key: z.string() }),
    place: z.object({ id: z.int(), place: z.int() }),
  },
  record: z.int(),
  durable: () => new Map<number, number>(),
  apply: (places, id) => void places.set(id, places.size),
  on: {
    join({ durable: places }, { id }, ctx) {
      if (!places.has(id)) ctx.append(id);
      ctx.reply({ type: "place", id, place: places.get(id) ?? -1 });
    },
  },
});

async function start(clock: TestClock, more = {}) {
  const addresses = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = { queue: { type: "queue", boxes: addresses, ...more } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const definitions = withParts(new Map([["queue", queue], ["vr_client", vrClient]]), grid);
  const transport = new MemoryNetwork();
  const seen: Envelope[] = [];
  const boxes = await Promise.all(grid.boxes.map(async (box) => {
    const started = await Box.start({
      box,
      grid: asNew(grid, definitions),
      definitions,
      transport,
      clock,
    });
    started.host.observer = (envelope) => void seen.push(envelope);
    return started;
  }));
  const client = new AgentClient<typeof queue.protocol>({
    ...{ agent: "queue", boxes: addresses.toReversed(), transport, clock, deadlineMs: 60_000 },
  });
  return {
    seen,
    join: async (key: string) => (await client.ask({ type: "join", key })).place,
    /** Whether a message has gone from a proxy to an executor on another box. */
    hasDetour: () =>
      seen.some(({ from, to, message }) =>
        message.type === "ovid.mail" && from !== "queue" &&
        grid.agents.get(from)?.box !== grid.agents.get(to)?.box
      ),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([client.close(), ...boxes.map((box) => box.close())]);
    },
  };
}

virtualTimeTest(
  "AgentClient.ask() keeps the order of thousands of questions, which share commits",
  async (clock) => {
    await using grid = await start(clock);
    const places = await Promise.all(Array.from({ length: 3000 }, () => grid.join("a")));
    assertEquals(places, places.map((_, index) => index));
    const commits = grid.seen.filter(({ message }) => message.type === "invoke").length;
    assert(commits < 300, `${commits} commits`);
  },
);

for (const [what, more] of [["agent", {}], ["shard", { shard: { by: "key", into: 3 } }]] as const) {
  virtualTimeTest(`AgentClient.ask() moves to the box that runs the ${what}`, async (clock) => {
    await using grid = await start(clock, more);
    await clock.eventually("no question takes a detour", async () => {
      grid.seen.length = 0;
      await Promise.all([..."abcdefghijkl"].map(grid.join));
      return !grid.hasDetour();
    });
  });
}
