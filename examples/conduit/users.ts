// One entity for each user: the account, the authors that the user follows, and the favorite articles.

import { defineAgent } from "ovid";
import { z } from "zod";
import articles from "./articles.ts";

/** The most follows, and the most favorites, of one user. A list takes that many values in `in`. */
export const idsMax = 1000;

export const account = z.object({
  username: z.string().min(1).max(100),
  email: z.string().max(200),
  passwordHash: z.string(),
  bio: z.string().max(1000).nullable(),
  image: z.string().max(1000).nullable(),
});
const profile = account.pick({ username: true, bio: true, image: true });
const ids = z.array(z.string()).default([]);
const key = z.object({ user: z.string() });
const toggled = z.object({ isFull: z.boolean() });
const state = z.object({
  account: account.extend({ id: z.string() }).optional(),
  following: ids,
  favorites: ids,
});

function toggle(ids: readonly string[], id: string, isOn: boolean): string[] {
  const others = ids.filter((other) => other !== id);
  return isOn ? [...others, id] : others;
}

export default defineAgent({
  type: "user",
  keyedBy: "user",
  requests: {
    register: { input: key.extend({ account }) },
    edit: { input: key.extend({ changes: account.partial() }) },
    follow: { input: key.extend({ author: z.string(), isOn: z.boolean() }), output: toggled },
    favorite: { input: key.extend({ article: z.string(), isOn: z.boolean() }), output: toggled },
  },
  queries: {
    get: { input: key, output: state },
    getProfile: { input: key, output: z.object({ profile: profile.optional() }) },
  },
  calls: { articles },
  durable: state,
  index: ({ account }) => ({ id: account?.id, username: account?.username, email: account?.email }),
  unique: ["username", "email"],
  on: {
    register(_, { account }, ctx) {
      ctx.update({ account: { ...account, id: ctx.key } });
    },
    edit({ durable: { account } }, { changes }, ctx) {
      if (account) ctx.update({ account: Object.assign({}, account, changes) });
    },
    follow({ durable }, { author, isOn }, ctx) {
      const following = toggle(durable.following, author, isOn);
      const isFull = following.length > idsMax;
      if (!isFull) ctx.update({ following });
      return { isFull };
    },
    favorite({ durable }, { article, isOn }, ctx) {
      const favorites = toggle(durable.favorites, article, isOn);
      const by = favorites.length - durable.favorites.length;
      const isFull = favorites.length > idsMax;
      if (isFull || by === 0) return { isFull };
      ctx.update({ favorites });
      ctx.ask("articles", { type: "addFavorites", article, by });
    },
    get: ({ durable }) => durable,
    // The schema of the answer drops the email and the hash.
    getProfile: ({ durable }) => ({ profile: durable.account }),
  },
  // The caller waits for the article, so that its next page shows the new count.
  onAnswer: {
    "articles.addFavorites": (_, __, ctx) => ctx.answer({ type: "favorite.done", isFull: false }),
  },
});
