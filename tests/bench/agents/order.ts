// The entity whose reads, updates and lists are measured.

import { defineAgent } from "ovid";
import { z } from "zod";

const order = z.string();
const text = z.string();
const line = z.object({ sku: text, title: text, units: z.int(), cents: z.int() });
const lines = z.array(line).max(100);

export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    create: z.object({ order, customer: text, address: text, lines }),
    change: z.object({ order, status: text, note: text }),
    get: z.object({ order }),
    done: z.object({ revision: z.int() }),
    found: z.object({
      order,
      customer: text,
      status: text,
      note: text,
      revision: z.int(),
      address: text,
      lines,
    }),
  },
  requests: { create: "done", change: "done" },
  queries: { get: "found" },
  durable: z.object({
    customer: text.default(""),
    status: text.default(""),
    note: text.default(""),
    revision: z.int().default(0),
    address: text.default(""),
    lines: lines.default([]),
  }),
  index: ({ customer, status }) => ({ customer, status }),
  on: {
    create({ durable }, { customer, address, lines }, ctx) {
      if (durable.revision === 0) {
        ctx.update({ customer, address, lines, status: "placed", revision: 1 });
      }
      ctx.answer({ type: "done", revision: durable.revision });
    },
    change({ durable }, { status, note }, ctx) {
      ctx.update({ status, note, revision: durable.revision + 1 });
      ctx.answer({ type: "done", revision: durable.revision });
    },
    get: ({ durable }, { order }, ctx) => ctx.answer({ type: "found", order, ...durable }),
  },
});
