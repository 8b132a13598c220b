// The journal of an agent on several boxes reads old data as the journal of a single box does.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { copyData, type Data, decodeData, encodeData, type Json } from "../../../core/data/data.ts";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import { journalOf } from "./journal.ts";
import { journalResult } from "../protocol.ts";

const till = {
  type: "till",
  protocol: {},
  on: {},
  record: z.object({ amount: z.number() }),
  durable: (): object => ({ total: 0 }),
  apply: (durable: object, { amount }: { amount: number }) => {
    Object.assign(durable, { total: Reflect.get(durable, "total") + amount });
  },
};

/** Executes operations on a state that other code may have left. */
function run(definition: AgentDefinition, state: Data, ...operations: Json[]): unknown {
  const machine = journalOf(definition);
  for (const operation of operations) machine.apply(state, operation);
  const { snapshot } = journalResult.parse(machine.apply(state, { kind: "read" }));
  return snapshot && { ...snapshot, durable: decodeData(snapshot.durable.join("")) };
}

const take = { kind: "take", attrs: {} };
const append = (record: Json) => ({ kind: "append", term: 1, records: [JSON.stringify(record)] });

Deno.test("a journal on several boxes upgrades its state before it applies further records", () => {
  const old = defineAgent(till);
  const state = journalOf(old).initial();
  assertEquals(run(old, state, take, append({ amount: 5 })), {
    version: 1,
    durable: { total: 5 },
  });
  const record = z.object({ amount: z.number(), times: z.number().default(1) });
  const cents = defineAgent({
    ...till,
    ...{ version: 2, record, durable: () => ({ cents: 0 }) },
    upgrade: (durable) => ({ cents: 100 * Number(Reflect.get(Object(durable), "total")) }),
    apply: (durable: { cents: number }, { amount, times }: z.infer<typeof record>) => {
      durable.cents += 100 * amount * times;
    },
  });
  assertEquals(run(cents, state, append({ amount: 2 })), { version: 2, durable: { cents: 700 } });
  assertEquals(run(cents, state, append({ amount: 1 })), { version: 2, durable: { cents: 800 } });
  // Old code leaves the state alone, and keeps the record for the new code.
  assertEquals(run(old, state, append({ amount: 1 })), { version: 2, durable: { cents: 800 } });
  assertEquals(run(cents, state), { version: 2, durable: { cents: 900 } });
});

Deno.test("a journal on several boxes refuses records that new code would misread", () => {
  const state = journalOf(defineAgent(till)).initial();
  const renamed = defineAgent({ ...till, record: z.object({ cents: z.number() }), apply() {} });
  assertThrows(() => run(renamed, state, take, append({ amount: 5 })), TypeError, "record.cents");
});

Deno.test("a journal on several boxes takes records of the latest executor alone", () => {
  const definition = defineAgent(till);
  const state = journalOf(definition).initial();
  assertEquals(run(definition, state, take), undefined);
  const { apply, isRead } = journalOf(definition);
  run(definition, state, append({ amount: 5 }), take, append({ amount: 7 }));
  assertEquals(run(definition, state), { version: 1, durable: { total: 5 } });
  assertEquals(apply(state, { kind: "confirm" }), { term: 2 });
  assertEquals(
    [{ kind: "confirm" }, { kind: "read" }, take, append(1)].map((each) => isRead(each)),
    [
      ...[true, true],
      ...[false, false],
    ],
  );
});

Deno.test("a journal on several boxes offers its state only to the executor of its term", () => {
  const { apply, initial } = journalOf(defineAgent(till));
  const state = initial();
  const versionIn = (term: number) =>
    journalResult.parse(apply(state, { kind: "copy", term, slice: 0 })).version;
  apply(state, take);
  assertEquals(versionIn(1), undefined);
  apply(state, append({ amount: 5 }));
  assertEquals([0, 1, 2].map(versionIn), [undefined, 1, undefined]);
});

