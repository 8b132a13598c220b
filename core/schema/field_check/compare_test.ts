import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../definitions/define.ts";
import { compareState } from "./compare.ts";
import { countsMax, FieldTally } from "./tally.ts";

const [int, text] = [z.int().default(0), z.string().default("")];
const list = (fields) => z.array(z.object(fields)).default([]);
const record = (fields) => z.record(z.string(), z.object(fields)).default({});

/** The report on states of version 1, a line for each field. */
function report(states, fields, upgrade?): string[] {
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
  return tally.changes().map(({ path, kind, count, verdict }) =>
    `${path} ${kind} ${count}${verdict === "fine" ? "" : ` ${verdict}`}`
  );
}

Deno.test("compareState() counts an entity once for a field, however many elements have it", () => {
  const states = [{ lines: [{ n: 1 }, { n: 2 }], old: 1 }, { lines: [] }, { lines: [{ n: "1" }] }];
  assertEquals(report(states, { lines: list({ n: z.int(), units: int }) }), [
    "lines[].n misfit 1 refused",
    "lines[].units default 2",
    "old unused 1",
  ]);
});

Deno.test("compareState() refuses a field that the last step returns and the schema lacks, at any depth", () => {
  for (const upgrade of [undefined, (old) => old, (old) => ({ ...old, b: 1 })]) {
    const verdict = upgrade ? "leftover 1 refused" : "unused 1";
    assertEquals(report({ a: 5 }, { b: z.int().optional() }, upgrade), [`a ${verdict}`]);
    const b = z.int().optional();
    assertEquals(report({ x: [{ a: 5 }] }, { x: list({}), b }, upgrade), [`x[].a ${verdict}`]);
    assertEquals(report({ x: { k: { a: 5 } } }, { x: record({}), b }, upgrade), [
      `x[].a ${verdict}`,
    ]);
  }
});

Deno.test("compareState() approves a right step, and names the fields that it gives up", () => {
  const rights = [
    [{ a: 0 }, int, ({ a }) => ({ b: a * 100 }), ["a dropped 1"]],
    [{ a: 5 }, int, (old) => ({ b: old.a, a: undefined }), ["a dropped 1"]],
    [{ b: { k: { m: 1 } } }, record({ n: int }), ({ b }) => ({ b: { k: { n: b.k.m } } }), [
      "b[].m dropped 1",
    ]],
    [{ b: 5 }, text, ({ b }) => ({ b: String(b) }), []],
    [
      { b: [{ n: 1 }, {}] },
      list({ n: z.int().optional() }),
      ({ b }) => ({ b: b.filter(({ n }) => !n) }),
      [],
    ],
    [{ b: null }, z.int().optional(), ({ b }) => ({ b: b ?? undefined }), []],
  ];
  for (const [state, b, upgrade, dropped] of rights) {
    assertEquals(
      report(state, { b, c: int }, upgrade),
      [...dropped, "c default 1"],
      String(upgrade),
    );
  }
});

Deno.test("compareState() finds the values that upgrade() omits", () => {
  const upgrade = ({ a }) => ({ b: a });
  const states = [{ a: 1, owner: "ann" }, { a: 1, owner: "" }];
  assertEquals(report(states, { b: int, owner: text }, upgrade), [
    "a dropped 2",
    "owner reset 1 refused",
    "owner default 1",
  ]);
  assertEquals(report(states, { b: int, owner: z.string().optional() }, upgrade), [
    "a dropped 2",
    "owner reset 2 refused",
  ]);
  const [old, lines] = [{ x: [{ a: 1, note: "n" }] }, list({ b: int, note: text })];
  assertEquals(report(old, { x: lines }, ({ x }) => ({ x: x.map(upgrade) })), [
    "x[].a dropped 1",
    "x[].note reset 1 refused",
  ]);
});

Deno.test("FieldTally keeps a limited number of fields and keys, and still refuses", () => {
  const tally = new FieldTally();
  for (let at = 0; at < countsMax + 5; at++) {
    tally.add(`k${at}`, [{ kind: "reset", path: `f${at}` }]);
  }
  const [{ count, keys, verdict }, ...named] = tally.changes();
  assertEquals([count, keys.length, verdict, named.length], [5, 3, "refused", countsMax]);
});
