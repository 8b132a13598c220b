// A canary for each way in which a restart changes a state, and code that only looks like one.

import { assert, assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { defineAgent } from "ovid";
import { rig } from "ovid/sim";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";

const initial = () => ({
  n: 0,
  deep: { list: [1] },
  map: new Map([["a", { n: 0 }]]),
  at: new Date(0),
});

const styles = {
  "record and apply": {
    durable: initial,
    record: z.int(),
    apply: (durable, n) => void (durable.n += n),
  },
  "ctx.update": {
    durable: z.object({
      n: z.int().default(0),
      deep: z.any().default(initial().deep),
      map: z.any().default(initial().map),
      at: z.date().default(initial().at),
    }),
  },
};

/** Rigs an agent whose handler `go` calls `act`, and collects its warnings as `HANDLER FIELD`. */
function rigged(parts: object, act: (durable, ctx, n) => unknown = () => {}) {
  const { warn } = console;
  const warnings: string[] = [];
  console.warn = (text) => {
    const [, handler, field] = /state.unstored {"handler":"(.*?)","field":"(.*?)"/.exec(text) ?? [];
    warnings.push(`${handler} ${field}`);
  };
  const agent = rig(
    defineAgent({
      type: "it",
      protocol: { go: z.object({ key: z.string(), n: z.int() }) },
      on: { go: ({ durable }, { n }, ctx) => void act(durable, ctx, n) },
      ...parts,
    }),
    { peers: ["ann"] },
  );
  const go = (n = 1) => agent.deliver("ann", { type: "go", key: "k", n });
  return { agent, warnings, go, [Symbol.dispose]: () => void (console.warn = warn) };
}

const changes = {
  "durable.n": (durable) => Object.assign(durable, { n: 7 }),
  "durable.deep.list[1]": (durable) => durable.deep.list.push(2),
  "durable.map.a.n": (durable) => durable.map.get("a").n++,
  "durable.at": (durable) => durable.at.setTime(5),
  "durable.deep.list": (durable) => durable.deep.list.total = 1,
};

for (const [style, parts] of Object.entries(styles)) {
  for (const keys of [{}, { keyedBy: "key" }]) {
    const where = `with ${style}, ${keys.keyedBy ? "with" : "without"} keys`;
    const store = (durable, ctx) =>
      "apply" in parts ? ctx.append(1) : ctx.update({ n: durable.n + 1 });

    Deno.test(`canary: a change in place gets one warning ${where}`, () => {
      for (const [field, change] of Object.entries(changes)) {
        using it = rigged({ ...parts, ...keys }, (durable, ctx, n) => {
          store(durable, ctx);
          if (n >= 37) change(durable);
        });
        for (let n = 0; n < 40; n++) it.go(n);
        assertEquals([it.warnings, it.agent.notes], [[`on.go ${field}`], []]);
      }
    });

    Deno.test(`a right handler runs once for each message, and gets no warning ${where}`, () => {
      let calls = 0;
      using it = rigged({ ...parts, ...keys }, (durable, ctx, n) => {
        calls++;
        store(durable, ctx);
        if (keys.keyedBy && n % 3 === 0) ctx.delete();
        if (n % 2 === 0) store(durable, ctx);
      });
      for (let n = 0; n < 12; n++) it.go(n);
      assertEquals([calls, it.warnings], [12, []]);
    });
  }
}

const applying = styles["record and apply"];

Deno.test("canary: a subclass or a getter gets a warning, whether durable or apply makes it", () => {
  const values = [
    ...[Map, Set, Array, Date].map((Base) => () =>
      Base === Date ? new (class extends Date {})(0) : new (class extends Base {})()
    ),
    () => ({
      get total() {
        return 0;
      },
    }),
  ];
  for (const make of values) {
    const field = "total" in make() ? "durable.deep.total" : "durable.deep";
    const own = [
      { durable: () => ({ n: 0, deep: make() }) },
      { apply: (durable) => void (durable.deep = make()) },
    ];
    for (const parts of own) {
      using it = rigged({ ...applying, keyedBy: "key", ...parts }, (_, ctx) => ctx.append(1));
      it.go();
      assertEquals(it.warnings, [`on.go ${field}`]);
    }
  }
});

/** Like `rigged`, on a host without the checks of a rig, as a box has it. */
function hosted(parts: object, act: (durable, ctx, n) => unknown) {
  const warnings: string[] = [];
  const agent = new Stepper(defineAgent({
    type: "it",
    protocol: { go: z.object({ key: z.string(), n: z.int() }) },
    on: {
      go({ durable }, { n }, ctx) {
        ctx.note = (_, { handler, field }) => void warnings.push(`${handler} ${field}`);
        act(durable, ctx, n);
      },
    },
    ...parts,
  }));
  agent.options = { checks: false };
  agent.restart();
  return { agent, warnings, go: (n = 1) => agent.deliver("ann", { type: "go", key: "k", n }) };
}

Deno.test("canary: a box warns of an initial state or an apply that depends on its module", () => {
  let count = 0;
  const own = [
    { durable: () => ({ n: count++ }) },
    { apply: (durable) => void (durable.n = count++) },
  ];
  for (const parts of own) {
    const it = hosted({ ...applying, keyedBy: "key", ...parts }, (_, ctx) => ctx.append(1));
    it.go();
    assertEquals(it.warnings, ["on.go durable.n"]);
  }
});

Deno.test("canary: a rig finds a change before a record, and applies that record once", () => {
  let applied = 0;
  using it = rigged({ ...applying, apply: () => void applied++ }, (durable, ctx) => {
    durable.n++;
    ctx.append(1);
  });
  it.go();
  assertEquals([it.warnings, applied], [["on.go durable.n"], 1]);
});

Deno.test("canary: start, timers, results and queries are checked too", () => {
  const change = ({ durable }) => void durable.n++;
  using it = rigged({
    ...applying,
    protocol: { get: z.object({}), got: z.object({}) },
    strict: false,
    queries: { get: "got" },
    timers: ["ring"],
    activities: { work: { input: z.null(), output: z.null() } },
    start(state, ctx) {
      change(state);
      ctx.setTimer("ring", 1);
      ctx.run("work", null);
    },
    on: { get: (state, _, ctx) => (change(state), ctx.answer({ type: "got" })) },
    onTimer: { ring: change },
    onResult: { work: change },
  });
  it.agent.advance(1);
  it.agent.finish(it.agent.activities[0], null);
  it.agent.request("ann", { type: "get" });
  const handlers = ["start", "onTimer.ring", "onResult.work", "on.get"];
  assertEquals(it.warnings, handlers.map((handler) => `${handler} durable.n`));
});

Deno.test("a Buffer, a shared object, and an update of a changed value get no warning", () => {
  const apply = (durable) => {
    durable.bytes = Buffer.from("a");
    durable.alias ??= durable.deep.list;
    durable.alias.push(1);
  };
  {
    using it = rigged({ ...applying, apply }, (_, ctx) => ctx.append(1));
    [1, 2, 3].forEach(it.go);
    assertEquals(it.warnings, []);
  }
  using it = rigged(styles["ctx.update"], (durable, ctx) => {
    durable.deep.list.push(2);
    // An update stores the base class at once, so a restart changes nothing.
    ctx.update({ deep: durable.deep, map: new (class extends Map {})() });
  });
  [1, 2, 3].forEach(it.go);
  assertEquals(it.warnings, []);
});

Deno.test("a busy handler is checked seldom, and again as time passes", () => {
  let applied = 0;
  const it = hosted({ ...applying, apply: () => void applied++ }, (durable, ctx, n) => {
    ctx.append(1);
    if (n < 0) durable.n++;
  });
  for (let n = 0; n < 1000; n++) it.go(n);
  assert(applied > 1100 && applied < 1400, `${applied - 1000} replays`);
  it.agent.advance(100);
  it.go(-1);
  assertEquals(it.warnings, ["on.go durable.n"]);
});

Deno.test("the small fields of a large state are checked, and the large ones are not copied", () => {
  let reads = 0;
  const large = new Proxy(Array(50_000).fill(0), {
    get: (list, name) => (reads += Number(name === "0"), Reflect.get(list, name)),
  });
  using it = rigged({ ...applying, durable: () => ({ large, n: 0 }) }, (durable) => durable.n++);
  reads = 0;
  it.go();
  assertEquals([it.warnings, reads], [["on.go durable.n"], 0]);
});
