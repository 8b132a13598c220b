// An agent that knows nothing of replication lives on three boxes. The simulation of the example must hold as on one
// box. replicated_canaries_test.ts breaks the rules.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import counter from "../rigs/plain_counter/counter.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { text } from "../../core/contract/text.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { defineInvariant, InvariantWatch } from "../../sim/checks/invariant.ts";
import { runScenario } from "../../sim/search/run.ts";
import { formatRequest, makeAsker, parseMessage } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { searchSize } from "../rigs/search_size.ts";
import { verySlow } from "../rigs/slow.ts";

const file = new URL("../rigs/plain_counter/grid.json", import.meta.url);

function scenarioOf(agent: AgentDefinition = counter, checks = [looks]) {
  const { grid, draft } = parseGrid(Deno.readTextFileSync(file), "grid.json");
  assert(grid !== undefined);
  const own = new Map<string, AgentDefinition>([["./counter.ts", agent], [
    vrClient.type,
    vrClient,
  ]]);
  const simulation = simulationSchema.parse(draft.simulation);
  const definitions = withParts(own, grid);
  const invariants = checks.map((invariant) => ({ name: "looks", invariant }));
  return gridScenario({ name: "survivor", grid, definitions, simulation, invariants });
}

let seen = 0;

/** An invariant that was written for one box. */
const looks = defineInvariant({
  doc: "There is one counter, and it never goes down below what was committed.",
  memory: () => ({ committed: 0 }),
  always(view, memory) {
    const counters = view.of(counter);
    if (counters.length > 1) throw new Error(`There are ${counters.length} counters`);
    for (const { id, state, synced } of counters) {
      if (id !== "counter" || !synced) continue;
      if (state.durable.value < memory.committed) throw new Error("A committed addition is gone");
      memory.committed = state.durable.value;
      seen = Math.max(seen, state.durable.value);
    }
  },
});

Deno.test("an agent on three boxes counts as one on a safe disk would, whatever fails", () => {
  const scenario = scenarioOf();
  let elected = 0;
  const seeds = searchSize(8, 200);
  for (let seed = 1n; seed <= seeds; seed++) {
    const { verdict, failure, counters } = runScenario(scenario, seed);
    assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
    elected += counters["note.vr.view_change.completed"] ?? 0;
  }
  assert(elected > seeds, `${elected} view changes`);
  assert(seen > 0, "the invariant has seen no total");
});

Deno.test("an invariant that is spared idle events sees all that one with a clock sees", () => {
  const recording = (readsClock: boolean) => {
    const log = { checks: 0, views: [] as string[] };
    const invariant = defineInvariant({
      doc: "Records each view that differs from the one before.",
      always(view) {
        if (readsClock) assert(view.now >= 0);
        const shown = view.of(counter).map(({ box, state, synced }) =>
          `${box} ${state.durable.value} ${synced}`
        ).join();
        if (shown !== log.views.at(-1)) log.views.push(shown);
        log.checks++;
      },
    });
    return { log, invariant };
  };
  const [spared, clocked] = [recording(false), recording(true)];
  const scenario = scenarioOf(counter, [spared.invariant, clocked.invariant]);
  for (let seed = 1n; seed <= searchSize(4, 200); seed++) runScenario(scenario, seed);
  assertEquals(spared.log.views, clocked.log.views);
  assert(spared.log.views.length > 40, `${spared.log.views.length} views`);
  assert(spared.log.checks < clocked.log.checks / 3, `${spared.log.checks} checks`);
});

/** A counter that spreads its total over 700 entries, which take three slices to copy. */
const wide = defineAgent({
  type: "counter",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  record: z.object({ amount: z.int() }),
  durable: () => ({
    // With this many items before them, a copy pauses in the middle of the parts.
    padding: Array(1700).fill(0),
    parts: new Map(Array.from({ length: 700 }, (_, key) => [key, 1])),
    value: 0,
  }),
  apply(durable, { amount }) {
    const key = Math.abs(durable.value += amount) * 97 % 700;
    durable.parts.set(key, (durable.parts.get(key) ?? NaN) + amount);
  },
  start({ durable: { parts, value } }, ctx) {
    if (value !== 0) ctx.note("copied");
    const total = parts.values().reduce((sum, part) => sum + part) - 700;
    if (total !== value) ctx.fail(`The parts have ${total}, expected ${value}`);
  },
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      ctx.reply({ type: "total", value: state.durable.value });
    },
  },
});

