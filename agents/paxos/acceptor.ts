// The acceptor (section 2.2). It promises ballots and accepts values. Both are on disk before any message tells of
// them.

import type { AgentId } from "../../core/id.ts";
import { mayPostponeExecution } from "../group/execute.ts";
import { jsonLength } from "../../core/data/lengths.ts";
import { promise as promiseLease, promisedMs } from "../group/lease.ts";
import { partLengthOf } from "../group/supply.ts";
import { type Ballot, isSameBallot } from "./ballot.ts";
import {
  configurationOf,
  hearBallot,
  hearLeader,
  isAcceptor,
  type PaxosStep,
} from "./leadership.ts";
import { learnUpTo, writeDecisions } from "./learn.ts";
import { type Paxos, windowMax } from "./protocol.ts";

/** The fields of a scout's question that the acceptor needs. */
type P1a = Pick<Paxos<"p1a">, "ballot" | "after">;

/** The fields of a commander's question that the acceptor needs. */
type P2a = Pick<Paxos<"p2a">, "ballot" | "slot" | "value">;

/** A scout asks for a promise. */
export function onP1a(step: PaxosStep, message: Paxos<"p1a">): void {
  const { ctx } = step;
  if (message.ballot.leader !== ctx.from) return;
  const answer = answerP1a(step, message);
  if (answer !== undefined) ctx.reply(answer);
}

/** The answer to a scout, which may be this member's own; undefined if the scout has to wait. */
export function answerP1a(step: PaxosStep, { ballot, after }: P1a): Paxos<"p1b"> | undefined {
  const { state, rules } = step;
  if (rules.mayPromise(ballot, state.promised)) {
    // The present leader must hear of the ballot too, even if its link to the scout is broken.
    hearBallot(step, ballot);
    // Another leader may still have a lease, which this member renews no more. The scout asks again.
    if (!mayGrant(step, ballot.leader)) return undefined;
    promise(step, ballot);
  }
  const answer = {
    type: "p1b",
    epoch: configurationOf(step).epoch,
    ballot: state.promised,
    asked: ballot,
    decided: state.decided,
    after,
  } as const;
  return isSameBallot(ballot, state.promised)
    ? { ...answer, ...acceptedAfter(step, after) }
    : { ...answer, until: after, more: false, pvalues: [] };
}

function promise(step: PaxosStep, ballot: Ballot): void {
  const { state, ctx, rules } = step;
  if (isSameBallot(ballot, state.promised)) return;
  const record = rules.promiseRecord(configurationOf(step).epoch, ballot);
  if (record !== undefined) {
    writeDecisions(step);
    ctx.append(record);
  }
  state.promised = ballot;
  state.knowsLeader = true;
}

/** The values accepted in slots later than `after`, as many as fit in one message. */
function acceptedAfter(
  step: PaxosStep,
  after: number,
): Pick<Paxos<"p1b">, "until" | "more" | "pvalues"> {
  const { durable, decided } = step.state;
  const lengthMax = partLengthOf(step);
  // Decided slots need no report: `decided` in the answer covers them.
  const from = Math.max(after, decided);
  const accepted = [...durable.accepted].filter(([slot]) => slot > from).sort(([a], [b]) => a - b);
  const pvalues: Paxos<"p1b">["pvalues"][number][] = [];
  let until = after;
  let length = 0;
  for (const [slot, pvalue] of accepted) {
    const numbered = { slot, ...pvalue };
    length += jsonLength(numbered) + 1;
    if (length > lengthMax && pvalues.length > 0) return { until, more: true, pvalues };
    pvalues.push(numbered);
    until = slot;
  }
  return { until, more: false, pvalues };
}

/** A commander asks this acceptor to accept a value. */
export function onP2a(step: PaxosStep, message: Paxos<"p2a">): void {
  const { state, ctx } = step;
  const { ballot, slot, decided } = message;
  if (ballot.leader !== ctx.from) return;
  // Later slots are too far ahead to store. This member first learns the decisions before, and the commander asks
  // again.
  if (slot <= state.decided + windowMax) {
    const accepts = accept(step, message);
    hearLeader(step, ballot);
    ctx.reply({
      type: "p2b",
      epoch: configurationOf(step).epoch,
      // Section 2.2: the acceptor's own ballot number. If it is not the one in `asked`, the acceptor has refused.
      ballot: accepts ? ballot : state.promised,
      asked: ballot,
      slot,
      ...grant(step, ballot, message),
    });
  }
  if (!mayPostponeExecution(step, message.value, decided)) {
    learnUpTo(step, ctx.from, ballot, decided);
  }
}

/** Accepts unless a later ballot was promised. Returns whether it accepted. */
export function accept(step: PaxosStep, { ballot, slot, value }: P2a): boolean {
  const { state, ctx, rules } = step;
  const { durable } = state;
  if (!rules.mayAccept(ballot, state.promised)) return false;
  if (slot <= state.decided) {
    promise(step, ballot);
    return true;
  }
  state.promised = ballot;
  if (isSameBallot(ballot, durable.accepted.get(slot)?.ballot)) return true;
  writeDecisions(step);
  ctx.append({ kind: "accept", epoch: configurationOf(step).epoch, ballot, slot, value });
  return true;
}

/** Section 4.5: grants a lease to the leader of the latest ballot, in the answer to its message. */
export function grant(
  step: PaxosStep,
  ballot: Ballot,
  message: Pick<Paxos<"p2b">, "lease">,
): Pick<Paxos<"p2b">, "lease"> {
  const { state } = step;
  if (!isAcceptor(step) || !isSameBallot(ballot, state.ballot)) return {};
  if (!mayGrant(step, ballot.leader)) return {};
  const granted = promiseLease(step, message);
  if (granted.lease !== undefined) state.promisedTo = ballot.leader;
  return granted;
}

/** Whether `leader` has this acceptor's lease, or no leader has it. */
function mayGrant(step: PaxosStep, leader: AgentId): boolean {
  return leader === step.state.promisedTo || promisedMs(step) === 0;
}

/**
 * Ends the lease that this member granted to `leader`. That agent has promised this member's later ballot, so it no
 * longer leads and answers no reads. Returns whether there was a lease.
 */
export function endGrant({ state, ctx }: PaxosStep, leader: AgentId): boolean {
  if (state.promisedTo !== leader || state.promisedUntil <= ctx.now) return false;
  state.promisedUntil = ctx.now;
  return true;
}
