// A channel of a chat, which owns its messages and its members, for `bench chat` and the cost meter.

import { defineAgent } from "ovid";
import { z } from "zod";

const channel = z.string();
const message = z.object({
  author: z.string(),
  text: z.string(),
  at: z.number(),
  mentions: z.array(z.string()),
});
const messages = z.array(z.object({ id: z.int(), row: message }));

export default defineAgent({
  type: "channel",
  keyedBy: "channel",
  protocol: {
    join: z.object({ channel, users: z.array(z.string()) }),
    load: z.object({ channel, messages }),
    post: z.object({ channel, message, raisesCounters: z.boolean() }),
    posted: z.object({ number: z.int() }),
    rename: z.object({ channel, topic: z.string() }),
    remove: z.object({ channel }),
    history: z.object({ channel, before: z.int() }),
    page: z.object({ messages }),
    totals: z.object({ channel }),
    counted: z.object({ messages: z.int(), unread: z.int() }),
  },
  requests: { join: null, load: null, post: "posted", rename: null, remove: null },
  queries: { history: "page", totals: "counted" },
  durable: z.object({ topic: z.string().default("") }),
  rows: {
    messages: {
      schema: message,
      index: ({ author, at, mentions }) => ({ author, at, mentions }),
      sortable: ["at"],
      search: ({ text }) => text,
    },
    members: { schema: z.object({ read: z.int().default(0), unread: z.int().default(0) }) },
  },
  on: {
    join(_, { users }, { rows }) {
      for (const user of users) rows.members.put(user, {});
    },
    load(_, { messages }, { rows }) {
      for (const { id, row } of messages) rows.messages.put(id, row);
    },
    post(_, { message, raisesCounters }, { rows }) {
      if (rows.members.get(message.author) === undefined) return { number: 0 };
      for (const { id, row } of raisesCounters ? rows.members.list({ limit: 500 }) : []) {
        rows.members.put(id, { ...row, unread: row.unread + 1 });
      }
      return { number: rows.messages.add(message) };
    },
    rename: (_, { topic }, ctx) => ctx.update({ topic }),
    remove: (_state, _message, ctx) => ctx.delete(),
    history(_, { before }, { rows }) {
      const newest = rows.messages.list({ lt: before, order: "desc", limit: 50 });
      return { messages: newest.map(({ id, row }) => ({ id: Number(id), row })) };
    },
    totals: (_state, _message, { rows }) => ({
      messages: rows.messages.count(),
      unread: rows.members.list({ limit: 500 }).reduce<number>(
        (sum, { row }) => sum + row.unread,
        0,
      ),
    }),
  },
});
