// One entity for each ticket, with its whole thread. Its index and its search text serve the inbox.

import { defineAgent } from "ovid";
import { z } from "zod";

export const MAILS_MAX = 100;
export const ESCALATE_MS = 4 * 3_600_000;
const TEXT_MAX = 10_000;
const URGENT = 3;

export const name = z.string().min(1).max(256);
export const status = z.enum(["open", "pending", "solved"]);
export const tags = z.array(z.enum(["billing", "bug", "vip"])).max(3);
export const text = z.string().min(1).max(TEXT_MAX);
const priority = z.int().min(1).max(URGENT);

export const incoming = z.object({
  messageId: name,
  sentAt: z.number(),
  from: name.toLowerCase(),
  subject: z.string().max(200),
  text,
});
export const changes = z.object({ status, priority, tags }).partial();
export const reply = z.object({
  text: z.string().max(TEXT_MAX).regex(
    /[^\s\p{Default_Ignorable_Code_Point}]/u,
    "A reply cannot be blank",
  ),
  /** How many replies its author has seen. It is refused if a colleague has sent another. */
  repliesSeen: z.int().min(0).optional(),
});
export const refusal = z.enum(["unknown", "full", "answered"]);

// A reply has no sender and no subject. An erased mail has no text either.
const mail = incoming.partial({ from: true, subject: true, text: true });
type Mail = z.infer<typeof mail>;
export const isReply = ({ from, text }: Mail): boolean => from === undefined && text !== undefined;

const durable = z.object({
  tenant: name.optional(),
  mails: z.array(mail).default([]),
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

export default defineAgent({
  type: "ticket",
  keyedBy: "ticket",
  protocol: {
    receive: keyed.extend(incoming.shape),
    reply: keyed.extend(reply.shape),
    change: keyed.extend(changes.shape),
    forget: keyed.extend({ person: name }),
    get: keyed,
    // To another tenant, a ticket is unknown.
    outcome: z.object({ refusal: refusal.optional() }),
    view: z.object({ found: durable.optional() }),
  },
  requests: { receive: "outcome", reply: "outcome", change: "outcome", forget: "outcome" },
  queries: { get: "view" },
  fromClients: ["receive", "reply", "change", "get"],
  calls: { suggestions },
  timers: ["escalate"],
  // The input is only a Message-ID, so that pending work holds no personal data.
  activities: { sendReply: { input: name, output: z.null() } },
  durable,
  index: ({ tenant, mails, status, priority, tags, openedAt, updatedAt, repliedAt }) => ({
    tenant,
    status,
    priority,
    tags,
    openedAt,
    updatedAt,
    repliedAt,
    replyMs: repliedAt === undefined ? undefined : repliedAt - openedAt,
    subject: mails.find(({ subject }) => subject)?.subject,
    senders: mails.flatMap(({ from }) => from ?? []),
  }),
  sortable: ["priority", "updatedAt", "openedAt", "repliedAt"],
  search: ({ mails }) => mails.flatMap(({ from, subject, text }) => [from, subject, text]),
  on: {
    receive({ durable }, { ticket, tenant, messageId, sentAt, from, subject, text }, ctx) {
      const isNew = durable.tenant === undefined;
      if (isNew) {
        ctx.update({ tenant, openedAt: ctx.wallNow });
        ctx.ask("suggestions", { type: "start", key: ticket, input: { ticket, tenant } });
      }
      if (durable.tenant !== tenant) return { refusal: "unknown" };
      if (durable.mails.some((mail) => mail.messageId === messageId)) return {};
      if (durable.mails.length >= MAILS_MAX) return { refusal: "full" };
      // A further mail must not postpone the alarm of a customer who is already waiting.
      if (isNew || durable.status !== "open") ctx.setAlarm("escalate", ctx.wallNow + ESCALATE_MS);
      const mail = { messageId, sentAt: Math.min(sentAt, ctx.wallNow), from, subject, text };
      ctx.update({ mails: insert(durable.mails, mail), status: "open", updatedAt: ctx.wallNow });
      return {};
    },
    reply({ durable }, { tenant, text, repliesSeen = Infinity }, ctx) {
      if (durable.tenant !== tenant) return { refusal: "unknown" };
      if (durable.mails.filter(isReply).length > repliesSeen) return { refusal: "answered" };
      if (durable.mails.length >= MAILS_MAX) return { refusal: "full" };
      const messageId = `${durable.mails.length}.${ctx.key}`;
      ctx.update({
        mails: insert(durable.mails, { messageId, sentAt: ctx.wallNow, text }),
        status: "pending",
        updatedAt: ctx.wallNow,
        repliedAt: durable.repliedAt ?? ctx.wallNow,
      });
      ctx.run("sendReply", messageId);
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
    forget({ durable }, { tenant, person }, ctx) {
      if (durable.tenant !== tenant) return { refusal: "unknown" };
      // The Message-ID stays, so that a second delivery cannot bring the text back.
      const erase = ({ messageId, sentAt }: Mail): Mail => ({ messageId, sentAt });
      ctx.update({ mails: durable.mails.map((mail) => mail.from === person ? erase(mail) : mail) });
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

/** Mails arrive in any order, and a thread has them in the order in which they were sent. */
function insert(mails: readonly Mail[], mail: Mail): Mail[] {
  return [...mails, mail].sort((a, b) => a.sentAt - b.sentAt);
}
