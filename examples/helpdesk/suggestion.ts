// One run for each new ticket. It finds a solved ticket with a like subject, and sends the same reply if the staff approve.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import tickets, { name, refusal, text } from "./ticket.ts";

export const EXPIRE_MS = 24 * 3_600_000;

const calls = { tickets };

export default defineWorkflow({
  type: "suggestion",
  input: z.object({ tenant: name, ticket: name }),
  output: z.enum(["none", "expired", "rejected", "sent", ...refusal.options]),
  progress: z.object({ text }),
  signals: { decide: z.object({ tenant: name, approve: z.boolean() }) },
  awaited: ["decide"],
  fromClients: ["status", "decide", "result"],
  calls,
  // A run stores the senders and subjects that it reads. An erasure finds those copies by this index.
  index: ({ ticket }) => ({ ticket }),
  *run(flow, { tenant, ticket }) {
    const text = yield* findReply(flow, tenant, ticket);
    if (text === undefined) return "none";
    flow.progress({ text });
    const decision = yield* flow.signal("decide", {
      accept: (decision) => decision.tenant === tenant,
      timeoutMs: EXPIRE_MS,
    });
    if (decision === undefined) return "expired";
    if (!decision.approve) return "rejected";
    // Only the ticket knows whether a colleague has replied meanwhile, so the ticket checks that.
    const reply = { type: "reply", tenant, ticket, text, repliesSeen: 0 } as const;
    return (yield* flow.ask("tickets", reply)).refusal ?? "sent";
  },
});

function* findReply(flow: FlowOf<{ calls: typeof calls }>, tenant: string, ticket: string) {
  const { found } = yield* flow.ask("tickets", { type: "get", tenant, ticket });
  // A search takes up to 32 words, and a blank one would find every ticket.
  const search = found?.senders[0]?.subject.slice(0, 30) ?? "";
  if (!/[\p{L}\p{N}]/u.test(search)) return undefined;
  const { entities } = yield* flow.list("tickets", {
    where: { tenant, status: "solved", repliedAt: { gt: 0 } },
    search,
    orderBy: { updatedAt: "desc" },
    limit: 1,
    fields: [],
  });
  const key = entities[0]?.key;
  if (key === undefined) return undefined;
  // Only replies have numbers as their ids.
  const last = { where: { id: { gt: 0 } }, orderBy: { id: "desc" }, limit: 1 } as const;
  return (yield* flow.list("tickets", { rows: "mails", key, ...last })).rows[0]?.row.text;
}
