// The refusals of a deploy, and the code that they print. tests/deploys/ searches for wrong verdicts.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { Deployment } from "../../tests/deploys/deployment.ts";
import { withDerived } from "../contract/own_parts.ts";
import { encodeData } from "../data/data.ts";
import { defineAgent } from "../definitions/define.ts";
import { readMeaning } from "./legacy/format8_meanings.ts";
import { meaningOf, withMeaning } from "./meaning.ts";
import { suspicionsOf } from "./misreading.ts";

const int = z.int().default(0);

/** A `set` stores `initial`, and each answer has the whole state. */
const codeOf = (fields, more = {}, initial = {}) =>
  defineAgent({
    type: "it",
    keyedBy: "k",
    protocol: {
      set: z.looseObject({}),
      get: z.looseObject({}),
      is: z.object({ text: z.string() }),
    },
    requests: { set: null },
    queries: { get: "is" },
    durable: z.object(fields),
    on: {
      set: (_, __, ctx) => ctx.update(initial),
      get: ({ durable }) => ({ text: encodeData({ ...durable }) }),
    },
    ...more,
  });

function deployed(code) {
  const types = { asks: ["set", "get"], answers: ["is", "done"] };
  const deployment = new Deployment(code, { seed: 1, types });
  deployment.ask({ type: "set", k: "a" });
  return deployment;
}

const stateIn = (deployment) => deployment.ask({ type: "get", k: "a" }).text;

/** The options that a refusal tells its reader to write. */
const printedIn = (refusal) =>
  new Function(`return { ${refusal.split("Write: ")[1].replaceAll(/: any|<any>/g, "")} }`)();

const item = (fields) => z.object({ n: int, ...fields });
const places = {
  "at the top": [(item) => item.shape, (item) => item],
  "in an object": [(item) => ({ "a-b": item.optional() }), (item) => ({ "a-b": item })],
  "in a list": [(item) => ({ a: z.array(item).default([]) }), (item) => ({ a: [item] })],
  "in a Map of records": [
    (item) => ({ a: z.map(z.string(), z.record(z.string(), item)).optional() }),
    (item) => ({ a: new Map([["x", { y: item }]]) }),
  ],
};

for (const [place, [fieldsOf, stateOf]] of Object.entries(places)) {
  Deno.test(`a field with a value goes only by the step that the refusal prints: ${place}`, () => {
    const state = stateOf({ n: 1, x: 2, y: 3 });
    const deployment = deployed(codeOf(fieldsOf(item({ x: int, y: int })), {}, state));
    const next = fieldsOf(item({ z: z.int().optional() }));
    const refusal = deployment.deploy(codeOf(next));
    assertMatch(refusal, /lacks ".*x", ".*y", where entity "a" has a value\./);
    assertEquals(deployment.deploy(codeOf(next, { version: 2 })), refusal);
    const forgetful = { version: 2, upgrade: (old) => old };
    assertStringIncludes(deployment.deploy(codeOf(next, forgetful)), "after the upgrade");
    assertEquals(deployment.deploy(codeOf(next, printedIn(refusal))), undefined);
    assertEquals(stateIn(deployment), encodeData(stateOf({ n: 1 })));
  });

  Deno.test(`a default that is not stored yet changes only by the printed step: ${place}`, () => {
    const deployment = deployed(codeOf(fieldsOf(item({})), {}, stateOf({ n: 1 })));
    const withUnit = (unit, more) =>
      codeOf(fieldsOf(item({ unit: z.string().default(unit) })), more);
    const neverStoring = withUnit("EUR");
    neverStoring.derived.updates.lacksDefault = () => false;
    deployment.deploy(neverStoring);
    const refusal = deployment.deploy(withUnit("USD"));
    assertMatch(refusal, /changes the default of ".*unit", and entity "a" has not stored/);
    assertEquals(deployment.deploy(withUnit("USD", printedIn(refusal))), undefined);
    assertEquals(stateIn(deployment), encodeData(stateOf({ n: 1, unit: "EUR" })));
  });
}

