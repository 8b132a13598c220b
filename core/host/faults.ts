// What becomes of an agent whose handler has thrown, and who is told.

import { roleOf } from "../parts.ts";
import type { RecordingContext } from "./context.ts";
import { ownFailure } from "./durable_questions.ts";
import type { Effects } from "./effects.ts";
import { AgentFailure } from "./instance.ts";
import type { HostOptions } from "./options.ts";
import { failureTo } from "./requests.ts";
import { postponement } from "./work.ts";

/** An agent that throws this often within {@linkcode faultWindowMs} is stopped for good. What it throws for others does not count. */
export const faultsMax = 5;

/** See {@linkcode faultsMax}. */
export const faultWindowMs = 10_000;

/**
 * A message fails alone. Otherwise any sender could stop an agent by repeating it. The context says whom the agent
 * served: for the answer to a question, that is whom it served when it asked.
 */
export function takeFault(
  context: RecordingContext,
  error: unknown,
  effects: Effects,
  { isGuest, grid, checks }: HostOptions,
): void {
  const { instance, from, asked, scope } = context;
  instance.tainted = true;
  const agent = instance.entry.id;
  const { now } = effects;
  const isOfClient = scope?.work === undefined &&
    (isGuest?.(from) === true || grid.agents.get(from)?.isClient === true);
  // A replica that cannot follow its group must end, so that its operator hears of it.
  const isPart = instance.definition.replica !== undefined ||
    roleOf(instance.entry.type) !== undefined;
  const delay = scope?.work === undefined
    ? ownFailure(context, error)
    : postponement(...scope.work, context.wallNow, error);
  const isOfSender = isOfClient || (delay ?? scope?.caller?.number) !== undefined ||
    (from !== agent && !isPart);
  if (!isOfSender) {
    instance.faultsAt = [...instance.faultsAt.filter((at) => at >= now - faultWindowMs), now];
  } else if (delay !== undefined) {
    context.appendToLedger(delay);
    effects.settle(instance);
  } else if (isOfClient || (asked ?? scope?.caller?.number) !== undefined) {
    const { caller = { id: asked, slot: undefined }, answer } = scope ?? {};
    // The first step of its request has taken effect.
    const isLater = caller.slot !== undefined && answer === undefined;
    const failure = failureTo(caller, error, isLater ? { code: "later" } : undefined);
    effects.mail(agent, from, failure, undefined);
  }
  effects.timers.clearAll(agent);
  instance.faultedAt = now;
  const stopped = error instanceof AgentFailure || instance.faultsAt.length >= faultsMax;
  instance.status = stopped ? "failed" : "faulted";
  const then = stopped ? "stopped" : "rebuild";
  effects.fault({
    agent,
    error,
    then,
    ...isOfSender && { isOfSender },
    ...isOfClient && checks && { client: from },
  });
}
