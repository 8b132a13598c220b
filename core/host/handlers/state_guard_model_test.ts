// Holds each `Protection` to its guarantee, with drawn states and steps.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { type Act, defineSloppily, hosted, updated } from "../../../tests/rigs/acting_agent.ts";
import { pick, type Random, randomInteger, seededRandom } from "../../random.ts";

function drawValue(random: Random, depth: number, mayBeLarge: boolean): unknown {
  const isLarge = mayBeLarge && random() < 0.4;
  const length = isLarge ? pick(random, [40, 300]) : randomInteger(random, 0, 2);
  const parts = () =>
    Array.from({ length }, () => drawValue(random, depth - 1, mayBeLarge && !isLarge));
  const named = () => parts().map((part, at) => [`k${at}`, part] as const);
  const leaves = [
    () => 1,
    () => "x",
    () => NaN,
    () => null,
    () => new Date(7),
    () => Uint8Array.of(1),
  ];
  const collections = [
    parts,
    () => Object.fromEntries(named()),
    () => new Map(named()),
    () => new Set(parts()),
  ];
  return pick(random, depth > 0 && random() < 0.8 ? collections : leaves)();
}

/** Draws a change of some object in a value. It changes each equal value alike. */
function drawChange(random: Random, value: object): (value) => unknown {
  const partsOf = (each) =>
    each instanceof Map || each instanceof Set ? [...each.values()] : Object.values(each);
  const inner = [...partsOf(value).entries()].filter(([, part]) => part instanceof Object);
  if (inner.length > 0 && random() < 0.75) {
    const [at, part] = pick(random, inner);
    const change = drawChange(random, part);
    return (each) => change(partsOf(each)[at]);
  }
  const first = (each) => each.keys().next().value;
  const hasParts = partsOf(value).length > 0;
  const changes = value instanceof Date
    ? [(date) => date.setTime(8), (date) => date.setUTCFullYear(2000)]
    : value instanceof Uint8Array
    ? [(bytes) => bytes[0]++, (bytes) => bytes.fill(9)]
    : value instanceof Map
    ? [(map) => map.set("new", 2), (map) => map.set(first(map), 2), (map) => map.named = 2]
    : value instanceof Set
    ? [
      (set) => set.add(2),
      ...hasParts ? [(set) => set.delete(first(set)), (set) => set.clear()] : [],
    ]
    : Array.isArray(value)
    ? [(list) => list.push(2), (list) => list[0] = 2, ...hasParts ? [(list) => list.pop()] : []]
    : [
      (object) => object.added = 2,
      (object) => Object.assign(object, { [Object.keys(object)[0]]: 2 }),
      ...hasParts ? [(object) => delete object[Object.keys(object)[0]]] : [],
    ];
  return pick(random, changes);
}

const applying = {
  durable: () => ({}),
  record: z.tuple([z.string(), z.int(), z.boolean()]),
  apply: (durable, [name, seed, mayBeLarge]) => void (durable[name] = valueOf(seed, mayBeLarge)),
};

/** An agent for each `Protection`, and one that has both `ctx.update` and `apply`. */
const styles = {
  "ctx.update": { parts: updated },
  "sloppy code": { parts: updated, define: defineSloppily },
  apply: { parts: applying },
  "apply and init": { parts: { ...applying, init: () => ({}) } },
  "apply and ctx.update": { parts: { ...applying, ...updated } },
};

const valueOf = (seed: number, mayBeLarge: boolean) =>
  drawValue(seededRandom(BigInt(seed)), 3, mayBeLarge);

/** Draws a way to store a drawn value in a field, and the fields that it changes. */
function drawStore(random: Random, parts: object, mayBeLarge: boolean): [Act, object] {
  const [name, seed] = [pick(random, ["a", "b"]), randomInteger(random, 1, 1e6)];
  const fields = () => ({ [name]: valueOf(seed, mayBeLarge) });
  const stores: Act[] = [];
  if ("apply" in parts) stores.push((_, ctx) => ctx.append([name, seed, mayBeLarge]));
  if (parts.durable === updated.durable) stores.push((_, ctx) => ctx.update(fields()));
  return [pick(random, stores), fields()];
}

/** Changes a copy of the state, and writes to the state what it has already. */
const changeNothing = (change: (value) => unknown): Act => (durable) => {
  change(structuredClone(durable));
  Object.assign(durable, { ...durable });
};

for (const [style, { parts, define }] of Object.entries(styles)) {
  for (const keys of [{}, { keyedBy: "key" }]) {
    Deno.test(`drawn changes in place fail, legal steps pass, and the state stays that of a model: ${style}${keys.keyedBy ? ", keyed" : ""}`, () => {
      for (let seed = 1n; seed <= 6n; seed++) {
        const random = seededRandom(seed);
        const { agent, step, read } = hosted({ ...parts, ...keys }, define);
        const model = {};
        for (let round = 0; round < 10; round++) {
          // A state is small at first, and may become large in any later step.
          const [store, fields] = drawStore(random, parts, round >= 4);
          const kind = pick(random, ["go", "get", "alarm", "result"]);
          const after = { ...model, ...fields };
          const order = kind === "get" ? "alone" : pick(random, ["alone", "before", "after"]);
          const change = drawChange(random, order === "after" ? after : model);
          const act = (each: Act): Act => (durable, ctx) => {
            if (order === "after") store(durable, ctx);
            each(durable, ctx);
            if (order !== "after" && kind !== "get") store(durable, ctx);
          };
          const where = `seed ${seed}, round ${round}`;
          const error = step(order === "alone" ? change : act(change), kind);
          assertMatch(error, /in place|read only|not extensible|Cannot delete/, where);
          assertEquals(read(), model, where);
          assertEquals([step(act(changeNothing(change))), step(store)], ["", ""], where);
          assertEquals(read(), Object.assign(model, after), where);
          // The failed alarm or result runs again, and now changes nothing.
          agent.advance(60_000);
        }
        agent.restart();
        assertEquals(read(), model);
      }
    });
  }
}
