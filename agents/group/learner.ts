// A learner is a spare replica that is about to become a member. It fetches the data while the old
// members still serve, so that only the end of the log is left to fetch after the reconfiguration.
// The reconfigurer on its box tells it which replica to fetch from: see ../reconfigurer/.
//
// Safety does not depend on this file: a learner executes only committed entries, and never votes.

import type { AgentId } from "../../core/id.ts";
import type { GroupMessage } from "./protocol.ts";
import { redirect } from "./requests.ts";
import { type GroupStep, isMember, isOneOf } from "./step.ts";

/** Answers `review` with this replica's log position, its role and the members that it knows. */
export function onReview(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  ctx.reply({
    type: "standing",
    ...consensus.stamp(step),
    incarnation: state.durable.incarnation,
    position: consensus.position(step),
    members: consensus.members(step),
    leads: consensus.leads(step) && consensus.isCurrent(step),
    votes: consensus.takesPart(step) && !consensus.isBehind(step),
  });
}

/**
 * Whether `replica` must rejoin its group: the configuration that it knows lists it with another
 * incarnation, as after the loss of its disk.
 */
export function waitsToBeTakenIn(
  replica: AgentId,
  { incarnation, members }: Pick<GroupMessage<"standing">, "incarnation" | "members">,
): boolean {
  return members.some((each) => each.agent === replica && each.incarnation !== incarnation);
}

/**
 * Handles `catchUp`: records who will lead the next epoch, and starts fetching if this replica is
 * not a member. A member gets the log from its leader anyway.
 */
export function onCatchUp(step: GroupStep, message: GroupMessage<"catchUp">): void {
  const { state, consensus } = step;
  const { leader, successor, epoch } = message;
  if (epoch < consensus.stamp(step).epoch) return;
  state.succession = { leader, successor, epoch: epoch + 1 };
  if (!consensus.takesPart(step)) consensus.catchUp(step, message);
}

/**
 * The previous leader and the planned successor that the reconfigurer announced for the current
 * epoch, if any.
 */
export function successionOf(step: GroupStep): GroupStep["state"]["succession"] {
  const { succession } = step.state;
  return succession?.epoch === step.consensus.stamp(step).epoch ? succession : undefined;
}

/**
 * Whether this replica is a future member that fetches data in advance. A learner is throttled to
 * one part at a time, since no request waits for it and the learners of all shards fetch at once.
 */
export function isLearner(step: GroupStep): boolean {
  return step.state.succession !== undefined && !step.consensus.takesPart(step);
}

/**
 * The limits of a learner's pause after each fetched part. The pause grows with the time that its
 * box spent on the part.
 */
const restMs = { least: 5, most: 200 } as const;

/** How long a learner pauses after a part that took its box `workMs` to process. */
export const restMsAfter = (workMs: number): number => Math.min(restMs.least + workMs, restMs.most);

/**
 * At a learner, postpones the next fetch request to `agent` until after a pause, and returns true.
 * A learner may share a box with the leader. Without pauses, that box would be busy until all data
 * are copied, and would read no socket meanwhile.
 */
export function tryPostponeFetch(step: GroupStep, agent: AgentId): boolean {
  const { state, ctx } = step;
  if (!isLearner(step)) return false;
  if (state.putOff === undefined) ctx.setTimer("fetch", 0);
  state.putOff = { takenAt: ctx.now, isResting: false, ...state.putOff, agent };
  return true;
}

/**
 * Handles the timer `fetch`, which fires twice per part: once the box has processed the part, and
 * again after the pause. Returns the replica to ask, but only the second time.
 */
export function agentAfterRest({ state, ctx }: GroupStep): AgentId | undefined {
  const { putOff } = state;
  if (putOff?.isResting !== false) {
    state.putOff = undefined;
    return putOff?.agent;
  }
  putOff.isResting = true;
  ctx.setTimer("fetch", restMsAfter(ctx.now - putOff.takenAt));
  return undefined;
}

/** How many agents {@linkcode tellMisled} remembers. */
const misledMax = 16;

/**
 * Remembers the sender of a `locate` if the answer will not list this replica as a member, so that
 * {@linkcode tellMisled} can correct the answer later.
 */
export function noteMisled(step: GroupStep): void {
  const { state: { misled }, ctx } = step;
  if (!isMember(step, ctx.self) && misled.size < misledMax) misled.add(ctx.from);
}

/**
 * Sends the current members to the agents in `state.misled`, once this replica learns that it is
 * listed after all, but with another incarnation. Otherwise:
 *
 * 1. A learner's box crashes, and the group adds the learner without knowing its incarnation.
 * 2. The box returns. Its client asks the replica, which knows only the old members, and concludes
 *    that the replica is a spare.
 * 3. The replica learns of the new epoch, but the client has stopped asking, and so never requests
 *    the reconfiguration that would admit the replica.
 */
export function tellMisled(step: GroupStep): void {
  const { state: { misled }, ctx, consensus } = step;
  if (misled.size === 0 || !isMember(step, ctx.self)) return;
  if (!isOneOf(step, consensus.members(step))) misled.forEach((agent) => redirect(step, agent));
  misled.clear();
}