Deno.test("an edit of a structure is refused exactly if a stored value has no place in it", () => {
  const city = z.object({ city: z.string() });
  const card = z.object({ kind: z.literal("card"), last: z.int().optional() });
  const cash = z.object({ kind: z.literal("cash"), tip: z.int().optional() });
  const payment = { kind: "card", last: 4 };
  const tree = (name) => {
    const node = z.object({ [name]: z.int().optional(), kids: z.lazy(() => z.array(node)) });
    return node;
  };
  const edits = [
    [z.object({ home: city }), z.record(z.string(), city), { home: { city: "Oslo" } }, false],
    [z.record(z.string(), city), z.object({ home: city }), { home: { city: "Oslo" } }, false],
    [z.record(z.string(), city), z.object({ home: city.optional() }), { work: { city: "" } }, true],
    [z.any(), z.object({ in: z.object({}) }), { in: { n: 1 } }, true],
    [city, z.string(), { city: "Oslo" }, true],
    [z.union([card, cash]), z.union([card]), payment, false],
    [
      z.union([card, cash]),
      z.union([card.omit({ last: true }), cash.extend({ last: int })]),
      payment,
      true,
    ],
    [z.tuple([city, city]), z.tuple([city, z.object({})]), [{ city: "a" }, { city: "b" }], true],
    [tree("n"), tree("m"), { kids: [{ n: 1, kids: [] }] }, true],
    [z.object({ tags: z.array(z.int()).default([]) }), z.object({}), { tags: [] }, false],
  ];
  for (const [before, after, a, isRefused] of edits) {
    const deployment = deployed(codeOf({ a: before.optional() }, {}, { a }));
    const refusal = deployment.deploy(codeOf({ a: after.optional() }));
    assertEquals(refusal !== undefined, isRefused, `${JSON.stringify(a)}: ${refusal}`);
  }
});

Deno.test("a step stays until every entity has taken it", () => {
  const deployment = deployed(codeOf({ n: int }, {}, { n: 1 }));
  const failing = () => assert(false, "a bug");
  deployment.deploy(codeOf({ n: int }, { version: 2, upgrade: failing }));
  const refusal = deployment.deploy(
    codeOf({ n: int }, { version: 3, upgrade: { 3: (old) => old } }),
  );
  assertStringIncludes(refusal, "still need the step to version 2");
});

Deno.test("a changed apply is refused while the journal has records for it", () => {
  const withApply = (applyDigest: number, keyedBy?: string) => {
    const code = codeOf({ n: int }, {
      keyedBy,
      record: z.int(),
      apply: (durable, by) => void (durable.n += by * applyDigest),
      on: { set: (_, __, ctx) => ctx.append(1), get: ({ durable }) => ({ text: `${durable.n}` }) },
    });
    return { ...code, ...withDerived(code, { applyDigest }) };
  };
  for (const keyedBy of ["k", undefined]) {
    const deployment = deployed(withApply(200, keyedBy));
    assertStringIncludes(deployment.deploy(withApply(180, keyedBy)), "its apply() has changed");
    deployment.grid.stop(deployment.boxes[0]);
    assertEquals(deployment.deploy(withApply(180, keyedBy)), undefined);
    assertEquals(stateIn(deployment), "200");
  }
});

Deno.test("unchanged code, and code that only gains a field, read no data", () => {
  const stored = withMeaning(undefined, meaningOf(codeOf({ n: int })));
  for (const fields of [{ n: int }, { m: int, n: z.number().max(9).default(0) }]) {
    assertEquals(suspicionsOf(stored, meaningOf(codeOf(fields))), []);
  }
});

Deno.test("a meaning of format 8 still names its fields, its inputs and its step", () => {
  const converted = { version: 2, digests: [1] };
  const old = { version: 2, fields: { n: "number" }, inputs: { run: { a: "other" } }, converted };
  assertEquals(readMeaning(old), {
    version: 2,
    shapes: { state: { n: {} }, run: { a: {} } },
    steps: [2],
  });
});
