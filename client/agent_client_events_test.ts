// The subscriptions of an AgentClient, with real boxes in this process.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../agents/group/client/client.ts";
import { asNew } from "../agents/new_group.ts";
import { withParts } from "../agents/replicated/definitions.ts";
import { Box } from "../box/box.ts";
import { parseGrid } from "../core/config/parse.ts";
import { type AgentDefinition, defineAgent } from "../core/definitions/define.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { AgentClient } from "./agent_client.ts";
import { OperationError } from "../core/messages/operation_error.ts";

const counter = defineAgent({
  type: "counter",
  keyedBy: "key",
  protocol: {
    add: z.object({ key: z.string() }),
    total: z.object({ total: z.int() }),
    changed: z.object({ key: z.string(), total: z.int() }),
  },
  fromClients: ["add"],
  requests: { add: "total" },
  record: z.int(),
  durable: () => ({ total: 0 }),
  apply: (durable, amount) => void (durable.total += amount),
  on: {
    add({ durable }, { key }, ctx) {
      ctx.append(1);
      ctx.publish({ type: "changed", key, total: durable.total });
      ctx.answer({ type: "total", total: durable.total });
    },
  },
});

const plain = defineAgent({ type: "plain", protocol: {}, on: {} });
const closed = defineAgent({ type: "closed", protocol: {}, fromClients: [], on: {} });
const addresses = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const changed = (key: string, total: number) => ({ type: "changed", key, total } as const);
const missed = { type: "ovid.missed" } as const;

async function start(clock: TestClock, entry: object = { box: addresses[0] }) {
  const agents = { it: { type: "counter", ...entry } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types: AgentDefinition[] = [counter, plain, closed, vrClient];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const transport = new MemoryNetwork();
  const boxes = await Promise.all(
    grid.boxes.map((box) =>
      Box.start({ box, grid: asNew(grid, definitions), definitions, transport, clock })
    ),
  );
  const options = {
    agent: "it",
    boxes: grid.boxes.toReversed(),
    transport,
    clock,
    deadlineMs: 60_000,
  };
  const client = new AgentClient<typeof counter>(options);
  return {
    boxes,
    client,
    add: (key: string) => client.ask({ type: "add", key }),
    statuses: () => boxes.flatMap((box) => box.status().statuses),
    [Symbol.asyncDispose]: async () => {
      await Promise.all([client.close(), ...boxes.map((box) => box.close())]);
    },
  };
}

async function take<T>(events: AsyncIterator<T>, count: number): Promise<T[]> {
  const taken: T[] = [];
  while (taken.length < count) taken.push((await events.next()).value);
  return taken;
}

virtualTimeTest(
  "AgentClient.subscribe() gives typed events, and ends with its loop",
  async (clock) => {
    await using grid = await start(clock);
    const events = grid.client.subscribe({ key: "a" });
    await events.started();
    assertEquals(grid.statuses()[0]?.says, { entities: 0, subscribers: 1 });
    await Promise.all([..."aba"].map(grid.add));
    const totals: number[] = [];
    for await (const event of events) {
      if (event.type === "changed" && totals.push(event.total) === 2) break;
    }
    assertEquals(totals, [1, 2]);
    await clock.eventually("it has no subscriber", () => !grid.statuses()[0]?.says.subscribers);
  },
);

virtualTimeTest(
  "AgentClient.subscribe() ends a waiting loop without an error on abort and close",
  async (clock) => {
    await using grid = await start(clock);
    const abort = new AbortController();
    const all = [{ signal: abort.signal }, {}, {}].map((options) => grid.client.subscribe(options));
    const loops = all.map((events) => Array.fromAsync(events));
    await all[0]?.started();
    abort.abort();
    all[1]?.close();
    assertEquals(await Promise.all(loops.slice(0, 2)), [[], []]);
    const late = grid.client.subscribe({ key: 7, signal: abort.signal });
    assertEquals(await Array.fromAsync(late), []);
    await assertRejects(() => late.started(), OperationError, "was closed");
    await grid.add("a");
    await grid.add("b");
    await grid.client.close();
    assertEquals((await loops[2])?.[0], changed("a", 1));
    assertThrows(() => grid.client.subscribe(), OperationError, "The client is closed");
  },
);

virtualTimeTest(
  "AgentClient.subscribe() drops the oldest events of a slow loop, and says so",
  async (clock) => {
    await using grid = await start(clock);
    const [slow, other] = [grid.client.subscribe({ bufferMax: 2 }), grid.client.subscribe()];
    await slow.started();
    await Promise.all([..."aaaaa"].map(grid.add));
    assertEquals(await take(other, 5), [1, 2, 3, 4, 5].map((total) => changed("a", total)));
    assertEquals(await take(slow, 3), [missed, changed("a", 4), changed("a", 5)]);
  },
);

virtualTimeTest(
  "AgentClient.subscribe() serves a thousand keys as one subscriber",
  async (clock) => {
    await using grid = await start(clock);
    const keys = Array.from({ length: 1000 }, (_, at) => `key ${at}`);
    const all = keys.map((key) => grid.client.subscribe({ key }));
    await Promise.all(all.map((events) => events.started()));
    assertEquals(grid.statuses()[0]?.says.subscribers, 1);
    await Promise.all([...keys, ...keys].map(grid.add));
    assertEquals(
      await Promise.all(all.map((events) => take(events, 2))),
      keys.map((key) => [changed(key, 1), changed(key, 2)]),
    );
  },
);

virtualTimeTest("AgentClient.subscribe() follows a failover, and tells of it", async (clock) => {
  await using grid = await start(clock, { boxes: addresses });
  const events = grid.client.subscribe({ key: "a" });
  await events.started();
  await grid.boxes.find((box) => box.status().statuses.some(({ says }) => says.subscribers))
    ?.close();
  assertEquals(await take(events, 1), [missed]);
  // The agent may move once more.
  await grid.add("a");
  for await (const event of events) {
    if (event.type !== missed.type) return assertEquals(event.type, "changed");
    await grid.add("a");
  }
});

virtualTimeTest("AgentClient.subscribe() says why it is refused", async (clock) => {
  await using keyless = await start(clock, { type: "plain", box: addresses[0] });
  const events = keyless.client.subscribe({ key: "a" });
  await assertRejects(() => events.started(), OperationError, "it has no keyedBy");
  await assertRejects(() => events.next(), OperationError, "it has no keyedBy");
  await keyless.client.subscribe().started();
  assertThrows(() => keyless.client.subscribe({ key: null as never }), TypeError, "key null");
  assertThrows(() => keyless.client.subscribe({ key: 2 ** 53 }), RangeError, "as a string");
  assertThrows(() => keyless.client.subscribe({ bufferMax: 0 }), RangeError, "bufferMax 0");

  await using grid = await start(clock, { type: "closed", box: addresses[0] });
  await assertRejects(() => grid.client.subscribe().next(), OperationError, "mail from clients");
  const options = { agent: "it", boxes: addresses, transport: new MemoryNetwork(), clock };
  await using alone = new AgentClient(options);
  const began = clock.now();
  const late = await assertRejects(
    () => alone.subscribe({ deadlineMs: 20 }).next(),
    OperationError,
  );
  assertEquals([late.code, clock.now() - began], ["timeout", 20]);
});
