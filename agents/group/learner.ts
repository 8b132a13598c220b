// A spare that is about to become a member. It fetches the data while the old members still serve, so that the
// reconfiguration leaves it only the end of the log to fetch. The reconfigurer of its box tells it where: see
// ../reconfigurer/.
//
// Safety does not depend on any of this: a learner executes only what is committed, and votes for nothing.

import type { AgentId } from "../../core/id.ts";
import type { GroupMessage } from "./protocol.ts";
import { redirect } from "./requests.ts";
import { isMember, isOneOf, type Step } from "./step.ts";

/** Says how far this replica is. */
export function onReview(step: Step): void {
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

/** Whether the group, as far as `replica` knows it, names it with another incarnation, as after a lost disk. */
export function waitsToBeTakenIn(
  replica: AgentId,
  { incarnation, members }: Pick<GroupMessage<"standing">, "incarnation" | "members">,
): boolean {
  return members.some((each) => each.agent === replica && each.incarnation !== incarnation);
}

/** Members follow their leader anyway, and only take note of who leads next. */
export function onCatchUp(step: Step, message: GroupMessage<"catchUp">): void {
  const { state, consensus } = step;
  const { leader, successor, epoch } = message;
  if (epoch < consensus.stamp(step).epoch) return;
  state.succession = { leader, successor, epoch: epoch + 1 };
  if (!consensus.takesPart(step)) consensus.catchUp(step, message);
}

/** What the reconfigurer has said of the beginning of the present epoch, if anything. */
export function successionOf(step: Step): Step["state"]["succession"] {
  const { succession } = step.state;
  return succession?.epoch === step.consensus.stamp(step).epoch ? succession : undefined;
}

/** Nothing waits for a learner, and all learners of all shards fetch at once. So each takes one part at a time. */
export function isLearner(step: Step): boolean {
  return step.state.succession !== undefined && !step.consensus.takesPart(step);
}

/** After each part a learner rests for as long as its box has worked on it, within these limits. */
const restMs = { least: 5, most: 200 } as const;

/** How long a learner rests after a part that has taken its box `workMs`. */
export const restMsAfter = (workMs: number): number => Math.min(restMs.least + workMs, restMs.most);

/**
 * Whether this replica puts off its next question to `agent` until it has rested. A learner may share a box with the
 * leader. That box would otherwise be busy until all data are copied, and read no socket meanwhile.
 */
export function putsOffAsking(step: Step, agent: AgentId): boolean {
  const { state, ctx } = step;
  if (!isLearner(step)) return false;
  if (state.putOff === undefined) ctx.setTimer("fetch", 0);
  state.putOff = { takenAt: ctx.now, isResting: false, ...state.putOff, agent };
  return true;
}

/** The timer `fetch` has fired: first when the work is done, and then after the rest. Returns whom to ask now. */
export function agentAfterRest({ state, ctx }: Step): AgentId | undefined {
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

/** Remembers an agent that hears from this replica that the group does not name it. */
export function noteMisled(step: Step): void {
  const { state: { misled }, ctx } = step;
  if (!isMember(step, ctx.self) && misled.size < misledMax) misled.add(ctx.from);
}

/**
 * Tells those agents when the group names this replica after all, but with another incarnation. Otherwise:
 *
 * 1. A learner's box dies, and the group goes on to name it without knowing its incarnation.
 * 2. The box returns. Its client asks the replica, which knows only the old members, and takes it for a spare.
 * 3. The replica learns of the new epoch, but its client no longer asks, so the group never takes it in.
 */
export function tellMisled(step: Step): void {
  const { state: { misled }, ctx, consensus } = step;
  if (misled.size === 0 || !isMember(step, ctx.self)) return;
  if (!isOneOf(step, consensus.members(step))) misled.forEach((agent) => redirect(step, agent));
  misled.clear();
}
