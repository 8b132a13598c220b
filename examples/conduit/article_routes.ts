// The routes for articles, their favorites and their comments.

import { Hono } from "hono";
import { z } from "zod";
import { comment, text } from "./articles.ts";
import { type Call, type Env, me, parse, read, refuse } from "./http.ts";
import { type Filter, withSlug } from "./store.ts";
import { idsMax } from "./users.ts";

const name = z.string().max(300);
const filter = z.object({ tag: name, author: name, favorited: name }).partial();
const tagList = text.shape.tagList.transform((tags) => [...new Set(tags)].sort());
const integer = z.coerce.number().int();
const offset = integer.min(0).max(10_000).default(0);
const articlePaging = z.object({ offset, limit: integer.min(1).max(100).default(20) });
const commentPaging = z.object({ offset, limit: integer.min(1).max(1000).default(1000) });

type Written = { author: string; createdAt: number; updatedAt?: number };

/** Gives articles or comments the profiles of their authors, in one call. */
async function withAuthors<T extends Written>(c: Call, items: readonly T[]) {
  const profiles = await c.var.store.profiles(items.map(({ author }) => author));
  const followed = new Set(c.var.viewer?.following);
  return items.map(({ author, createdAt, updatedAt = createdAt, ...rest }) => ({
    ...rest,
    createdAt: new Date(createdAt),
    updatedAt: new Date(updatedAt),
    author: { ...profiles.get(author), following: followed.has(author) },
  }));
}

function showArticles(c: Call, articles: readonly (Written & { id: string })[]) {
  const liked = new Set(c.var.viewer?.favorites);
  return withAuthors(c, articles.map(({ id, ...rest }) => ({ ...rest, favorited: liked.has(id) })));
}

async function page(c: Call, filter: Filter) {
  const { previews, total } = await c.var.store.page(filter, parse(articlePaging, c.req.query()));
  return c.json({ articles: await showArticles(c, previews), articlesCount: total });
}

/** The article with this id, or else the one that the path names. */
async function find(c: Call, id?: string) {
  const where = id ? { id } : parse(z.object({ slug: name }), c.req.param());
  return await c.var.store.article(where) ?? refuse(404, "article", "not found");
}

async function findOwn(c: Call) {
  const user = me(c).id;
  const article = await find(c);
  return article.author === user ? article : refuse(403, "article", "forbidden");
}

const show = async (c: Call, id?: string) => (await showArticles(c, [await find(c, id)]))[0];

export const articleRoutes = new Hono<Env>();

articleRoutes.get("/tags", async (c) => c.json({ tags: await c.var.store.popularTags() }));
articleRoutes.get("/articles", (c) => page(c, parse(filter, c.req.query())));
articleRoutes.get("/articles/feed", (c) => page(c, { following: me(c).following }));
articleRoutes.get("/articles/:slug", async (c) => c.json({ article: await show(c) }));

articleRoutes.post("/articles", async (c) => {
  const author = me(c).id;
  const article = crypto.randomUUID();
  const given = await read(c, "article", text.extend({ tagList: tagList.default([]) }));
  const publish = (slug: string) =>
    c.var.store.articles.ask({ type: "publish", article, draft: { ...given, author, slug } });
  await withSlug(given.title, publish);
  return c.json({ article: await show(c, article) }, 201);
});

articleRoutes.put("/articles/:slug", async (c) => {
  const { id: article, title } = await findOwn(c);
  const given = await read(c, "article", text.extend({ tagList }).partial());
  const edit = (slug?: string) =>
    c.var.store.articles.ask({ type: "edit", article, changes: { ...given, ...slug && { slug } } });
  await (given.title && given.title !== title ? withSlug(given.title, edit) : edit());
  return c.json({ article: await show(c, article) });
});

articleRoutes.delete("/articles/:slug", async (c) => {
  await c.var.store.articles.ask({ type: "remove", article: (await findOwn(c)).id });
  return c.body(null, 204);
});

articleRoutes.on(["POST", "DELETE"], "/articles/:slug/favorite", async (c) => {
  const user = me(c).id;
  const { id } = await find(c);
  const favorited = c.req.method === "POST";
  const { isFull } = await c.var.store.favorite(user, id, favorited);
  if (isFull) refuse(422, "favorites", `are limited to ${idsMax} articles; remove one first`);
  return c.json({ article: { ...await show(c, id), favorited } });
});

articleRoutes.get("/articles/:slug/comments", async (c) => {
  const { id } = await find(c);
  const comments = await c.var.store.commentsOn(id, parse(commentPaging, c.req.query()));
  return c.json({ comments: await withAuthors(c, comments) });
});

articleRoutes.post("/articles/:slug/comments", async (c) => {
  const author = me(c).id;
  const { id: article } = await find(c);
  const { body } = await read(c, "comment", comment.pick({ body: true }));
  const added = await c.var.store.articles.ask({
    type: "addComment",
    article,
    comment: { author, body },
  });
  if (added.comment === undefined) refuse(404, "article", "not found");
  return c.json({ comment: (await withAuthors(c, [added.comment]))[0] });
});

articleRoutes.delete("/articles/:slug/comments/:comment", async (c) => {
  const user = me(c).id;
  const { id: article } = await find(c);
  const { comment } = parse(z.object({ comment: integer }), c.req.param());
  const { refusal } = await c.var.store.articles.ask({
    type: "removeComment",
    article,
    comment,
    user,
  });
  if (refusal) refuse(refusal === "forbidden" ? 403 : 404, "comment", refusal);
  return c.body(null, 204);
});
