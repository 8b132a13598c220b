// The rules of deploys for an array that becomes rows.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { Deployment } from "../../tests/deploys/deployment.ts";
import { defineAgent } from "../definitions/define.ts";

const text = z.string();
const from = { field: "notes", version: 2 };

/** A `set` runs `act`. A `get` answers with the notes, and tells whether the state has their array. */
let act;

const codeOf = (parts) =>
  defineAgent({
    type: "it",
    keyedBy: "k",
    protocol: { set: z.looseObject({}), get: z.looseObject({}), is: z.looseObject({}) },
    requests: { set: null },
    queries: { get: "is" },
    durable: z.object({}),
    ...parts,
    on: {
      set: ({ durable }, _, ctx) => void act(ctx, durable),
      get: ({ durable }, _, { rows }) => ({
        all: rows.notes?.list({ order: "desc", limit: 2 }) ?? durable.notes.slice(-2),
        hasArray: "notes" in durable,
      }),
    },
  });

const withArray = (item, more?) =>
  codeOf({ durable: z.object({ notes: z.array(item).default([]) }), ...more });

const withRows = (fields, collection?, more?) =>
  codeOf({
    version: 2,
    rows: { notes: { schema: z.object(fields), from, ...collection } },
    ...more,
  });

class Notes extends Deployment {
  constructor(code, notes, isReplicated = false) {
    const types = { asks: ["set", "get"], answers: ["is", "done"] };
    super(code, { seed: 1, types, isReplicated });
    this.set((ctx) => ctx.update({ notes }));
  }

  set(next): void {
    act = next;
    assertEquals(this.ask({ type: "set", k: "a" }).type, "done");
  }

  get seen() {
    const { all, hasArray } = this.ask({ type: "get", k: "a" });
    return { all, hasArray };
  }
}

const many = (count) => Array.from({ length: count }, (_, at) => ({ a: `${at + 1}` }));
const one = [{ id: 1, row: { a: "1" } }];

/** The steps that a refusal tells its reader to write. */
const stepsIn = (refusal) =>
  new Function(`return ${refusal.split("upgrade: ")[1].replaceAll(/: any|<any>/g, "")}`)();