Deno.test("a journal on several boxes takes old data in parts, and only while it has none", () => {
  const definition = defineAgent(till);
  const state = journalOf(definition).initial();
  const text = encodeData({ total: 5 });
  const adopt = (offset: number, end = text.length) => (
    {
      kind: "adopt",
      term: 1,
      version: 1,
      offset,
      length: text.length,
      text: text.slice(offset, end),
    }
  );
  assertEquals(run(definition, state, take, adopt(0, 3), adopt(2), adopt(4)), undefined);
  // Another executor begins anew.
  const adopted = { version: 1, durable: { total: 5 } };
  assertEquals(run(definition, state, adopt(0, 2), adopt(2)), adopted);
  assertEquals(run(definition, state, append({ amount: 1 }), adopt(0)), {
    version: 1,
    durable: { total: 6 },
  });
  const later = journalOf(definition).initial();
  assertEquals(run(definition, later, take, take, adopt(0)), undefined);
  const { apply } = journalOf(definition);
  const wasAdopted = (state: Data) => journalResult.parse(apply(state, { kind: "read" })).adopted;
  apply(later, { kind: "append", term: 2, records: ['{"amount":1}'] });
  assertEquals([wasAdopted(state), wasAdopted(later)], [true, false]);
});

Deno.test("a journal does not guess the initial state when its code refuses the logged attrs", () => {
  const attrs = z.strictObject({ float: z.number(), shop: z.string() });
  const durable = ({ float }: { float: number }) => ({ total: float });
  const code = defineAgent({ ...till, attrs, durable });
  const totalWith = (logged: Json, ...floats: number[]) => {
    const present = floats.map((float, index) => ({ float, shop: `shop ${index}` }));
    const machine = journalOf(code, undefined, present);
    const state = machine.initial();
    machine.apply(state, { kind: "take", attrs: { float: logged } });
    machine.apply(state, append({ amount: 1 }));
    return Object(state).durable.total;
  };
  assertEquals(totalWith(100, 0, 200), 101);
  assertEquals(totalWith("much", 100, 100), 101);
  assertThrows(() => totalWith("much", 100, 200), Error, "Accept the old attrs too");
});

Deno.test("a journal on several boxes begins each entity with the attrs of the term", () => {
  const tills = defineAgent({
    ...till,
    keyedBy: "key",
    attrs: z.object({ float: z.number() }),
    durable: ({ float }) => ({ total: float }),
  });
  const operations = [{ ...take, attrs: { float: 10 } }, append(["a", { amount: 5 }])];
  assertEquals(run(tills, journalOf(tills).initial(), ...operations), {
    version: 1,
    durable: new Map([["a", { total: 15 }]]),
  });
});

Deno.test("a journal applies the records that have waited for new code with the attrs of their terms", () => {
  const parts = {
    ...till,
    keyedBy: "key",
    attrs: z.object({ float: z.number() }),
    durable: ({ float }) => ({ total: float }),
  };
  const old = journalOf(defineAgent({ ...parts }));
  const state = old.initial();
  for (const [index, key] of ["a", "b", "c"].entries()) {
    old.apply(state, { ...take, attrs: { float: 10 * index }, version: 2 });
    old.apply(state, { ...append([key, { amount: 1 }]), term: index + 1, version: 2 });
  }
  old.apply(state, { ...take, attrs: { float: 99 }, version: 2 });
  assertEquals(run(defineAgent({ ...parts, version: 2 }), copyData(state)), {
    version: 2,
    durable: new Map([["a", { total: 1 }], ["b", { total: 11 }], ["c", { total: 21 }]]),
  });
});

Deno.test("a journal gives apply() the attrs of the term, as the executor does", () => {
  const charging = defineAgent({
    ...till,
    attrs: z.object({ fee: z.number() }),
    apply: (durable, { amount }, { fee }) => till.apply(durable, { amount: amount - fee }),
  });
  const operations = [1, 2].flatMap((term) => [
    { ...take, attrs: { fee: term } },
    { ...append({ amount: 10 }), term },
  ]);
  assertEquals(run(charging, journalOf(charging).initial(), ...operations), {
    version: 1,
    durable: { total: 17 },
  });
});
