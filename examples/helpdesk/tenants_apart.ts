// A state does not show who has changed it, so this invariant checks each request with its answer.

import { defineInvariant } from "ovid/sim";
import ticket from "./ticket.ts";

interface Exchange {
  readonly request: { readonly ticket: string; readonly tenant: string };
  readonly answer?: { readonly refusal?: string | undefined } | undefined;
  readonly before: { readonly tenant?: string | undefined } | undefined;
  readonly after: unknown;
}

function checkRefused({ request, answer, before, after }: Exchange): void {
  if (before === undefined || before.tenant === request.tenant) return;
  if (answer?.refusal === "unknown" && after === before) return;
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
