// The queue of what a client's users ask for, and how an ask ends.
//
// No lock outlives the acquire that asked for it. An acquire that fails may still have the lock, or get it later,
// because its answer was lost or the client gave up. So the client withdraws it, and retries until the master has
// answered. The same holds for a release: the user may be told that it failed, but the client keeps retrying.

import { fieldsOf } from "../../../core/data/record.ts";
import type { DeepReadonly, Json } from "../../../core/data/data.ts";
import type { Gobby, GobbyOperation } from "../machine/operation.ts";
import type { GobbyResult } from "../machine/result.ts";
import type { AskOutcome } from "../protocol.ts";
import { type Ask, asksMax, type ClientStep } from "./state.ts";

export type AskResult = DeepReadonly<AskOutcome>;

/** An acquire as it was sent. */
export type Acquire = DeepReadonly<Gobby<"acquire">>;

export const overWhy = "the session is over";
export const lateWhy = "there was no answer in time";

const givingBack: ReadonlySet<unknown> = new Set<GobbyOperation["kind"]>([
  "release",
  "cancelWait",
  "withdraw",
  "closeSession",
]);

/** Queues an operation for the master. */
export function queueAsk(
  step: ClientStep,
  wanted: Omit<Ask, "number" | "until" | "untilDone"> & {
    readonly deadlineMs?: number | undefined;
    readonly untilDone?: boolean | undefined;
  },
): void {
  const { state, ctx } = step;
  const { user, id, operation, session, saysAge = false, deadlineMs } = wanted;
  const untilDone = wanted.untilDone ?? givingBack.has(kindOf(operation));
  // An acquire may wait `waitMs` for the lock, and then for the answer.
  const ms = deadlineMs ?? Math.ceil(ctx.attrs.deadlineMs + waitMsOf(operation));
  const until = user === null ? Infinity : ctx.now + ms;
  const asked: Ask = {
    number: ++state.asked,
    until,
    user,
    id,
    operation,
    session,
    saysAge,
    untilDone,
  };
  const count = state.asks.length + (state.request?.calls.length ?? 0);
  // A client with a full queue must still be able to give back what it has.
  const limit = (untilDone ? 2 : 1) * asksMax;
  if (count >= limit) {
    return answerAsk(step, asked, failed(true, `too many open requests (limit ${limit})`));
  }
  state.asks.push(asked);
  watchDeadline(step, until);
}

/** One timer serves all deadlines. It is not cleared with an answer, and so may find that nothing is late. */
export function watchDeadline({ state, ctx }: ClientStep, until: number): void {
  if (until >= state.lateAt) return;
  state.lateAt = until;
  ctx.setTimer("deadline", Math.max(0, until - ctx.now));
}

function waitMsOf(operation: Json): number {
  const { waitMs } = fieldsOf(operation);
  return typeof waitMs === "number" && waitMs > 0 && waitMs <= 86_400_000 ? waitMs : 0;
}

/** The kind of an operation that has not been validated yet. */
export function kindOf(operation: Json): unknown {
  return fieldsOf(operation).kind;
}

/** Queues an operation of the client's own, ahead of all that have not been sent yet. */
export function askFirst(
  { state }: ClientStep,
  operation: DeepReadonly<GobbyOperation>,
  id = 0,
): void {
  const own = {
    number: ++state.asked,
    until: Infinity,
    user: null,
    id,
    operation: { ...operation } as Json,
  };
  state.asks.unshift({ ...own, session: false });
}

/**
 * Withdraws a failed acquire in one message, ahead of all waiting requests, so that the next acquire of the lock does
 * not find the result of this one. The withdrawal has a later request number, so an acquire that is still on its way is
 * refused as stale.
 */
export function withdrawFailed(
  step: ClientStep,
  { session: isOwn }: Ask,
  { session, key, attempt }: Acquire,
  outcome: AskResult,
): void {
  if (outcome.kind !== "failed" || outcome.certain) return;
  // The locks of a session end with it.
  if (isOwn && session !== step.state.session.number) return;
  askFirst(step, { kind: "withdraw", session, key, attempt });
}

export function answerAsk({ ctx }: ClientStep, { user, id }: Ask, outcome: AskResult): void {
  if (user === null) return;
  // A result has come by mail, and belongs to this ask alone.
  if (outcome.kind === "done") ctx.system.passTo(user, { type: "answer", id, outcome });
  else ctx.sendTo(user, { type: "answer", id, outcome });
}

export function done(result: DeepReadonly<GobbyResult>): AskResult {
  return { kind: "done", result };
}

/** A failed request. `certain`: it did not happen, and will not. */
export function failed(certain: boolean, why: string): AskResult {
  return { kind: "failed", certain, why };
}

/** The master's answer to an acquire, or its later grant of the lock. */
export function acquired({ ctx, rules }: ClientStep, result: DeepReadonly<GobbyResult>): AskResult {
  if (result.kind !== "acquired") return done(result);
  return done({ ...result, token: rules.tokenOf(result.token, ctx.now) });
}
