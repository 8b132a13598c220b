// Keeps all steps of a run in the trace of its start, whichever signal or alarm lets the run go on.

import type { RunContext } from "./context.ts";
import type { Run } from "./run.ts";

/** Each `flow.restart` draws another seed, so an endless run does not make an endless trace. */
const idOf = ({ beginning }: Run, { key }: RunContext): string => `run ${beginning?.seed} ${key}`;

export function beginRunTrace(run: Run, ctx: RunContext): void {
  if (ctx.tracing.spans) ctx.tracing.beginWork(ctx.self, idOf(run, ctx));
}

/** Switches to the trace of a run. Returns the previous trace. */
export function enterRunTrace(run: Run, ctx: RunContext): string | undefined {
  const { tracing, self } = ctx;
  return tracing.enter(tracing.spans && tracing.ofWork(self, idOf(run, ctx), "workflow run"));
}

export function endRunTrace(run: Run, ctx: RunContext): void {
  if (ctx.tracing.spans) ctx.tracing.endWork(ctx.self, idOf(run, ctx));
}
