import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../definitions/define.ts";
import { compareState } from "./compare.ts";
import { countsMax, FieldTally } from "./tally.ts";

const [int, text] = [z.int().default(0), z.string().default("")];
const list = (fields) => z.array(z.object(fields)).default([]);
const record = (fields) => z.record(z.string(), z.object(fields)).default({});

/** The report on states of version 1, a line for each field. */
function report(states, fields, upgrade?, accepted?): string[] {
  const versioned = upgrade && { version: 2, upgrade };
  const agent = defineAgent({
    type: "it",
    protocol: {},
    on: {},
    durable: z.object(fields),
    ...versioned,
  });
  const [tally, before] = [new FieldTally(), structuredClone(states)];
  for (const state of [states].flat()) tally.add("k", compareState(agent, { state, version: 1 }));
  assertEquals(states, before);
  return tally.changes(accepted).map(({ path, kind, count, verdict }) =>
    `${path} ${kind} ${count}${verdict === "fine" ? "" : ` ${verdict}`}`
  );
}

Deno.test("compareState() counts an entity once for a field, however many elements have it", () => {
  const states = [{ lines: [{ n: 1 }, { n: 2 }], old: 1 }, { lines: [] }, { lines: [{ n: "1" }] }];
  assertEquals(report(states, { lines: list({ n: z.int(), units: int }) }, undefined, ["lines"]), [
    "lines[].n misfit 1 refused",
    "lines[].units default 2",
    "old lost 1",
  ]);
});

Deno.test("compareState() finds a rename at any depth, with or without upgrade()", () => {
  for (const upgrade of [undefined, (old) => old, (old) => ({ ...old })]) {
    assertEquals(report({ a: 5 }, { b: int }, upgrade), ["a lost 1 refused", "b default 1"]);
    assertEquals(report({ a: 5 }, { b: int }, upgrade, ["a"]), [
      "a lost 1 accepted",
      "b default 1",
    ]);
    assertEquals(report({ a: 5 }, { b: z.int().optional() }, upgrade), ["a lost 1 refused"]);
    const nested = ["x[].a lost 1 refused", "x[].b default 1"];
    assertEquals(report({ x: [{ a: 5 }] }, { x: list({ b: int }) }, upgrade), nested);
    assertEquals(report({ x: { k: { a: 5 } } }, { x: record({ b: int }) }, upgrade), nested);
    assertEquals(report({ x: [{ a: 5 }] }, { x: list({}), a: int }, upgrade), [
      "a default 1",
      nested[0],
    ]);
  }
});

Deno.test("compareState() takes no optional field that is in use for a new name", () => {
  assertEquals(report([{ a: 1 }, { a: 2, b: 3 }], { b: z.int().optional() }), ["a lost 2"]);
});

Deno.test("compareState() takes no simple field for the new name of a collection", () => {
  assertEquals(report({ a: [{}] }, { b: int }), ["a lost 1", "b default 1"]);
  assertEquals(report({ a: [{}] }, { b: list({}) }), ["a lost 1 refused", "b default 1"]);
});

Deno.test("compareState() approves a right upgrade(), also beside a new default", () => {
  const state = z.object({ a: z.enum(["on", "off"]) });
  const rights = [
    [{ a: 5 }, int, (old) => ({ ...old, b: old.a })],
    [{ a: 0 }, int, ({ a }) => ({ b: (a ?? 0) * 100 })],
    [{ a: 5 }, int, (old) => Object.assign(old, { b: old.a })],
    [{ a: 5 }, int, (old) => ({ b: Number(z.object({ a: z.int() }).parse(old).a > 999) })],
    [{ a: "off" }, int, (old) => ({ b: Number(state.parse(old).a === "on") })],
    [[{ a: "off" }, { a: "on" }], int, (old) => ({ ...old, b: Number(old.a === "on") })],
    [{ a: [] }, list({ n: int }), ({ a }) => ({ b: a.map((n) => ({ n })) })],
    [{ a: [{ m: 1 }] }, list({ n: int }), ({ a }) => ({ b: a.map((x) => ({ ...x, n: x.m })) })],
    [{ b: { k: { m: 1 } } }, record({ n: int }), ({ b }) => ({ b: { k: { n: b.k.m } } })],
    [{ b: 5 }, text, ({ b }) => ({ b: String(b) })],
    [
      { b: [{ n: 1 }, {}] },
      list({ n: z.int().optional() }),
      ({ b }) => ({ b: b.filter(({ n }) => !n) }),
    ],
    [{ b: null }, z.int().optional(), ({ b }) => ({ b: b ?? undefined })],
  ];
  for (const [states, b, upgrade] of rights) {
    const expected = [`c default ${[states].flat().length}`];
    assertEquals(report(states, { b, c: int }, upgrade), expected, String(upgrade));
  }
});

Deno.test("compareState() finds the values that upgrade() omits", () => {
  const upgrade = ({ a }) => ({ b: a });
  const states = [{ a: 1, owner: "ann" }, { a: 1, owner: "" }];
  assertEquals(report(states, { b: int, owner: text }, upgrade), [
    "owner reset 1 refused",
    "owner default 1",
  ]);
  assertEquals(report(states, { b: int, owner: z.string().optional() }, upgrade), [
    "owner reset 2 refused",
  ]);
  const [old, lines] = [{ x: [{ a: 1, note: "n" }] }, list({ b: int, note: text })];
  assertEquals(report(old, { x: lines }, ({ x }) => ({ x: x.map(upgrade) })), [
    "x[].note reset 1 refused",
  ]);
  assertEquals(report(old, { y: lines }, ({ x }) => ({ y: x.map(upgrade) })), [
    "x[].note lost 1 refused",
    "y[].note default 1",
  ]);
});

Deno.test("compareState() refuses an upgrade() that misspells or forgets a renamed field", () => {
  const wrongs = [
    (old) => ({ ...old, bb: old.a }),
    (old) => ({ ...old, b: old.aa }),
    (old) => z.object({ a: z.int() }).parse(old),
    ({ a: _, ...old }) => old,
    () => ({}),
  ];
  for (const upgrade of wrongs) {
    const lines = report({ a: 5 }, { b: int }, upgrade);
    assertEquals(lines.some((line) => line.endsWith("refused")), true, `${upgrade}: ${lines}`);
  }
});

Deno.test("compareState() reports, and allows, what upgrade() drops, overwrites or may compare", () => {
  assertEquals(report({ a: 5, n: 1 }, { n: int }, () => ({ n: 7 })), [
    "a lost 1",
    "n overwritten 1",
  ]);
  const comparing = (old) => ({ ...old, b: Number(old.a === "on") });
  assertEquals(report({ a: "off" }, { b: int, c: int }, comparing), ["a lost 1", "c default 1"]);
});

Deno.test("FieldTally keeps a limited number of fields and keys, and still refuses", () => {
  const tally = new FieldTally();
  for (let at = 0; at < countsMax + 5; at++) {
    tally.add(`k${at}`, [{ kind: "reset", path: `f${at}` }]);
  }
  const [{ count, keys, verdict }, ...named] = tally.changes();
  assertEquals([count, keys.length, verdict, named.length], [5, 3, "refused", countsMax]);
});
