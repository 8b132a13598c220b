import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { OvidError } from "../../core/error.ts";
import {
  defineInvariant,
  defineStandIn,
  type GridObject,
  simulate,
  SimulationError,
} from "../mod.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";
import { searchSize } from "../../tests/rigs/search_size.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const quick = { runs: 20, shrink: false };
const keyed = z.object({ name: z.string() });
const done = z.object({});

const gridOf = (type: AgentDefinition, simulation?: GridObject["simulation"]): GridObject => ({
  agents: { it: { type, box: boxes[0] } },
  ...simulation && { simulation },
});

const failureOf = (grid: GridObject) => assertRejects(() => simulate(grid, quick), SimulationError);

const till = (onRefusal: "answers" | "forgets") =>
  defineAgent({
    type: "till",
    keyedBy: "name",
    protocol: { pay: keyed, audit: keyed, done },
    requests: { pay: "done", audit: "done" },
    fromClients: ["pay"],
    activities: { charge: { input: z.null(), output: z.int().min(1), attempts: Infinity } },
    record: z.int(),
    durable: () => ({ cents: 0 }),
    apply: (durable, cents) => void (durable.cents = cents),
    on: { pay: (_state, _message, ctx) => void ctx.run("charge", null), audit() {} },
    onResult: {
      charge(_state, result, ctx) {
        if (result.ok) ctx.append(result.value);
        if (result.ok || onRefusal === "answers") ctx.answer({ type: "done" });
      },
    },
  });

/** `wait` is answered by the next `open`, and `sleep` after a month. */
const gate = (keeps: "all" | "last") =>
  defineAgent({
    type: "gate",
    keyedBy: "name",
    protocol: { wait: keyed, open: keyed, sleep: keyed, done },
    requests: { wait: "done", open: "done", sleep: "done" },
    timers: ["wake"],
    record: z.object({ waiting: z.array(z.string()), sleeps: z.boolean() }).partial(),
    durable: () => ({ waiting: [] as string[], sleeps: false }),
    apply: (durable, record) => void Object.assign(durable, record),
    on: {
      wait: ({ durable }, _, ctx) =>
        ctx.append({ waiting: [...keeps === "all" ? durable.waiting : [], ctx.request] }),
      open({ durable }, _, ctx) {
        for (const each of [...durable.waiting, ctx.request]) ctx.answer({ type: "done" }, each);
        ctx.append({ waiting: [] });
      },
      sleep({ durable }, _, ctx) {
        if (durable.sleeps) return ctx.answer({ type: "done" });
        ctx.append({ sleeps: true });
        ctx.setAlarm("wake", ctx.wallNow + 30 * 86_400_000);
      },
    },
    onTimer: { wake: (_, ctx) => ctx.answer({ type: "done" }) },
  });

/** Throws for the token that it has handed out. */
const vault = defineAgent({
  type: "vault",
  protocol: {
    issue: done,
    redeem: z.object({ token: z.string() }),
    done: z.object({ token: z.string() }),
  },
  queries: { issue: "done", redeem: "done" },
  record: z.null(),
  durable: () => ({}),
  apply() {},
  on: {
    issue: (_state, _message, ctx) => ctx.answer({ type: "done", token: "f81d" }),
    redeem(_state, { token }, ctx) {
      if (token === "f81d") throw new Error("redeemed");
      ctx.answer({ type: "done", token });
    },
  },
});

slow.test("simulate() needs no set-up, and names the handlers that never ran", async () => {
  for (const place of [{ box: boxes[0] }, { boxes }]) {
    const grid = { agents: { it: { type: till("answers"), ...place } } };
    const { advice = [], reached } = await simulate(grid, { runs: 4 });
    assertMatch(advice.join("\n"), /never reached: till.on.audit\n.*"invariants".*"activities"/s);
    assert("requests while one waits" in reached);
  }
});

Deno.test("simulate() runs a grid with nothing to ask under faults, and says so", async () => {
  const idle = defineAgent({ type: "idle", protocol: {}, on: {} });
  const { advice = [], reached } = await simulate(gridOf(idle), quick);
  assertStringIncludes(advice.join(), "Nothing was asked");
  assert("fault.kill" in reached);
});

