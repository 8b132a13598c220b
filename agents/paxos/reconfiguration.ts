// How one configuration passes into the next, which begins when all slots before it are decided (section 2.1). Each has
// its own ballots, so promises from the previous one do not hold in it. Members that know that it has begun tell its
// other members. Replaced members stay until a quorum of the new configuration can do without them.

import { copyJson } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { successionOf } from "../group/learner.ts";
import { announceEpoch } from "../group/replica.ts";
import { applicationOf, isMember, isOneOf, quorumOf } from "../group/step.ts";
import { bottom } from "./ballot.ts";
import { startScout } from "./leader.ts";
import { agentsOf, configurationOf, isAcceptor, type PaxosStep, resign } from "./leadership.ts";
import { beginLearning } from "./learn.ts";
import type { Paxos } from "./protocol.ts";

/** Called when this member has executed the last slot of the previous configuration. */
export function enterConfiguration(step: PaxosStep): void {
  const { state, ctx } = step;
  const { leader: last } = state.ballot;
  resign(step);
  state.promised = state.ballot = bottom;
  // A leader of the previous configuration that still has a lease has yet to execute the last slot, and answers no
  // reads until then.
  state.promisedUntil = 0;
  state.backOffMs = ctx.attrs.viewChangeMs;
  ctx.note("paxos.reconfigured", { ...copyJson(configurationOf(step)) });
  beginRetirement(step);
  if (!isAcceptor(step)) return ctx.clearTimer("patience");
  const isBehind = state.executed < state.decided || state.learning !== undefined;
  // The previous leader goes on without waiting if it is still a member; otherwise the first member leads.
  const agents = agentsOf(step);
  const first = successionOf(step)?.successor ?? (agents.includes(last) ? last : agents[0]);
  if (!isBehind && first === ctx.self) startScout(step);
  else resetElectionTimer(step);
}

/** A joining replica is behind when its configuration begins. If it is to lead, it does so as soon as it has caught up. */
export function leadIfSuccessor(step: PaxosStep): void {
  const { state: { succession, ballot, learning }, ctx } = step;
  if (succession?.successor !== ctx.self || ballot.round > 0 || learning !== undefined) return;
  if (successionOf(step) !== undefined && isAcceptor(step)) startScout(step);
}

/** Tells an agent the current epoch, and up to which slot all are decided. */
export function informOfEpoch(step: PaxosStep, agent: AgentId): void {
  const { epoch } = configurationOf(step);
  step.ctx.sendTo(agent, { type: "handOver", epoch, decided: step.state.decided });
}

/** `agent` is in a later configuration. So all slots of this one are decided, and this member can learn them. */
export function followEpoch(step: PaxosStep, agent: AgentId): void {
  if (step.state.leader !== undefined) resign(step);
  beginLearning(step, agent, step.state.decided + 1);
}

/** The sender says that a configuration has begun. It knows all decisions before that. */
export function onHandOver(step: PaxosStep, { epoch, decided }: Paxos<"handOver">): void {
  const { ctx } = step;
  const own = configurationOf(step).epoch;
  if (epoch > own) return followEpoch(step, ctx.from);
  beginLearning(step, ctx.from, decided);
  if (isAcceptor(step)) ctx.reply({ type: "takenOver", epoch: own });
}

/** A member of the configuration confirms that it takes part. */
export function onTakenOver(step: PaxosStep, { epoch }: Paxos<"takenOver">): void {
  const { state, ctx } = step;
  if (!isMember(step, ctx.from) || epoch < configurationOf(step).epoch) return;
  state.epochStarted.add(ctx.from);
  if (!state.retiring || state.epochStarted.size < quorumOf(step)) return;
  state.retiring = false;
  state.supply.offer = undefined;
  ctx.note("paxos.replaced", { epoch });
}

/** Begins to retire if this member was replaced. */
export function beginRetirement(step: PaxosStep): void {
  const { state } = step;
  state.epochStarted.clear();
  state.retiring = !isAcceptor(step) && isOneOf(step, applicationOf(step).old);
  if (state.retiring) announceEpoch(step);
}
