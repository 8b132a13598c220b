// Measures how long a majority of the acceptors takes to answer, so that a proposer waits long
// enough for distant ones. Late answers count too: until the first measurement, every attempt may
// time out. A crashed acceptor never answers, so a crash does not make the next failover slower.

import type { LeaseBallot } from "./protocol.ts";
import { isSame, type LeaseAttempt } from "./state.ts";
import { type LeaseStep, missingBeside } from "./step.ts";

/** How many unanswered requests a proposer remembers. */
const requestsMax = 16;

/** The latest round trip to a majority; 0 if none was measured within the last lease. */
export function roundTripMs({ state: { proposer: { roundTrip } }, ctx }: LeaseStep): number {
  return roundTrip !== undefined && ctx.now < roundTrip.until ? roundTrip.ms : 0;
}

/** How long one phase may take at that distance, with a margin for jitter. */
export function phaseMs(step: LeaseStep): number {
  return Math.floor(1.5 * roundTripMs(step));
}

/** Starts to time the request of the attempt's current phase. */
export function timeRequest({ state }: LeaseStep, { ballot, phase, sentAt }: LeaseAttempt): void {
  const { requests } = state.proposer;
  if (requests.push({ ballot, phase, sentAt, answered: [] }) > requestsMax) requests.shift();
}

/** Counts an answer of any kind, and takes a measurement if it completes a majority. */
export function timeAnswer(
  step: LeaseStep,
  ballot: LeaseBallot,
  phase: LeaseAttempt["phase"],
): void {
  const { state: { proposer }, ctx: { from, now }, options: { leaseMs }, rules } = step;
  const { requests } = proposer;
  const index = requests.findIndex((each) => each.phase === phase && isSame(each.ballot, ballot));
  const request = requests[index];
  if (request === undefined) return;
  request.answered = rules.countAnswer(request.answered, from);
  if (missingBeside(step, request.answered) > 0) return;
  requests.splice(0, index + 1);
  const ms = now - request.sentAt;
  // Waiting longer is useless if both phases cannot fit into a lease.
  if (2 * ms < leaseMs) proposer.roundTrip = { ms, until: now + leaseMs };
}