verySlow.test("an agent on three boxes goes on from a whole copy of a large state, whatever fails", () => {
  const scenario = scenarioOf(wide);
  let copied = 0;
  const seeds = searchSize(8, 200);
  for (let seed = 1n; seed <= seeds; seed++) {
    const { verdict, failure, counters } = runScenario(scenario, seed);
    assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
    copied += counters["note.copied"] ?? 0;
  }
  assert(copied > seeds / 2, `${copied} copies`);
});

/** A counter whose total is one object in two places. */
const sharing = defineAgent({
  type: "counter",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  record: z.object({ amount: z.int() }),
  durable() {
    const total = { value: 0, at: new Date(0), mean: NaN };
    return { byName: new Map([["total", total]]), all: [total], value: 0 };
  },
  apply(durable, { amount }) {
    for (const total of durable.all) total.at.setTime(total.value += amount);
    durable.value = durable.byName.get("total")?.at.getTime() ?? 0;
  },
  on: {
    add(state, { amount }, ctx) {
      ctx.append({ amount });
      ctx.reply({ type: "total", value: state.durable.value });
    },
  },
});

verySlow.test("an agent on three boxes keeps an object in two places and a Date, whatever fails", () => {
  const scenario = scenarioOf(sharing);
  for (let seed = 1n; seed <= 10n; seed++) {
    const { verdict, failure } = runScenario(scenario, seed);
    assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
  }
});

/** A grid of agents, and a world in which its boxes start for the first time. */
function worldOf(agents: object, types: readonly AgentDefinition[]) {
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const own = new Map([...types, vrClient].map((each) => [each.type, each]));
  const definitions = withParts(own, grid);
  const first = asNew(grid, definitions);
  return { grid, world: new World({ grid: first, laterGrid: grid, definitions, seed: 1n }) };
}

/** A counter on three boxes, and ann on a fourth, who adds 1 at a time. */
function counting() {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = {
    counter: { type: "counter", boxes },
    ann: { type: "asker", box: "127.0.0.1:4" },
  };
  const asker = makeAsker("asker", ["add"], ["total"]);
  const { grid, world } = worldOf(agents, [counter, asker]);
  let asked = 0;
  const add = (when: string) => {
    world.line("ann", formatRequest("counter", { type: "add", amount: 1 }));
    asked++;
    const what = `an answer ${when}`;
    world.runUntil(() => world.printed("ann").length === asked, { withinMs: 2000, what });
    assertEquals(parseMessage(world.printed("ann").at(-1) ?? "").value, asked);
  };
  return { boxes, grid, world, add };
}

Deno.test("each box in turn loses its disk and joins again by itself; no addition is lost", () => {
  const { boxes, world, add } = counting();
  world.start();
  for (const [index, box] of [...boxes, ...boxes].entries()) {
    add("before the loss");
    world.crash(box);
    world.loseDisk(box);
    // Mail that is on its way to the dead box is lost, as on a single box.
    world.runFor(100);
    add(`without ${box}`);
    world.start(box);
    const replica = `counter/r${1 + index % boxes.length}of3`;
    const isBack = () => Object(world.inspect(replica)?.state).status === "normal";
    world.runUntil(isBack, { withinMs: 2000, what: `${replica} to join again` });
  }
  add("in the end");
});

Deno.test("an invariant does not see an executor that was replaced without knowing it", () => {
  const { boxes, grid, world, add } = counting();
  const acting = () =>
    boxes.filter((_, index) =>
      Object(world.inspect(`counter/${index + 1}`)?.state).phase?.status === "acting"
    );
  const violated = ({ text: what }: { text: string }): never => {
    throw new Error(what);
  };
  const watch = new InvariantWatch(world, [{ name: "looks", invariant: looks }], violated, grid);
  world.start();
  add("at first");
  const [first = ""] = acting();
  for (const box of [...boxes, "127.0.0.1:4"]) if (box !== first) world.cut(first, box);
  world.runFor(1000);
  add("from the next executor");
  const [second = "", ...others] = acting().filter((box) => box !== first);
  assertEquals([acting().includes(first), others], [true, []]);
  watch.checkAlways();
  world.crash(second);
  watch.checkAlways();
});

