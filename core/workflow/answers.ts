// The answers to callers that wait for a run, and the refusal of a start with another input.

import type { RunContext } from "./context.ts";
import { answerOf } from "./protocol.ts";
import type { Run, WaiterKind } from "./run.ts";

export function refuseOtherInput({ status }: Run, ctx: RunContext, request: string): void {
  const why = `the key ${JSON.stringify(ctx.key)} has a run with another input`;
  const advice = "Use another key, or send workflow.delete once that run has ended";
  ctx.refuse("keyReused", `${why}, whose status is ${status}. ${advice}`, request);
}

export function answerWaiter(run: Run, ctx: RunContext, waiter: WaiterKind, request: string): void {
  if (run.otherInputs?.includes(request)) refuseOtherInput(run, ctx, request);
  else ctx.answer(answerOf(run, waiter), request);
}
