// Conduit's queries, and the changes that take more than one call. All types come from the agents' files.

import { type AgentClient, type AnsweredList, OperationError } from "ovid/client";
import type articleAgent from "./articles.ts";
import type userAgent from "./users.ts";

type Paging = { readonly offset: number; readonly limit: number };
export type Filter = {
  readonly tag?: string | undefined;
  /** Usernames. */
  readonly author?: string | undefined;
  readonly favorited?: string | undefined;
  /** For a feed: the ids of its authors. */
  readonly following?: readonly string[];
};

const orderBy = { createdAt: "desc" } as const;

export class Store {
  constructor(
    readonly users: AgentClient<typeof userAgent>,
    readonly articles: AgentClient<typeof articleAgent>,
  ) {}

  async account(where: { email: string } | { username: string }) {
    return answersOf(await this.users.list({ where, ask: { type: "get" } }))[0]?.account;
  }

  async profiles(ids: readonly string[]) {
    const where = { id: { in: ids } };
    const { entities } = await this.users.list({ where, limit: 1000, ask: { type: "getProfile" } });
    return new Map(entities.map(({ key, answer }) => [key, answer.profile]));
  }

  async article(where: { slug: string } | { id: string }) {
    const [found] = answersOf(await this.articles.list({ where, ask: { type: "get" } }));
    return found?.post && { ...found.post, favoritesCount: found.favoritesCount };
  }

  /** The newest articles that pass a filter, and the number of all that do. */
  async page(filter: Filter, paging: Paging) {
    const where = await this.#whereOf(filter);
    const [page, total] = await Promise.all([
      this.articles.list({ where, orderBy, ...paging, ask: { type: "getPreview" }, partial: true }),
      this.articles.count({ where }),
    ]);
    const previews = answersOf(page)
      .flatMap(({ post, favoritesCount }) => post ? { ...post, favoritesCount } : []);
    return { previews, total };
  }

  async #whereOf({ tag, author, favorited, following }: Filter) {
    const where = { username: { in: [author ?? "", favorited ?? ""] } };
    const found = author || favorited
      ? answersOf(await this.users.list({ where, ask: { type: "get" } }))
      : [];
    const named = (name: string) => found.find(({ account }) => account?.username === name);
    return {
      ...tag && { tags: tag },
      ...author && { author: named(author)?.account?.id ?? "unknown" },
      ...favorited && { id: { in: named(favorited)?.favorites ?? [] } },
      ...following && { author: { in: following } },
    };
  }

  async popularTags() {
    return (await this.articles.countBy("tags", { limit: 20 })).map(({ value }) => value);
  }

  /** A user who has no room for another favorite first loses those that were deleted. */
  async favorite(user: string, article: string, isOn: boolean) {
    const toggle = (article: string, isOn: boolean) =>
      this.users.ask({ type: "favorite", user, article, isOn });
    const answer = await toggle(article, isOn);
    if (!answer.isFull) return answer;
    const { favorites } = await this.users.ask({ type: "get", user });
    const { entities } = await this.articles.list({
      where: { id: { in: favorites } },
      limit: 1000,
    });
    const published = new Set(entities.map(({ key }) => key));
    await Promise.all(favorites.filter((id) => !published.has(id)).map((id) => toggle(id, false)));
    return toggle(article, isOn);
  }

  async commentsOn(key: string, paging: Paging) {
    const page = await this.articles.list({
      rows: "comments",
      key,
      orderBy: { id: "desc" },
      ...paging,
    });
    return page.rows.map(({ id, row }) => ({ id, ...row }));
  }
}

/** Saves an article under the slug of its title, with a random ending if that slug is taken. */
export async function withSlug(title: string, save: (slug: string) => Promise<unknown>) {
  const words = title.toLowerCase().match(/[\p{L}\p{N}]+/gu)?.join("-") ?? "article";
  const slug = words === "feed" ? "feed-article" : words; // /articles/feed is another route.
  await save(slug).catch((error) => {
    if (!(error instanceof OperationError && error.code === "taken")) throw error;
    return save(`${slug}-${crypto.randomUUID().slice(0, 8)}`);
  });
}

/** In a partial page, an entity that cannot answer is logged, and the rest of its page is served. */
function answersOf<T>(page: AnsweredList<unknown, T>) {
  for (const failure of page.failed ?? []) console.error("Cannot read an entity:", failure);
  return page.entities.map(({ answer }) => answer);
}
