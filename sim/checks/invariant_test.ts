import { assert, assertEquals, assertMatch, assertStrictEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { encodeData } from "../../core/data/data.ts";
import { viewOf } from "../../core/data/view.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant, type Invariant, InvariantWatch, type View } from "./invariant.ts";
import { ReadOnly, withBuiltInsForViews } from "./read_only.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { World } from "../world/world.ts";

const keeper = defineAgent({
  type: "keeper",
  doc: "Keeps what is typed.",
  protocol: {},
  devices: ["terminal"],
  record: z.object({ line: z.string() }),
  durable: () => ({ lines: [] as string[] }),
  apply: (durable, { line }) => void durable.lines.push(line),
  init: () => ({ typed: 0 }),
  on: {},
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type !== "line") return;
      state.typed++;
      ctx.append({ line: event.text });
      ctx.output("terminal", { type: "print", text: event.text });
    },
  },
});

function makeWorld(): World {
  const grid = plainGrid({
    a: { type: "keeper", box: "b1" },
    b: { type: "keeper", box: "b2" },
  });
  return new World({ grid, definitions: [keeper], seed: 1n, disk: { tornTails: false } });
}

/** A watch over a world with one invariant; what it complains of is thrown. */
function watch(world: World, invariant: Invariant): InvariantWatch {
  return new InvariantWatch(world, [{ name: "./it.ts", invariant }], ({ text: what }) => {
    throw new Error(what);
  });
}

/** What an invariant would see now. */
function seen<T>(world: World, look: (view: View) => T): T {
  let found: T | undefined;
  watch(world, defineInvariant({ doc: "Looks.", always: (view) => void (found = look(view)) }))
    .checkAlways();
  if (found === undefined) throw new Error("The invariant was not asked");
  return found;
}

Deno.test("an invariant sees the states of agents, and what they have printed", () => {
  const world = makeWorld();
  assertEquals(seen(world, ({ agents }) => agents.length), 0);
  world.start();
  world.line("a", "x");
  world.runFor(10);
  const typed = seen(world, (view) =>
    view.of(keeper).map(({ id, box, state }) => {
      return `${id} ${box} ${state.typed} ${state.durable.lines.join()}`;
    }));
  assertEquals(typed, ["a b1 1 x", "b b2 0 "]);
  assertEquals(seen(world, (view) => view.printed("a")), ["x"]);
});

Deno.test("an invariant cannot change what it looks at, whatever it tries", () => {
  const world = makeWorld();
  world.start();
  const changing = watch(world, {
    doc: "Changes.",
    always(view) {
      for (const { state } of view.of(keeper)) {
        state.typed = 9;
      }
    },
  });
  assertThrows(
    () => changing.checkAlways(),
    Error,
    "./it.ts has an error in its own code: TypeError: Cannot change the state",
  );
  assertEquals(seen(world, (view) => view.of(keeper).map(({ state }) => state.typed)), [0, 0]);
});

Deno.test("an invariant knows what a crash may still take back, and who is down", () => {
  const world = makeWorld();
  const states: string[] = [];
  const looking = watch(world, {
    doc: "Notes.",
    always(view) {
      const line = view.of(keeper).map(({ id, state, synced }) =>
        `${id}${state.durable.lines.length}${synced ? "" : "?"}`
      ).join(" ");
      if (states.at(-1) !== line) states.push(line);
    },
  });
  world.start();
  world.line("a", "x");
  world.runUntil(() => (looking.checkAlways(), world.printed("a").length === 1));
  world.line("a", "y");
  world.runUntil(() => (looking.checkAlways(), states.at(-1) === "a2? b0"));
  world.crash("b1");
  looking.checkAlways();
  world.start("b1");
  looking.checkAlways();
  assertEquals(states, ["a0 b0", "a1? b0", "a1 b0", "a2? b0", "b0", "a1? b0", "a1 b0"]);
});

