// Activities in a real box, with code that misbehaves in every way.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { attemptsMsMax } from "../../core/host/drain.ts";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { startLoneBox } from "../../tests/rigs/lone_box.ts";
import { silent } from "../telemetry/logger.ts";
import { TestClock } from "../../tests/rigs/clock.ts";
import type { ActivityCode } from "./activities.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";

const caller = (timeoutMs = 60_000) =>
  defineAgent({
    type: "caller",
    protocol: {
      go: z.object({}),
      quit: z.object({}),
      boom: z.object({}),
      over: z.object({ result: z.any() }),
      resumed: z.object({}),
    },
    activities: { call: { input: z.int(), output: z.any(), attempts: 2, retryMs: 1, timeoutMs } },
    timers: ["resumed"],
    // An alarm for now goes off after the work that was pending has been taken up.
    start(_state, ctx, reason) {
      if (reason !== "new") ctx.setAlarm("resumed", ctx.wallNow);
    },
    onTimer: { resumed: (_state, ctx) => ctx.sendTo(agentId("other"), { type: "resumed" }) },
    on: {
      go: (_state, _message, ctx) => void ctx.run("call", 7),
      boom() {
        throw new Error("boom");
      },
      quit: (_state, _message, ctx) => ctx.stop(),
    },
    onResult: {
      call: (_state, result, ctx) => ctx.sendTo(agentId("me"), { type: "over", result }),
    },
  });

async function start(call: ActivityCode[string], timeoutMs?: number) {
  const warnings: string[] = [];
  const log = { ...silent, warn: (text: string) => void warnings.push(text) };
  const activities = { kim: { call } };
  const clock = new TestClock();
  const box = await startLoneBox({ agents: { kim: caller(timeoutMs) }, activities, log, clock });
  const result = Promise.withResolvers<{ ok: boolean; value?: unknown; error?: string }>();
  const me = box.addGuest(
    agentId("me"),
    (_, message) => result.resolve(Reflect.get(message, "result") as never),
  );
  const send = (type: string) => me.send(agentId("kim"), { type });
  send("go");
  return {
    box,
    clock,
    send,
    warnings,
    result: () => clock.run(result.promise),
    [Symbol.asyncDispose]: () => box.close(),
  };
}

Deno.test("an activity is repeated with the same idempotency key, and its failure is logged", async () => {
  const seen: unknown[][] = [];
  await using run = await start((input, { idempotencyKey, attempt, key }) => {
    seen.push([input, idempotencyKey, attempt, key]);
    if (attempt === 1) throw new Error("no\nluck", { cause: new Error("refused") });
    return Promise.resolve({ paid: true });
  });
  assertEquals(await run.result(), { ok: true, value: { paid: true } });
  assertEquals(seen, [[7, seen[0]?.[1], 1, undefined], [7, seen[0]?.[1], 2, undefined]]);
  assertEquals(run.warnings, [
    'activity call of agent kim failed in attempt 1: "no\\nluck: refused"',
  ]);
});

Deno.test("an attempt goes on while its agent starts again after a fault", async () => {
  const [signals, end] = [[] as AbortSignal[], Promise.withResolvers<string>()];
  await using run = await start((_input, { signal }) => (signals.push(signal), end.promise));
  await run.clock.until("the attempt runs", () => signals.length > 0);
  const heard: string[] = [];
  run.box.addGuest(agentId("other"), (_, { type }) => void heard.push(type))
    .send(agentId("kim"), { type: "boom" });
  await run.clock.advanceUntil(
    "the agent has taken up its work again",
    () => heard.includes("resumed"),
  );
  end.resolve("paid");
  assertEquals([await run.result(), signals.map(({ aborted }) => aborted)], [{
    ok: true,
    value: "paid",
  }, [false]]);
});

Deno.test("an abort ends a streaming fetch whose Response was collected", async () => {
  let isOpen = true;
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () =>
      new Response(
        new ReadableStream({
          start: (stream) => stream.enqueue(new Uint8Array(1)),
          cancel: () => void (isOpen = false),
        }),
      ),
  );
  const bodyOf = async (signal: AbortSignal) =>
    (await fetch(`http://127.0.0.1:${server.addr.port}`, { signal })).body ?? [];
  const streaming = Promise.withResolvers<void>();
  await using run = await start(async (_input, { signal }) => {
    for await (const _ of await bodyOf(signal)) streaming.resolve();
  });
  await streaming.promise;
  process.getBuiltinModule("node:v8").setFlagsFromString("--expose-gc");
  await process.getBuiltinModule("node:vm").runInNewContext("gc")({ execution: "async" });
  run.send("quit");
  await run.clock.until("the server's stream is cancelled", () => !isOpen);
});

