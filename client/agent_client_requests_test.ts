// An AgentClient with requests and queries, on real boxes in this process.

import { assert, assertEquals, assertNotEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../agents/group/client/client.ts";
import { asNew } from "../agents/new_group.ts";
import { withParts } from "../agents/replicated/definitions.ts";
import { Box } from "../box/box.ts";
import { parseGrid } from "../core/config/parse.ts";
import { defineAgent } from "../core/definitions/define.ts";
import type { AgentDefinition } from "../core/contract/definition.ts";
import type { AnyMessage } from "../core/contract/agent.ts";
import { ledgerOf } from "../core/host/records/ledger.ts";
import { agentId } from "../core/id.ts";
import { seededRandom } from "../core/random.ts";
import { requestTagOf } from "../core/contract/tags.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { FaultyTransport } from "../tests/rigs/faulty_transport.ts";
import { AgentClient, type AgentClientOptions } from "./agent_client.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { wrapAccepted } from "../transport/opening.ts";
import type { Transport } from "../transport/transport.ts";
import { errorOfFailure, errorOfTimeout } from "./question.ts";

const till = defineAgent({
  type: "till",
  protocol: {
    add: z.object({ amount: z.int() }),
    get: z.object({}),
    total: z.object({ total: z.int() }),
    wait: z.object({}),
    release: z.object({}),
    find: z.object({ id: z.union([z.string(), z.int()]).optional() }),
    found: z.object({ id: z.string() }),
    count: z.object({ id: z.int() }),
    plain: z.object({ id: z.int() }),
    counted: z.object({ id: z.int(), total: z.int() }),
  },
  strict: false,
  requests: { add: "total", wait: "total", release: "total", count: "counted" },
  queries: { get: "total", find: "found" },
  record: z.union([z.int(), z.string()]),
  durable: () => ({ total: 0, waiting: [] as string[] }),
  apply(durable, record) {
    if (typeof record === "string") durable.waiting.push(record);
    else durable.total += record;
  },
  on: {
    add({ durable }, { amount }, ctx) {
      if (amount === 13) throw new Error("bad luck");
      ctx.append(amount);
      ctx.answer({ type: "total", total: durable.total });
    },
    get: ({ durable: { total } }, _, ctx) => ctx.answer({ type: "total", total }),
    wait: (_state, _, ctx) => ctx.append(ctx.request),
    release({ durable: { waiting, total } }, _, ctx) {
      for (const each of [...waiting, ctx.request]) ctx.answer({ type: "total", total }, each);
    },
    find: (_state, { id }, ctx) => ctx.answer({ type: "found", id: `<${id}>` }),
    count({ durable }, _, ctx) {
      ctx.append(1);
      ctx.answer({ type: "counted", total: durable.total });
    },
    plain: (_state, _, ctx) => ctx.answer({ type: "counted", total: -1 }),
  },
});

async function start(clock: TestClock, count: number) {
  const addresses = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"].slice(0, count);
  const place = count === 1 ? { box: addresses[0] } : { boxes: addresses };
  const agents = { till: { type: "till", ...place } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const own = new Map<string, AgentDefinition>([["till", till], ["vr_client", vrClient]]);
  const definitions = withParts(own, grid);
  const transport = new MemoryNetwork();
  /** The messages of clients, with the box that they went through. */
  const seen: { box: string; message: AnyMessage }[] = [];
  /** The first box, which all others dial, writes nothing until then. */
  const silence = { until: Promise.resolve() };
  const silenced: Transport = {
    dial: (address, signal) => transport.dial(address, signal),
    listen: async (address) =>
      wrapAccepted(await transport.listen(address), (connection) => {
        const write = connection.write.bind(connection);
        connection.write = (bytes) => silence.until.then(() => write(bytes));
        return connection;
      }),
  };
  const boxes = await Promise.all(grid.boxes.map(async (box) => {
    const started = await Box.start({
      box,
      grid: asNew(grid, definitions),
      definitions,
      transport: box === addresses[0] ? silenced : transport,
      clock,
    });
    started.host.observer = ({ from, message }) => {
      if (from.startsWith("client-")) seen.push({ box, message });
    };
    return started;
  }));
  const clients: { close(): Promise<void> }[] = [];
  return {
    seen,
    silence,
    boxes,
    /** A network on which answers take some milliseconds. */
    slowNetwork: new FaultyTransport(transport, seededRandom(1n), { delayMsMax: 20 }, clock),
    connect(options: Partial<AgentClientOptions> = {}) {
      const common = { agent: "till", boxes: addresses, transport, clock, deadlineMs: 60_000 };
      const client = new AgentClient<typeof till>({ ...common, ...options });
      clients.push(client);
      return client;
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all([...clients, ...boxes].map((each) => each.close()));
    },
  };
}

const failure = (asked: Promise<unknown>, text = "") =>
  assertRejects(() => asked, OperationError, text).then(({ certain, code }) => [certain, code]);

virtualTimeTest(
  "AgentClient lets its agent forget the answers after one long wait",
  async (clock) => {
    await using grid = await start(clock, 1);
    const client = grid.connect();
    const waiting = client.ask({ type: "wait" });
    for (let round = 0; round < 35; round++) {
      await Promise.all(Array.from({ length: 100 }, () => client.ask({ type: "add", amount: 1 })));
    }
    const weight = ledgerOf(grid.boxes[0]?.host.stateOf(agentId("till")))?.answers.sessions.weight;
    assert(weight !== undefined && weight < 1300, `${weight} answers are kept`);
    await client.ask({ type: "release" });
    assertEquals((await waiting).total, 3500);
  },
);

for (const count of [1, 3]) {
  virtualTimeTest(
    `AgentClient.ask() has requests take effect once, and hides the tags, on ${count} of 3 boxes`,
    async (clock) => {
      await using grid = await start(clock, count);
      const client = grid.connect({ retryMs: 1, transport: grid.slowNetwork });
      const ask = () => client.ask({ type: "add", amount: 1 });
      const totals: number[] = (await Promise.all(Array.from({ length: 200 }, ask)))
        .map(({ total }) => total);
      assertEquals(new Set(totals).size, 200);
      assertEquals(await client.ask({ type: "get" }), { type: "total", total: 200 });
      const tags = grid.seen.flatMap(({ message }) => [requestTagOf(message) ?? []]);
      assert(tags.length > 201, "some are repeated");
      assertEquals(new Set(tags.map(([number, at]) => `${number} ${at}`)).size, 201);
      assertEquals(tags.find(([number]) => number === 201)?.[2], 200);
    },
  );

  virtualTimeTest(
    `AgentClient.ask() gives another client the answer for its idempotency key, on ${count} of 3 boxes`,
    async (clock) => {
      await using grid = await start(clock, count);
      const [ann, bob] = [grid.connect(), grid.connect()];
      const once = { idempotencyKey: "order-1" };
      await bob.ask({ type: "get" });
      for (const client of [ann, bob]) {
        assertEquals((await client.ask({ type: "add", amount: 2 }, once)).total, 2);
        assertEquals((await client.ask({ type: "count" }, { idempotencyKey: "c" })).total, 3);
      }
      assertEquals(await failure(bob.ask({ type: "add", amount: 3 }, once)), [true, "keyReused"]);
    },
  );
}

virtualTimeTest(
  "AgentClient.ask() leaves the id of a request alone, and fills in one that is missing",
  async (clock) => {
    await using grid = await start(clock, 1);
    const client = grid.connect();
    assertEquals(await client.ask({ type: "find", id: 1 }), { type: "found", id: "<1>" });
    assertEquals((await client.ask({ type: "find", id: "a" })).id, "<a>");
    assertEquals((await client.ask({ type: "find" })).id, "<undefined>");
    assertEquals(await client.ask({ type: "count" }), { type: "counted", id: 4, total: 1 });
    assertEquals(await client.ask({ type: "count", id: 4 }), { type: "counted", id: 4, total: 2 });
    assertEquals(await client.ask({ type: "plain" }), { type: "counted", id: 6, total: -1 });
    assertEquals(grid.seen.at(-1)?.message, { type: "plain", id: 6 });
  },
);

virtualTimeTest(
  "AgentClient.ask() refuses a bad idempotency key without sending, and says why a request failed",
  async (clock) => {
    await using grid = await start(clock, 1);
    const client = grid.connect({ retryMs: Infinity });
    // Before the box has greeted, and after.
    for (const type of ["get", "plain"] as const) {
      const asked = client.ask({ type }, { idempotencyKey: "a" });
      // Before an upgrade, a plain message may have been a request.
      assertEquals(await failure(asked, "does not declare it in requests"), [
        type === "get",
        undefined,
      ]);
    }
    for (const idempotencyKey of ["", "x".repeat(257)]) {
      await failure(
        client.ask({ type: "add", amount: 1 }, { idempotencyKey }),
        "expected 1 to 256",
      );
    }
    assertEquals(grid.seen, []);
    assertEquals(await failure(client.ask({ type: "add", amount: 0.5 }), "amount"), [
      true,
      "invalid",
    ]);
    assertEquals(await failure(client.ask({ type: "add", amount: 13 }), "luck"), [true, undefined]);
    // @ts-expect-error: an answer is no question.
    await failure(client.ask({ type: "total", total: 1 }, { deadlineMs: 1 }));
  },
);

Deno.test("errorOfFailure() is certain only if no copy of a request can have taken effect", () => {
  const certainOf = (sent: number) =>
    [
      "invalid",
      "keyReused",
      "clockAhead",
      "tooOld",
      "later",
      "tooLarge",
      "deleted",
      "unheardOf",
    ].filter((
      code,
    ) =>
      errorOfFailure("till", { type: "add", kind: "request", sent }, { type: "", code }).certain
    );
  assertEquals(certainOf(1), ["invalid", "keyReused", "clockAhead"]);
  assertEquals(certainOf(2), ["keyReused"]);
});

virtualTimeTest(
  "AgentClient.ask() waits for late answers at one box, and goes on asking",
  async (clock) => {
    await using grid = await start(clock, 3);
    const client = grid.connect();
    await client.ask({ type: "add", amount: 1 });
    const waiting = Promise.all(Array.from({ length: 100 }, () => client.ask({ type: "wait" })));
    await client.ask({ type: "get" });
    grid.seen.length = 0;
    await clock.eventually("all are repeated", () => grid.seen.length >= 100);
    assertEquals((await client.ask({ type: "add", amount: 1 })).total, 2);
    await client.ask({ type: "release" });
    assertEquals(new Set((await waiting).map(({ total }) => total)), new Set([2]));
    assertEquals(new Set(grid.seen.map(({ box }) => box)).size, 1);
  },
);

virtualTimeTest("AgentClient's timeout says that the agent has taken a request", async (clock) => {
  await using grid = await start(clock, 1);
  const waiting = grid.connect().ask({ type: "wait" }, { deadlineMs: 2000 });
  assertEquals(await failure(waiting, "till has taken wait"), [false, "timeout"]);
});

Deno.test("a timeout after an overload refusal does not say that the request was taken", () => {
  // The first copy had no reply, and the lane has deferred the retry of the refused second one.
  const question = { type: "add", kind: "request", sent: 2, refused: 1, isDeferred: true } as const;
  const { message, certain, code } = errorOfTimeout("till", question, []);
  assert(message.includes("till was overloaded, and refused 1 of 2 copies of add"), message);
  assertEquals([certain, code], [false, "timeout"]);
});

virtualTimeTest("AgentClient sends a large value only when its box has room", async (clock) => {
  await using grid = await start(clock, 1);
  const question = { type: "find", id: "x".repeat(1_100_000) } as const;
  // These read their answers so slowly that they keep their room.
  grid.slowNetwork.faults = { delayMsMax: 200, pieceBytesMax: 1000 };
  const slow = [1, 2].map(() => grid.connect({ transport: grid.slowNetwork }).ask(question));
  await clock.eventually("both are sent", () => grid.seen.length >= 2);
  const client = grid.connect();
  assertEquals(await failure(client.ask(question, { deadlineMs: 2000 })), [true, "overloaded"]);
  assertEquals(grid.seen.length, 2);
  assertEquals((await client.ask({ type: "get" })).total, 0);
  const waiting = client.ask(question);
  grid.slowNetwork.faults = {};
  for (const { id } of await Promise.all([...slow, waiting])) assert(id === `<${question.id}>`);
});

virtualTimeTest(
  "a group gives a silent leader a second, before and after a large value",
  async (clock) => {
    await using grid = await start(clock, 3);
    const views = () => JSON.stringify(grid.boxes.map((box) => box.status())).match(/"view":\d+/g);
    const viewsAfterSilence = async (ms: number) => {
      grid.silence.until = clock.sleep(ms);
      await clock.sleep(6000);
      return views();
    };
    const client = grid.connect();
    await client.ask({ type: "get" });
    const before = views();
    assertEquals(await viewsAfterSilence(800), before);
    await client.ask({ type: "find", id: "x".repeat(1_100_000) });
    assertEquals(await viewsAfterSilence(800), before);
    assertNotEquals(await viewsAfterSilence(1500), before);
  },
);
