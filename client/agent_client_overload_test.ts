// An AgentClient before a real box whose handlers take 10 ms of virtual time.

import { assert, assertEquals } from "@std/assert";
import { Box } from "../box/box.ts";
import { parseGrid } from "../core/config/parse.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { costlyTill } from "../tests/rigs/costly_till.ts";
import type { Clock } from "../transport/clock.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { pause } from "../transport/pause.ts";
import { AgentClient, type QuestionOptions } from "./agent_client.ts";

async function start(clock: TestClock) {
  const { grid } = parseGrid('{"till":{"type":"till","box":"127.0.0.1:1"}}', "grid.json");
  assert(grid !== undefined);
  let busyUntil = 0;
  const busy: Clock = {
    now: () => Math.max(busyUntil, clock.now()),
    wallNow: () => clock.wallNow(),
    startTimer: (ms, act) => clock.startTimer(ms + busy.now() - clock.now(), act),
  };
  const definitions = new Map([["till", costlyTill(() => busyUntil = busy.now() + 10)]]);
  const transport = new MemoryNetwork();
  const stack = new AsyncDisposableStack();
  const box = await Box.start({ box: grid.boxes[0], grid, definitions, transport, clock: busy });
  stack.defer(() => box.close());
  const connect = () =>
    stack.use(new AgentClient({ agent: "till", boxes: grid.boxes, transport, clock }));
  return { box, connect, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

/** The counts in the answers, or the code and the certainty of the errors. */
function sell(client: AgentClient, length: number, options?: QuestionOptions): Promise<unknown[]> {
  const one = () =>
    client.ask({ type: "sell", key: "a" }, options).then(
      ({ count }) => count,
      ({ code, certain }) => `${code} ${certain}`,
    );
  return Promise.all(Array.from({ length }, one));
}

virtualTimeTest(
  "AgentClient's burst is answered in order, without a repetition, and lets another client by",
  async (clock) => {
    await using grid = await start(clock);
    const burst = sell(grid.connect(), 300);
    await pause(500, undefined, clock);
    await grid.connect().ask({ type: "look", key: "a" }, { deadlineMs: 100 });
    assertEquals(await burst, Array.from({ length: 300 }, (_, index) => index + 1));
    assertEquals(grid.box.host.counters.delivered, 301);
  },
);

virtualTimeTest(
  "AgentClient's calls that cannot be answered in time fail as overloaded, and never run",
  async (clock) => {
    await using grid = await start(clock);
    const client = grid.connect();
    const [ends, keyed, more] = await Promise.all([
      sell(client, 200, { deadlineMs: 1000 }),
      sell(client, 1, { deadlineMs: 1000, idempotencyKey: "k" }),
      sell(client, 100, { deadlineMs: 1000 }),
    ]);
    const sold = [...ends, ...more].filter((end) => end !== "overloaded true");
    assert(sold.length >= 50);
    assertEquals(sold, sold.map((_, index) => index + 1));
    assertEquals(keyed, ["overloaded false"]);
    assertEquals((await client.ask({ type: "look", key: "a" })).count, sold.length);
    const isOverloaded = () => grid.box.status().statuses.some(({ says }) => says.overloaded);
    assert(isOverloaded());
    await pause(5000, undefined, clock);
    assert(!isOverloaded());
  },
);

virtualTimeTest(
  "AgentClient's calls with short deadlines fail behind a long queue, until that is short enough",
  async (clock) => {
    await using grid = await start(clock);
    const client = grid.connect();
    const burst = sell(client, 600);
    const calls: Promise<unknown[]>[] = [];
    for (let count = 0; count < 40; count++) {
      await pause(150, undefined, clock);
      calls.push(sell(client, 1, { deadlineMs: 1500 }));
    }
    const ends = [...await burst, ...(await Promise.all(calls)).flat()];
    const sold = ends.filter((end) => typeof end === "number");
    assert(sold.length > 600 && ends.includes("overloaded true"));
    assertEquals((await client.ask({ type: "look", key: "a" })).count, sold.length);
  },
);
