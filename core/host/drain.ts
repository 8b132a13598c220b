// What a box waits for before it hands over: that its attempts end, and that their groups commit the results. Otherwise
// the next executor would run them again. Real and simulated boxes share this.

import type { Host } from "./host.ts";
import type { Attempts } from "./step.ts";

/** What this file reads of the state of an executor. */
interface Executor {
  readonly phase?: { readonly host?: Host };
  readonly held: readonly Held[];
  readonly committing: { readonly steps: readonly Held[] } | undefined;
}

type Held = { readonly records: readonly string[] };

/** How long the running attempts may take. */
export const attemptsMsMax = 5000;

/** How long their results may take then. A group whose other boxes have stopped commits nothing. */
const commitMsMax = 2000;

export const drainMsMax = attemptsMsMax + commitMsMax;

const lookMs = 10;

/** How long after the last call of {@linkcode drainAttempts} attempts start again, if their agent has not moved. */
export const pauseMs = 2000;

/** Pauses the new attempts of an agent that is about to move. Returns whether the running ones have ended, or had their time. */
export function drainAttempts(
  attempts: Attempts,
  since: number,
  { now }: { readonly now: number },
): boolean {
  // A move that is stuck must not stop the activities.
  if (now < since + drainMsMax) attempts.pausedUntil = now + pauseMs;
  return attempts.size === 0 || now >= since + attemptsMsMax;
}

export interface DrainOptions {
  readonly now: () => number;
  readonly hasAttempts: () => boolean;
}

/** Yields how many milliseconds to wait, again and again; nothing for an idle box. No attempt may start meanwhile. */
export function* drain(host: Host, { now, hasAttempts }: DrainOptions): Generator<number, void> {
  function* waitWhile(isBusy: () => boolean, until: number) {
    while (isBusy() && now() < until) yield lookMs;
  }
  const hadAttempts = hasAttempts();
  yield* waitWhile(hasAttempts, now() + attemptsMsMax);
  const until = now() + commitMsMax;
  if (hadAttempts) {
    // The last result may still be on its way to its handler.
    yield lookMs;
    yield* waitWhile(
      () => host.queued > 0 || executorsIn(host).some((each) => each.phase?.host?.queued),
      until,
    );
  }
  // Only the steps so far: under load there are always further ones.
  const steps = new Set(uncommittedIn(host));
  yield* waitWhile(() => uncommittedIn(host).some((step) => steps.has(step)), until);
}

/** The executors of agents with activities. */
function executorsIn(host: Host): Executor[] {
  return host.agents.filter((agent) => host.inspect(agent)?.definition["~activity"] !== undefined)
    .flatMap((agent) => host.stateOf(agent) as Executor | undefined ?? []);
}

function uncommittedIn(host: Host): Held[] {
  return executorsIn(host).flatMap(({ committing, held }) => [...committing?.steps ?? [], ...held])
    .filter(({ records }) => records.length > 0);
}
