// The timeout of an attempt measures its code, and not the commit before it or a stall of its box.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { Grounds } from "../../tests/rigs/boxes.ts";
import { asNew } from "../../agents/new_group.ts";
import { memoryJournal } from "../journal/memory.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { virtualTimeTest } from "../../tests/rigs/clock.ts";
import { remoteCode } from "./attempt.ts";
import { ActivityRunner } from "./activities.ts";
import { agentId } from "../../core/id.ts";

const timeoutMs = 600;
const timedOut = `it did not end within ${timeoutMs} ms`;
const boxes = [5000, 5001, 5002].map((port) => `127.0.0.1:${port}`);

const payer = defineAgent({
  type: "payer",
  protocol: { pay: z.object({}), over: z.object({ said: z.string() }) },
  requests: { pay: "over" },
  activities: { charge: { input: z.null(), output: z.string(), attempts: 1, timeoutMs } },
  on: { pay: (_state, _message, ctx) => void ctx.run("charge", null) },
  onResult: {
    charge: (_state, { value, error }, ctx) => ctx.answer({ type: "over", said: value ?? error }),
  },
});

async function start(clock, home, code) {
  const stack = new AsyncDisposableStack();
  const { grid } = parseGrid(JSON.stringify({ payer: { type: "payer", ...home } }), "grid.json");
  const definitions = withParts(new Map([["payer", payer], ["vr_client", vrClient]]), grid);
  const transport = new MemoryNetwork();
  const grounds = new Grounds({}, [], transport, clock);
  let stall = Promise.resolve();
  for (const box of grid.boxes) {
    const opened = memoryJournal();
    const commit = opened.journal.commit.bind(opened.journal);
    opened.journal.commit = () => commit().then(() => stall);
    const options = { grid: asNew(grid, definitions), definitions, journal: opened };
    stack.use(await grounds.start(box, { ...options, activities: { payer: code } }));
  }
  const client = stack.use(
    new AgentClient({ agent: "payer", boxes: grid.boxes, transport, clock }),
  );
  await clock.sleep(2000);
  return Object.assign(stack, {
    stallDisks: (ms) => void (stall = clock.sleep(ms)),
    pay: async () => (await client.ask({ type: "pay" })).said,
  });
}

// No stall causes an election, after which an attempt would run again.
const homes = { box: { box: boxes[0] }, boxes: { boxes, electionTimeoutMs: 10_000 } };

for (const [place, home] of Object.entries(homes)) {
  virtualTimeTest(
    `with ${place}, a slow commit uses up none of an attempt's time`,
    async (clock) => {
      let runs = 0;
      const charge = () => (runs++, clock.sleep(timeoutMs - 10).then(() => "paid"));
      await using payers = await start(clock, home, { charge });
      for (const [index, stallMs] of [100, 550, 800, 4000].entries()) {
        payers.stallDisks(stallMs);
        assertEquals([await payers.pay(), runs], ["paid", index + 1], `a commit of ${stallMs} ms`);
      }
    },
  );

  virtualTimeTest(`with ${place}, an attempt that hangs is aborted on time`, async (clock) => {
    const lasted = [];
    const charge = (_, { signal }) => {
      const begunAt = clock.now();
      return new Promise(() => signal.onabort = () => lasted.push(clock.now() - begunAt));
    };
    await using payers = await start(clock, home, { charge });
    for (const stallMs of [0, 800]) {
      payers.stallDisks(stallMs);
      assertEquals(await payers.pay(), timedOut);
    }
    assertEquals(lasted, [timeoutMs, timeoutMs]);
  });

  virtualTimeTest(`with ${place}, only its own process times an attempt there`, async (clock) => {
    const code = remoteCode(({ end }) => {
      // The box stalls as soon as it has passed the attempt on.
      clock.stall(timeoutMs + 100);
      clock.startTimer(5 * timeoutMs, () => end({ type: "done", value: "paid" }));
      return { abort() {}, takeReply() {} };
    });
    await using payers = await start(clock, home, code);
    assertEquals(await payers.pay(), "paid");
  });
}

virtualTimeTest("an overdue attempt fails unless the box still runs it", async (clock) => {
  const events = [];
  const ends = [];
  const runner = new ActivityRunner({
    clock,
    codeOf: () => remoteCode(({ end }) => (ends.push(end), { abort() {}, takeReply() {} })),
    emitterOf: () => undefined,
    event: (_, { type, id, run }) => events.push(`${type} ${id} ${run}`),
    stray() {},
  });
  const command = (type, id, run) =>
    runner.takeOutput(agentId("payer"), { type, id, run, name: "charge", attempt: 1, timeoutMs });
  for (const id of ["ended", "running"]) command("start", id, 1);
  ends[0]({ type: "done" });
  for (const id of ["ended", "running", "unknown"]) command("overdue", id, 1);
  command("overdue", "running", 2);
  await clock.sleep(0);
  assertEquals(events, ["done ended 1", "failed ended 1", "failed unknown 1", "failed running 2"]);
});

virtualTimeTest(
  "an attempt that has timed out ignores a repeated command to start",
  async (clock) => {
    let runs = 0;
    const runner = new ActivityRunner({
      clock,
      codeOf: () => ({ charge: () => (runs++, new Promise(() => {})) }),
      emitterOf: () => undefined,
      event() {},
      stray() {},
    });
    const start = { type: "start", id: "a", run: 1, name: "charge", attempt: 1, timeoutMs };
    for (let round = 0; round < 2; round++) {
      runner.takeOutput(agentId("payer"), start);
      await clock.sleep(timeoutMs + 1);
    }
    assertEquals(runs, 1);
  },
);
