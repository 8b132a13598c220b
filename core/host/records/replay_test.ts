// What new code makes of data that older code wrote: the same, or a refusal. Never a state with holes.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { finish } from "../../data/capture.ts";
import { encodeData } from "../../data/data.ts";
import { defineAgent } from "../../definitions/define.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { replay } from "./replay.ts";
import { findNaN } from "./stored_state.ts";

interface Till {
  total: number;
  last?: string | undefined;
}

const till = {
  type: "till",
  record: z.object({ amount: z.number() }),
  durable: (): object => ({ total: 0 }),
  apply: (durable: object, { amount }: { amount: number }) => {
    (durable as Till).total += amount;
  },
  on: {},
  protocol: {},
};

function read(changes: object, image: DurableImage): unknown {
  const definition = defineAgent({ ...till, ...changes });
  return finish(replay(definition, image, {}));
}

const records = ['{"amount":5}'];
const snapshotOf = (durable: unknown, version = 1) => ({
  snapshot: { version, durable: [encodeData(durable)] },
  records: [],
});

Deno.test("replay() gives fields that a record lacks the defaults of its schema", () => {
  const record = z.object({ amount: z.number(), times: z.number().default(2) });
  const apply = (durable: Till, { amount, times }: z.infer<typeof record>) => {
    durable.total += amount * times;
  };
  assertEquals(read({ record, apply }, { records }), { total: 10 });
});

Deno.test("replay() accepts records that make NaN, and findNaN() names the field", () => {
  const record = z.object({ cents: z.number().optional() });
  const sum = (durable: Till, { cents }: { cents: number }) => void (durable.total += cents);
  assertEquals(read({ record, apply: sum }, { records }), { total: NaN });
  const durable = () => ({ least: Infinity, totals: new Map([["a", { sum: 0 }]]) });
  const within = ({ totals }: ReturnType<typeof durable>, { cents }: { cents: number }) => {
    totals.set("a", { sum: cents * 2 });
  };
  assertEquals(finish(findNaN(read({ record, durable, apply: within }, { records }))), '"totals"');
});

Deno.test("replay() refuses a snapshot without a field that the code now expects", () => {
  const sum = { durable: () => ({ sum: 0 }) };
  const fault = 'the state has no "sum"';
  assertThrows(() => read(sum, snapshotOf({ total: 5 })), Error, fault);
  assertThrows(
    () => read({ ...sum, version: 2, upgrade: (old: object) => old }, snapshotOf({ total: 5 })),
    Error,
    `${fault} after upgrade() from version 1`,
  );
  const listed = { durable: () => ({ total: [] }) };
  const image = snapshotOf({ total: new Map() });
  assertThrows(() => read(listed, image), Error, '"total" as a Map, expected an array');
});

Deno.test("replay() refuses what upgrade() has made NaN of", () => {
  const upgrade = (old: object) => ({ total: Number(Reflect.get(old, "totl")) });
  assertThrows(() => read({ version: 2, upgrade }, snapshotOf({ total: 5 })), Error, "NaN");
  const careful = { version: 2, upgrade: (old: object) => old };
  assertEquals(read(careful, snapshotOf({ total: NaN })), { total: NaN }, "the old state had it");
});

Deno.test("replay() refuses a field that upgrade() has left undefined", () => {
  const upgrade = (old: object) => ({ total: Reflect.get(old, "totl") });
  const fault = 'the state has "total" undefined after upgrade() from version 1';
  assertThrows(() => read({ version: 2, upgrade }, snapshotOf({ total: 5 })), Error, fault);
  const durable = () => ({ total: 0, last: undefined });
  const careful = (old: object) => ({ ...old, last: undefined });
  const state = { total: 5, last: undefined };
  assertEquals(read({ version: 2, durable, upgrade: careful }, snapshotOf({ total: 5 })), state);
});

Deno.test("replay() accepts a field that was emptied, and one that came later", () => {
  const durable = (): Till => ({ total: 0, last: "none" });
  const state = { total: 5, last: undefined, extra: [1] };
  assertEquals(read({ durable }, snapshotOf(state)), state);
});

Deno.test("findNaN() searches a cycle, and a large object in many places, once", () => {
  const large = Array.from({ length: 10_000 }, () => ({}));
  const ring: { next?: object } = {};
  ring.next = { next: ring };
  const pauses = [...findNaN({ ring, places: new Array(1000).fill(large) })];
  assertEquals(pauses.length, 2);
  assertEquals(finish(findNaN({ ring, large, last: [new Set([NaN])] })), '"last"');
});
