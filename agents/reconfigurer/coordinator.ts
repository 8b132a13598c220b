// The reconfigurer beside the group's leader. It lets the future members catch up, reconfigures the group, and reports its
// task once a majority of them has all data. The next coordinator begins anew, from the group as it is.
//
// A box may stay in a phase long after the others have left it, and its replica may still lead. It must not act then:
//
// 1. The first phase takes the group from r1, r2, r3 to r1, r2, r4. The second one takes it on to a new r3.
// 2. The box of r1 has missed that. Its reconfigurer finds r1, r2, r3, and takes r3 out again for r4, which is gone.
//
// So the coordinator first notes the epoch, and then needs a majority of the old boxes and one of the new boxes to say that
// they are in its phase. The next phase needs a majority of those new boxes too, and no box goes back. So no later phase had
// changed the group at that epoch, and the group refuses a reconfiguration for any other one.

import type { Received } from "../../core/contract/agent.ts";
import { taskDone } from "../../core/grid/change.ts";
import type { AgentId } from "../../core/id.ts";
import { isMajority } from "../../core/grid/majority.ts";
import type { GroupMessage, Member } from "../group/protocol.ts";
import type {
  CoordinatorTerm,
  Learner,
  parts,
  Reconfigurer,
  ReconfigurerContext,
  ReplicaStatus,
} from "./protocol.ts";

/** How long the coordinator waits for a future member that does not answer, if a majority does. */
const silenceMsMax = 3000;

/** How lately a majority must have answered. A group that serves is not handed to members that have just gone down. */
const freshMs = 250;

/** A member has caught up once a round is this short, or after so many (Ongaro, "Consensus", 2014, section 4.2.1). */
const roundMsMax = 300;
const roundsMax = 10;

/** How long the old parts stay after the new members lead, to return the mail that was on its way to them. */
const lingerMs = 300;

/** No replica draws this incarnation. One that is named with it is taken in like one that has lost its disk. */
const unknownIncarnation = 2 ** 32;

/** The replica that has just answered leads. */
export function pollNodes(
  state: Reconfigurer,
  status: ReplicaStatus,
  ctx: ReconfigurerContext,
): void {
  const { from: leader, now, attrs: { leg: phase, before, after, waitMs } } = ctx;
  const { epoch, view, position } = status;
  const leadership = state.leadership?.replica === leader && state.leadership.status.epoch === epoch
    ? state.leadership
    : { replica: leader, since: now, status, present: new Set<AgentId>(), learners: new Map() };
  state.leadership = leadership;
  leadership.status = status;
  const wanted = wantedMembers(leadership, ctx);
  const successor = wanted[0]?.agent ?? leader;
  const reconfigurers = after.map(({ usher: reconfigurer }) => reconfigurer);
  for (const reconfigurer of new Set([...before, ...reconfigurers])) {
    ctx.sendTo(reconfigurer, {
      type: "roll",
      leg: phase,
      leader,
      successor,
      epoch,
      view,
      position,
    });
  }
  const isConfirmedBy = (side: readonly AgentId[]) =>
    isMajority(
      side.filter((reconfigurer) => leadership.present.has(reconfigurer)).length,
      side.length,
    );
  // Once the group has left the old boxes, they may go down for good.
  const needsOld = waitMs > 0 || !isSame(wanted, status.members, ({ agent }) => agent);
  if (!isConfirmedBy(reconfigurers) || (needsOld && !isConfirmedBy(before))) return;
  const learners = awaitedLearners(leadership, wanted, ctx);
  if (!learners.every((learner) => learner?.hasCaughtUp)) return;
  if (!isSame(wanted, status.members, ({ agent, incarnation }) => `${agent} ${incarnation}`)) {
    const up = learners.filter((learner) => learner && now < learner.heardAt + freshMs);
    if (isMajority(up.length, wanted.length)) reconfigure(state, leadership, wanted, ctx);
    return;
  }
  const voting = learners.filter((learner) =>
    learner?.status.votes && learner.status.epoch === epoch
  );
  if (isMajority(voting.length, wanted.length) && now >= leadership.since + lingerMs) {
    ctx.sendTo(ctx.attrs.steward, taskDone(ctx.attrs.task));
  }
}

