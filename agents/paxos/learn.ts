// How a member learns decisions. If it has accepted a value itself, the leader need only say that the slot is decided;
// otherwise the member asks others. This works even if no later decision follows, since every ping carries `decided`. A
// member gets a snapshot if the other's log no longer has the slots it lacks.

import type { DeepReadonly } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import { agentAfterRest, isLearner, tryPostponeFetch } from "../group/learner.ts";
import { applicationOf, isMember } from "../group/step.ts";
import { ensureRowsFor } from "../group/store_copy.ts";
import { supplyAfter } from "../group/supply.ts";
import {
  countAnswer,
  fetchedCopy,
  isWhole,
  newFetchRetry,
  nextToAsk,
  partsToAsk,
  takePart,
} from "../group/transfer.ts";
import { withholdsCheckpoint } from "../group/leader/versions.ts";
import type { Ballot } from "./ballot.ts";
import { configurationOf, isLeading, type PaxosStep } from "./leadership.ts";
import type { Paxos, SlotValue } from "./protocol.ts";
import { type Learning, logEnd, type PaxosState, valueAt } from "./state.ts";

/**
 * Writes known decisions to the log. A leader answers clients before that: a quorum has the value on disk, so the
 * decision itself is written together with the next record. It must come before any other record: a promise in a later
 * configuration implies that this one has ended, and a value accepted later must not be taken for the decision.
 */
export function writeDecisions({ state, ctx }: PaxosStep): void {
  const { decided, durable } = state;
  if (logEnd(durable) < decided) ctx.append({ kind: "decided", to: decided });
}

/** What was decided in the slots after `after`. */
function decisionsAfter(
  { state: { durable, decided } }: PaxosStep,
  after: number,
): DeepReadonly<SlotValue>[] {
  const values: DeepReadonly<SlotValue>[] = durable.log.slice(after - durable.base);
  for (let slot = Math.max(after, logEnd(durable)) + 1; slot <= decided; slot++) {
    const value = valueAt(durable, slot);
    if (value === undefined) break;
    values.push(value);
  }
  return values;
}

/**
 * The leader of an adopted ballot says that all slots up to `decided` are decided.
 *
 * A value that was accepted here in the same ballot is the decision. For a leader proposes one value per slot, learns
 * the decisions of those slots only from its own commanders, and proposes in no slot that was decided before.
 */
export function learnUpTo(step: PaxosStep, from: AgentId, ballot: Ballot, decided: number): void {
  const { state, rules } = step;
  const { durable } = state;
  if (isLeading(step)) return;
  let to = state.decided;
  while (to < decided && rules.isDecision(durable.accepted.get(to + 1)?.ballot, ballot)) to++;
  state.decided = to;
  writeDecisions(step);
  if (to < decided) beginLearning(step, from, decided);
}

/** Other members know decisions that this one lacks; `from` is one of them. */
export function beginLearning(step: PaxosStep, from: AgentId, until: number): void {
  const { state, ctx } = step;
  // A leader is the first to know a decision. If others know more, it has been replaced, and will hear so.
  if (isLeading(step) || until <= state.decided) return;
  if (state.learning !== undefined) {
    state.learning.until = Math.max(until, state.learning.until);
    state.learning.toldBy = from;
    return;
  }
  state.learning = { until, toldBy: from, ...newFetchRetry(), askedAt: ctx.now };
  ctx.note("paxos.behind", { decided: state.decided, until });
  askForDecisions(step, state.learning, fetchedOf(step)?.from ?? from);
}

/** The snapshot that is being fetched, if it goes beyond the known decisions. */
function fetchedOf({ state }: PaxosStep): PaxosState["durable"]["fetched"] {
  const { fetched } = state.durable;
  return (fetched?.op ?? 0) > state.decided ? fetched : undefined;
}

/** Asks `agent` for the next decisions, or for parts of the snapshot. */
function askForDecisions(step: PaxosStep, learning: Learning, agent: AgentId): void {
  const { state, ctx } = step;
  const fetched = fetchedOf(step);
  const question = {
    type: "learn",
    epoch: configurationOf(step).epoch,
    after: state.decided,
  } as const;
  learning.askedAt = ctx.now;
  if (fetched === undefined) return ctx.sendTo(agent, question);
  for (const offset of partsToAsk(fetched, learning, agent, isLearner(step))) {
    ctx.sendTo(agent, { ...question, part: { slot: fetched.op, offset } });
  }
}

