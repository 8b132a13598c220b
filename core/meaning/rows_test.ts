// The rules of deploys for the rows that entities own.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { Deployment } from "../../tests/deploys/deployment.ts";
import { defineAgent } from "../definitions/define.ts";
import { meaningOf } from "./meaning.ts";
import { suspicionsOf } from "./misreading.ts";

const text = z.string();

/** A `set` runs `act` with the collections, and a `get` answers with the rows of `notes`. */
let act;

const codeOf = (rows, version = 1) =>
  defineAgent({
    type: "it",
    version,
    keyedBy: "k",
    protocol: { set: z.looseObject({}), get: z.looseObject({}), is: z.object({ all: z.any() }) },
    requests: { set: null },
    queries: { get: "is" },
    durable: z.object({}),
    ...rows && { rows },
    on: {
      set: (_, __, ctx) => void act(ctx.rows),
      get: (_, __, ctx) => ({ all: ctx.rows.notes.list().map(({ row }) => row) }),
    },
  });

const notesWith = (fields, upgrade?) => ({
  notes: { schema: z.object(fields), ...upgrade && { upgrade } },
});

class Notes extends Deployment {
  constructor(code, isReplicated) {
    super(code, {
      seed: 1,
      types: { asks: ["set", "get"], answers: ["is", "done"] },
      isReplicated,
    });
  }

  set(next): void {
    act = next;
    assertEquals(this.ask({ type: "set", k: "a" }).type, "done");
  }

  get all() {
    return this.ask({ type: "get", k: "a" }).all;
  }
}

/** The steps that a refusal tells its reader to write. */
const stepsIn = (refusal) =>
  new Function(`return ${refusal.split("upgrade: ")[1].replaceAll(/: any|<any>/g, "")}`)();

for (const [place, isReplicated] of Object.entries({ "one box": false, "three boxes": true })) {
  Deno.test(`a field of a row goes only by a step, which stays until all have taken it: ${place}`, () => {
    const notes = new Notes(codeOf(notesWith({ a: text, b: text })), isReplicated);
    notes.set(({ notes }) => notes.add({ a: "1", b: "2" }));
    const refusal = notes.deploy(codeOf(notesWith({ a: text })));
    assertMatch(
      refusal,
      /lacks "b", where row 1 of notes of entity "a" has a value.*in rows.notes/,
    );
    const forgetful = codeOf(notesWith({ a: text }, { 2: (old) => old }), 2);
    assertMatch(notes.deploy(forgetful), /after the upgrade/);
    assertEquals(notes.deploy(codeOf(notesWith({ a: text }, stepsIn(refusal)), 2)), undefined);
    assertEquals(notes.all, [{ a: "1" }]);
    notes.settle();
    assertEquals([notes.deploy(codeOf(notesWith({ a: text }), 2)), notes.all], [undefined, [{
      a: "1",
    }]]);
  });

  Deno.test(`a step runs once for a row, and stays while a row fails it: ${place}`, () => {
    const notes = new Notes(codeOf(notesWith({ n: z.int() })), isReplicated);
    notes.set(({ notes }) => [1, 0].map((n) => notes.add({ n })));
    const doubled = { 2: ({ n }) => ({ n: n === 0 ? "wrong" : 2 * n }) };
    assertEquals(notes.deploy(codeOf(notesWith({ n: z.int() }, doubled), 2)), undefined);
    notes.settle();
    const refusal = notes.deploy(codeOf(notesWith({ n: z.int() }), 2));
    assertMatch(refusal, /some of its rows notes still need the step to version 2/);
    notes.set(({ notes }) => notes.put(2, { n: 7 }));
    assertEquals(notes.all, [{ n: 2 }, { n: 7 }]);
  });
}

Deno.test("a row keeps the default that it has shown", () => {
  const withUnit = (unit, ...more) => notesWith({ a: text, unit: text.default(unit) }, ...more);
  const notes = new Notes(codeOf(notesWith({ a: text })), false);
  notes.set(({ notes }) => notes.add({ a: "1" }));
  notes.deploy(codeOf(withUnit("EUR")));
  const refusal = notes.deploy(codeOf(withUnit("USD")));
  assertMatch(refusal, /changes the default of "unit", and row 1 of notes/);
  assertEquals(notes.deploy(codeOf(withUnit("USD", stepsIn(refusal)), 2)), undefined);
  assertEquals(notes.all, [{ a: "1", unit: "EUR" }]);
});

Deno.test("a collection with rows goes only by a rollback, which keeps them", () => {
  const { notes: collection } = notesWith({ a: text });
  const notes = new Notes(codeOf(undefined), false);
  notes.deploy(codeOf({ notes: collection }));
  notes.set(({ notes }) => notes.add({ a: "1" }));
  assertMatch(notes.deploy(codeOf({ mails: collection })), /lack the collection notes, but row 1/);
  assertEquals(notes.deploy(codeOf(undefined)), undefined);
  assertEquals([notes.deploy(codeOf({ notes: collection })), notes.all], [undefined, [{ a: "1" }]]);
  notes.set(({ notes }) => notes.delete({}));
  assertEquals(notes.deploy(codeOf({ mails: collection })), undefined);
});

Deno.test("the errors of a row's conversion speak of the row", () => {
  const stored = '{"version":1,"state":{"a":"1"}}';
  const errors = [
    [() => ({ a: 1 }), "Cannot upgrade it: row.a is a number"],
    [(old) => ({ ...old, b: 1 }), "upgrade() returns row.b"],
    [() => ({}), "upgrade() omits row.a"],
  ];
  for (const [step, words] of errors) {
    const { derived } = codeOf(notesWith({ a: text.default("") }, { 2: step }), 2);
    assertThrows(() => derived.rowCodecs.get("notes").decode(stored), Error, words);
  }
});

Deno.test("where rows cannot be read, as in a sandbox, a default changes only by a step", () => {
  const withUnit = (unit, ...more) => notesWith({ unit: text.default(unit) }, ...more);
  const stored = [meaningOf(codeOf(withUnit("EUR")))];
  const refusalOf = (code) =>
    suspicionsOf(stored, meaningOf(code)).map((each) => each({ valuesOf() {} })).find(Boolean);
  const refusal = refusalOf(codeOf(withUnit("USD")));
  assertMatch(refusal, /default of "unit", and a row may not have stored the earlier one/);
  assertEquals(refusalOf(codeOf(withUnit("USD", stepsIn(refusal)), 2)), undefined);
});