Deno.test("a failure's states show each entity of an agent on three boxes with its own timers", () => {
  const cart = defineAgent({
    type: "cart",
    keyedBy: "key",
    protocol: { add: z.object({ key: z.string() }), total: z.object({}) },
    strict: false,
    requests: { add: "total" },
    timers: ["expire"],
    record: z.object({}),
    durable: () => ({ items: 0 }),
    apply: (durable) => void durable.items++,
    on: {
      add(_state, { key }, ctx) {
        ctx.append({});
        if (key === "k1") ctx.setTimer("expire", 600_000);
        ctx.answer({ type: "total" });
      },
    },
    onTimer: { expire() {} },
  });
  const agents = {
    carts: { type: "cart", boxes: ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] },
    ann: { type: "asker", box: "127.0.0.1:4" },
  };
  const { grid, world } = worldOf(agents, [cart, makeAsker("asker", ["add"], ["total"])]);
  world.start();
  for (const [index, key] of ["k1", "k2"].entries()) {
    world.line("ann", formatRequest("carts", { type: "add", key }));
    world.runUntil(() => world.printed("ann").length > index, { withinMs: 2000, what: key });
  }
  const violated = ({ text: what }: { text: string }): never => {
    throw new Error(what);
  };
  const states = new InvariantWatch(world, [], violated, grid).states("");
  assertEquals([states["carts k1"], states["carts k2"]], [
    { items: 1, "ovid.timers": ["expire in 10.0 min"] },
    { items: 1 },
  ]);
});

/** Adds 1 every 20 ms, unless it waits for the total. */
const adder = defineAgent({
  type: "adder",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  timers: ["next"],
  start: (_state, ctx) => ctx.setTimer("next", 20),
  on: {
    total(_state, _message, ctx) {
      ctx.note("served");
      ctx.setTimer("next", 20);
    },
  },
  onTimer: {
    next(_state, ctx) {
      ctx.sendTo(agentId("counter"), { type: "add", amount: 1 });
      // What is on its way when a link breaks or the agent moves may be lost.
      ctx.setTimer("next", 200);
    },
  },
});

/** Cuts a link, in one direction or in both, and returns the longest that an adder then waits. */
function longestMs(homes: readonly string[], a: string, b: string, oneWay: boolean): number {
  const adders = homes.map((box, index) => [`adder${index}`, { type: "adder", box }]);
  const agents = { counter: { type: "counter", boxes: homes }, ...Object.fromEntries(adders) };
  const { world } = worldOf(agents, [counter, adder]);
  const servedAt = new Map<string, number>();
  let longest = 0;
  world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "served") return;
    longest = Math.max(longest, world.now - (servedAt.get(event.box) ?? 0));
    servedAt.set(event.box, world.now);
  });
  world.start();
  world.runFor(1000);
  world.cut(a, b, { oneWay });
  world.runFor(2000);
  longest = 0;
  world.runFor(2000);
  assertEquals(servedAt.size, homes.length);
  return Math.max(longest, ...Array.from(servedAt.values(), (at) => world.now - at));
}

for (const boxes of [3, 5]) {
  verySlow.test(`an agent on ${boxes} boxes serves agents on all of them, though a link is cut`, () => {
    const homes = Array.from({ length: boxes }, (_, index) => `127.0.0.1:${5061 + index}`);
    const [first = "", second = "", third = ""] = homes;
    for (const [a, b] of [[first, second], [first, third], [second, third]] as const) {
      const longest = [
        longestMs(homes, a, b, false),
        longestMs(homes, a, b, true),
        longestMs(homes, b, a, true),
      ];
      assert(Math.max(...longest) < 500, `${a} and ${b}: ${longest} ms`);
    }
  });
}

