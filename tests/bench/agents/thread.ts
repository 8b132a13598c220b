// A long list of comments, for `bench entities`. A new comment displaces the oldest, so the length stays.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const comment = z.object({ number: z.int(), author: z.string(), text: z.string() });
const comments = z.array(comment);

export default defineAgent({
  type: "thread",
  keyedBy: "key",
  protocol: {
    create: z.object({ key, comments }),
    addByUpdate: z.object({ key, comment }),
    addByRecord: z.object({ key, comment }),
    like: z.object({ key }),
    get: z.object({ key }),
    counted: z.object({ length: z.int() }),
    found: z.object({ comments }),
  },
  requests: { create: "counted", addByUpdate: "counted", addByRecord: "counted", like: "counted" },
  queries: { get: "found" },
  durable: z.object({ comments: comments.default([]), likes: z.int().default(0) }),
  record: comment,
  apply(durable, comment) {
    durable.comments.shift();
    durable.comments.push(comment);
  },
  on: {
    create({ durable }, { comments }, ctx) {
      ctx.update({ comments });
      ctx.answer({ type: "counted", length: durable.comments.length });
    },
    addByUpdate({ durable }, { comment }, ctx) {
      ctx.update({ comments: [...durable.comments.slice(1), comment] });
      ctx.answer({ type: "counted", length: durable.comments.length });
    },
    addByRecord({ durable }, { comment }, ctx) {
      ctx.append(comment);
      ctx.answer({ type: "counted", length: durable.comments.length });
    },
    like({ durable }, _, ctx) {
      ctx.update({ likes: durable.likes + 1 });
      ctx.answer({ type: "counted", length: durable.comments.length });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "found", comments: durable.comments }),
  },
});
