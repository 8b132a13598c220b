// Carries out what the code of a run wants, through the context that any agent has.

import type { ActivityDeclarations } from "../activity.ts";
import type { AnyMessage, AskOptions, Context, Nothing, Protocol } from "../agent.ts";
import type { Json } from "../data/data.ts";
import { jsonLength } from "../data/lengths.ts";
import { errorLengthMax, messageOf } from "../error.ts";
import { Execution, nameOfStep, StuckError } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { answerOf, childTypes } from "./protocol.ts";
import {
  type Closing,
  type Ending,
  isOpen,
  type Run,
  type RunEvent,
  type RunRecord,
  type RunStep,
} from "./run.ts";
import type { Command } from "./tasks.ts";

/** `step`: a sleep or a timeout. `resume`: a run is stuck, or had too much to do for one handler. */
export const runAlarms = ["step", "resume", "delete"] as const;

export const requiredAlarms = {
  step:
    'its run would wait for ever; resolve it with null to end the wait, or send the run "cancel"',
  resume: 'its run would never go on; mend the code, or send the run "cancel" with "force": true',
} as const;

/** The context of a workflow's handlers, whose messages only its definition knows. */
export interface RunContext extends
  Pick<
    Context<
      Nothing,
      Protocol,
      string,
      typeof runAlarms[number],
      never,
      never,
      never,
      Nothing,
      ActivityDeclarations,
      "key"
    >,
    | "key"
    | "request"
    | "completed"
    | "wallNow"
    | "random"
    | "targets"
    | "setAlarm"
    | "clearAlarm"
    | "run"
    | "cancel"
    | "delete"
    | "note"
  > {
  append(record: RunRecord): void;
  ask(route: string, question: AnyMessage, options: AskOptions): number;
  answer(message: AnyMessage, request?: string): void;
  publish(event: AnyMessage): void;
}

/** The note of a run that has become stuck. It has `key` and `error`. */
export const stuckNote = "workflow.stuck";

export const retentionMsDefault: number = 7 * 24 * 3_600_000;

/** For how long a child that was cancelled before its start is kept at least, so that this start does not run it. */
const lateStartMs = 3_600_000;

/** What one handler does at most, so that other runs have their turn. */
const atOnce = { steps: 256, restarts: 8, length: 1_000_000 };

/** A stuck run tries again after this share of the time for which it has been stuck. */
const retry = { share: 1 / 8, msMin: 1000, msMax: 60_000 };

/** A history up to this length is replayed after a sleep, rather than kept in memory. */
const shortHistory = 16;

export const nowOf = (ctx: RunContext): number => Math.floor(ctx.wallNow);

export class Runner {
  readonly #workflow: Workflow;
  /**
   * Only a cache: each entry goes with its run's state, as when that leaves memory, or a handler's records are taken back.
   * `"stuck"` saves a replay for each event that a stuck run gets.
   */
  readonly #executions = new WeakMap<Run, Execution | "stuck">();

  constructor(workflow: Workflow) {
    this.#workflow = workflow;
  }

  start(run: Run, ctx: RunContext, input: Json | undefined): void {
    if (run.history.length > 0) ctx.clearAlarm("delete");
    this.#begin(ctx, input, []);
    this.#advance(run, ctx);
  }

  /** Records an event, and lets an open run go on. */
  add(run: Run, ctx: RunContext, event: RunEvent): void {
    ctx.append(event);
    if (!isOpen(run)) this.#deleteLater(ctx, Math.max(this.#retentionMs, retentionMsDefault));
    else if (run.status !== "stuck" || this.#executions.get(run) !== "stuck") {
      this.#advance(run, ctx);
    }
  }

  resume(run: Run, ctx: RunContext): void {
    if (isOpen(run)) this.#advance(run, ctx);
    else this.#answerWaiting(run, ctx);
  }

  /** Ends a run without any more of its code. */
  end(run: Run, ctx: RunContext, ending: Ending): void {
    this.#executions.delete(run);
    if (run.status === "stuck") ctx.clearAlarm("resume");
    for (const step of run.steps.keys()) stopStep(run, ctx, step);
    ctx.append(["ended", nowOf(ctx), ending]);
    this.#answerWaiting(run, ctx);
  }