Deno.test("an invariant's memory forgets the rows that a crash has undone, and no others", () => {
  const log = defineAgent({
    type: "log",
    keyedBy: "key",
    protocol: { add: z.object({ key: z.string() }), clear: z.object({ key: z.string() }) },
    requests: { add: null, clear: null },
    durable: z.object({}),
    rows: { lines: { schema: z.object({}) } },
    on: {
      add: (_, __, { rows }) => void rows.lines.add({}),
      clear: (_, __, { rows }) => void rows.lines.delete({}),
    },
  });
  const grid = plainGrid({ log: { type: "log", box: "b1" } });
  const world = new World({ grid, definitions: [log], seed: 1n, disk: { tornTails: false } });
  let count = 0;
  const looking = watch(world, {
    doc: "No line is lost.",
    memory: () => ({ most: 0 }),
    always(view, memory) {
      if (view.entities(log).size === 0) return;
      count = view.rows(log, "a", "lines").length;
      if (count < memory.most) throw new Error(`${count} of ${memory.most} lines`);
      memory.most = count;
    },
  });
  const runUntil = (isOver) => world.runUntil(() => (looking.checkAlways(), isOver()));
  const ask = (type: string, then = () => {}) =>
    world.operator.ask("log", { type, key: "a" }, then);
  world.start();
  let isAnswered = false;
  ask("add", () => isAnswered = true);
  runUntil(() => isAnswered);
  const giveUp = ask("add");
  runUntil(() => count === 2);
  giveUp();
  world.restart("b1");
  runUntil(() => count === 1);
  ask("clear");
  assertThrows(() => runUntil(() => false), Error, "0 of 1 lines");
});

Deno.test("an invariant remembers from look to look, and not from run to run", () => {
  const counting = defineInvariant({
    doc: "Counts.",
    memory: () => ({ looks: 0 }),
    always(_view, memory) {
      if (++memory.looks > 2) throw new Error(`${memory.looks} looks`);
    },
  });
  for (let run = 0; run < 3; run++) {
    const looking = watch(makeWorld(), counting);
    looking.checkAlways();
    looking.checkAlways();
    assertThrows(() => looking.checkAlways(), Error, "Invariant ./it.ts is broken: 3 looks");
  }
});

Deno.test("an invariant that waits is told by its name; what it throws is a broken invariant", () => {
  const world = makeWorld();
  world.start();
  const waiting = watch(
    world,
    defineInvariant({
      doc: "Everybody has typed.",
      eventually: (view) => view.of(keeper).every(({ state }) => state.typed > 0),
    }),
  );
  assertEquals(waiting.waitsFor(), "./it.ts: Everybody has typed.");
  world.line("a", "x");
  world.line("b", "x");
  world.runFor(1);
  assertEquals(waiting.waitsFor(), undefined);
  const broken = watch(world, {
    doc: "Breaks.",
    eventually: () => {
      throw new Error("enough");
    },
  });
  assertThrows(() => broken.waitsFor(), Error, "Invariant ./it.ts is broken: enough");
  assertEquals(watch(world, { doc: "Waits for nothing.", atEnd: () => {} }).waitsFor(), undefined);
});

Deno.test("an invariant looks for the last time at the end, and cannot wait", () => {
  const ends: string[] = [];
  const looking = watch(makeWorld(), {
    doc: "Ends.",
    always: () => void ends.push("always"),
    atEnd: () => void ends.push("end"),
  });
  looking.checkAlways();
  looking.end();
  assertEquals(ends, ["always", "always", "end"]);
  // As JavaScript sees it.
  const asynchronous: Invariant = Object({ doc: "Waits.", always: () => Promise.resolve() });
  assertThrows(
    () => watch(makeWorld(), asynchronous).checkAlways(),
    Error,
    "it returned a promise",
  );
});

Deno.test("defineInvariant() refuses an invariant without checks, and a check that is not a function", () => {
  const refusals: [unknown, string][] = [
    [
      { doc: "x" },
      "it looks at nothing, expected always, eventually, atEnd, onRequest or onChange",
    ],
    [{ always() {} }, "doc is empty"],
    [{ doc: "x", always: 5 }, "always is not a function"],
    [{ doc: "x", always() {}, memory: {} }, "memory is not a function"],
  ];
  for (const [definition, words] of refusals) {
    assertThrows(() => defineInvariant(Object(definition)), TypeError, words);
  }
});

function sample() {
  return {
    list: [3, 1, 2],
    items: [{ id: 1 }, { id: 2 }],
    map: new Map([["a", { tags: ["x"] }]]),
    set: new Set([{ id: 1 }]),
    bytes: Uint8Array.of(1, 2),
    nothing: null,
    big: 5n,
  };
}

