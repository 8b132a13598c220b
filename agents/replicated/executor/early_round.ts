// Asks for the confirmation of a batch of reads before the batch runs. The round of heartbeats then
// travels while this box runs the handlers. `requestAtArrival` in reads.ts decides which reads may
// use that round.

import type { MailPreview } from "../../../core/contract/definition.ts";
import { requestTagOf } from "../../../core/contract/tags.ts";
import { matchesByTag } from "../../../core/host/handlers/queries.ts";
import { askReplica } from "./execution.ts";
import type { ExecutorStep } from "./executor_state.ts";
import { holdsLease } from "./reads.ts";

/** An early round costs the box one more step, which a single read would not make up for. */
const queriesMin = 2;

/** Asks the local replica to confirm the term, if the waiting messages will need that anyway. */
export function onPreview(step: ExecutorStep, { mail, last }: MailPreview): void {
  const { state: { phase, waiting }, ctx, inner: { queries = {} }, definitions } = step;
  if (phase.status !== "acting" || waiting !== undefined) return;
  const { reads, host: { grid } } = phase;
  if (reads === undefined || reads.asked !== undefined) return;
  const senders = { grid, definitions, isClient: () => true };
  let count = 0;
  const isEnough = mail.some(({ from, message }) =>
    typeof message.type === "string" && Object.hasOwn(queries, message.type) &&
    requestTagOf(message) !== undefined && matchesByTag(from, senders) && ++count === queriesMin
  );
  if (!isEnough || holdsLease(step)) return;
  ctx.note("reads.early_round");
  reads.asked = askReplica(step);
  reads.early = { request: reads.asked, last };
}
