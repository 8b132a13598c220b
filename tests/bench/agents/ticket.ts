// A help desk's ticket, whose counts, sums, searches and size on disk are measured.

import { defineAgent } from "ovid";
import { z } from "zod";

const text = z.string().default("");
const number = z.int().default(0);
const ticket = z.object({
  tenant: text,
  status: text,
  priority: number,
  requester: text,
  assignee: z.string().nullable().default(null),
  createdAt: number,
  updatedAt: number,
  replyMs: z.int().nullable().default(null),
  subject: text,
  body: text,
});

export default defineAgent({
  type: "ticket",
  keyedBy: "key",
  protocol: { create: z.object({ key: z.string(), ticket }), done: z.object({}) },
  requests: { create: "done" },
  durable: ticket,
  index: ({ tenant, status, priority, requester, assignee, createdAt, updatedAt, replyMs }) => (
    { tenant, status, priority, requester, assignee, createdAt, updatedAt, replyMs }
  ),
  sortable: ["priority", "updatedAt"],
  search: ({ subject, body }) => [subject, body],
  on: {
    create(_, { ticket }, ctx) {
      ctx.update(ticket);
      ctx.answer({ type: "done" });
    },
  },
});
