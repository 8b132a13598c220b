// An update of a large field records only its change, and has the same effect as one that records the whole field.

import { assert, assertEquals, assertLess, assertMatch, assertThrows } from "@std/assert";
import { type } from "arktype";
import { defineAgent } from "ovid";
import * as v from "valibot";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { drawListEdit, editList } from "../../../tests/rigs/list_edits.ts";
import { editFormat, formatNeededBy } from "../../contract/stored_format.ts";
import { finish } from "../../data/capture.ts";
import { encodeData, fromJsonValue } from "../../data/data.ts";
import { replay } from "../../host/records/replay.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";

/** Runs an agent whose handler calls the function that the test has passed last. */
function hosted(fields: object, { format = editFormat, ...parts } = {}) {
  let act;
  let count = 0;
  const define = (durable, more = {}) =>
    defineAgent({
      type: "it",
      protocol: { go: z.object({ key: z.string() }), done: z.object({}) },
      requests: { go: "done" },
      durable: "~standard" in durable ? durable : z.object(durable),
      on: { go: ({ durable }, _, ctx) => void (act(durable, ctx), ctx.answer({ type: "done" })) },
      ...parts,
      ...more,
    });
  const agent = new Stepper(define(fields));
  agent.options = { format: () => format };
  agent.restart();
  const records = () => agent.image.records.filter((text) => text.includes("ovid.update"));
  /** Returns the step's error, or "" if it has none. */
  const step = (next): string => {
    act = next;
    agent.advance(60_000);
    agent.request("ann", ++count, { type: "go", key: "k" });
    return agent.errors.splice(0).join();
  };
  return {
    agent,
    step,
    records,
    deploy: (fields, more) => agent.restart(define(fields, more)),
    /** Returns the length of the record. */
    update(change): number {
      assertEquals(step((durable, ctx) => ctx.update(change(durable))), "");
      return records().at(-1).length;
    },
    read() {
      let copy;
      assertEquals(step((durable) => copy = structuredClone(durable)), "");
      return copy;
    },
  };
}

const item = z.object({ id: z.int(), text: z.string() });
const items = z.array(item).default([]);
const itemOf = (id: number) => ({ id, text: `item ${id}` });
const listOf = (length: number, make = itemOf) => Array.from({ length }, (_, id) => make(id));
const push = (added) => ({ items }) => ({ items: [...items, added] });

const changes = {
  append: (list, added) => [...list, added],
  prepend: (list, added) => [added, ...list],
  slide: (list, added) => [...list.slice(1), added],
  insert: (list, added) => list.toSpliced(700, 0, added),
  with: (list, added) => list.with(300, added),
  map: (list, added) => list.map((each, at) => at === 500 ? added : each),
  filter: (list) => list.filter((_, at) => at !== 200),
  "move to the front": (list) => [list[900], ...list.toSpliced(900, 1)],
  none: (list) => list,
};

const libraries = {
  zod: z.object({ items: z.array(item).max(2000).refine(() => true).default([]) }),
  valibot: v.object({
    items: v.optional(
      v.pipe(v.array(v.object({ id: v.number(), text: v.string() })), v.maxLength(2000)),
      [],
    ),
  }),
  arktype: type({
    items: type({ id: "number", text: "string" }).array().atMostLength(2000).default(() => []),
  }),
};

for (const [library, schema] of Object.entries(libraries)) {
  Deno.test(`ctx.update() records only the change of a long array: ${library}`, () => {
    const it = hosted(schema);
    let model = listOf(1000);
    it.update(() => ({ items: model }));
    for (const [name, change] of Object.entries(changes)) {
      assertLess(it.update(({ items }) => ({ items: change(items, itemOf(-1)) })), 170, name);
      model = change(model, itemOf(-1));
    }
    assertMatch(it.step((d, ctx) => ctx.update({ items: [...d.items, ...model] })), /2000/);
    it.agent.restart();
    assertEquals(it.read(), { items: model });
  });
}

Deno.test("ctx.update() writes an edit, which older releases refuse", () => {
  const it = hosted({ items, views: z.int().default(0) });
  it.update(() => ({ items: listOf(100) }));
  it.update(({ items }) => ({ items: [...items.slice(1), itemOf(7)], views: 1 }));
  const edit = { items: { length: 100, pieces: [[1, 100], { add: [itemOf(7)] }] } };
  const written = { $object: null, set: { views: 1 }, edit };
  assertEquals(JSON.parse(it.records()[1]), [{ "ovid.update": written }]);
  assertThrows(() => fromJsonValue(written, 0, {}), TypeError, "this release lacks");
  assertEquals(formatNeededBy(it.agent.definition), editFormat);
  assertEquals(formatNeededBy(hosted({ views: z.int().default(0) }).agent.definition), 5);
});

