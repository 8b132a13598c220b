// One entity for each comment, so that an article can have any number of them.

import { defineAgent } from "ovid";
import { z } from "zod";

export const draft = z.object({
  article: z.string().max(100),
  author: z.string().max(100),
  body: z.string().min(1).max(10_000),
});
const key = z.object({ comment: z.int() });
const state = z.object({ note: draft.extend({ id: z.int(), createdAt: z.number() }).optional() });

export default defineAgent({
  type: "comment",
  keyedBy: "comment",
  protocol: { add: key.extend({ draft }), remove: key, get: key, state },
  requests: { add: "state", remove: "state" },
  queries: { get: "state" },
  durable: state,
  index: ({ note }) => ({ article: note?.article, createdAt: note?.createdAt }),
  sortable: ["createdAt"],
  on: {
    add({ durable }, { comment, draft }, ctx) {
      if (durable.note) return {}; // Another comment has this number.
      ctx.update({ note: { ...draft, id: comment, createdAt: ctx.wallNow } });
      return durable;
    },
    remove(_, __, ctx) {
      ctx.delete();
      return {};
    },
    get: ({ durable }) => durable,
  },
});
