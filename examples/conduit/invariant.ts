// What the simulator checks while it sends random requests, crashes boxes and breaks links.

import { defineInvariant } from "ovid/sim";
import articles from "./articles.ts";
import users from "./users.ts";

function requireUnique(field: string, values: readonly (string | undefined)[]): void {
  const repeated = values.find((value, at) => value !== undefined && values.indexOf(value) < at);
  if (repeated !== undefined) throw new Error(`the ${field} "${repeated}" is used twice`);
}

export default defineInvariant({
  doc:
    "Usernames, emails and slugs are unique. In the end, each article has counted its favorites.",
  memory: () => ({ favorited: new Set<string>(), createdAt: new Map<string, number>() }),
  always(view, { favorited, createdAt }) {
    const people = [...view.entities(users).values()];
    const posts = [...view.entities(articles).values()].flatMap(({ post }) => post ?? []);
    requireUnique("username", people.map(({ account }) => account?.username));
    requireUnique("email", people.map(({ account }) => account?.email));
    requireUnique("slug", posts.map(({ slug }) => slug));
    // Unlike the routes, random requests reuse ids. A count is checked if its article came before all favorites of its id.
    for (const id of people.flatMap(({ favorites }) => favorites)) favorited.add(id);
    for (const post of posts) if (!favorited.has(post.id)) createdAt.set(post.id, post.createdAt);
  },
  atEnd(view, { createdAt }) {
    const people = [...view.entities(users).values()];
    for (const [id, { post, favoritesCount }] of view.entities(articles)) {
      if (post?.createdAt !== createdAt.get(id)) continue;
      const fans = people.filter(({ favorites }) => favorites.includes(id)).length;
      if (favoritesCount !== fans) {
        throw new Error(`${id} counts ${favoritesCount} favorites, and has ${fans}`);
      }
    }
  },
});