Deno.test("an activity that throws fails only itself", async () => {
  const cyclic: { self?: unknown } = {};
  cyclic.self = cyclic;
  const throwing = (value: unknown) => () => {
    throw value;
  };
  const cases: [() => unknown, string, number][] = [
    [throwing("a text"), "a text", 2],
    [throwing(undefined), "undefined", 2],
    [throwing({ status: 503 }), '{"status":503}', 2],
    [throwing(cyclic), "it threw a value that cannot be shown", 2],
    [() => Promise.reject(new NonRetryableError("no such card")), "no such card", 1],
  ];
  for (const [code, error, attempts] of cases) {
    let calls = 0;
    await using run = await start(() => (calls++, code()));
    assertStringIncludes((await run.result()).error ?? "", error);
    assertEquals([calls, run.warnings.length], [attempts, 1], error);
  }
});

Deno.test("a result that cannot be stored is logged as a success that needs repair", async () => {
  const cyclic: { self?: unknown } = {};
  cyclic.self = cyclic;
  for (const value of [new Date(), 1n, cyclic]) {
    await using run = await start(() => value);
    await run.clock.until("the warning", () => run.warnings.length > 0);
    assertStringIncludes(run.warnings.join(), "it does not run again by itself");
  }
  await using run = await start(() => "x".repeat(valueBytesMax - 2));
  assert((await run.result()).ok);
});

Deno.test("what an activity throws where nothing awaits it is logged, and ends nothing", async () => {
  const fail = () => {
    throw "stray";
  };
  const strays = [
    () => void Promise.reject("stray"),
    () => void setTimeout(fail),
    () => queueMicrotask(fail),
    (signal: AbortSignal) => (signal.addEventListener("abort", fail), new Promise(() => {})),
  ];
  for (const stray of strays) {
    await using run = await start((_, { signal }) => stray(signal), 5);
    await run.result();
    const warning = 'activity call of agent kim has thrown where nothing awaits it: "stray"';
    await run.clock.until("the warning", () => run.warnings.includes(warning));
  }
});

Deno.test("the signal of an activity is aborted at its timeout, its agent's end and its box's end", async () => {
  for (const end of ["timeout", "agent", "box"]) {
    const begun = Promise.withResolvers<AbortSignal>();
    await using run = await start(
      (_, { signal }) => (begun.resolve(signal), new Promise(() => {})),
      end === "timeout" ? 5 : undefined,
    );
    const signal = await begun.promise;
    assert(!signal.aborted);
    if (end === "timeout") assertEquals((await run.result()).error, "it did not end within 5 ms");
    else if (end === "agent") run.send("quit");
    else await run.box.close();
    await run.clock.until(`the abort by the ${end}`, () => signal.aborted);
  }
});

Deno.test("Box.start() refuses activities that do not fit its agents", async () => {
  const call = () => {};
  const cases: [unknown, string][] = [
    [undefined, "Cannot run the activities of agent kim: there is no code for call"],
    [{ kim: { call: 1 } }, "agent kim: there is no function call"],
    [{ kim: call }, "found a function, expected an object with the functions call"],
    [{ kim: { call }, tim: { call } }, '"tim": no agent of that name declares any'],
  ];
  for (const [activities, message] of cases) {
    const start = () =>
      startLoneBox({ agents: { kim: caller() }, activities: activities as never });
    await assertRejects(start, TypeError, message);
  }
});

Deno.test("a box that stops waits for a running attempt, takes its result, and starts no other", async () => {
  const [signals, end] = [[] as AbortSignal[], Promise.withResolvers<string>()];
  await using run = await start((_input, { signal }) => (signals.push(signal), end.promise));
  await run.box.settle();
  const stopped = run.box.stop().then(() => run.box.close());
  run.send("go");
  run.clock.startTimer(attemptsMsMax - 100, () => end.resolve("paid"));
  await run.clock.run(stopped, attemptsMsMax);
  assertEquals(await run.result(), { ok: true, value: "paid" });
  assertEquals(signals.map(({ aborted }) => aborted), [false]);
});

Deno.test("a box that stops gives up an attempt that hangs, and needs no time if it is idle", async () => {
  const signals: AbortSignal[] = [];
  await using run = await start((_, { signal }) => (signals.push(signal), new Promise(() => {})));
  await run.box.settle();
  await run.clock.run(run.box.stop().then(() => run.box.close()), attemptsMsMax + 100);
  assertEquals(signals.map(({ aborted }) => aborted), [true]);
  assertEquals(run.warnings, ["activities that have not ended, and will run again: 1"]);
  await using idle = await start(() => 1);
  await idle.result();
  // Its clock stands still.
  await idle.box.stop();
});

Deno.test("an attempt that ends while its agent starts again runs once", async () => {
  let runs = 0;
  await using run = await start(() => {
    run.box.addGuest(agentId("other"), () => {}).send(agentId("kim"), { type: "boom" });
    return ++runs;
  });
  assertEquals([await run.result(), runs], [{ ok: true, value: 1 }, 1]);
});
