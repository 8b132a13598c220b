// The timeout of an attempt measures its code, and not the commit before it or a stall of its box.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { virtualTimeTest } from "../../tests/rigs/clock.ts";
import { startOnSlowDisks } from "../../tests/rigs/slow_disks.ts";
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
  const activities = { payer: code };
  const { grid, network, running } = await startOnSlowDisks(stack, clock, payer, home, {
    activities,
  });
  const client = stack.use(
    new AgentClient({ agent: "payer", boxes: grid.boxes, transport: network, clock }),
  );
  await clock.sleep(2000);
  return Object.assign(stack, {
    stallDisks(ms) {
      for (const { disk } of running) disk.stall = clock.sleep(ms);
    },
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

/** A runner without a host, and the events that it has reported. */
function runnerOf(clock, code) {
  const events = [];
  const runner = new ActivityRunner({
    clock,
    codeOf: () => code,
    emitterOf: () => undefined,
    event: (_, { type, id, run }) => events.push(`${type} ${id} ${run}`),
    stray() {},
  });
  const command = (type, id, run) =>
    runner.takeOutput(agentId("payer"), { type, id, run, name: "charge", attempt: 1, timeoutMs });
  return { events, command };
}

virtualTimeTest("an overdue attempt fails unless the box still runs it", async (clock) => {
  const ends = [];
  const code = remoteCode(({ end }) => (ends.push(end), { abort() {}, takeReply() {} }));
  const { events, command } = runnerOf(clock, code);
  for (const id of ["ended", "running"]) command("start", id, 1);
  ends[0]({ type: "done" });
  for (const id of ["ended", "running"]) command("start", id, 1);
  assertEquals(ends.length, 2, "a repeated command starts no attempt again");
  for (const id of ["ended", "running", "unknown"]) command("overdue", id, 1);
  command("overdue", "running", 2);
  await clock.sleep(0);
  assertEquals(events, ["done ended 1", "failed ended 1", "failed unknown 1", "failed running 2"]);
});

virtualTimeTest("an attempt that has timed out ignores a repeated start", async (clock) => {
  let runs = 0;
  const { command } = runnerOf(clock, { charge: () => (runs++, new Promise(() => {})) });
  for (let round = 0; round < 2; round++) {
    command("start", "a", 1);
    await clock.sleep(timeoutMs + 1);
  }
  assertEquals(runs, 1);
});
