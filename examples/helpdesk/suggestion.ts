// One run for each new ticket. It finds a solved ticket with a like subject, and sends the same reply if the staff approve.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import tickets, { isReply, name, refusal, text } from "./ticket.ts";

export const EXPIRE_MS = 24 * 3_600_000;

const calls = { tickets };

export default defineWorkflow({
  type: "suggestion",
  input: z.object({ tenant: name, ticket: name, similar: name.optional() }),
  output: z.enum(["none", "expired", "rejected", "sent", ...refusal.options]),
  progress: z.object({ text }),
  signals: { decide: z.object({ tenant: name, approve: z.boolean() }) },
  awaited: ["decide"],
  fromClients: ["status", "decide", "result"],
  calls,
  // A run stores each thread that it reads. An erasure finds those copies by this index.
  index: ({ ticket, similar }) => ({ reads: similar === undefined ? [ticket] : [ticket, similar] }),
  *run(flow, { tenant, ticket, similar }) {
    if (similar === undefined) {
      const similar = yield* findSimilar(flow, tenant, ticket);
      // The restart puts the other ticket into the index before the run reads it.
      return similar === undefined ? "none" : yield* flow.restart({ tenant, ticket, similar });
    }
    const { found } = yield* flow.ask("tickets", { type: "get", tenant, ticket: similar });
    const text = found?.mails.findLast(isReply)?.text;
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

function* findSimilar(flow: FlowOf<{ calls: typeof calls }>, tenant: string, ticket: string) {
  const { found } = yield* flow.ask("tickets", { type: "get", tenant, ticket });
  // A search takes up to 32 words, and a blank one would find every ticket.
  const search = found?.mails[0]?.subject?.slice(0, 30) ?? "";
  if (!/[\p{L}\p{N}]/u.test(search)) return undefined;
  const { entities } = yield* flow.list("tickets", {
    where: { tenant, status: "solved", repliedAt: { gt: 0 } },
    search,
    orderBy: { updatedAt: "desc" },
    limit: 1,
    fields: [],
  });
  return entities[0]?.key;
}
