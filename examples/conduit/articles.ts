// One entity for each article. It counts its favorites, and its comments are rows, so its state stays small.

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
export const comment = z.object({
  author: z.string().max(100),
  body: z.string().min(1).max(10_000),
});
const dated = comment.extend({ createdAt: z.number() });
const key = z.object({ article: z.string() });
const state = z.object({ post: post.optional(), favoritesCount: z.int().default(0) });

export default defineAgent({
  type: "article",
  keyedBy: "article",
  requests: {
    publish: { input: key.extend({ draft }) },
    edit: { input: key.extend({ changes: draft.omit({ author: true }).partial() }) },
    remove: { input: key },
    addFavorites: { input: key.extend({ by: z.int() }) },
    addComment: {
      input: key.extend({ comment }),
      output: z.object({ comment: dated.extend({ id: z.int() }).optional() }),
    },
    removeComment: {
      input: key.extend({ comment: z.int(), user: z.string() }),
      output: z.object({ refusal: z.enum(["not found", "forbidden"]).optional() }),
    },
  },
  queries: {
    get: { input: key, output: state },
    getPreview: {
      input: key,
      output: state.extend({ post: post.omit({ body: true }).optional() }),
    },
  },
  fromClients: [
    "publish",
    "edit",
    "remove",
    "addComment",
    "removeComment",
    "get",
    "getPreview",
    "rows.comments",
  ],
  durable: state,
  rows: { comments: { schema: dated } },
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
    addComment({ durable }, { comment }, ctx) {
      if (!durable.post) return {};
      const row = { ...comment, createdAt: ctx.wallNow };
      return { comment: { ...row, id: ctx.rows.comments.add(row) } };
    },
    removeComment(_, { comment, user }, { rows }) {
      const author = rows.comments.get(comment)?.author;
      if (author !== user) return { refusal: author === undefined ? "not found" : "forbidden" };
      rows.comments.delete(comment);
      return {};
    },
    get: ({ durable }) => durable,
    getPreview: ({ durable }) => durable,
  },
});
