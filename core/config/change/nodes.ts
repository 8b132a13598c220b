// How a group gets to other boxes by its own reconfiguration. On each box the group has a node: a replica, the
// replicas' client, and the agent that uses them, which is an executor or one of Gobby's servers.
//
// In a shift, the old nodes and the new ones run side by side, and reconfigurers (agents/reconfigurer/) take the group
// from the former to the latter. Nodes are named by their place in the list of boxes, and no name can be on two boxes at
// once. So where a name changes its box, a first shift goes to a node with an unused number, and a second one to the
// final name:
//
//   boxes    a   b   c   d
//   before   1   2   3
//   between  1   2       6
//   after    1   2       3

import { configAgentOn } from "../../grid/change.ts";
import { digestOf } from "../../data/digest.ts";
import { assert } from "../../error.ts";
import type { AgentEntry } from "../../grid/grid.ts";
import type { BoxId } from "../../id.ts";
import { reconfigurerName, reconfigurerType } from "../../grid/parts.ts";
import { plural } from "../../text/wording.ts";

/** What a group has on one box. */
export interface GroupNode {
  readonly box: BoxId;
  readonly front: AgentEntry;
  readonly client: AgentEntry;
  readonly replica: AgentEntry;
  /** Whether its replica is to be a member, and no spare. */
  readonly isMember: boolean;
}

/** One move of a group, in which no name is on two boxes. */
export interface Shift {
  readonly group: string;
  readonly from: readonly GroupNode[];
  readonly to: readonly GroupNode[];
  /** The boxes of all its shifts. They number the reconfigurers. */
  readonly boxes: readonly BoxId[];
}

/** The node of a front. `clientAttr` is the attr that names its client. */
export function nodeOf(
  agents: readonly AgentEntry[],
  front: AgentEntry,
  clientAttr: string,
): GroupNode {
  const client = agents.find(({ id }) => id === front.attrs[clientAttr]);
  const replica = agents.find(({ id }) => id === front.attrs["replica"]);
  assert(client !== undefined && replica !== undefined, "a node has a client and a replica");
  return { box: front.box, front, client, replica, isMember: true };
}

/** An entry with some other attrs. */
export function withAttrs(entry: AgentEntry, attrs: AgentEntry["attrs"]): AgentEntry {
  return { ...entry, attrs: { ...entry.attrs, ...attrs } };
}

/**
 * The shifts from the old nodes of a group to its new ones.
 *
 * @param renumbered Makes a new node into one with the names of this index, from 0.
 */
export function shiftsOf(
  { group, from, to }: Omit<Shift, "boxes">,
  renumbered: (node: GroupNode, index: number, from: readonly GroupNode[]) => GroupNode,
): Shift[] {
  const boxes = [...new Set([...from, ...to].map(({ box }) => box))];
  const isTaken = ({ box }: GroupNode, index: number) => (from[index]?.box ?? box) !== box;
  if (!to.some(isTaken)) return [{ group, from, to, boxes }];
  const unused = Math.max(from.length, to.length);
  const nodes = to.map((node, index) =>
    isTaken(node, index) ? renumbered(node, unused + index, from) : node
  );
  const replicas = nodes.map(({ replica }) => replica.id);
  const between = nodes.map((node) => {
    const attrs = { replicas, replica: node.replica.id };
    return { ...node, client: { ...node.client, attrs } };
  });
  return [{ group, from, to: between, boxes }, { group, from: between, to, boxes }];
}

/**
 * The replicas and clients of a shift. Clients ask the old replicas, and hear of the new ones from them: a new replica
 * takes itself for a founder until it has caught up. Only the reconfigurers add members.
 */
export function keepersOf({ from, to }: Shift): AgentEntry[] {
  const replicas = from.map(({ replica }) => replica.id);
  const all = [
    ...from.flatMap(({ client, replica }) => [withAttrs(client, { joins: false }), replica]),
    ...to.flatMap(({ client, replica }) => [{ ...client, attrs: { replicas } }, replica]),
  ];
  return all.filter(({ id }, index) => all.findIndex((each) => each.id === id) === index);
}

/** The reconfigurers of a shift, for one phase. agents/reconfigurer/ describes their attrs. */
export function reconfigurersOf(
  { group, from, to, boxes }: Shift,
  { task, waitMs = 0 }: { readonly task: string; readonly waitMs?: number },
): AgentEntry[] {
  const reconfigurerOn = (box: BoxId) => reconfigurerName(group, boxes.indexOf(box));
  const before = from.map(({ box }) => reconfigurerOn(box));
  const after = to.map(({ box, front, replica, isMember }) => ({
    usher: reconfigurerOn(box),
    ...isMember && { member: replica.id },
    ...front.attrs["preferred"] === true && { preferred: true },
  }));
  const leg = digestOf([task, boxes, from.map(({ replica }) => replica.id), after]);
  return [...Map.groupBy([...from, ...to], ({ box }) => box)].map(([box, nodes]) => {
    const replicas = [...new Set(nodes.map(({ replica }) => replica.id))];
    const attrs = { task, steward: configAgentOn(box), leg, replicas, before, after, waitMs };
    return { id: reconfigurerOn(box), type: reconfigurerType, box, attrs, routes: new Map() };
  });
}

/** The line of the plan for an entry that gets other boxes. */
export function describeNodes(
  name: string,
  from: readonly BoxId[],
  to: readonly BoxId[],
): string {
  const [gained, lost] = [[to, from], [from, to]].map(([some = [], others = []]) =>
    some.filter((box) => !others.includes(box)).join(", ")
  );
  const steps = [gained && `copy its data to ${gained}`, lost && `take it off ${lost}`];
  const how = steps.filter(Boolean).join(", and ") || "the same ones, with other replicas";
  return `run ${name} on ${plural(to.length, "box", "boxes")}: ${how}`;
}