Deno.test("an agent is reached though it has moved behind a cut link since its sender last heard of it", () => {
  const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
  const [near = "", , far = ""] = boxes;
  const agents = {
    counter: { type: "counter", boxes },
    ann: { type: "asker", box: near },
    bob: { type: "asker", box: far },
  };
  const { world } = worldOf(agents, [counter, makeAsker("asker", ["add", "lead"], ["total"])]);
  const add = () => {
    const count = world.printed("ann").length;
    world.line("ann", formatRequest("counter", { type: "add", amount: 1 }));
    const what = "an answer";
    world.runUntil(() => world.printed("ann").length > count, { withinMs: 10_000, what });
  };
  const lead = (replica: number) => {
    world.line("bob", formatRequest(`counter/r${replica}of3`, { type: "lead" }));
    world.runFor(50);
  };
  world.start();
  world.runFor(1000);
  lead(2);
  add();
  world.cut(near, far);
  lead(3);
  world.runFor(1000);
  assertEquals(world.statusOf("counter/r2of3")?.leader, "counter/r3of3");
  // Only the box in between reaches both, and that is the one which the proxy knows.
  add();
});

Deno.test("the shards of an agent share the boxes again after each has been down", () => {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const entry = { type: "counter", boxes, shard: { by: "amount", into: 6 } };
  const { world } = worldOf({ counter: entry }, [counter]);
  const shardsOf = (box: number) =>
    [1, 2, 3, 4, 5, 6].filter((shard) => {
      const replica = world.inspect(`counter/amount/${shard}of6/r${box}of3`)?.state;
      const { status, view, durable } = Object(replica);
      return status === "normal" &&
        durable.replicas[view % 3].agent === `counter/amount/${shard}of6/r${box}of3`;
    }).length;
  const areShared = () => [1, 2, 3].every((box) => shardsOf(box) === 2);
  world.start();
  world.runUntil(areShared, { withinMs: 1000, what: "each box to lead two shards" });
  for (const box of boxes) {
    world.crash(box);
    world.runFor(2000);
    assertEquals(areShared(), false);
    world.start(box);
    world.runUntil(areShared, { withinMs: 20_000, what: `${box} to lead its shards again` });
  }
});

/** Has another replica lead every 100 ms. */
const restless = defineAgent({
  type: "restless",
  protocol: { lead: z.object({}) },
  timers: ["next"],
  start: (_state, ctx) => ctx.setTimer("next", 0),
  on: {},
  onTimer: {
    next(_state, ctx) {
      const replica = 1 + Math.floor(ctx.now / 100) % 3;
      ctx.sendTo(agentId(`counter/r${replica}of3`), { type: "lead" });
      ctx.setTimer("next", 100);
    },
  },
});

/** Adds 1 as soon as the last addition is answered, and never repeats one. */
const patient = defineAgent({
  type: "patient",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  start: (_state, ctx) => ctx.sendTo(agentId("counter"), { type: "add", amount: 1 }),
  on: {
    total(_state, _message, ctx) {
      ctx.note("served");
      ctx.sendTo(agentId("counter"), { type: "add", amount: 1 });
    },
  },
});

