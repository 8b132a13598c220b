// Draining before a box hands its agents over to another box. The box waits until the running
// attempts of activities have ended, and the agents' groups have committed the results. Otherwise
// the next executor would run those activities again. Real and simulated boxes share this code.

import type { Host } from "./host.ts";
import type { RunningAttempts } from "./step.ts";
import { innerViewOf } from "./inner_view.ts";
import type { InnerView } from "../contract/definition.ts";

/** The timeout for running attempts to end. */
export const attemptsMsMax = 5000;

/**
 * The further timeout for committing their results. It is needed because a group without a quorum
 * commits nothing.
 */
const commitMsMax = 2000;

export const drainMsMax = attemptsMsMax + commitMsMax;

const pollMs = 10;

/**
 * How long a call of {@linkcode drainAttempts} pauses new attempts. If the agent has not moved by
 * then, and no further call comes, attempts start again.
 */
export const pauseMs = 2000;

/**
 * Pauses new attempts of an agent that is about to move to another box. Returns whether its running
 * attempts have ended, or the drain that began at `since` has timed out.
 */
export function drainAttempts(
  attempts: RunningAttempts,
  since: number,
  { now }: { readonly now: number },
): boolean {
  // The pause is not renewed after the timeout, so that a stuck move does not stop activities for
  // good.
  if (now < since + drainMsMax) attempts.pausedUntil = now + pauseMs;
  return attempts.size === 0 || now >= since + attemptsMsMax;
}

export interface DrainOptions {
  readonly now: () => number;
  readonly hasAttempts: () => boolean;
}

/**
 * Waits until the running attempts have ended and their results are committed, or until the
 * timeouts. Each yielded value is a number of milliseconds to sleep; an idle box yields none. The
 * caller must start no attempt meanwhile.
 */
export function* drain(host: Host, { now, hasAttempts }: DrainOptions): Generator<number, void> {
  function* waitWhile(isBusy: () => boolean, until: number) {
    while (isBusy() && now() < until) yield pollMs;
  }
  const hadAttempts = hasAttempts();
  yield* waitWhile(hasAttempts, now() + attemptsMsMax);
  const until = now() + commitMsMax;
  if (hadAttempts) {
    // The result of the last attempt may not have reached its handler yet.
    yield pollMs;
    yield* waitWhile(
      () => host.queued > 0 || executorsIn(host).some((each) => each.host?.queued),
      until,
    );
  }
  // Wait only for the steps that are uncommitted now: under load, new ones never stop coming.
  const steps = new Set(uncommittedIn(host));
  yield* waitWhile(() => uncommittedIn(host).some((step) => steps.has(step)), until);
}

/** The views of this host's executors whose agents have activities. */
function executorsIn(host: Host): InnerView<Host>[] {
  return host.agents.map((agent) => host.inspect(agent))
    .filter((each) => each?.definition.system?.onActivity !== undefined)
    .flatMap((each) => innerViewOf(each) ?? []);
}

function uncommittedIn(host: Host): object[] {
  return executorsIn(host).flatMap((each) => each.uncommittedSteps());
}