verySlow.test("a request that is never answered fails the run, unless mayWait has it", async () => {
  const mail = { type: "mail", to: "it", messages: [{ message: { type: "pay", name: "{key}" } }] };
  for (const workload of [{ type: "generated" }, mail]) {
    const { verdict, failure } = await failureOf(gridOf(till("forgets"), { workload }));
    assertEquals(verdict, "liveness");
    assertStringIncludes(failure, 'has no answer to {"type":"pay"');
    const patient = gridOf(till("forgets"), { workload: { ...workload, mayWait: ["pay"] } });
    await simulate(patient, { ...quick, runs: searchSize(5, 20) });
  }
});

verySlow.test("a request may wait for another one or an alarm, while its caller is kept", async () => {
  const { advice = [] } = await simulate(gridOf(gate("all")), quick);
  assertMatch(advice.join("\n"), /Still waiting at the end of a run: wait/);
  await simulate({ agents: { it: { type: gate("all"), boxes } } }, { ...quick, runs: 4 });
  assertStringIncludes((await failureOf(gridOf(gate("last")))).failure, '{"type":"wait"');
});

slow.test("clients use earlier answers, and a throw fails the run unless mayThrow has it", async () => {
  for (const place of [{ box: boxes[0] }, { boxes }]) {
    const agents = { it: { type: vault, ...place } };
    const { failure, command, message, seed } = await failureOf({ agents });
    assertMatch(failure, /"token":"f81d"}: redeemed at .*generated_test.ts:\d+/);
    assertEquals(command, `simulate(grid, { seed: "${seed}", runs: 1 })`);
    assert(message.endsWith(command));
    const advised = JSON.parse(`{${failure.split("\n").at(-1)}}`);
    assert("failed.redeem" in (await simulate({ agents, ...advised }, { seed, runs: 2 })).reached);
  }
});

slow.test("simulate() takes imported invariants and stand-ins", async () => {
  const type = till("answers");
  const bank = defineStandIn({
    name: "bank",
    state: () => ({}),
    activities: { charge: () => 4711 },
  });
  const small = defineInvariant({
    doc: "No charge is large",
    always(view) {
      for (const { cents } of view.entities(type).values()) assert(cents < 1000, `${cents} cents`);
    },
  });
  const grid = gridOf(type, { invariants: [small], activities: { it: bank } });
  assertMatch((await failureOf(grid)).failure, /invariants\[0\].*4711 cents/s);
});

Deno.test("simulate() refuses settings that a generated workload cannot use", async () => {
  const refused: [GridObject["simulation"], string][] = [
    [{ workload: { type: "generated", mayThrow: ["redem"] } }, 'Did you mean "redeem"?'],
    [{ workload: { type: "generated", to: "other" } }, 'workload.to is "other"'],
    [{ model: "kv" }, "knows no generated requests"],
  ];
  for (const [simulation, text] of refused) {
    await assertRejects(() => simulate(gridOf(vault, simulation)), OvidError, text);
  }
});

verySlow.test("eventually waits for the election of a group whose agent has no ledger", async () => {
  const type = defineAgent({
    type: "idle",
    protocol: {},
    on: {},
    record: z.null(),
    durable: () => ({}),
    apply() {},
  });
  const present = defineInvariant({
    doc: "The agent is seen",
    eventually: (view) => (assertEquals(view.of(type).length, 1), true),
  });
  await simulate({ agents: { it: { type, boxes } }, simulation: { invariants: [present] } }, quick);
});

Deno.test("the story says that an answer returned by a later step is ignored", async () => {
  const type = defineAgent({
    type: "shop",
    keyedBy: "order",
    protocol: { pay: z.object({ order: z.string() }), paid: z.object({ ok: z.boolean() }) },
    requests: { pay: "paid" },
    durable: z.object({}),
    activities: { charge: { input: z.null(), output: z.null() } },
    on: { pay: (_, __, ctx) => void ctx.run("charge", null) },
    onResult: { charge: (_, { ok }) => ({ ok }) },
  });
  const { story } = await failureOf(gridOf(type));
  assertStringIncludes(story.join("\n"), "the handler returned a value, which is ignored");
});
