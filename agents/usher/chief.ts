// The usher beside the group's leader. It lets the future members catch up, reconfigures the group, and reports its
// task once a majority of them has all data. The next chief begins anew, from the group as it is.
//
// A box may stay in a leg long after the others have left it, and its replica may still lead. It must not act then:
//
// 1. The first leg takes the group from r1, r2, r3 to r1, r2, r4. The second one takes it on to a new r3.
// 2. The box of r1 has missed that. Its usher finds r1, r2, r3, and takes r3 out again for r4, which is gone.
//
// So the chief first notes the epoch, and then needs a majority of the old boxes and one of the new boxes to say that
// they are in its leg. The next leg needs a majority of those new boxes too, and no box goes back. So no later leg had
// changed the group at that epoch, and the group refuses a reconfiguration for any other one.

import type { Received } from "../../core/agent.ts";
import { taskDone } from "../../core/change.ts";
import type { AgentId } from "../../core/id.ts";
import { isMajority } from "../../core/majority.ts";
import type { GroupMessage, Member } from "../group/protocol.ts";
import type { parts, Reign, Runner, Standing, Usher, UsherContext } from "./protocol.ts";

/** How long the chief waits for a future member that does not answer, if a majority does. */
const silenceMsMax = 3000;

/** How lately a majority must have answered. A group that serves is not handed to members that have just gone down. */
const freshMs = 250;

/** A member has caught up once a lap is this short, or after so many (Ongaro, "Consensus", 2014, section 4.2.1). */
const lapMsMax = 300;
const lapsMax = 10;

/** How long the old parts stay after the new members lead, to return the mail that was on its way to them. */
const lingerMs = 300;

/** No replica draws this incarnation. One that is named with it is taken in like one that has lost its disk. */
const unknownIncarnation = 2 ** 32;

/** The replica that has just answered leads. */
export function callRoll(state: Usher, standing: Standing, ctx: UsherContext): void {
  const { from: leader, now, attrs: { leg, before, after, waitMs } } = ctx;
  const { epoch, view, position } = standing;
  const reign = state.reign?.replica === leader && state.reign.standing.epoch === epoch
    ? state.reign
    : { replica: leader, since: now, standing, present: new Set<AgentId>(), runners: new Map() };
  state.reign = reign;
  reign.standing = standing;
  const wanted = wantedMembers(reign, ctx);
  const successor = wanted[0]?.agent ?? leader;
  const ushers = after.map(({ usher }) => usher);
  for (const usher of new Set([...before, ...ushers])) {
    ctx.sendTo(usher, { type: "roll", leg, leader, successor, epoch, view, position });
  }
  const isConfirmedBy = (side: readonly AgentId[]) =>
    isMajority(side.filter((usher) => reign.present.has(usher)).length, side.length);
  // Once the group has left the old boxes, they may go down for good.
  const needsOld = waitMs > 0 || !isSame(wanted, standing.members, ({ agent }) => agent);
  if (!isConfirmedBy(ushers) || (needsOld && !isConfirmedBy(before))) return;
  const runners = awaitedRunners(reign, wanted, ctx);
  if (!runners.every((runner) => runner?.hasCaughtUp)) return;
  if (!isSame(wanted, standing.members, ({ agent, incarnation }) => `${agent} ${incarnation}`)) {
    const up = runners.filter((runner) => runner && now < runner.heardAt + freshMs);
    if (isMajority(up.length, wanted.length)) reconfigure(state, reign, wanted, ctx);
    return;
  }
  const voting = runners.filter((runner) =>
    runner?.standing.votes && runner.standing.epoch === epoch
  );
  if (isMajority(voting.length, wanted.length) && now >= reign.since + lingerMs) {
    ctx.sendTo(ctx.attrs.steward, taskDone(ctx.attrs.task));
  }
}

/**
 * The future members. The first is to lead: the one that a shard would return to anyway, or else that of this box, where
 * the agent runs or Gobby's master is.
 */
function wantedMembers({ runners, standing }: Reign, { attrs, self, now }: UsherContext): Member[] {
  function rank({ usher, member, preferred }: typeof attrs.after[number]): number {
    const { heardAt = -Infinity } = (member && runners.get(member)) ?? {};
    if (now >= heardAt + freshMs) return 3;
    return preferred ? 0 : usher === self ? 1 : 2;
  }
  return attrs.after.toSorted((a, b) => rank(a) - rank(b)).flatMap(({ member: agent }) => {
    if (agent === undefined) return [];
    const known = runners.get(agent)?.standing ?? standing.members.find((m) => m.agent === agent);
    return [{ agent, incarnation: known?.incarnation ?? unknownIncarnation }];
  });
}

/** The future members that are not silent; undefined for those that have not answered yet. */
function awaitedRunners(
  { runners, since }: Reign,
  wanted: readonly Member[],
  { now }: UsherContext,
): (Runner | undefined)[] {
  return wanted.map(({ agent }) => runners.get(agent))
    .filter((runner) => now < (runner?.heardAt ?? since) + silenceMsMax);
}

function isSame(a: readonly Member[], b: readonly Member[], keyOf: (member: Member) => string) {
  const [left, right] = [new Set(a.map(keyOf)), new Set(b.map(keyOf))];
  return left.size === right.size && [...left].every((key) => right.has(key));
}

/** An usher answers the roll. */
export function onPresent(
  { reign }: Usher,
  { leg, epoch, hasWaited, member }: Received<typeof parts.protocol, "present">,
  { now, from, attrs }: UsherContext,
): void {
  if (reign?.standing.epoch !== epoch || leg !== attrs.leg) return;
  if (hasWaited) reign.present.add(from);
  if (member === undefined) return;
  const { agent, ...standing } = member;
  const lapAfter = (last: number) => (
    { number: last + 1, goal: reign.standing.position, beganAt: now }
  );
  const known = reign.runners.get(agent);
  const runner = known?.standing.incarnation === standing.incarnation
    ? Object.assign(known, { standing, heardAt: now })
    : { standing, heardAt: now, lap: lapAfter(0), hasCaughtUp: false };
  reign.runners.set(agent, runner);
  const { number, goal, beganAt } = runner.lap;
  if (standing.position < goal) return;
  runner.hasCaughtUp ||= now - beganAt <= lapMsMax || number >= lapsMax;
  runner.lap = lapAfter(number);
}

/** Asks the leader, or first opens the session for that. The next roll repeats it if need be. */
function reconfigure(
  { life, session }: Usher,
  { replica, standing: { epoch } }: Reign,
  replicas: Member[],
  ctx: UsherContext,
): void {
  const asked = session === 0
    ? { request: life, command: { kind: "open" } } as const
    : { request: epoch + 1, command: { kind: "reconfigure", epoch, replicas } } as const;
  ctx.sendTo(replica, { type: "request", client: ctx.self, session, ...asked });
}

/** What has become of a reconfiguration shows in the leader's standing, so only the session matters here. */
export function onReply(state: Usher, { outcome }: GroupMessage<"reply">): void {
  if (outcome.kind === "opened") state.session = outcome.session;
  else if (outcome.kind === "expired") state.session = 0;
  else if (outcome.kind === "outlived") state.life = Math.max(state.life, outcome.incarnation + 1);
}
