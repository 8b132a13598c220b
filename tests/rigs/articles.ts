// An agent whose index has an array, sortable fields and a unique one, for tests of lists and of their types.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";

export const article = defineAgent({
  type: "article",
  keyedBy: "slug",
  unknownFields: "drop",
  protocol: {
    put: z.object({ slug: z.string(), author: z.string(), tags: z.array(z.string()), at: z.int() }),
    get: z.object({ slug: z.string(), viewer: z.string() }),
    shown: z.object({ isOwn: z.boolean() }),
    done: z.object({}),
  },
  requests: { put: "done" },
  queries: { get: "shown" },
  durable: z.object({
    author: z.string().default(""),
    tags: z.array(z.string()).default([]),
    at: z.int().default(0),
    title: z.string().optional(),
  }),
  index: ({ author, tags, at, title }) => ({ author, tags, at, title }),
  sortable: ["at", "title"],
  unique: ["title"],
  search: ({ author, tags }) => [author, ...tags],
  on: {
    put(_state, { author, tags, at }, ctx) {
      ctx.update({ author, tags, at });
      ctx.answer({ type: "done" });
    },
    get({ durable }, { viewer }, ctx) {
      if (durable.tags.includes("draft")) throw new Error("It is a draft");
      ctx.answer({ type: "shown", isOwn: viewer === durable.author });
    },
  },
});

export const articles = [
  { slug: "a", author: "ann", tags: ["deno", "web"], at: 10 },
  { slug: "b", author: "bob", tags: ["deno"], at: 9 },
  { slug: "c", author: "cat", tags: ["deno", "draft"], at: -1 },
  { slug: "d", author: "ann", tags: [], at: 10 },
];
