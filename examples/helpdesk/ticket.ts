// One entity for each ticket, with its mails as rows. Their indexes serve the inbox.

import { defineAgent } from "ovid";
import { z } from "zod";

export const ESCALATE_MS = 4 * 3_600_000;
const TEXT_MAX = 10_000;
const URGENT = 3;

export const name = z.string().min(1).max(256);
export const status = z.enum(["open", "pending", "solved"]);
export const tags = z.array(z.enum(["billing", "bug", "vip"])).max(3);
export const text = z.string().min(1).max(TEXT_MAX);
const priority = z.int().min(1).max(URGENT);

const head = z.object({
  from: name.toLowerCase(),
  sentAt: z.number(),
  subject: z.string().max(200),
});
export const incoming = head.extend({ messageId: name, text });
export const changes = z.object({ status, priority, tags }).partial();
export const reply = z.object({
  text: z.string().max(TEXT_MAX).regex(
    /[^\s\p{Default_Ignorable_Code_Point}]/u,
    "A reply cannot be blank",
  ),
  /** How many replies its author has seen. It is refused if a colleague has sent another. */
  repliesSeen: z.int().min(0).optional(),
});
export const refusal = z.enum(["unknown", "answered"]);

// A reply has no sender and no subject. An erased mail has no text either.
const mail = head.extend({ text }).partial().extend({ tenant: name, sentAt: z.number() });

const durable = z.object({
  ticket: name.optional(),
  tenant: name.optional(),
  /** The first 100 senders, in the order of their first mails. */
  senders: z.array(head).default([]),
  replies: z.int().default(0),
  status: status.default("open"),
  priority: priority.default(1),
  tags: tags.default([]),
  openedAt: z.number().default(0),
  updatedAt: z.number().default(0),
  /** The time of the first reply. */
  repliedAt: z.number().optional(),
});

const keyed = z.object({ ticket: name, tenant: name });

// suggestion.ts imports this file, so this file names only a part of that workflow.
const suggestions = {
  protocol: { start: z.object({ key: name, input: keyed }), run: z.object({ status: z.string() }) },
  requests: { start: "run" },
} as const;

// To another tenant, a ticket is unknown.
const outcome = z.object({ refusal: refusal.optional() });

export default defineAgent({
  type: "ticket",
  keyedBy: "ticket",
  requests: {
    receive: { input: keyed.extend(incoming.shape), output: outcome },
    reply: { input: keyed.extend(reply.shape), output: outcome },
    change: { input: keyed.extend(changes.shape), output: outcome },
    forget: { input: keyed.extend({ messageId: name }), output: outcome },
  },
  queries: { get: { input: keyed, output: z.object({ found: durable.optional() }) } },
  fromClients: ["receive", "reply", "change", "get", "rows.mails"],
  calls: { suggestions },
  timers: ["escalate"],
  activities: { sendReply: { input: reply.shape.text, output: z.null() } },
  durable,
  rows: {
    // A customer's mail has its Message-ID as its id, and a reply has its number.
    mails: {
      schema: mail,
      index: ({ tenant, sentAt, from }) => ({ tenant, sentAt, from }),
      sortable: [["key", "sentAt"]],
      search: ({ from, subject, text }) => [from, subject, text],
    },
  },
  index: ({ ticket, tenant, senders, status, priority, tags, openedAt, updatedAt, repliedAt }) => ({
    ticket,
    tenant,
    status,
    priority,
    tags,
    openedAt,
    updatedAt,
    repliedAt,
    replyMs: repliedAt === undefined ? undefined : repliedAt - openedAt,
    subject: senders.find(({ subject }) => subject)?.subject,
  }),
  sortable: ["priority", "updatedAt", "openedAt", "repliedAt"],
  search: ({ senders }) => senders.map(({ subject }) => subject),
  on: {
    receive({ durable }, { ticket, tenant, messageId, sentAt, from, subject, text }, ctx) {
      const isNew = durable.tenant === undefined;
      if (isNew) {
        ctx.update({ ticket, tenant, openedAt: ctx.wallNow });
        ctx.ask("suggestions", { type: "start", key: ticket, input: { ticket, tenant } });
      }
      if (durable.tenant !== tenant) return { refusal: "unknown" };
      if (ctx.rows.mails.get(messageId)) return {};
      // A further mail must not postpone the alarm of a customer who is already waiting.
      if (isNew || durable.status !== "open") ctx.setAlarm("escalate", ctx.wallNow + ESCALATE_MS);
      const sender = { from, sentAt: Math.min(sentAt, ctx.wallNow), subject };
      ctx.rows.mails.put(messageId, { ...sender, tenant, text });
      const senders = [...durable.senders, sender].sort((a, b) => a.sentAt - b.sentAt)
        .filter((each, _, all) => each === all.find(({ from }) => from === each.from)).slice(
          0,
          100,
        );
      ctx.update({ senders, status: "open", updatedAt: ctx.wallNow });
      return {};
    },
    reply({ durable }, { tenant, text, repliesSeen = Infinity }, ctx) {
      if (durable.tenant !== tenant) return { refusal: "unknown" };
      if (durable.replies > repliesSeen) return { refusal: "answered" };
      ctx.update({
        replies: ctx.rows.mails.add({ tenant, sentAt: ctx.wallNow, text }),
        status: "pending",
        updatedAt: ctx.wallNow,
        repliedAt: durable.repliedAt ?? ctx.wallNow,
      });
      ctx.run("sendReply", text);
      return {};
    },
    change({ durable }, request, ctx) {
      if (durable.tenant !== request.tenant) return { refusal: "unknown" };
      const { status = durable.status, priority = durable.priority, tags = durable.tags } = request;
      const isReopened = status === "open" && durable.status !== "open";
      if (isReopened) ctx.setAlarm("escalate", ctx.wallNow + ESCALATE_MS);
      ctx.update({ status, priority, tags, updatedAt: ctx.wallNow });
      return {};
    },
    forget({ durable }, { tenant, messageId }, ctx) {
      const mail = ctx.rows.mails.get(messageId);
      if (mail?.tenant !== tenant) return { refusal: "unknown" };
      // The Message-ID stays, so that a second delivery cannot bring the text back.
      ctx.rows.mails.put(messageId, { tenant, sentAt: mail.sentAt });
      ctx.update({ senders: durable.senders.filter(({ from }) => from !== mail.from) });
      return {};
    },
    get: ({ durable }, { tenant }) => durable.tenant === tenant ? { found: durable } : {},
  },
  onTimer: {
    escalate({ durable }, ctx) {
      if (durable.status !== "open" || durable.priority === URGENT) return;
      ctx.update({ priority: durable.priority + 1 });
      ctx.setAlarm("escalate", ctx.wallNow + ESCALATE_MS);
    },
  },
});
