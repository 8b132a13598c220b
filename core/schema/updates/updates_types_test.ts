// The types of a schema in `durable`, and of `ctx.update`.

import { assertEquals, assertThrows } from "@std/assert";
import { type } from "arktype";
import { type ContextOf, defineAgent, rig, type StateOf } from "ovid";
import * as v from "valibot";
import { z } from "zod";

const order = defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    place: z.object({ order: z.string(), customer: z.string() }),
    state: z.object({ status: z.string() }),
  },
  requests: { place: "state" },
  // A schema, in place of record, durable() and apply. Its defaults are the initial state.
  durable: z.object({ status: z.string().default("new"), customer: z.string().default("") }),
  index: ({ status, customer }) => ({ status, customer }),
  on: {
    place({ durable }, { customer }, ctx) {
      ctx.update({ status: "placed", customer });
      ctx.answer({ type: "state", status: durable.status });
    },
  },
});

Deno.test("an order needs no record and no apply", () => {
  const orders = rig(order, { peers: ["ann"] });
  const { answer } = orders.request("ann", { type: "place", order: "a1", customer: "ann" });
  assertEquals(answer?.status, "placed");
  orders.restart();
  const index = { status: "placed", customer: "ann" };
  assertEquals(orders.list({ where: { customer: "ann" } }).entities, [{ key: "a1", index }]);
});

const base = { type: "typed", protocol: { go: z.object({}) } } as const;

Deno.test("ctx.update() takes some fields of the state, also by ContextOf", () => {
  const durable = z.object({ tags: z.array(z.string()).default([]), note: z.string().optional() });
  const parts = { ...base, durable } as const;
  function tag(state: StateOf<typeof parts>, ctx: ContextOf<typeof parts>): void {
    ctx.update({ tags: state.durable.tags });
    // @ts-expect-error: There is no such field.
    assertThrows(() => ctx.update({ tag: "a" }));
    // @ts-expect-error: It has no record.
    assertThrows(() => ctx.append({ note: "a" }), TypeError, "Use ctx.update");
  }
  const agents = [
    defineAgent({
      ...parts,
      upgrade: () => ({ note: "" }),
      on: { go: (state, _, ctx) => tag(state, ctx) },
    }),
    defineAgent({
      ...base,
      durable: v.object({ n: v.optional(v.number(), 0) }),
      record: z.int(),
      apply: (durable, more) => void (durable.n += more),
      on: {
        go({ durable }, _, ctx) {
          ctx.update({ n: durable.n + 1 });
          ctx.append(2);
          assertEquals(durable.n, 3);
          // @ts-expect-error: It is a number.
          assertThrows(() => ctx.update({ n: "1" }));
        },
      },
    }),
    defineAgent({
      ...base,
      durable: type({ n: "number = 0" }),
      record: z.int(),
      apply: (durable, more) => void (durable.n += more),
      on: {
        go({ durable }, _, ctx) {
          ctx.update({ n: durable.n + 1 });
          ctx.append(2);
          assertEquals(durable.n, 3);
          // @ts-expect-error: It is a number.
          assertThrows(() => ctx.update({ n: "1" }));
        },
      },
    }),
    defineAgent({
      ...base,
      durable: () => ({ n: 0 }),
      record: z.int(),
      apply() {},
      on: {
        go(_state, _, ctx) {
          // @ts-expect-error: It has no schema.
          assertThrows(() => ctx.update({ n: 1 }), TypeError, "durable is not a schema");
        },
      },
    }),
  ];
  for (const agent of agents) rig(agent, { peers: ["ann"] }).deliver("ann", { type: "go" });
});

Deno.test("undefined in ctx.update() does not compile, and ctx.clear() takes the fields", () => {
  const line = z.object({ state: z.enum(["open", "done"]), note: z.string().optional() });
  const durable = z.object({
    title: z.string().optional(),
    owner: z.string().nullable().default(null),
    lines: z.array(line).default([]),
    byId: z.map(z.string(), line).default(new Map()),
    any: z.unknown().optional(),
  });
  const protocol = { go: z.object({ title: z.string().optional() }) };
  const agent = defineAgent({
    type: "typed",
    protocol,
    durable,
    on: {
      go({ durable }, { title }, ctx) {
        ctx.update({});
        ctx.update({ ...durable, owner: null, any: 1 as unknown });
        ctx.update({ ...title !== undefined && { title } });
        ctx.update(title === undefined ? { owner: "ann" } : { title });
        ctx.update({ lines: [{ state: "open", note: undefined }], byId: new Map() });
        ctx.update({ lines: durable.lines.map((each) => ({ ...each, state: "done" })) });
        ctx.update({ byId: new Map([...durable.byId, ["a", { state: "open" }]]) });
        ctx.clear("title", "owner");
        // @ts-expect-error: It may be undefined.
        assertThrows(() => ctx.update({ title }), TypeError, 'ctx.clear("title")');
        // @ts-expect-error: A spread does not hide that.
        assertThrows(() => ctx.update({ ...durable, title: undefined }));
        // @ts-expect-error: A line has no such field.
        assertThrows(() => ctx.update({ lines: [{ state: "open", nte: "" }] }));
        // @ts-expect-error: There is no such field.
        assertThrows(() => ctx.clear("titel"), TypeError, 'durable has no field "titel"');
        // @ts-expect-error: It needs a name.
        assertThrows(() => ctx.clear(), TypeError, "without its name");
      },
    },
  });
  rig(agent, { peers: ["ann"] }).deliver("ann", { type: "go" });
});
