// Starts and stops the steps that an execution has requested, and records them.

import type { AnyMessage } from "../contract/agent.ts";
import { jsonLength } from "../data/lengths.ts";
import { messageOf } from "../error.ts";
import { startOfChild } from "./children.ts";
import { atOnce, nowOf, type RunContext } from "./context.ts";
import { cannotBegin, type Execution } from "./execution.ts";
import { inputToStore, recordAttempts } from "./history.ts";
import { report } from "./notices.ts";
import type { Closing, Run, RunStep, SetAside } from "./run.ts";
import type { Command } from "./tasks.ts";

export function takeSteps(run: Run, ctx: RunContext, execution: Execution): void {
  const { commands, closings } = execution;
  // End the steps that the code no longer waits for before starting new ones, which may undo their
  // work. If there are too many for one handler, start none yet.
  const due = closings.filter(([step]) => step < run.steps.length);
  if (due.length > atOnce.steps) return recordSteps(run, ctx, execution, []);
  const begun: RunStep[] = [];
  let length = 0;
  for (const [command, at] of commands) {
    if (begun.length === atOnce.steps || length > atOnce.length) break;
    const number = run.steps.length + begun.length;
    try {
      const since = execution.awaits(number) ? at : undefined;
      const reuses = since === undefined ? -1 : findSetAside(run, command, begun);
      const step = beginStep(ctx, number, command, since, run.setAside?.[reuses]);
      begun.push(reuses < 0 ? step : { ...step, reuses });
    } catch (cause) {
      if (begun.length > 0) recordSteps(run, ctx, execution, begun);
      throw Object.assign(cannotBegin(number, command, messageOf(cause)), { cause });
    }
    if (commands.length > 1) length += jsonLength(command.body ?? 0);
  }
  recordSteps(run, ctx, execution, begun);
}

/** The index of an equal step that a rewind has removed, and whose result can be reused; or -1. */
function findSetAside(
  { setAside = [] }: Run,
  { kind, name, digest }: Command,
  begun: readonly RunStep[],
): number {
  return setAside.findIndex(({ step, isReused }, index) =>
    !isReused && step.digest === digest && step.kind === kind && step.name === name &&
    step.end?.[0] !== "cancelled" && !begun.some(({ reuses }) => reuses === index)
  );
}

function recordSteps(run: Run, ctx: RunContext, execution: Execution, begun: RunStep[]): void {
  const { commands, isOver } = execution;
  commands.splice(0, begun.length);
  const count = run.steps.length + begun.length;
  const closings: Closing[] = [];
  for (const closing of execution.closings.splice(0)) {
    const isNow = closing[0] < count && closings.length < atOnce.steps + begun.length;
    (isNow ? closings : execution.closings).push(closing);
  }
  const isAll = execution.isRecorded;
  for (const [step] of closings) stopStep(run, ctx, step);
  if (isAll) {
    for (const event of execution.events.splice(0)) ctx.publish(event);
    report(run, ctx, execution.notices.splice(0));
    if (run.status === "stuck") ctx.clearAlarm("resume");
  }
  if (!isOver || begun.length + closings.length > 0) {
    ctx.append(["stepped", nowOf(ctx), begun, closings, isAll]);
  }
}

/** @param at When the code requested the step; undefined to only record an abandoned step. */
function beginStep(
  ctx: RunContext,
  number: number,
  command: Command,
  at: number | undefined,
  earlier: SetAside | undefined,
): RunStep {
  const { kind, name, digest, detail, body, route, ms } = command;
  const step: RunStep = { kind, name, digest, since: nowOf(ctx) };
  if (detail !== undefined) step.detail = detail;
  const input = inputToStore(ctx, command);
  if (input !== undefined) step.input = input;
  if (at === undefined || earlier?.event !== undefined) return step;
  if (kind === "run") step.work = ctx.run(name, body);
  else if (route !== undefined) {
    const question = kind === "child" ? startOfChild(ctx, body as AnyMessage) : body as AnyMessage;
    step.work = ctx.ask(route, question, { durable: true, timeoutMs: ms ?? Infinity });
  } else if (ms !== undefined) {
    const dueAt = earlier?.step.dueAt ?? Math.ceil(at + ms);
    ctx.setAlarm("step", dueAt, String(number + 1));
    return { ...step, dueAt };
  }
  return step;
}

/** Cancels an open step's activity or alarm. A question stays sent, and its answer is ignored. */
export function stopStep(run: Run, ctx: RunContext, number: number): void {
  const step = run.steps[number];
  if (step === undefined || step.end !== undefined) return;
  recordAttempts(run, ctx, number);
  if (typeof step.work === "string") ctx.cancel(step.work);
  if (step.dueAt !== undefined) ctx.clearAlarm("step", String(number + 1));
}
