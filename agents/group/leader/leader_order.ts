// How a replica follows its group's order of preferred leaders (core/grid/leader_order.ts), which
// it gets from the executor on its box. The order only decides which replica tries first. Any
// member can still be elected, so safety does not depend on this file.

import type { AgentId } from "../../../core/id.ts";
import { drainExecutor } from "../drain.ts";
import { applicationOf, type GroupStep, isMember } from "../step.ts";

/**
 * How long after its agent first runs a new group is still handed to its preferred leader. Boxes
 * that are started together come up within this time. A box that comes later claims its agents
 * itself.
 */
const startupMs = 2000;

/**
 * Whether this replica should be the one to replace the current leader; undefined if the group has
 * no order.
 */
export function isNextLeader(step: GroupStep): boolean | undefined {
  const { state: { leaderOrder }, ctx, consensus } = step;
  if (leaderOrder === undefined) return undefined;
  const leader = consensus.leader(step);
  return leaderOrder.find((agent) => agent !== leader) === ctx.self;
}

/** Whether `other` precedes this replica in the leader order; undefined unless both are in it. */
export function comesFirst({ state, ctx }: GroupStep, other: AgentId): boolean | undefined {
  const order = state.leaderOrder ?? [];
  if (!order.includes(other) || !order.includes(ctx.self)) return undefined;
  return order.indexOf(other) < order.indexOf(ctx.self);
}

/**
 * The other members, in the order in which this replica would hand over to them: by the leader
 * order, and otherwise round-robin from this replica on.
 */
export function successorsOf(step: GroupStep): AgentId[] {
  const { state: { leaderOrder = [] }, ctx, consensus } = step;
  const agents = consensus.members(step).map(({ agent }) => agent);
  const own = agents.indexOf(ctx.self);
  const inTurn = [...agents.slice(own + 1), ...agents.slice(0, own)];
  return [...new Set([...leaderOrder.filter((agent) => inTurn.includes(agent)), ...inTurn])];
}

/**
 * Hands a new group over to its preferred leader. The first founder leads initially, and hands over
 * as soon as it hears from the preferred replica, usually before the agent has run. It tries once,
 * and only during startup. Runs after each handler.
 */
export function handOverNewGroup(step: GroupStep): void {
  const { state, ctx, machine, consensus } = step;
  const preferred = state.leaderOrder?.[0];
  if (preferred === undefined || preferred === ctx.self || !consensus.leads(step)) return;
  if (state.awaitsPreferredUntil !== undefined) return;
  const hasRun = machine.journal?.agreed(applicationOf(step).state) !== undefined;
  if (!hasRun) state.startupEndsAt = ctx.now + startupMs;
  if (ctx.now >= (state.startupEndsAt ?? 0)) return;
  if (state.versions.codes.get(preferred)?.isUnfit !== false || !isMember(step, preferred)) return;
  if (hasRun && !drainExecutor(step, preferred)) return;
  state.awaitsPreferredUntil = ctx.now + ctx.attrs.viewChangeMs;
  consensus.handOver(step, preferred);
}

/**
 * Whether this replica has just handed a new group to its preferred leader, so that the executor on
 * this box should not start the agent.
 */
export const awaitsPreferred = ({ state, ctx }: GroupStep): boolean =>
  ctx.now < (state.awaitsPreferredUntil ?? -Infinity);
