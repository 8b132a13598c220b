// A user's login and scheduled messages. Each join passes through here, so an erasure knows all channels.

import { defineAgent } from "ovid";
import { z } from "zod";
import { channel, channelPart, outcome, text, user, workspaceOf } from "./channel_part.ts";

const tokenHash = z.string().min(1).max(64);
const later = z.object({ channel, text });
const channels = z.array(z.string());

export default defineAgent({
  type: "user",
  keyedBy: "user",
  requests: {
    /** Without `by`, the user founds a new workspace. */
    register: {
      input: z.object({ user, by: user.optional(), email: z.email(), tokenHash }),
      output: outcome,
    },
    join: { input: z.object({ user, channel, by: user, isPrivate: z.boolean() }), output: outcome },
    schedule: { input: later.extend({ user, at: z.int().min(0).max(4e12) }), output: outcome },
    erase: { input: z.object({ user }), output: z.object({ channels }) },
  },
  queries: { check: { input: z.object({ user, tokenHash }), output: outcome } },
  fromClients: ["register", "join", "schedule", "check"],
  calls: { channels: channelPart },
  timers: ["post"],
  durable: z.object({
    /** An erased user's name stays taken. */
    isTaken: z.boolean().default(false),
    founded: z.string().optional(),
    login: z.object({ address: z.string(), tokenHash }).optional(),
    channels: channels.default([]),
  }),
  rows: { scheduled: { schema: later } },
  index: ({ founded, login }) => ({ founded, address: login?.address }),
  unique: ["founded", "address"],
  on: {
    register({ durable }, { user, by, email, tokenHash }, ctx) {
      const workspace = workspaceOf(user);
      if (durable.isTaken || user.endsWith("/ai")) return { ok: false };
      if (by === undefined) ctx.update({ founded: workspace });
      else if (workspaceOf(by) !== workspace) return { ok: false };
      const address = `${workspace}/${email.toLowerCase()}`;
      ctx.update({ isTaken: true, login: { address, tokenHash } });
      return { ok: true };
    },
    join({ durable: { login, channels } }, { user, channel, by, isPrivate }, ctx) {
      const all = [...new Set([...channels, channel])];
      const isOwn = workspaceOf(channel) === workspaceOf(user);
      if (login === undefined || !isOwn || all.length > 500) return { ok: false };
      ctx.update({ channels: all });
      ctx.ask("channels", { type: "admit", channel, user, by, isPrivate });
    },
    schedule({ durable }, { channel, text, at }, ctx) {
      if (durable.login === undefined) return { ok: false };
      ctx.setAlarm("post", at, String(ctx.rows.scheduled.add({ channel, text })));
      return { ok: true };
    },
    erase({ durable }, _, ctx) {
      ctx.update({ isTaken: true });
      ctx.clear("login");
      ctx.rows.scheduled.delete({});
      return { channels: durable.channels };
    },
    check: ({ durable }, { tokenHash }) => ({ ok: durable.login?.tokenHash === tokenHash }),
  },
  onAnswer: { "channels.admit": (_, [{ ok }], ctx) => ctx.answer({ type: "join.done", ok }) },
  onTimer: {
    post(_, ctx, id) {
      const due = ctx.rows.scheduled.get(Number(id));
      if (due) ctx.ask("channels", { type: "post", user: ctx.key, ...due });
      ctx.rows.scheduled.delete(Number(id));
    },
  },
});