/** The agents that a member can ask when it is behind. */
function agentsToAsk(step: PaxosStep, { toldBy }: Learning): AgentId[] {
  const { configuration, old } = applicationOf(step);
  const members = [...configuration.members, ...old].map(({ agent }) => agent);
  return [...new Set([...members, ...step.ctx.attrs.replicas, toldBy])]
    .filter((agent) => agent !== step.ctx.self);
}

/** Asks again, or asks another agent, since the last one has not answered. */
export function askNext(step: PaxosStep, learning: Learning): void {
  if (step.state.putOff !== undefined) return;
  const agent = nextToAsk(fetchedOf(step), learning, agentsToAsk(step, learning));
  if (agent !== undefined) askForDecisions(step, learning, agent);
}

/** Stops asking once all the missing decisions are here. */
export function endLearning(step: PaxosStep): void {
  const { state, ctx } = step;
  if (state.learning === undefined) return;
  const decided = state.decided;
  if (!isLeading(step) && decided < state.learning.until) return;
  state.learning = undefined;
  ctx.note("paxos.caught_up", { decided });
}

/** A member lacks decisions. Any member that has them may answer, since decisions never change. */
export function onLearn(step: PaxosStep, { after, part }: Paxos<"learn">): void {
  if (withholdsCheckpoint(step, after)) return;
  const { state: { durable, decided }, ctx } = step;
  const { configuration: { epoch }, window } = applicationOf(step);
  const { slot: op, application } = durable.checkpoint;
  const asked = {
    after,
    part: part && { op: part.slot, offset: part.offset },
  };
  const sent = supplyAfter(
    step,
    asked,
    { op, application },
    () => decisionsAfter(step, after),
    isMember(step, ctx.from),
  );
  const answer = { type: "decisions", epoch, decided, window, after: sent.after } as const;
  if (sent.part === undefined) return ctx.reply({ ...answer, values: sent.entries });
  const { op: slot, ...text } = sent.part;
  ctx.reply({ ...answer, values: [], part: { slot, ...text } });
}

/** Decisions that this member may lack. */
export function onDecisions(step: PaxosStep, message: Paxos<"decisions">): void {
  const { state, ctx } = step;
  const { learning } = state;
  // A leader takes no decisions from others: it could mistake those of a later leader for its own.
  if (learning === undefined || isLeading(step)) return;
  const { window } = applicationOf(step);
  if (message.window !== window) {
    ctx.fail(`the window of the group is ${message.window}, and that of this member ${window}`);
  }
  const came = message.part === undefined
    ? takeValues(step, learning, message)
    : takeSnapshot(step, learning, message.part);
  if (came) countAnswer(learning);
  beginLearning(step, ctx.from, message.decided);
  if (!came || state.decided >= learning.until || tryPostponeFetch(step, ctx.from)) return;
  askForDecisions(step, learning, ctx.from);
}

/** A joining replica asks the question that it has put off. */
export function onFetch(step: PaxosStep): void {
  const { learning } = step.state;
  const agent = agentAfterRest(step);
  if (learning !== undefined && agent !== undefined) askForDecisions(step, learning, agent);
}

/** Takes the values that follow the last known decision. Returns whether there were any. */
function takeValues(
  step: PaxosStep,
  learning: Learning,
  message: Paxos<"decisions">,
): boolean {
  const { state, ctx, rules } = step;
  const fresh = rules.fitting(state.decided, message);
  if (fresh === undefined || fresh.length === 0) return false;
  writeDecisions(step);
  ctx.append({ kind: "learned", values: fresh });
  state.decided += fresh.length;
  ctx.note("paxos.learned", { values: fresh.length });
  // The parts of a snapshot may not be needed any more.
  learning.asked.clear();
  return true;
}

/** Takes a part of a snapshot. Returns whether it was useful. */
function takeSnapshot(
  step: PaxosStep,
  learning: Learning,
  { slot, ...text }: NonNullable<Paxos<"decisions">["part"]>,
): boolean {
  const { state, ctx } = step;
  const part = { op: slot, ...text };
  if (slot <= state.decided || !ensureRowsFor(step, part)) return false;
  const others = agentsToAsk(step, learning).length;
  if (takePart(ctx, fetchedOf(step), part, learning, others) === undefined) return false;
  const now = state.durable.fetched;
  if (now === undefined || !isWhole(now)) return true;
  state.checkpointCopy = fetchedCopy(now);
  ctx.append({ kind: "snapshot", slot });
  state.decided = slot;
  return true;
}
