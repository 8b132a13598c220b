import { assertEquals, assertObjectMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { rig } from "./rig.ts";
import { slow } from "../../tests/rigs/slow.ts";

const parts = {
  type: "job",
  protocol: { set: z.object({ key: z.string(), word: z.string() }) },
  activities: { call: { input: z.null(), output: z.string(), attempts: 2 } },
  timers: ["ring"],
  record: z.string(),
  durable: () => ({ word: "" }),
  apply: (durable, word) => void (durable.word = word),
  on: {
    set(_state, { word }, ctx) {
      ctx.append(word);
      if (word === "call") ctx.run("call", null);
      if (word.startsWith("cancel ")) ctx.cancel(word.slice(7));
      if (word === "alarm") ctx.setAlarm("ring", ctx.wallNow + 2 * dayMs);
    },
  },
  onResult: { call: (_state, result, ctx) => ctx.append(result.value ?? result.error) },
  onTimer: { ring() {} },
} as const;

const dayMs = 86_400_000;
const keyed = defineAgent({ ...parts, keyedBy: "key", index: ({ word }) => ({ word }) });

function rigWith(words: Record<string, string>, definition = keyed) {
  const agent = rig(definition);
  for (const [key, word] of Object.entries(words)) agent.deliver("job", { type: "set", key, word });
  return agent;
}

Deno.test("rig.list() filters and pages, also after a restart, and leaves no effects", () => {
  const agent = rigWith({ d: "x", b: "y", c: "x", a: "x" });
  agent.restart();
  agent.take();
  const options = { where: { word: "x" }, limit: 2 };
  const { entities, next } = agent.list(options);
  assertEquals(entities.map(({ key }) => key), ["a", "c"]);
  assertEquals(agent.list({ ...options, after: next }), {
    entities: [{ key: "d", index: { word: "x" } }],
  });
  assertEquals([Object.values(agent.take()).flat(), agent.nextTimerMs], [[], undefined]);
  assertThrows(() => agent.list({ limit: 0 }), TypeError, "Cannot list job: limit: expected");
  assertThrows(() => agent.list({ where: { wrod: 1 } }), TypeError, 'no field "wrod"');
});

slow.test("rig.list() fills a page that is too long for one message", () => {
  const keys = Array.from({ length: 400 }, (_, at) => `${1000 + at}`.padEnd(2000, "€"));
  const agent = rigWith(Object.fromEntries(keys.map((key) => [key, "x"])));
  agent.restart();
  assertEquals(agent.list({ limit: 399 }).entities.map(({ key }) => key), keys.slice(0, 399));
});

Deno.test("rig.work() holds, retries and resolves what rig.entity() shows, and sends nothing", () => {
  const agent = rigWith({ a: "call" });
  agent.fail("call", "down");
  const [{ id, error }] = agent.entity("a").work;
  agent.work("hold", id);
  agent.advance(dayMs);
  assertEquals([error, agent.activities, agent.nextTimerMs], ["down", [], undefined]);
  agent.work("retry", id);
  assertEquals(agent.activities.length, 1);
  assertThrows(() => agent.work("resolve", id, 5), TypeError, "schema");
  agent.work("resolve", id, "paid");
  assertObjectMatch(agent.entity("a"), { state: { word: "paid" } });
  assertEquals([agent.activities, agent.sent], [[], []]);
  assertThrows(() => agent.work("cancel", id), RangeError, "no pending work");
});

for (const definition of [keyed, defineAgent(parts)]) {
  Deno.test(`rig: ctx.cancel ends an attempt that runs, keyed by ${definition.keyedBy}`, () => {
    const agent = rigWith({ a: "call" }, definition);
    agent.deliver("job", { type: "set", key: "a", word: `cancel ${agent.activities[0].id}` });
    agent.advance(0);
    assertEquals([agent.activities, agent.appended.flat().at(-1)], [[], "it was cancelled"]);
  });

  Deno.test(`rig: an activity that has given up is no timer, keyed by ${definition.keyedBy}`, () => {
    const agent = rigWith({ a: "call" }, definition);
    agent.fail("call", "down");
    agent.advance(agent.nextTimerMs);
    agent.fail("call", "down");
    assertEquals(agent.nextTimerMs, undefined);
    agent.restart();
    assertEquals(agent.nextTimerMs, undefined);
    agent.deliver("job", { type: "set", key: "b", word: "alarm" });
    assertEquals(agent.nextTimerMs, 2 * dayMs);
    agent.take();
    agent.advance(dayMs);
    assertEquals([Object.values(agent.take()).flat(), agent.nextTimerMs], [[], dayMs]);
    if (definition === keyed) assertEquals(agent.entity("a").work, []);
  });
}

Deno.test("rig.countBy() without a limit counts every value", () => {
  const agent = rig(defineAgent({
    type: "tag",
    keyedBy: "name",
    protocol: { put: z.object({ name: z.string() }), ok: z.object({}) },
    requests: { put: "ok" },
    durable: z.object({ name: z.string().default("") }),
    index: ({ name }) => ({ name }),
    on: {
      put(_, { name }, ctx) {
        ctx.update({ name });
        ctx.answer({ type: "ok" });
      },
    },
  }));
  for (let at = 0; at < 1001; at++) agent.request("web", { type: "put", name: `n${at}` });
  assertEquals(agent.countBy("name").length, 1001);
  assertEquals(agent.countBy("name", { limit: 7 }).length, 7);
});

Deno.test("rig.answer() and rig.finish() say so if the run got stuck before their step", () => {
  const agent = rig(defineWorkflow({
    type: "trip",
    input: z.null(),
    output: z.null(),
    activities: { book: { input: z.int(), output: z.null() } },
    *run(flow) {
      return yield* flow.run("book", 0.5);
    },
  }));
  agent.request("ann", { type: "start", key: "a", input: null });
  const stuck = 'The run "a" got stuck: Cannot begin step 1 (run book)';
  assertThrows(() => agent.finish("book", null), RangeError, stuck);
  assertThrows(() => agent.answer("stock.take", { type: "done" }), TypeError, stuck);
});

Deno.test("rig.answer() names the type that an answer lacks", () => {
  const protocol = { fine: z.object({ member: z.string() }) };
  const agent = rig(defineWorkflow({
    type: "loan",
    input: z.null(),
    output: z.null(),
    calls: { members: { protocol, requests: { fine: null } } },
    *run(flow) {
      yield* flow.ask("members", { type: "fine", member: "ann" });
      return null;
    },
  }));
  const started = agent.request("ann", { type: "start", key: "a", input: null, wait: true });
  for (const answer of [null, undefined, { ok: true }]) {
    const wanted = 'expected a message with the type "done"';
    assertThrows(() => agent.answer("members.fine", answer), TypeError, wanted);
  }
  agent.answer("members.fine", { type: "done" });
  assertObjectMatch(started.answer, { status: "done" });
});

Deno.test("the error for an async handler of a service names its message", () => {
  const agent = rig(defineAgent({
    type: "book",
    keyedBy: "book",
    protocol: { take: z.object({ book: z.string() }) },
    requests: { take: null },
    durable: z.object({}),
    on: { take: () => Promise.resolve() },
  }));
  const take = () => agent.request("ann", { type: "take", book: "a" });
  assertThrows(take, Error, "The handler of take returned a promise");
});
