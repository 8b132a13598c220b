// How the boxes of a grid agree on its next change: one instance of Paxos for each version, with the boxes of the
// running version as acceptors (Lamport, Paxos Made Simple, section 2.2).
//
// A config agent that has voted proposes its vote until it hears the outcome. Otherwise a change could hang:
//
// 1. A proposes a change, and B votes for it. With A's own vote it is agreed.
// 2. A is killed before it tells anybody, and so is the program that has asked it.
// 3. No box has begun the change, yet no other one can ever be agreed.

import type { Received } from "../../core/contract/agent.ts";
import { type AgreedChange, configAgentOn, isFinished } from "../../core/grid/change.ts";
import { assert } from "../../core/error.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { compareBallots } from "./ballot.ts";
import { adopt, tellProgress } from "./progress.ts";
import { abstains } from "./recall.ts";
import type {
  ChangeBallot,
  ConfigAgent,
  ConfigAgentContext,
  configAgentProtocol,
} from "./protocol.ts";

type Message<K extends keyof typeof configAgentProtocol> = Received<typeof configAgentProtocol, K>;

/** How long a proposer waits for a phase, and a voter for the outcome. The range keeps two from outbidding each other. */
const retryMs = [300, 900] as const;

/** The fingerprint of the version that the box runs, or has run before the change that is under way. */
export function fingerprintAt(
  { durable: { progress } }: ConfigAgent,
  ctx: ConfigAgentContext,
): string {
  if (progress === undefined) return ctx.attrs.fingerprint;
  return (isFinished(progress) ? progress.change.to : progress.change.from).fingerprint;
}

/** Whether the next change of this box would have this number, and begin at this version. */
function isNext(
  state: ConfigAgent,
  ctx: ConfigAgentContext,
  number: number,
  from: string,
): boolean {
  const { progress } = state.durable;
  return (progress === undefined || isFinished(progress)) &&
    number === (progress?.change.number ?? 0) + 1 && from === fingerprintAt(state, ctx);
}

/** Takes up a change, unless the config agent already works for one. */
export function propose(state: ConfigAgent, change: AgreedChange, ctx: ConfigAgentContext): void {
  const isVoter = change.from.boxes.includes(ctx.attrs.box);
  if (state.proposal !== undefined || !isVoter) return;
  if (isNext(state, ctx, change.number, change.from.fingerprint)) prepare(state, change, ctx);
}

/** Tries again with a higher ballot, for its proposal or else its vote. */
export function proposeAgain(state: ConfigAgent, ctx: ConfigAgentContext): void {
  const change = state.proposal?.change ?? state.durable.vote?.change;
  if (change !== undefined) prepare(state, change, ctx);
}

export function awaitOutcome(ctx: ConfigAgentContext): void {
  ctx.setTimer("propose", retryMs);
}

/** Phase 1a. */
function prepare(state: ConfigAgent, change: AgreedChange, ctx: ConfigAgentContext): void {
  if (abstains(state)) return;
  state.round = Math.max(state.round, state.durable.promised?.[0] ?? 0) + 1;
  const ballot: ChangeBallot = [state.round, ctx.attrs.box];
  // Stored first, so that it never uses a ballot twice.
  ctx.append({ promised: ballot });
  state.proposal = { change, ballot, answered: [], phase: "prepare" };
  const { number, from } = change;
  for (const box of from.boxes) {
    ctx.sendTo(configAgentOn(box), {
      type: "ovid.prepare",
      number,
      ballot,
      from: from.fingerprint,
    });
  }
  awaitOutcome(ctx);
}

/** Whether the config agent may follow this ballot. If not, the sender hears why, where that helps it. */
function mayFollow(
  state: ConfigAgent,
  { number, ballot, from }: Omit<Message<"ovid.prepare">, "type">,
  ctx: ConfigAgentContext,
): boolean {
  const { promised, progress } = state.durable;
  if (!isNext(state, ctx, number, from)) {
    if (number <= (progress?.change.number ?? 0)) tellProgress(state, ctx.from, ctx);
    return false;
  }
  if (abstains(state)) return false;
  if (promised === undefined || compareBallots(ballot, promised) >= 0) return true;
  ctx.reply({ type: "ovid.outbid", number, ballot: promised });
  return false;
}

/** Phase 1b. */
export function onPrepare(
  state: ConfigAgent,
  call: Message<"ovid.prepare">,
  ctx: ConfigAgentContext,
) {
  if (!mayFollow(state, call, ctx)) return;
  const { number, ballot } = call;
  const { vote } = state.durable;
  ctx.append({ promised: ballot });
  ctx.reply({ type: "ovid.promise", number, ballot, ...vote && { vote } });
}

/** Counts an answer for the config agent's proposal. Returns that if the answer is for its present phase. */
function answered(
  { proposal }: ConfigAgent,
  phase: "prepare" | "accept",
  { number, ballot }: Omit<Message<"ovid.accepted">, "type">,
  { from }: ConfigAgentContext,
) {
  if (proposal?.phase !== phase || proposal.change.number !== number) return undefined;
  if (compareBallots(ballot, proposal.ballot) !== 0 || proposal.answered.includes(from)) {
    return undefined;
  }
  const voters = proposal.change.from.boxes;
  if (!voters.some((box) => configAgentOn(box) === from)) return undefined;
  proposal.answered.push(from);
  return { proposal, isComplete: isMajority(proposal.answered.length, voters.length) };
}

/** Phase 2a. */
export function onPromise(
  state: ConfigAgent,
  promise: Message<"ovid.promise">,
  ctx: ConfigAgentContext,
) {
  const { proposal, isComplete } = answered(state, "prepare", promise, ctx) ?? {};
  if (proposal === undefined) return;
  const { vote } = promise;
  if (
    vote && (proposal.votedAt === undefined || compareBallots(vote.ballot, proposal.votedAt) > 0)
  ) {
    assert(vote.change.number === proposal.change.number, "a vote is for the next change");
    proposal.change = vote.change;
    proposal.votedAt = vote.ballot;
  }
  if (!isComplete) return;
  proposal.phase = "accept";
  proposal.answered = [];
  const { ballot, change } = proposal;
  for (const box of change.from.boxes) {
    ctx.sendTo(configAgentOn(box), { type: "ovid.accept", ballot, change });
  }
  awaitOutcome(ctx);
}

/** Phase 2b. */
export function onAccept(
  state: ConfigAgent,
  call: Message<"ovid.accept">,
  ctx: ConfigAgentContext,
) {
  const { ballot, change } = call;
  const { number, from } = change;
  if (!mayFollow(state, { number, ballot, from: from.fingerprint }, ctx)) return;
  ctx.append({ promised: ballot, vote: { ballot, change } });
  ctx.reply({ type: "ovid.accepted", number, ballot });
  awaitOutcome(ctx);
}

export function onAccepted(
  state: ConfigAgent,
  call: Message<"ovid.accepted">,
  ctx: ConfigAgentContext,
) {
  const { proposal, isComplete } = answered(state, "accept", call, ctx) ?? {};
  if (proposal && isComplete) adopt(state, { change: proposal.change, stage: 0, done: [] }, ctx);
}

export function onOutbid(state: ConfigAgent, { ballot }: Message<"ovid.outbid">): void {
  state.round = Math.max(state.round, ballot[0]);
}