verySlow.test("each request is answered though the agent moves to another box ten times a second", () => {
  const boxes = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}`);
  const clients = Array.from({ length: 12 }, (_, index) => `client${index}`);
  const agents = {
    counter: { type: "counter", boxes: boxes.slice(0, 3) },
    restless: { type: "restless", box: boxes[3] },
    ...Object.fromEntries(
      clients.map((name, index) => [name, { type: "patient", box: boxes[index % 4] }]),
    ),
  };
  const { world } = worldOf(agents, [counter, patient, restless]);
  const served = new Map(clients.map((name) => [name, 0]));
  let views = 0;
  world.observe((event) => {
    if (event.kind !== "note") return;
    const { agent = "", event: what } = event.note;
    if (what === "vr.view_change.completed") views++;
    if (what === "served") served.set(agent, (served.get(agent) ?? 0) + 1);
  });
  world.start();
  world.runFor(30_000);
  const before = new Map(served);
  world.runFor(3000);
  assert(views > 100, `${views} changes of the primary`);
  assertEquals(clients.filter((name) => served.get(name) === before.get(name)), []);
});

/** Keeps all values in the order in which they came. */
const list = defineAgent({
  type: "list",
  protocol: {
    put: z.object({ value: z.int() }),
    get: z.object({}),
    values: z.object({ values: z.array(z.int()) }),
  },
  record: z.int(),
  durable: () => ({ values: [] as number[] }),
  apply: ({ values }, value) => void values.push(value),
  on: {
    put: (_state, { value }, ctx) => ctx.append(value),
    get: ({ durable }, _message, ctx) => ctx.reply({ type: "values", values: durable.values }),
  },
});

Deno.test("what a client sends takes effect in order, though the agent's box was cut off meanwhile", () => {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = { list: { type: "list", boxes }, ann: { type: "asker", box: "127.0.0.1:4" } };
  const { world } = worldOf(agents, [list, makeAsker("asker", ["put", "get"], ["values"])]);
  const put = (value: number) => world.line("ann", formatRequest("list", { type: "put", value }));
  const runs = (index: number) =>
    Object(world.inspect(`list/${index + 1}`)?.state).phase?.status === "acting";
  world.start();
  world.runFor(500);
  const first = boxes.find((_, index) => runs(index)) ?? "";
  const others = boxes.filter((box) => box !== first);
  for (const box of others) world.cut(first, box);
  put(1);
  world.runFor(1000);
  put(2);
  put(3);
  world.runFor(1000);
  world.heal();
  world.runFor(3000);
  world.line("ann", formatRequest("list", { type: "get" }));
  world.runUntil(() => world.printed("ann").length > 0, { withinMs: 2000, what: "the values" });
  const { values } = parseMessage(world.printed("ann").at(-1) ?? "");
  assertEquals(values, [2, 3]);
});

/** Calls the other caller every 20 ms, whether it answers or not. */
const caller = defineAgent({
  type: "caller",
  protocol: { call: z.object({}) },
  routes: ["other"],
  timers: ["next"],
  start: (_state, ctx) => ctx.setTimer("next", 20),
  on: { call: (_state, _message, ctx) => ctx.note(`${ctx.self} heard`) },
  onTimer: {
    next(_state, ctx) {
      ctx.send("other", { type: "call" });
      ctx.setTimer("next", 20);
    },
  },
});

verySlow.test("two agents on several boxes find each other, wherever both have been meanwhile", () => {
  const boxesOf = (first: number) => [0, 1, 2].map((index) => `127.0.0.1:${first + index}`);
  const agents = {
    left: { type: "caller", boxes: boxesOf(1), routes: { other: ["right"] } },
    right: { type: "caller", boxes: boxesOf(4), routes: { other: ["left"] } },
  };
  const { grid, world } = worldOf(agents, [caller]);
  const heard = new Set<string>();
  world.observe((event) => void (event.kind === "note" && heard.add(event.note.event)));
  world.start();
  for (let round = 0; round < 40; round++) {
    const away = [boxesOf(1)[round % 3], boxesOf(4)[Math.floor(round / 3) % 3]];
    for (const one of away) {
      for (const box of grid.boxes) if (one !== box) world.cut(one ?? "", box);
    }
    world.runFor(2000);
    heard.clear();
    world.runFor(500);
    assertEquals(
      [heard.has("left heard"), heard.has("right heard")],
      [true, true],
      `round ${round}`,
    );
    world.heal();
  }
});

/** Repeats each line of text, with the port at which it came. */
const parrot = defineAgent({
  type: "parrot",
  protocol: { text },
  routes: ["back"],
  on: {
    text(_state, { port, text }, ctx) {
      ctx.send("back", { type: "text", text: `${port} ${text}` });
    },
  },
});

/** Sends what is typed, and prints what comes. */
const typist = defineAgent({
  type: "typist",
  protocol: { text },
  routes: ["out"],
  devices: ["terminal"],
  on: {
    text(_state, { port, text }, ctx) {
      ctx.output("terminal", { type: "print", text: `${port} ${text}` });
    },
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "line") ctx.send("out", { type: "text", text: event.text });
    },
  },
});

Deno.test("text reaches an agent on several boxes, and its answer comes back, each at its port", () => {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const agents = {
    parrot: { type: "parrot", boxes, routes: { back: { ann: 7 } } },
    ann: { type: "typist", box: "127.0.0.1:4", routes: { out: { parrot: 3 } } },
  };
  const { world } = worldOf(agents, [parrot, typist]);
  world.start();
  world.line("ann", "hello");
  world.runUntil(() => world.printed("ann").length > 0, { withinMs: 2000, what: "the parrot" });
  assertEquals(world.printed("ann"), ["7 3 hello"]);
});
