// An order with a sortable time, for several benchmarks.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const text = z.string().default("");
const line = z.object({ sku: z.string(), title: z.string(), units: z.int(), cents: z.int() });
const order = z.object({
  customer: text,
  status: text,
  at: z.int().default(0),
  address: text,
  lines: z.array(line).max(100).default([]),
});

export default defineAgent({
  type: "dated_order",
  keyedBy: "key",
  protocol: {
    create: z.object({ key, order }),
    move: z.object({ key, address: z.string() }),
    remove: z.object({ key }),
    get: z.object({ key }),
    done: z.object({}),
    found: order,
  },
  requests: { create: "done", move: "done", remove: "done" },
  queries: { get: "found" },
  durable: order,
  index: ({ customer, status, at }) => ({ customer, status, at }),
  sortable: ["at"],
  on: {
    create(_, { order }, ctx) {
      ctx.update(order);
      ctx.answer({ type: "done" });
    },
    move(_, { address }, ctx) {
      ctx.update({ address });
      ctx.answer({ type: "done" });
    },
    remove(_state, _message, ctx) {
      ctx.delete();
      ctx.answer({ type: "done" });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "found", ...durable }),
  },
});
