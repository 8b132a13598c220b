// A channel owns its members and its messages as rows, so one step checks a right and stores a change.

import { type ContextOf, defineAgent } from "ovid";
import { z } from "zod";
import assistants from "./assistant.ts";
import { channelPart, dayMs, type Message, workspaceOf } from "./channel_part.ts";

const parts = { ...channelPart, keyedBy: "channel", calls: { assistants } } as const;
type Context = ContextOf<typeof parts>;

const isMember = ({ rows }: Context, user: string) => rows.members.get(user) !== undefined;
const mentions = (text: string | undefined, name: string) =>
  text?.match(/@[a-z0-9_-]+/g)?.includes(`@${name.slice(name.indexOf("/") + 1)}`) ?? false;
const deleted = ({ at, parent }: Message) => ({ at, parent });

/** Lets a member replace a message. `change` returns nothing to refuse. */
function amend(
  ctx: Context,
  { user, id }: { user: string; id: number },
  change: (old: Message) => Partial<Message> & { at: number } | undefined,
) {
  const old = ctx.rows.messages.get(id);
  const changed = old?.author !== undefined && isMember(ctx, user) ? change(old) : undefined;
  if (changed !== undefined) ctx.rows.messages.put(id, changed);
  return { ok: changed !== undefined };
}

export default defineAgent({
  ...parts,
  type: "channel",
  fromClients: [
    ...["leave", "post", "edit", "react", "remove", "read", "keep", "beat"] as const,
    ...["access", "summary", "rows.messages"] as const,
  ],
  volatile: ["beat"],
  timers: ["expire"],
  durable: z.object({
    founder: z.string().optional(),
    isPrivate: z.boolean().default(false),
    keepDays: z.int().optional(),
  }),
  index: ({ founder }) => ({ workspace: founder && workspaceOf(founder) }),
  init: () => ({ seenAt: new Map<string, number>() }),
  on: {
    admit({ durable }, { channel, user, by, isPrivate }, ctx) {
      const { members, banned, messages } = ctx.rows;
      if (workspaceOf(user) !== workspaceOf(channel) || banned.get(user)) return { ok: false };
      if (durable.founder === undefined && by === user) ctx.update({ founder: user, isPrivate });
      else if (!isMember(ctx, by) && (by !== user || durable.isPrivate)) return { ok: false };
      const [last] = messages.list({ order: "desc", limit: 1 });
      if (!isMember(ctx, user)) members.put(user, { read: Number(last?.id ?? 0) });
      return { ok: true };
    },
    leave: (_, { user }, { rows }) => void rows.members.delete(user),
    ban(_, { user }, { rows }) {
      rows.members.delete(user);
      rows.banned.put(user, {});
    },
    post(_, { channel, user, text, parent }, ctx) {
      const { messages } = ctx.rows;
      if (!isMember(ctx, user) || (parent && !messages.get(parent))) return { ok: false };
      const id = messages.add({ author: user, text, at: ctx.wallNow, parent });
      if (mentions(text, "ai")) {
        const assist = { asker: user, turn: 0, phase: "streaming" } as const;
        const answer = messages.add({ author: "ai", text: "", at: ctx.wallNow, parent, assist });
        const input = { channel, question: id, answer };
        ctx.ask("assistants", { type: "start", key: `${channel}#${answer}`, input });
      }
      return { ok: true, id };
    },
    edit: (_, { text, ...about }, ctx) =>
      amend(
        ctx,
        about,
        (old) => old.author === about.user ? { ...old, text, isEdited: true } : undefined,
      ),
    remove: (_, about, ctx) =>
      amend(ctx, about, (old) => old.author === about.user ? deleted(old) : undefined),
    react: (_, { emoji, isOn, user, id }, ctx) =>
      amend(ctx, { user, id }, (old) => {
        const reactions = old.reactions.filter((each) =>
          each.user !== user || each.emoji !== emoji
        );
        if (isOn) reactions.push({ emoji, user });
        return reactions.length <= 500 ? { ...old, reactions } : undefined;
      }),
    forget(_, { user, id }, { rows: { messages } }) {
      const old = messages.get(id);
      if (old === undefined) return;
      const reactions = old.reactions.filter((each) => each.user !== user);
      const isOwn = old.author === user || old.assist?.asker === user;
      messages.put(id, isOwn ? deleted(old) : { ...old, reactions });
    },
    assist(_, { id, text, turn, phase }, { rows: { messages } }) {
      const old = messages.get(id);
      if (old?.assist) messages.put(id, { ...old, text, assist: { ...old.assist, turn, phase } });
    },
    read(_, { user, id }, { rows: { members, messages } }) {
      const isNew = id > (members.get(user)?.read ?? Infinity) && messages.get(id);
      if (isNew) members.put(user, { read: id });
    },
    keep({ durable }, { user, days }, ctx) {
      if (user !== durable.founder || !isMember(ctx, user)) return { ok: false };
      ctx.update({ keepDays: days });
      ctx.setAlarm("expire", ctx.wallNow);
      return { ok: true };
    },
    beat({ seenAt }, { user, isTyping }, ctx) {
      if (!isMember(ctx, user)) return { online: [] };
      for (const [each, at] of seenAt) if (at < ctx.now - 25_000) seenAt.delete(each);
      seenAt.set(user, ctx.now);
      if (isTyping) ctx.publish({ type: "typing", user });
      return { online: [...seenAt.keys()] };
    },
    access: (_, { user }, ctx) => ({ ok: isMember(ctx, user) }),
    /** Counts within the latest 100 messages. */
    summary(_, { user }, { rows }) {
      const member = rows.members.get(user);
      const fresh = (member ? rows.messages.list({ gt: member.read, order: "desc" }) : [])
        .map(({ row }) => row).filter(({ author }) => author !== undefined && author !== user);
      return {
        isMember: member !== undefined,
        unread: fresh.filter(({ parent }) => parent === undefined).length,
        mentions: fresh.filter(({ text }) => mentions(text, user)).length,
      };
    },
  },
  onTimer: {
    expire({ durable: { keepDays = Infinity } }, ctx) {
      const oldest = ctx.rows.messages.list({ limit: 500 });
      const last = oldest.findLast(({ row }) => row.at < ctx.wallNow - keepDays * dayMs);
      if (last) ctx.rows.messages.delete({ lte: last.id });
      ctx.setAlarm("expire", ctx.wallNow + (last ? 0 : dayMs));
    },
  },
});