/**
 * The future members. The first is to lead: the one that a shard would return to anyway, or else that of this box, where
 * the agent runs or Gobby's master is.
 */
function wantedMembers(
  { learners, status }: CoordinatorTerm,
  { attrs, self, now }: ReconfigurerContext,
): Member[] {
  function rank({ usher: reconfigurer, member, preferred }: typeof attrs.after[number]): number {
    const { heardAt = -Infinity } = (member && learners.get(member)) ?? {};
    if (now >= heardAt + freshMs) return 3;
    return preferred ? 0 : reconfigurer === self ? 1 : 2;
  }
  return attrs.after.toSorted((a, b) => rank(a) - rank(b)).flatMap(({ member: agent }) => {
    if (agent === undefined) return [];
    const known = learners.get(agent)?.status ?? status.members.find((m) => m.agent === agent);
    return [{ agent, incarnation: known?.incarnation ?? unknownIncarnation }];
  });
}

/** The future members that are not silent; undefined for those that have not answered yet. */
function awaitedLearners(
  { learners, since }: CoordinatorTerm,
  wanted: readonly Member[],
  { now }: ReconfigurerContext,
): (Learner | undefined)[] {
  return wanted.map(({ agent }) => learners.get(agent))
    .filter((learner) => now < (learner?.heardAt ?? since) + silenceMsMax);
}

function isSame(a: readonly Member[], b: readonly Member[], keyOf: (member: Member) => string) {
  const left = new Set(a.map(keyOf));
  const right = new Set(b.map(keyOf));
  return left.size === right.size && [...left].every((key) => right.has(key));
}

/** A reconfigurer answers the poll. */
export function onPresent(
  { leadership }: Reconfigurer,
  { leg: phase, epoch, hasWaited, member }: Received<typeof parts.protocol, "present">,
  { now, from, attrs }: ReconfigurerContext,
): void {
  if (leadership?.status.epoch !== epoch || phase !== attrs.leg) return;
  if (hasWaited) leadership.present.add(from);
  if (member === undefined) return;
  const { agent, ...status } = member;
  const roundAfter = (last: number) => (
    { number: last + 1, goal: leadership.status.position, beganAt: now }
  );
  const known = leadership.learners.get(agent);
  const learner = known?.status.incarnation === status.incarnation
    ? Object.assign(known, { status, heardAt: now })
    : { status, heardAt: now, round: roundAfter(0), hasCaughtUp: false };
  leadership.learners.set(agent, learner);
  const { number, goal, beganAt } = learner.round;
  if (status.position < goal) return;
  learner.hasCaughtUp ||= now - beganAt <= roundMsMax || number >= roundsMax;
  learner.round = roundAfter(number);
}

/** Asks the leader, or first opens the session for that. The next poll repeats it if need be. */
function reconfigure(
  { life, session }: Reconfigurer,
  { replica, status: { epoch } }: CoordinatorTerm,
  replicas: Member[],
  ctx: ReconfigurerContext,
): void {
  const asked = session === 0
    ? { request: life, command: { kind: "open" } } as const
    : { request: epoch + 1, command: { kind: "reconfigure", epoch, replicas } } as const;
  ctx.sendTo(replica, { type: "request", client: ctx.self, session, ...asked });
}

/** What has become of a reconfiguration shows in the leader's status, so only the session matters here. */
export function onReply(state: Reconfigurer, { outcome }: GroupMessage<"reply">): void {
  if (outcome.kind === "opened") state.session = outcome.session;
  else if (outcome.kind === "expired") state.session = 0;
  else if (outcome.kind === "outlived") state.life = Math.max(state.life, outcome.incarnation + 1);
}
