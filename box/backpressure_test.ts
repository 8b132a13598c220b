// Boxes in virtual time whose disk stops for a while, or whose client stops reading. What waits must stay bounded, and all
// requests must take effect once in the end.

import { assertEquals, assertLess } from "@std/assert";
import { z } from "zod";
import { AgentClient } from "../client/agent_client.ts";
import { defineAgent } from "../core/definitions/define.ts";
import { unsyncedLengthMax } from "../core/host/backpressure.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { startOnSlowDisks } from "../tests/rigs/slow_disks.ts";
import type { Transport } from "../transport/transport.ts";

const text = "x".repeat(200_000);
const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

/** So many texts are more than any limit on what waits. */
const count = 110;

const scribe = defineAgent({
  type: "scribe",
  protocol: {
    write: z.object({}),
    read: z.object({}),
    page: z.object({ number: z.int(), text: z.string() }),
  },
  requests: { write: "page" },
  queries: { read: "page" },
  record: z.string(),
  durable: () => ({ pages: 0 }),
  apply: (durable) => void durable.pages++,
  on: {
    write({ durable }, _, ctx) {
      ctx.append(text);
      ctx.answer({ type: "page", number: durable.pages, text: "" });
    },
    read: ({ durable }, _, ctx) => ctx.answer({ type: "page", number: durable.pages, text }),
  },
});

async function start(stack: AsyncDisposableStack, clock: TestClock, home: object) {
  const { grid, network, running } = await startOnSlowDisks(stack, clock, scribe, home);
  const reader = { stall: Promise.resolve() };
  const transport: Transport = {
    listen: (address) => network.listen(address),
    async dial(address, signal) {
      const connection = await network.dial(address, signal);
      const read = connection.read.bind(connection);
      return Object.assign(connection, { read: () => reader.stall.then(read) });
    },
  };
  const client = stack.use(
    new AgentClient<typeof scribe>({ agent: "scribe", boxes: grid.boxes, transport, clock }),
  );
  await client.ask({ type: "read" });
  return { running, client, reader };
}

const cases = [
  { name: "a single box", home: { box: boxes[0] }, slow: 0, max: unsyncedLengthMax.agents },
  ...["vr", "paxos"].flatMap((consensus) =>
    ["leader", "follower"].map((role, slow) => (
      {
        name: `a ${consensus} ${role}`,
        home: { boxes, consensus },
        slow,
        max: unsyncedLengthMax.replicas,
      }
    ))
  ),
];

for (const { name, home, slow, max } of cases) {
  virtualTimeTest(
    `${name} whose disk stalls stops writing, and catches up afterwards`,
    async (clock) => {
      await using stack = new AsyncDisposableStack();
      const { running, client } = await start(stack, clock, home);
      const { disk, logged } = running[slow];
      disk.stall = clock.sleep(2000);
      const answers = [];
      let answered = 0;
      while (answers.length < count) {
        answers.push(client.ask({ type: "write" }).finally(() => answered++));
        await clock.sleep(1);
      }
      await clock.sleep(1800);
      const [appendedLength, answeredEarly] = [disk.appendedLength, answered];
      await Promise.all([...answers, disk.stall]);
      assertLess(appendedLength, max + (1 << 20));
      assertEquals(
        answeredEarly,
        running.length === 1 ? 0 : count,
        "a majority goes on without it",
      );
      if (running.length === 1) {
        assertEquals(logged().filter((line) => line.includes("disk.slow")).length, 1);
      }
      // The slow box is needed for a majority now.
      await running[2]?.box.close();
      assertEquals((await client.ask({ type: "write" })).number, count + 1);
    },
  );
}

virtualTimeTest("a refusal for overload does not wait for a disk that hangs", async (clock) => {
  await using stack = new AsyncDisposableStack();
  const { running: [{ disk }], client } = await start(stack, clock, { box: boxes[0] });
  disk.stall = clock.sleep(8000);
  const writes = [];
  while (disk.appendedLength < unsyncedLengthMax.agents) {
    writes.push(client.ask({ type: "write" }));
    await clock.sleep(1);
  }
  // Only a long queue refuses requests before their deadline.
  const read = () => client.ask({ type: "read" }, { deadlineMs: 2000 }).catch(({ code }) => code);
  const [code] = await Promise.all(Array.from({ length: 40 }, read));
  await Promise.all(writes);
  assertEquals(code, "overloaded");
});

for (const home of [{ box: boxes[0] }, { boxes }]) {
  virtualTimeTest(
    `with ${
      Object.keys(home)
    }, queries wait while their client does not read, and no answer is dropped`,
    async (clock) => {
      await using stack = new AsyncDisposableStack();
      const { running, client, reader } = await start(stack, clock, home);
      reader.stall = clock.sleep(200);
      await Promise.all(Array.from({ length: count }, () => client.ask({ type: "read" })));
      assertEquals(
        running.flatMap(({ logged }) => logged()).filter((line) => line.includes("mail.refused")),
        [],
      );
    },
  );
}
