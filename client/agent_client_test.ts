import { assertEquals, assertRejects } from "@std/assert";
import counter from "../tests/rigs/by_hand/my_counter.ts";
import type { BoxId } from "../core/id.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { Grounds } from "../tests/rigs/boxes.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { AgentClient, type AgentClientOptions } from "./agent_client.ts";
import { OperationError } from "../core/messages/operation_error.ts";

const box = "box-1" as BoxId;

/** A counter on one box, and a client that also knows a box which is never there. */
function setUp(clock: TestClock, options: Partial<AgentClientOptions> = {}) {
  const network = new MemoryNetwork();
  const grounds = new Grounds({ total: { type: counter.type, box } }, [counter], network, clock);
  const client = new AgentClient<typeof counter.protocol>({
    agent: "total",
    boxes: ["box-0", box],
    transport: network,
    clock,
    ...options,
  });
  return { client, start: () => grounds.start(box) };
}

virtualTimeTest("AgentClient.ask() returns each question's own answer", async (clock) => {
  const { client, start } = setUp(clock);
  await using _client = client;
  await using _box = await start();
  const answers = await Promise.all([1, 2, 3].map((amount) => client.ask({ type: "add", amount })));
  assertEquals(answers.map(({ total }) => total), [1, 3, 6]);
});

virtualTimeTest(
  "AgentClient.ask() repeats a question until a box that starts late has answered it once",
  async (clock) => {
    const { client, start } = setUp(clock, { deadlineMs: 60_000, retryMs: 1 });
    await using _client = client;
    const first = client.ask({ type: "add", amount: 2 });
    const running = await start();
    assertEquals((await first).total, 2);
    await running.box.close();
    const second = client.ask({ type: "add", amount: 3 });
    await using _box = await start();
    assertEquals((await second).total, 5);
  },
);

virtualTimeTest(
  "AgentClient.ask() says why there was no answer, and whether the agent may have been asked",
  async (clock) => {
    const { client, start } = setUp(clock, { deadlineMs: 50 });
    await using _client = client;
    const ask = () => assertRejects(() => client.ask({ type: "add", amount: 1 }), OperationError);
    const unsent = await ask();
    assertEquals(clock.now(), 50);
    assertEquals([unsent.certain, unsent.message.includes("box-1")], [true, true]);
    await using _box = await start();
    await client.ask({ type: "add", amount: 1 }, { deadlineMs: 60_000 });
    const refused = await assertRejects(
      // The schema refuses it, since this is more than it adds at once.
      () => client.ask({ type: "add", amount: 1_000_000 }),
      OperationError,
      "total refused add: amount",
    );
    assertEquals(refused.certain, true);
  },
);

virtualTimeTest(
  "AgentClient.ask() fails when its signal aborts, when the client closes, and for a long question",
  async (clock) => {
    const { client } = setUp(clock);
    const abort = new AbortController();
    const question = { type: "add", amount: 1 } as const;
    const aborted = client.ask(question, { signal: abort.signal });
    const closed = client.ask(question);
    abort.abort(new Error("enough"));
    await assertRejects(() => aborted, Error, "enough");
    const long = { ...question, reason: "x".repeat(4 << 20) };
    await assertRejects(() => client.ask(long), OperationError, "expected at most");
    const rejected = assertRejects(() => closed, OperationError, "The client was closed");
    await client.close();
    await rejected;
    await assertRejects(() => client.ask(question), OperationError, "The client is closed");
  },
);

virtualTimeTest(
  "AgentClient.ask() fails at once while too many questions are open, and only that one",
  async (clock) => {
    const { client, start } = setUp(clock, { questionsMax: 2 });
    await using _client = client;
    const ask = () => client.ask({ type: "add", amount: 1 });
    const open = [ask(), ask()];
    assertEquals((await assertRejects(ask, OperationError, "2 questions are open")).certain, true);
    await using _box = await start();
    assertEquals((await Promise.all(open)).map(({ total }) => total), [1, 2]);
    assertEquals((await ask()).total, 3);
  },
);

virtualTimeTest("AgentClient.ask() gives each question its own deadline", async (clock) => {
  const { client, start } = setUp(clock, { deadlineMs: 60_000 });
  await using _client = client;
  const patient = client.ask({ type: "add", amount: 1 });
  const hasty = () => client.ask({ type: "add", amount: 5 }, { deadlineMs: 1 });
  await assertRejects(hasty, OperationError, "no answer in time");
  assertEquals(clock.now(), 1);
  await using _box = await start();
  assertEquals((await patient).total, 1);
  assertEquals((await client.ask({ type: "add", amount: 1 })).total, 2);
});