Deno.test("ctx.update() records whole fields in an older format", () => {
  const it = hosted({ items }, { format: editFormat - 1 });
  it.update(() => ({ items: listOf(100) }));
  it.update(push(itemOf(100)));
  assertEquals(JSON.parse(it.records()[1]), [{ "ovid.update": { items: listOf(101) } }]);
});

Deno.test("ctx.update() records only the change of primitives, records and nested arrays", () => {
  const it = hosted({
    tags: z.array(z.string().min(1)).nullable().default(null),
    byId: z.record(z.string(), item).default({}),
    inner: z.object({ name: z.string(), items }).optional(),
  }, { keyedBy: "key" });
  let model = {
    tags: listOf(500, String),
    byId: Object.fromEntries(listOf(500, (id) => [`k${id}`, itemOf(id)])),
    inner: { name: "", items: listOf(500) },
  };
  it.update(() => model);
  for (
    const change of [
      ({ tags }) => ({ tags: [...tags, "new"] }),
      ({ tags }) => ({ tags: tags.filter((tag) => tag !== "77") }),
      ({ byId }) => ({ byId: { ...byId, k7: itemOf(-1), $new: itemOf(-2), 5: itemOf(5) } }),
      ({ byId: { k9: _, ...byId } }) => ({ byId }),
      ({ inner }) => ({ inner: { name: "a", items: [...inner.items, itemOf(-1)] } }),
    ]
  ) {
    assertLess(it.update(change), 220, String(change));
    model = { ...model, ...change(model) };
  }
  it.agent.restart();
  assertEquals(encodeData(it.read()), encodeData(model));
});

Deno.test("ctx.update() validates only the new items of a long array", () => {
  let checks = 0;
  const it = hosted({ items: z.array(item.refine(() => ++checks > 0)).default([]) });
  it.update(() => ({ items: listOf(1000) }));
  checks = 0;
  it.update(push(itemOf(1)));
  assertEquals(checks, 1);
});

Deno.test("an edit has the effect and the errors of a whole update", () => {
  const isUnique = (list) => new Set(list.map(({ id }) => id)).size === list.length;
  const shouted = item.extend({ text: z.string().transform((text) => `${text}!`) });
  const dated = item.extend({ at: z.date().default(new Date(5)), n: z.int().default(1) });
  const schemas = [
    z.object({ items: z.array(item).min(78).max(83).default(listOf(80)) }),
    z.object({ items: z.array(item).refine(isUnique).default([]) }),
    z.object({ items }).refine(({ items }) => items.length < 84),
    z.object({ items: z.array(shouted).default([]) }),
    z.object({ items: z.array(dated).readonly().default([]) }),
    z.object({ items: z.array(item.strict()).transform((list) => list.slice(-80)).default([]) }),
    z.object({ items: z.array(item).overwrite((list) => list.toReversed()).default([]) }),
    z.object({ items: z.array(item).catch([]) }),
    z.object({ items: z.array(z.any()).default([]) }),
    z.object({ items: z.array(z.int().max(1100)).default([]) }),
    z.object({ items: z.array(z.string().trim()).default([]) }),
  ];
  const spoilers = [
    (added) => ({ ...added, id: 0.5 }),
    (added) => ({ ...added, id: 3 }),
    (added) => ({ ...added, more: 1 }),
    (added) => Object.assign(new class Item {}(), added),
    () => undefined,
  ];
  const random = seededRandom(155n);
  let edits = 0;
  let errors = 0;
  for (const [at, schema] of schemas.entries()) {
    const make = [(id) => id, (id) => ` ${id}`][at + 2 - schemas.length] ?? itemOf;
    const pair = [editFormat, editFormat - 1].map((format) => hosted(schema, { format }));
    for (const it of pair) it.update(() => ({ items: listOf(80, make) }));
    for (let round = 0; round < 25; round++) {
      const drawn = listOf(randomInteger(random, 1, 2), () => drawListEdit(random, 1000 + round));
      const spoil = randomInteger(random, 0, 3) === 0 ? pick(random, spoilers) : (added) => added;
      const [found, expected] = pair.map((it) => {
        const error = it.step((durable, ctx) => {
          for (const edit of drawn) {
            ctx.update({ items: editList(durable.items, edit, (id) => spoil(make(id))) });
          }
        });
        if (round % 8 === 7) it.agent.restart();
        return [error, it.read()];
      });
      assertEquals(found, expected, `schema ${at}, round ${round}: ${JSON.stringify(drawn)}`);
      errors += Number(found[0] !== "");
    }
    edits += pair[0].records().filter((text) => text.includes('"pieces"')).length;
  }
  assert(edits > 100 && errors > 20, `${edits} edits and ${errors} errors`);
});