for (const [place, isReplicated] of Object.entries({ "one box": false, "three boxes": true })) {
  Deno.test(`from stays until its array is stored, and the rows then stay: ${place}`, () => {
    const notes = new Notes(withArray(z.object({ a: text })), many(1100), isReplicated);
    assertEquals(notes.deploy(withRows({ a: text })), undefined);
    const all = [1100, 1099].map((id) => ({ id, row: { a: `${id}` } }));
    assertEquals(notes.seen, { all, hasArray: true });
    const without = withRows({ a: text }, { from: undefined });
    assertMatch(notes.deploy(without), /items in "notes" that are not stored.*keep from: \{ field/);
    const dropping = withRows({ a: text }, { from: undefined }, {
      version: 3,
      upgrade: { 3: () => ({}) },
    });
    assertMatch(notes.deploy(dropping), /entity "a" has items in "notes"/);
    for (let round = 0; round < 3; round++) notes.settle();
    assertEquals([notes.deploy(without), notes.seen], [undefined, { all, hasArray: false }]);
    assertEquals(notes.deploy(withRows({ a: text })), undefined);
    const back = withArray(z.object({ a: text }), { version: 3 });
    assertMatch(notes.deploy(back), /lack the collection notes/);
  });
}

Deno.test("until all boxes have the new code, the array takes writes, and a box can go back", () => {
  const old = withArray(z.object({ a: text }));
  const notes = new Notes(old, many(1), true);
  const [first, second] = notes.boxes;
  for (const box of [first, second]) notes.grid.start(box, withRows({ a: text }));
  notes.set((ctx, durable) => ctx.update({ notes: [...durable.notes, { a: "2" }] }));
  notes.settle();
  notes.grid.start(second, old, 3000);
  assertEquals(notes.seen, { all: many(2), hasArray: true });
  assertEquals(notes.deploy(withRows({ a: text })), undefined);
  notes.settle();
  assertEquals(notes.seen, { all: [{ id: 2, row: { a: "2" } }, ...one], hasArray: false });
});

Deno.test("from needs a new version and a new collection, and never changes", () => {
  const item = z.object({ a: text });
  const notes = new Notes(withArray(item, { version: 2 }), many(1));
  assertMatch(
    notes.deploy(withRows({ a: text })),
    /Write: version: 3, and in rows.notes, from: \{ field: "notes", version: 3 \}/,
  );
  const at = (version) => withRows({ a: text }, { from: { ...from, version } }, { version });
  const both = withArray(item, { version: 2, rows: { notes: { schema: item } } });
  assertEquals(notes.deploy(both), undefined);
  assertMatch(notes.deploy(at(3)), /rows.notes is not new/);
  assertEquals(notes.deploy(withArray(item, { version: 2 })), undefined);
  assertEquals([notes.deploy(at(3)), notes.seen.all], [undefined, one]);
  assertMatch(notes.deploy(at(4)), /Keep it as it was: from: \{ field: "notes", version: 3 \}/);
});

Deno.test("a from that misses the array loses nothing", () => {
  const notes = new Notes(withArray(z.object({ a: text })), many(1));
  const misspelt = withRows({ a: text }, { from: { ...from, field: "note" } });
  assertMatch(notes.deploy(misspelt), /lacks "notes", where entity "a" has a value/);
});

Deno.test("a field of an item goes only by a step of the collection", () => {
  const notes = new Notes(withArray(z.object({ a: text, b: text })), [{ a: "1", b: "2" }]);
  const refusal = notes.deploy(withRows({ a: text }));
  assertMatch(refusal, /lacks "b", where row 1 of notes of entity "a" has a value/);
  assertEquals(notes.deploy(withRows({ a: text }, { upgrade: stepsIn(refusal) })), undefined);
  notes.settle();
  assertEquals(notes.seen, { all: one, hasArray: false });
});

Deno.test("the agent's step makes objects of other items, and may not omit the array", () => {
  const notes = new Notes(withArray(text), ["1"]);
  const withStep = (step) => withRows({ a: text }, {}, { upgrade: { 2: step } });
  assertThrows(
    () => withStep((old) => old).derived.updates.ownUpgrade({ notes: ["1"] }, 1),
    TypeError,
    "durable.notes[0] is a string, but rows.notes needs an array of objects",
  );
  assertThrows(
    () => withStep(() => ({})).derived.updates.ownUpgrade({ notes: many(1) }, 1),
    TypeError,
    "omits durable.notes, which becomes rows.notes",
  );
  const mapping = withStep((old) => ({ notes: old.notes.map((a) => ({ a })) }));
  assertEquals([notes.deploy(mapping), notes.seen.all], [undefined, one]);
});

Deno.test("no handler changes an array that is becoming rows", () => {
  const notes = new Notes(withArray(z.object({ a: text })), many(2000));
  notes.deploy(withRows({ a: text }, {}, { durable: z.looseObject({}) }));
  notes.set((ctx) => {
    for (const change of [() => ctx.update({ notes: [] }), () => ctx.clear("notes")]) {
      assertThrows(change, TypeError, "durable.notes has become rows. Use ctx.rows.notes");
    }
  });
  assert(notes.seen.hasArray);
});

Deno.test("a wrong from is refused with what to write", () => {
  const refusals = [
    [{ from: "notes" }, {}, 'as in from: { field: "notes", version: 2 }'],
    [{ from: { ...from, versions: 2 } }, {}, "versions"],
    [{ from: { ...from, field: "a.b" } }, {}, "a field at the top of the state"],
    [{ from: { ...from, version: 1 } }, {}, "expected a version from 2"],
    [{}, { version: 1 }, "Write version: 2"],
    [{}, { durable: z.object({ notes: z.any().optional() }) }, "which durable still has"],
    [
      {},
      { rows: { a: { schema: z.object({}), from }, b: { schema: z.object({}), from } } },
      "same",
    ],
  ];
  for (const [collection, more, words] of refusals) {
    assertThrows(() => withRows({}, collection, more), TypeError, words);
  }
});
