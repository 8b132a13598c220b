// Plans that add and remove agents and boxes, and change routes and attrs. Each planner has its own tests.

import { assert, assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { z } from "zod";
import { fingerprintOf } from "../../grid/change.ts";
import { defineAgent } from "../../definitions/define.ts";
import { parseGrid } from "../parse.ts";
import { discardedIn, planChange } from "./plan.ts";

const [a, b, c, d] = [1, 2, 3, 4].map((port) => `127.0.0.1:${port}`);

const idler = defineAgent({ type: "idler", protocol: {}, on: {} });
const keeper = defineAgent({
  type: "keeper",
  protocol: {},
  record: z.int(),
  durable: () => ({}),
  apply() {},
  on: {},
});
const definitions = new Map([["idler", idler], ["keeper", keeper]]);

function written(agents, others = {}) {
  const { grid, draft, problems } = parseGrid(JSON.stringify({ agents, ...others }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return { grid, draft };
}

const planOf = (from, to) => planChange(written(from), written(to), definitions);
const on = (box, more = {}) => ({ type: "keeper", box, ...more });
const across = (boxes, more = {}) => ({ type: "keeper", boxes, ...more });
const routesIn = ({ grid }, id) =>
  [...grid.agents.get(id).routes.values()].flat().map(({ agent }) => agent);

Deno.test("grids that differ only in their layout have one fingerprint, and no words", () => {
  const from = { x: on(a, { attrs: { p: 1, q: 2 } }), y: on(b) };
  const to = { y: on(b), x: { attrs: { q: 2, p: 1 }, box: a, type: "keeper" } };
  const fingerprint = (...file) => fingerprintOf(written(...file).grid);
  assertEquals(planOf(from, to).words, []);
  assertEquals(fingerprint(from), fingerprint(to, { simulation: {} }));
  assertNotEquals(fingerprint(from), fingerprint({ ...from, y: on(c) }));
});

Deno.test("what a file only spells out is no difference", () => {
  const spelt = across([a, b, c], { consensus: "vr", founders: 3 });
  const { words, refusals } = planOf({ x: across([a, b, c]) }, { x: spelt });
  assertEquals([words, refusals], [[], []]);
});

Deno.test("a plan names each difference, and no value of an attr", () => {
  const { words, losses } = planOf(
    {
      x: on(a, { attrs: { token: "old", same: 1 }, routes: { next: ["y"], log: ["z"] } }),
      y: on(b),
      z: { type: "idler", box: b },
    },
    { x: on(a, { attrs: { token: "new", same: 1 }, routes: { next: ["w"] } }), w: across([a, c]) },
  );
  assertEquals(words.toSpliced(2, 1), [
    `add box ${c}`,
    "lead the route next of x to w",
    "restart x with other attrs: token",
    `add w, of type keeper, on ${a}, ${c}`,
    "remove y, and delete its data",
    "remove z",
    `remove box ${b}`,
  ]);
  assertMatch(words[2], /route log of x/);
  assertEquals(losses, ["y"]);
});

Deno.test("an agent starts before a route leads to it, and ends after none does", () => {
  const to = { x: on(a, { routes: { next: ["z"] } }), z: on(c) };
  const { stages } = planOf({ x: on(a, { routes: { next: ["y"] } }), y: on(b) }, to);
  assertEquals(
    stages.map((stage) => [[...stage.grid.agents.keys()].sort(), routesIn(stage, "x")]),
    [
      [["x", "y", "z"], ["y"]],
      [["x", "y", "z"], ["z"]],
      [["x", "z"], ["z"]],
    ],
  );
  assertEquals(stages.at(-1).grid, written(to).grid);
  assertEquals(stages.map(({ grid }) => grid.boxes), [[a, b, c], [a, b, c], [a, c]]);
});

Deno.test("no stage waits for a box that leaves, which may be lost", () => {
  const { stages } = planOf({ x: on(a), y: on(b) }, { x: on(a), z: on(c) });
  const staying = [`enter ${a}`, `enter ${c}`];
  assertEquals(stages.map(({ tasks }) => tasks), [staying, staying, []]);
});

Deno.test("every box of a stage has a proxy to each agent on several boxes", () => {
  const [{ grid }] = planOf({ x: across([a, b]) }, { x: across([a, b]), y: across([c]) }).stages;
  assertEquals(
    [...grid.agents.keys()].filter((id) => id.includes("/at/")),
    ["x", "y"].flatMap((name) => [a, b, c].map((box) => `${name}/at/${box}`)),
  );
});

Deno.test("only the groups that a change adds are founded", () => {
  const x = across([a, b, c]);
  const { stages } = planOf({ x }, { x, y: across([b, c]), locks: { type: "gobby", boxes: [d] } });
  for (const { founded } of stages) {
    const replicas = [...founded].filter((id) => /\/r\d/.test(id));
    assertEquals(replicas, ["y/r1of2", "y/r2of2", "locks/r1"]);
  }
});

Deno.test("a box discards the data of an agent in the stage that ends it", () => {
  const plan = planOf({ x: on(a), y: on(a), z: across([a, b]) }, { x: on(a) });
  const discarded = (stage, box) =>
    discardedIn(plan, stage, box).filter((id) => !/\/at\//.test(id));
  assertEquals([discarded(0, a), discarded(1, a)], [[], []]);
  assertEquals(discarded(2, a), ["y", "z/1", "z/c1", "z/r1of2"]);
  assertEquals(discarded(2, b), ["z/2", "z/c2", "z/r2of2"]);
});

Deno.test("Gobby is one entry of a plan, and has data", () => {
  const { words, losses } = planOf({ x: on(a), locks: { type: "gobby", boxes: [a] } }, {
    x: on(a),
  });
  assertEquals([words, losses], [["remove locks, and delete its data"], ["locks"]]);
});

Deno.test("a refused change has no stages, and says what to do for each reason", () => {
  const gobby = (leaseMs) => ({ type: "gobby", boxes: [a], attrs: { leaseMs } });
  const { stages, refusals } = planChange(
    written({ x: on(a), y: on(a), z: on(a), locks: gobby(1000) }, { plugins: { p: "./p.ts" } }),
    written({
      x: { type: "idler", box: a },
      y: on(a, { sandbox: true }),
      z: on(a, { activities: "./z.ts" }),
      locks: gobby(2000),
    }, { plugins: { p: "./q.ts" }, links: { nats: "nats://127.0.0.1:4222" } }),
    definitions,
  );
  assertEquals(stages, []);
  assertEquals(refusals.map(({ found }) => found), [
    '"links" would change',
    "the plugin p would change from ./p.ts to ./q.ts",
    'x would change its "type" from "keeper" to "idler"',
    'y would change its "sandbox" from null to true',
    'z would change its "activities" from null to "./z.ts"',
    'locks would change its "leaseMs"',
  ]);
  for (const { advice } of refusals) assertMatch(advice, /change the grid file/i);
});

Deno.test("an agent without data moves without a handover only between single boxes", () => {
  const isHandedOver = (from, to) => {
    const { words } = planOf({ x: { type: "idler", ...from } }, { x: { type: "idler", ...to } });
    return words.some((line) => line.startsWith("move x with its data"));
  };
  assertEquals(isHandedOver({ box: a }, { box: b }), false);
  assertEquals(isHandedOver({ box: a }, { boxes: [b, c, d] }), true);
  assertEquals(isHandedOver({ boxes: [b, c, d] }, { box: a }), true);
});