Deno.test("a change in place fails after an edit, and takes the edit back", () => {
  const mistakes = [
    (durable) => durable.items[0].id++,
    (durable) => durable.items.at(-1).id++,
    (durable) => durable.items.pop(),
    (durable) => durable.items.reverse(),
    (durable) => durable.items[3].bytes[0]++,
    (durable) => durable.items.at(-1).bytes[0]++,
    (durable) => durable.items[5].at.setTime(1),
    (_, given) => given.pop(),
    (_, given) => given.at(-1).id++,
    (_, given) => given[3].bytes[0]++,
  ];
  const rich = item.extend({ bytes: z.instanceof(Uint8Array).optional(), at: z.date().optional() });
  for (const keyedBy of [undefined, "key"]) {
    for (const mistake of mistakes) {
      const it = hosted({ items: z.array(rich).default([]) }, keyedBy && { keyedBy });
      const extra = String(mistake).includes("bytes")
        ? () => ({ bytes: new Uint8Array(1) })
        : () => ({ at: new Date(0) });
      const make = (id) => ({ ...itemOf(id), ...extra() });
      it.update(() => ({ items: listOf(99, make) }));
      assertLess(it.update(push(make(99))), 200);
      const error = it.step((durable, ctx) => {
        const given = [...durable.items, make(100)];
        ctx.update({ items: given });
        mistake(durable, given);
      });
      assertMatch(error, /in place|read only|after ctx.update/, String(mistake));
      assertEquals(it.read(), { items: listOf(100, make) });
    }
  }
});

Deno.test("an edit leaves the array alone that the handler has read before", () => {
  const it = hosted({ items });
  it.update(() => ({ items: listOf(100) }));
  it.update(push(itemOf(100)));
  it.agent.restart();
  const lists = [];
  it.step((durable, ctx) => {
    for (const id of [101, 102]) {
      lists.push(durable.items);
      ctx.update(push(itemOf(id))(durable));
    }
  });
  assertEquals(lists, [listOf(101), listOf(102)]);
});

Deno.test("an edit follows only a record of the defaults in its field", () => {
  const withFlag = (isNew) => ({ items: z.array(item.extend({ isNew })).default([]) });
  const it = hosted({ items }, { keyedBy: "key" });
  it.update(() => ({ items: listOf(100) }));
  it.update(push(itemOf(100)));
  it.deploy(withFlag(z.boolean().default(true)));
  it.update(push(itemOf(101)));
  assertLess(it.update(push(itemOf(102))), 170);
  it.deploy(withFlag(z.boolean().default(false)));
  assertEquals(it.read(), { items: listOf(103, (id) => ({ ...itemOf(id), isNew: true })) });
});

Deno.test("a replay converts a state once for any number of older edits", () => {
  const it = hosted({ items });
  it.update(() => ({ items: listOf(100) }));
  for (let id = 100; id < 150; id++) it.update(push(itemOf(id)));
  let calls = 0;
  const upgrade = ({ items }) => (calls++, { list: items.toReversed() });
  it.deploy({ list: items }, { version: 2, upgrade });
  assertLess(calls, 5);
  assertEquals(it.read(), { list: listOf(150).toReversed() });
});

Deno.test("an edit never depends on the result of upgrade", () => {
  const it = hosted({ items });
  it.update(() => ({ items: listOf(200) }));
  const { records: first } = structuredClone(it.agent.image);
  it.deploy({ items }, { version: 2, upgrade: ({ items }) => ({ items: items.slice(0, 100) }) });
  // A replica whose disk has the converted state leads, and another one still has the old state.
  it.agent.compact();
  it.agent.restart();
  it.update(push(itemOf(100)));
  assertLess(it.update(push(itemOf(101))), 170);
  const later = { ...it.agent.definition };
  it.deploy({ items }, { version: 3, upgrade: { 3: (old) => old } });
  const records = [...first, ...it.records()].filter((text) => text.includes("ovid.update"));
  for (const definition of [later, it.agent.definition]) {
    assertEquals(finish(replay(definition, { records }, {})).items, listOf(102));
  }
});

Deno.test("an edit never depends on a value that an upgrade may convert once it is added to the same version", () => {
  const it = hosted({ items });
  it.update(() => ({ items: listOf(200) }));
  it.deploy({ items }, { version: 2 });
  it.update(({ items }) => ({ items: items.slice(1) }));
  assertLess(it.update(push(itemOf(200))), 170);
  it.deploy({ items }, { version: 2, upgrade: ({ items }) => ({ items: items.toReversed() }) });
  assertEquals(it.read().items, listOf(201).slice(1));
});