Deno.test("ReadOnly.show() shows the same data", () => {
  const shown = new ReadOnly().show(sample());
  assertEquals(encodeData(shown), encodeData(sample()));
  assertEquals(shown.list.filter((each) => each > 1).toSorted(), [2, 3]);
  assertEquals([...shown.map.keys()], ["a"]);
  assertEquals([...shown.map].map(([key, { tags }]) => [key, ...tags]), [["a", "x"]]);
  assertEquals([...shown.map.values()].length, 1);
  assertEquals([...shown.set.entries()].map(([{ id }]) => id), [1]);
  assertEquals([shown.map.size, shown.set.size, shown.bytes.length], [1, 1, 2]);
  assertEquals([shown.map.has("a"), shown.map.has("b"), shown.map.get("b")], [
    true,
    false,
    undefined,
  ]);
  const seen: unknown[] = [];
  shown.map.forEach(({ tags }, key) => seen.push(key, tags.length));
  assertEquals(seen, ["a", 1]);
  assert(shown.map instanceof Map && Array.isArray(shown.list));
  assertEquals(JSON.stringify(shown.list), "[3,1,2]");
});

Deno.test("ReadOnly.show() gives the same part as the same object, at every depth", () => {
  const data = sample();
  const readOnly = new ReadOnly();
  assertStrictEquals(readOnly.show(data).list, readOnly.show(data).list);
  assertStrictEquals(readOnly.show(data).map.get("a"), readOnly.show(data.map).get("a"));
  assertStrictEquals(readOnly.show({ kept: viewOf(data.list) }).kept, readOnly.show(data).list);
});

Deno.test("ReadOnly.show() shows what is frozen, as parts of attrs are", () => {
  const frozen = Object.freeze({ contacts: Object.freeze([{ name: "ann" }]) });
  const shown = new ReadOnly().show(frozen);
  assertEquals(shown.contacts.map(({ name }) => name), ["ann"]);
  assertThrows(() => Object.assign(shown.contacts, [1]), TypeError, "Cannot change the state");
});

Deno.test("ReadOnly.show() refuses every way to change the state", () => {
  const data = sample();
  // Untyped, as JavaScript sees it.
  const shown: ReturnType<typeof sample> = Object(new ReadOnly().show(data));
  const changes: (() => unknown)[] = [
    () => shown.list.push(4),
    () => shown.list.sort(),
    () => shown.list[0] = 9,
    () => shown.items.forEach((item) => item.id++),
    () => shown.items.map((item) => item.id++),
    () => shown.items.filter(() => true)[0].id++,
    () => shown.items.toSorted()[0].id++,
    () => shown.items.flatMap((item) => [item])[0].id++,
    () => shown.items.reduce((item) => item).id++,
    () => [...shown.items][0].id++,
    () => [...shown.map][0][1].tags.pop(),
    () =>
      withBuiltInsForViews(() =>
        JSON.stringify(shown.items, (_key, part) => Array.isArray(part) ? part.reverse() : part)
      ),
    () => shown.map.set("b", { tags: [] }),
    () => shown.map.clear(),
    () => shown.map.delete("a"),
    () => shown.map.get("a")?.tags.push("y"),
    () => [...shown.map.values()][0]?.tags.pop(),
    () => shown.set.add({ id: 2 }),
    () => Reflect.deleteProperty(shown, "list"),
    () => Object.defineProperty(shown, "list", { value: [] }),
    () => Object.assign(shown, { big: 6n }),
    () => Object.freeze(shown.list),
    () => Object.setPrototypeOf(shown, null),
  ];
  for (const change of changes) assertThrows(change, TypeError, "Cannot change the state");
  shown.bytes.fill(9);
  assertEquals(data, sample());
});

Deno.test("an invariant cannot look at agents that the grid does not have", () => {
  const world = makeWorld();
  const other = defineAgent({ type: "kepper", doc: "Is no keeper.", protocol: {}, on: {} });
  const why =
    "Invariant ./it.ts has an error in its own code: TypeError: the grid has no agent whose definition has";
  assertThrows(() => seen(world, (view) => view.of(other)), Error, why);
  assertEquals(seen(world, (view) => view.of(keeper)), []);
});

