// Reads that may be old. They skip the queue, and any server may answer them. The client asks the servers in turn,
// beginning with a random one. If those that answer have no state young enough, it asks the master as for any other
// read. While no server answers at all, it keeps trying.

import { validate } from "../../../core/schema/schema.ts";
import { answerAsk, failed, queueAsk } from "./asks.ts";
import { validateLength } from "./requests.ts";
import { asksMax, type ClientStep, type StaleAsk } from "./state.ts";
import { isRead } from "../machine/machine.ts";
import { gobbyOperation } from "../machine/operation.ts";
import type { ClientMessage } from "../protocol.ts";
import { momentOf } from "../rules.ts";

export function askStale(
  step: ClientStep,
  { id, operation, deadlineMs = step.ctx.attrs.deadlineMs }: Omit<ClientMessage<"ask">, "type">,
  maxAgeMs: number,
): void {
  const { state, ctx } = step;
  const number = ++state.asked;
  const asked = {
    number,
    until: ctx.now + deadlineMs,
    user: ctx.from,
    id,
    operation,
    session: false,
  };
  const parsed = validate(gobbyOperation, operation);
  if (!parsed.ok || !isRead(parsed.value)) {
    return answerAsk(step, asked, failed(true, "only a read can be old"));
  }
  if (state.stale.size >= asksMax) {
    return answerAsk(step, asked, failed(true, `${asksMax} reads are under way`));
  }
  const first = Math.floor(ctx.random() * ctx.attrs.servers.length);
  const askedAt = momentOf(ctx);
  const stale = { ask: asked, read: parsed.value, maxAgeMs, askedAt, sentAt: askedAt };
  state.stale.set(number, { ...stale, first, tries: 0, refused: false });
  ctx.setTimer("deadline", deadlineMs, String(number));
  sendStaleRead(step, number);
}

function sendStaleRead(step: ClientStep, number: number): void {
  const { state, ctx } = step;
  const { servers, retryMs, retryMsMax } = ctx.attrs;
  const stale = state.stale.get(number);
  if (stale === undefined) return;
  const round = Math.floor(stale.tries / servers.length);
  if (round > 0 && stale.refused) return askMaster(step, stale);
  stale.sentAt = momentOf(ctx);
  const { read: operation } = stale;
  ctx.sendTo(serverOf(step, stale), {
    type: "staleRead",
    client: state.name,
    number,
    operation,
  });
  const ms = Math.min(retryMs * (round + 1), retryMsMax);
  ctx.setTimer("stale", [ms, 1.5 * ms], String(number));
}

/** The server that the current try goes to. */
function serverOf({ ctx: { self, attrs: { servers } } }: ClientStep, { first, tries }: StaleAsk) {
  return servers[(first + tries) % servers.length] ?? self;
}

function askMaster(step: ClientStep, { ask: asked }: StaleAsk): void {
  const { ctx } = step;
  endStale(step, asked.number);
  const leftMs = Math.max(1, Math.ceil(asked.until - ctx.now));
  queueAsk(step, { ...asked, saysAge: true, deadlineMs: leftMs });
}

/** Asks the next server, because the last one did not answer or had no state young enough. */
export function askNextServer(step: ClientStep, number: number): void {
  const stale = step.state.stale.get(number);
  if (stale === undefined) return;
  const problem = validateLength(stale.read);
  if (problem !== undefined) return failStale(step, number, problem);
  stale.tries++;
  sendStaleRead(step, number);
}

export function onStaleReply(
  step: ClientStep,
  { number, result, ageMs }: ClientMessage<"staleReply">,
): void {
  const { state, ctx, rules } = step;
  const stale = state.stale.get(number);
  if (stale === undefined) return;
  const isLast = serverOf(step, stale) === ctx.from;
  // The answer has aged on its way, which began after the question was sent. A server that was asked twice may be
  // answering the first question.
  const since = isLast && stale.tries < ctx.attrs.servers.length ? stale.sentAt : stale.askedAt;
  const totalMs = (ageMs ?? Infinity) + rules.lastedMs(since, ctx, ctx.attrs.clockDriftPpm);
  if (result === null || totalMs > stale.maxAgeMs) {
    stale.refused = true;
    if (isLast) askNextServer(step, number);
    return;
  }
  endStale(step, number);
  answerAsk(step, stale.ask, { kind: "done", result, ageMs: totalMs });
}

/** Fails the old read with this number, if there is one. */
export function failStale(step: ClientStep, number: number, why: string): void {
  const stale = step.state.stale.get(number);
  if (stale === undefined) return;
  endStale(step, number);
  answerAsk(step, stale.ask, failed(true, why));
}

function endStale({ state, ctx }: ClientStep, number: number): void {
  state.stale.delete(number);
  ctx.clearTimer("stale", String(number));
  ctx.clearTimer("deadline", String(number));
}