  get #retentionMs(): number {
    return this.#workflow.retentionMs ?? retentionMsDefault;
  }

  #begin(ctx: RunContext, input: Json | undefined, taken: Execution["inbox"]["taken"]): void {
    const [{ version = 1 }, seed] = [this.#workflow, Math.floor(ctx.random() * 2 ** 48)];
    ctx.append([
      "began",
      nowOf(ctx),
      { version, seed, ...input !== undefined && { input } },
      taken,
    ]);
  }

  #advance(run: Run, ctx: RunContext, restarts = 0): void {
    const known = this.#executions.get(run);
    this.#executions.delete(run);
    const execution = known instanceof Execution && known.follows(run)
      ? known
      : new Execution(this.#workflow, run, ctx.key);
    let ending: Ending | undefined;
    try {
      ending = execution.catchUp();
      takeSteps(run, ctx, execution);
    } catch (error) {
      if (!(error instanceof StuckError)) throw error;
      return this.#stick(run, ctx, error);
    }
    if (!execution.isRecorded) ctx.setAlarm("resume", ctx.wallNow);
    else if (ending !== undefined) return this.end(run, ctx, ending);
    else if (execution.restart !== undefined) {
      for (const step of run.steps.keys()) stopStep(run, ctx, step);
      cancelChildren(run, ctx);
      this.#begin(ctx, execution.restart.input, execution.inbox.taken);
      // Each restart goes through all kept signals.
      if (restarts < atOnce.restarts && run.history.length <= atOnce.steps) {
        return this.#advance(run, ctx, restarts + 1);
      }
      return ctx.setAlarm("resume", ctx.wallNow);
    }
    const isCheap = Math.max(run.history.length, run.steps.length) <= shortHistory;
    if (run.pending !== null || !isCheap) this.#executions.set(run, execution);
  }

  #stick(run: Run, ctx: RunContext, { message, line }: StuckError): void {
    const error = message.slice(0, errorLengthMax);
    this.#executions.set(run, "stuck");
    if (run.error !== error) {
      ctx.append(["stuck", nowOf(ctx), error]);
      ctx.note(stuckNote, { key: ctx.key, error, ...line && { line } });
    }
    const waitMs = Math.min(
      Math.max((ctx.wallNow - run.since) * retry.share, retry.msMin),
      retry.msMax,
    );
    ctx.setAlarm(
      "resume",
      Math.ceil(ctx.wallNow + waitMs),
      undefined,
      `the run is stuck: ${error}`,
    );
  }

  #answerWaiting(run: Run, ctx: RunContext): void {
    const { clients, parents } = run.waiting;
    const most = Math.min(Math.ceil(atOnce.length / jsonLength(run.output ?? 0)), atOnce.steps);
    for (const waiter of ["parents", "clients"] as const) {
      const requests = run.waiting[waiter].slice(0, most);
      for (const request of requests) ctx.answer(answerOf(run, waiter), request);
      if (requests.length > 0) ctx.append(["answered", waiter, requests.length]);
    }
    if (clients.length + parents.length > 0) ctx.setAlarm("resume", ctx.wallNow);
    else this.#deleteLater(ctx, Math.max(this.#retentionMs, run.beginning ? 0 : lateStartMs));
  }

  #deleteLater(ctx: RunContext, ms: number): void {
    if (ms < Infinity) ctx.setAlarm("delete", nowOf(ctx) + ms);
  }
}

/** Begins and ends steps as the code wants, and records that. */
function takeSteps(run: Run, ctx: RunContext, execution: Execution): void {
  const { commands, closings } = execution;
  // No step begins before these have ended, since it may undo them.
  const due = closings.filter(([step]) => step < run.steps.length);
  if (due.length > atOnce.steps) return recordSteps(run, ctx, execution, []);
  const begun: RunStep[] = [];
  let length = 0;
  for (const [command, at] of commands) {
    if (begun.length === atOnce.steps || length > atOnce.length) break;
    const number = run.steps.length + begun.length;
    try {
      begun.push(beginStep(ctx, number, command, execution.awaits(number) ? at : undefined));
    } catch (cause) {
      if (begun.length > 0) recordSteps(run, ctx, execution, begun);
      throw new StuckError(
        `Cannot begin step ${number + 1} (${nameOfStep(command)}): ${messageOf(cause)}`,
        { cause },
      );
    }
    if (commands.length > 1) length += jsonLength(command.body ?? 0);
  }
  recordSteps(run, ctx, execution, begun);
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
  if (isAll) { for (const event of execution.events.splice(0)) ctx.publish(event); }
  if (isAll && run.status === "stuck") ctx.clearAlarm("resume");
  if (!isOver || begun.length + closings.length > 0) {
    ctx.append(["stepped", nowOf(ctx), begun, closings, isAll]);
  }
}

/** @param at When the code began to wait for it; undefined if it no longer does, so that the step is only recorded. */
function beginStep(
  ctx: RunContext,
  number: number,
  command: Command,
  at: number | undefined,
): RunStep {
  const { kind, name, digest, detail, body, route, ms } = command;
  const step: RunStep = { kind, name, digest, since: nowOf(ctx) };
  if (detail !== undefined) step.detail = detail;
  if (at === undefined) return step;
  if (kind === "run") step.work = ctx.run(name, body);
  else if (route !== undefined) {
    if (ctx.targets(route).length === 0) {
      throw new Error(
        `the grid gives this agent no route ${JSON.stringify(route)}; add it under "routes"`,
      );
    }
    step.work = ctx.ask(route, body as AnyMessage, { durable: true, timeoutMs: ms ?? Infinity });
  } else if (ms !== undefined) {
    const dueAt = Math.ceil(at + ms);
    ctx.setAlarm("step", dueAt, String(number + 1));
    return { ...step, dueAt };
  }
  return step;
}

/** Stops the work of a step that still waits. A question cannot be taken back, and its answer is ignored. */
function stopStep({ steps }: Run, ctx: RunContext, number: number): void {
  const step = steps[number];
  if (step === undefined || step.end !== undefined) return;
  if (typeof step.work === "string") ctx.cancel(step.work);
  if (step.dueAt !== undefined) ctx.clearAlarm("step", String(number + 1));
}

/** Cancels the children that still run, and does not wait for them. */
function cancelChildren({ steps }: Run, ctx: RunContext): void {
  for (const { kind, name: route, detail: key = "", end } of steps) {
    if (kind !== "child" || end !== undefined || ctx.targets(route).length !== 1) continue;
    ctx.ask(route, { type: childTypes.cancel, key }, { durable: true, timeoutMs: Infinity });
  }
}