Deno.test("an invariant is checked again only if what it has read may have changed", () => {
  const checksWhileIdle = (look: (view: View) => unknown) => {
    const world = makeWorld();
    let checks = 0;
    const always = (view: View) => void (checks++, look(view));
    const watching = watch(world, defineInvariant({ doc: "Looks.", always }));
    world.start();
    for (let ms = 0; ms < 5; ms++) {
      world.runFor(1);
      watching.checkAlways();
    }
    return checks;
  };
  assertEquals(checksWhileIdle((view) => view.of(keeper)), 1);
  assertEquals(checksWhileIdle((view) => view.printed("a")), 5);
  assertEquals(checksWhileIdle((view) => [view.of(keeper), view.now]), 5);
  assertEquals(checksWhileIdle((view) => [view.of(keeper), view.wallNow]), 5);
  assertEquals(checksWhileIdle((view) => view.agents), 5);
  assertEquals(checksWhileIdle(() => {}), 5);
});

Deno.test("structuredClone() copies views, also inside other objects, while cloning is on", () => {
  const nested = (state: object) => {
    const parts = Object.values(state);
    const own = { state, parts, map: new Map([[1, state]]), set: new Set([state]), self: {} };
    return own.self = own;
  };
  const data = sample();
  const readOnly = new ReadOnly();
  const native = structuredClone;
  const copy = withBuiltInsForViews(() => structuredClone(nested(readOnly.show(data))));
  assertEquals(copy, nested(sample()));
  assertStrictEquals(copy.self, copy);
  copy.parts[0].push(4);
  assertEquals(data, sample());
  assertThrows(() => withBuiltInsForViews(() => structuredClone(() => {})), DOMException);
  assertStrictEquals(structuredClone, native);
});

Deno.test("a view reads as its data do, also after they have changed", () => {
  const data = { ...sample(), big: undefined, when: new Date(5), rows: [[1, "a"], , [2, null]] };
  const shown = new ReadOnly().show(data);
  const readings = (state) => [
    JSON.stringify(state),
    JSON.stringify({ own: [state.items, state.when] }, ["own", "id"], 1),
    JSON.stringify(state.items, (key, part) => key === "id" ? -part : part),
    `${state.rows} ${state.list.join("-")}`,
    JSON.stringify([[...state.rows], state.rows.flatMap((row) => row), [...state.map]]),
    state.items.map((item, at, all) => item === all[at] && item === state.items[at]),
    state.list.reduce((sum, each) => sum + each, 0),
    state.list.every((each) => each < 4),
  ];
  const { stringify } = JSON;
  for (let round = 0; round < 2; round++) {
    assertEquals(withBuiltInsForViews(() => readings(shown)), readings(data));
    data.list.push(7);
    data.items[0].id++;
  }
  assertThrows(() => withBuiltInsForViews(() => JSON.stringify(1n)), TypeError);
  assertStrictEquals(JSON.stringify, stringify);
});

Deno.test("an invariant may clone what it sees", () => {
  const world = makeWorld();
  world.start();
  const [first] = seen(world, (view) => structuredClone(view.of(keeper)));
  assertEquals(first?.state, { typed: 0, durable: { lines: [] } });
});

Deno.test("a bug in an invariant is reported with its line, and a deliberate error is no bug", () => {
  const world = makeWorld();
  world.start();
  const failureOf = (parts: Partial<Invariant>) =>
    assertThrows(() => watch(world, { doc: "Fails.", ...parts }).checkAlways(), Error).message;
  const bugs: Partial<Invariant>[] = [
    { always: (view) => Object(view).missing.field },
    { always: (view) => Object(view).missing() },
    { always: () => void new Array(-1) },
    { always: () => JSON.parse("{") },
    { always: (view) => void structuredClone(view.of) },
    { always: (view) => void view.entities(Object(keeper)) },
    { always: (view) => Object(view.agents[0]).state.durable.lines.push("x") },
    { memory: () => Object(1).missing() },
  ];
  for (const bug of bugs) {
    assertMatch(failureOf(bug), /error in its own code: \w+Error: .*invariant_test\.ts:\d+:\d+$/s);
  }
  for (const kind of [Error, TypeError, RangeError]) {
    const always = () => {
      throw new kind("a is not a leader");
    };
    assertMatch(failureOf({ always }), /is broken: .*a is not a leader/);
  }
});
