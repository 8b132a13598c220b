// A state does not show who has changed it, so this invariant checks each request with its answer.

import { type AnsweredRequest, defineInvariant } from "ovid/sim";
import ticket from "./ticket.ts";

type Change = AnsweredRequest<typeof ticket, "receive" | "reply" | "change" | "forget">;

function checkRefused({ request, answer, before, after, rows: { mails } }: Change): void {
  if (before === undefined || before.tenant === request.tenant) return;
  if (answer?.refusal === "unknown" && after === before && mails.after === mails.before) return;
  throw new Error(`${request.tenant} was not kept from ${request.ticket} of ${before.tenant}`);
}

export default defineInvariant({
  doc: "No tenant changes or reads another's ticket.",
  agent: ticket,
  onRequest: {
    receive: checkRefused,
    reply: checkRefused,
    change: checkRefused,
    forget: checkRefused,
    get({ request, answer }) {
      if (answer?.found === undefined || answer.found.tenant === request.tenant) return;
      throw new Error(`${request.tenant} has read ${request.ticket} of ${answer.found.tenant}`);
    },
  },
});
