// What a channel takes and stores. It has a file of its own, since channel and assistant call each other.

import { z } from "zod";

const scoped = () => z.string().regex(/^[a-z0-9]{1,30}\/[a-z0-9_-]{1,40}$/);
export const channel = scoped().meta({ examples: ["acme/general", "acme/secret", "umb/general"] });
export const user = scoped().meta({ examples: ["acme/ann", "acme/bob", "umb/eve"] });
export const text = z.string().min(1).max(4000).meta({ examples: ["hi @bob", "@ai ticket"] });
export const id = z.int().min(1).meta({ examples: [1, 2, 3] });
/** `id` is that of a new message. */
export const outcome = z.object({ ok: z.boolean(), id: id.optional() });

export const dayMs = 86_400_000;
export const workspaceOf = (key: string): string => key.slice(0, key.indexOf("/"));

const phase = z.enum(["streaming", "approval", "done"]);
const message = z.object({
  /** A deleted message has neither. */
  author: z.string().optional(),
  text: z.string().optional(),
  at: z.number(),
  parent: id.optional(),
  isEdited: z.boolean().default(false),
  reactions: z.array(z.object({ emoji: z.string(), user: z.string() })).default([]),
  /** Set in an answer of the assistant. */
  assist: z.object({ asker: z.string(), turn: z.int(), phase }).optional(),
});
export type Message = z.infer<typeof message>;

const who = z.object({ channel, user });
const about = who.extend({ id });
const counts = z.object({ isMember: z.boolean(), unread: z.int(), mentions: z.int() });

export const channelPart = {
  protocol: { typing: z.object({ user: z.string() }) },
  requests: {
    admit: { input: who.extend({ by: user, isPrivate: z.boolean() }), output: outcome },
    leave: { input: who },
    ban: { input: who },
    post: { input: who.extend({ text, parent: id.optional() }), output: outcome },
    edit: { input: about.extend({ text }), output: outcome },
    react: {
      input: about.extend({ emoji: z.string().max(30), isOn: z.boolean() }),
      output: outcome,
    },
    remove: { input: about, output: outcome },
    forget: { input: about },
    assist: { input: z.object({ channel, id, text: z.string(), turn: z.int(), phase }) },
    read: { input: about },
    keep: { input: who.extend({ days: z.int().min(1).max(36_500) }), output: outcome },
    beat: {
      input: who.extend({ isTyping: z.boolean() }),
      output: z.object({ online: z.array(user) }),
    },
  },
  queries: {
    access: { input: who, output: outcome },
    summary: { input: who, output: counts },
  },
  rows: {
    members: { schema: z.object({ read: z.int() }) },
    banned: { schema: z.object({}) },
    messages: {
      schema: message,
      feed: true,
      index: ({ author, at, reactions, assist }: Message) => ({
        at,
        people: [author ?? null, assist?.asker ?? null, ...reactions.map(({ user }) => user)],
      }),
      sortable: ["at"],
      search: ({ text = "" }: Message) => text,
    },
  },
} as const;
