// The handlers of the agent that a workflow is. Each turns a message, a result or an alarm into an event of the run.

import type { ActivityResult } from "../activity.ts";
import type { AnyMessage } from "../agent.ts";
import type { Json } from "../data/data.ts";
import { mapValues } from "../data/record.ts";
import { describeMismatch } from "../schema.ts";
import { failureOf } from "./execution.ts";
import { CancelledError, type Workflow } from "./flow.ts";
import { answerOf, childTypes, signalFieldsOf } from "./protocol.ts";
import { isOpen, type Run, runLimits, type Waiter } from "./run.ts";
import { nowOf, type RunContext, type Runner } from "./runner.ts";

type State = { readonly durable: Run };

export type RequestHandler = (state: State, message: AnyMessage, ctx: RunContext) => void;

/** The handlers for what clients send. */
export function clientHandlers(
  { signals = {} }: Workflow,
  runner: Runner,
): Record<string, RequestHandler> {
  return {
    start({ durable: run }, { input, wait }, ctx) {
      if (run.status === "unknown") runner.start(run, ctx, input);
      if (wait) answerAtEnd(run, ctx, "clients");
      else ctx.answer(answerOf(run));
    },
    result: ({ durable: run }, _, ctx) => answerAtEnd(run, ctx, "clients"),
    status: ({ durable: run }, _, ctx) => ctx.answer(answerOf(run)),
    cancel({ durable: run }, { force }, ctx) {
      if (isOpen(run)) cancel(runner, run, ctx, force === true);
      ctx.answer(answerOf(run));
    },
    ...mapValues(signals, (_, name): RequestHandler => ({ durable: run }, message, ctx) => {
      if (isOpen(run) || run.status === "unknown") {
        requireRoom(run, name);
        runner.add(run, ctx, ["signal", nowOf(ctx), name, signalFieldsOf(message) as Json]);
      }
      ctx.answer(answerOf(run));
    }),
  };
}

/** The handlers for what a parent sends. */
export function parentHandlers(workflow: Workflow, runner: Runner): Record<string, RequestHandler> {
  return {
    [childTypes.start]({ durable: run }, { input }, ctx) {
      if (run.status === "unknown") {
        const problem = describeMismatch(workflow.input, input, "input");
        // The parent asks again, until the code of both fits.
        if (problem !== undefined) throw new TypeError(`Cannot start ${workflow.type}: ${problem}`);
        runner.start(run, ctx, input);
      }
      answerAtEnd(run, ctx, "parents");
    },
    [childTypes.cancel]({ durable: run }, _, ctx) {
      // It may have overtaken the start, which must then find the run ended.
      if (isOpen(run) || run.status === "unknown") cancel(runner, run, ctx, !isOpen(run));
      answerAtEnd(run, ctx, "parents");
    },
  };
}

function cancel(runner: Runner, run: Run, ctx: RunContext, isForced: boolean): void {
  if (isForced) runner.end(run, ctx, failureOf(new CancelledError()));
  else if (!run.isCancelled) runner.add(run, ctx, ["cancel", nowOf(ctx)]);
}

function requireRoom({ size }: Run, signal: string): void {
  const { signals, historyLength } = runLimits;
  if (size.signals < signals && size.length <= historyLength) return;
  throw new RangeError(
    `Cannot take signal ${signal}: until it restarts, a run has at most ${signals} signals and ${historyLength} characters`,
  );
}

function answerAtEnd(run: Run, ctx: RunContext, waiter: Waiter): void {
  if (!isOpen(run)) return ctx.answer(answerOf(run, waiter));
  const { clients, parents } = run.waiting;
  if (waiter === "parents" && parents.length >= runLimits.waitingParents) {
    throw new RangeError(`Cannot wait for this run: ${parents.length} parents do`);
  }
  ctx.append(["waits", waiter, ctx.request]);
  if (clients.length <= runLimits.waitingClients) return;
  // Nothing tells that a client has given up, and the oldest most likely has.
  ctx.answer(answerOf(run), clients[0]);
  ctx.append(["answered", "clients", 1]);
}

type Result = ActivityResult<Json | undefined>;

/** The parts of the definition that end steps. `asks` has the questions to children too. */
export function stepHandlers(
  workflow: Workflow,
  asks: Readonly<Record<string, unknown>>,
  runner: Runner,
): object {
  const end = ({ durable: run }: State, ctx: RunContext, result: Result) => {
    const [step, at] = [run.pending?.get(ctx.completed ?? ""), nowOf(ctx)];
    // The run no longer waits for it.
    if (step === undefined) return;
    if (!result.ok) return runner.add(run, ctx, ["failed", at, step, result.error]);
    const { value } = result;
    runner.add(run, ctx, value === undefined ? ["done", at, step] : ["done", at, step, value]);
  };
  const onResult = (state: State, result: Result, ctx: RunContext) => end(state, ctx, result);
  const onAnswer = (state: State, [answer]: [AnyMessage], ctx: RunContext, { type }: AnyMessage) =>
    end(
      state,
      ctx,
      type === childTypes.start ? resultOfChild(answer) : { ok: true, value: answer as Json },
    );
  // Without `onFailure`, a question whose receiver throws is repeated. So a bug there ends no run.
  const onTimeout = (state: State, _: AnyMessage, ctx: RunContext, why?: string) =>
    end(state, ctx, { ok: false, error: why ?? "it got no answer in time" });
  return {
    onResult: mapValues(workflow.activities ?? {}, () => onResult),
    onAnswer: mapValues(asks, () => onAnswer),
    onTimeout: mapValues(asks, () => onTimeout),
    onTimer: {
      step: ({ durable: run }: State, ctx: RunContext, number: string) =>
        runner.add(run, ctx, ["due", nowOf(ctx), Number(number) - 1]),
      resume: ({ durable: run }: State, ctx: RunContext) => runner.resume(run, ctx),
      delete: (_: State, ctx: RunContext) => ctx.delete(),
    },
  };
}

function resultOfChild({ status, output, error }: AnyMessage): Result {
  return status === "done"
    ? { ok: true, value: output }
    : { ok: false, error: String(error ?? status) };
}
