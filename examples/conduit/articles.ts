// One entity for each article. It only counts its favorites, so a popular article is as small as any other.

import { defineAgent } from "ovid";
import { z } from "zod";

export const text = z.object({
  title: z.string().min(1).max(200),
  description: z.string().min(1).max(1000),
  body: z.string().min(1).max(100_000),
  tagList: z.array(z.string().min(1).max(50)).max(50),
});
const draft = text.extend({ slug: z.string().max(300), author: z.string().max(100) });
const post = draft.extend({ id: z.string(), createdAt: z.number(), updatedAt: z.number() });
const key = z.object({ article: z.string() });
const state = z.object({ post: post.optional(), favoritesCount: z.int().default(0) });

export default defineAgent({
  type: "article",
  keyedBy: "article",
  protocol: {
    publish: key.extend({ draft }),
    edit: key.extend({ changes: draft.omit({ author: true }).partial() }),
    remove: key,
    addFavorites: key.extend({ by: z.int() }),
    get: key,
    state,
    getPreview: key,
    preview: state.extend({ post: post.omit({ body: true }).optional() }),
  },
  requests: { publish: null, edit: null, remove: null, addFavorites: null },
  queries: { get: "state", getPreview: "preview" },
  fromClients: ["publish", "edit", "remove", "get", "getPreview"],
  durable: state,
  index: ({ post }) => ({
    id: post?.id,
    slug: post?.slug,
    author: post?.author,
    tags: post?.tagList,
    createdAt: post?.createdAt,
  }),
  sortable: ["createdAt"],
  unique: ["slug"],
  on: {
    publish({ durable }, { draft }, ctx) {
      const post = { ...draft, id: ctx.key, createdAt: ctx.wallNow, updatedAt: ctx.wallNow };
      if (!durable.post) ctx.update({ post });
    },
    edit({ durable: { post } }, { changes }, ctx) {
      if (post) ctx.update({ post: Object.assign({}, post, changes, { updatedAt: ctx.wallNow }) });
    },
    remove: (_, __, ctx) => ctx.delete(),
    addFavorites({ durable }, { by }, ctx) {
      if (durable.post) ctx.update({ favoritesCount: durable.favoritesCount + by });
    },
    get: ({ durable }) => durable,
    getPreview: ({ durable }) => durable,
  },
});
