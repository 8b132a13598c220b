// What a client knows of a group: its members and its primary. Only later epochs and views change that, so that a
// replica that was left behind cannot mislead the client.

import type { DeepReadonly } from "../../../core/data/data.ts";
import type { AgentId } from "../../../core/id.ts";
import type { GroupMessage, Member } from "../protocol.ts";

/** See {@linkcode newGroupView}. */
export interface GroupView {
  epoch: number;
  view: number;
  /** The configuration of the epoch; empty until a replica has sent it. */
  members: readonly DeepReadonly<Member>[];
  /** The replicas to ask: the configuration, and the replicas named at first. */
  known: readonly AgentId[];
  named: readonly AgentId[];
}

/** The client's first assumption: the named replicas are the group. */
export function newGroupView(named: readonly AgentId[]): GroupView {
  return { epoch: 0, view: 0, members: [], known: named, named };
}

/** The grid names other replicas from now on. */
export function rename(group: GroupView, named: readonly AgentId[]): void {
  group.named = named;
  group.known = [...new Set([...group.members.map(({ agent }) => agent), ...named])];
}

/** Learns from a reply. Returns whether to ask its sender for the group. */
export function learnView(group: GroupView, { epoch, view }: GroupMessage<"reply">): boolean {
  if (epoch !== group.epoch) return epoch > group.epoch;
  group.view = Math.max(group.view, view);
  return false;
}

/** Learns what a replica knows of the group. Returns whether that is a later epoch or view. */
export function learnGroup(group: GroupView, message: GroupMessage<"group">): boolean {
  const { epoch, view, replicas } = message;
  if (epoch < group.epoch) return false;
  const later = epoch > group.epoch || view > group.view;
  if (later) Object.assign(group, { epoch, view });
  if (later || group.members.length === 0) {
    group.members = replicas;
    rename(group, group.named);
  }
  return later;
}

/**
 * The members take turns: the view and the configuration alone determine the primary, so no message is needed to find
 * it (section 4).
 */
export function primaryOf(
  members: readonly DeepReadonly<Member>[],
  view: number,
): AgentId | undefined {
  return members[view % members.length]?.agent;
}

/** The primary, as far as the client knows. */
export function primaryOfView({ members, named, view }: GroupView): AgentId {
  const group = members.length > 0 ? members : named.map((agent) => ({ agent, incarnation: 0 }));
  const primary = primaryOf(group, view);
  if (primary === undefined) throw new Error("a group has replicas");
  return primary;
}
