// Plans other `boxes` for an agent that has them, and keeps its `consensus` and `shard`. Each of its groups shifts as
// nodes.ts says, all at the same time.
//
// Old and new executors run side by side, and proxies know both. So the agent moves as it does whenever another replica
// leads: the new executor ends the term of the old one, which returns its mail to the proxies. If the box on which it runs
// keeps its place in the list, it does not move at all.

import { digestOf } from "../../data/digest.ts";
import { proxiesOf } from "../../grid/proxies.ts";
import { assert } from "../../error.ts";
import type { AgentEntry } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import {
  clientName,
  describeGroup,
  executorName,
  groupOf,
  replicaName,
  replicaPartOf,
  roleOf,
} from "../../grid/parts.ts";
import type { Phase, Placed, Planner } from "./migration.ts";
import {
  describeNodes,
  keepersOf,
  named,
  type Node,
  reconfigurersOf,
  type Shift,
  shiftsOf,
  withAttrs,
} from "./nodes.ts";

export const planMembers: Planner = ({ before, after, definition }) => {
  const [was, now] = [before.entry, after.entry];
  if (definition === undefined || was.boxes === undefined || now.boxes === undefined) return;
  const [old, next] = [nodesOf(before), nodesOf(after)];
  const isSameKind = (was.consensus ?? "vr") === (now.consensus ?? "vr") &&
    digestOf([was.shard]) === digestOf([now.shard]);
  if (!isSameKind || was.former !== now.former) return;
  const shifts = Array.from(old, ([group, from]) => {
    const to = next.get(group) ?? [];
    return shiftsOf({ group, from, to }, (node, index) => renumbered(node, index, from));
  });
  const former = before.agents.filter(({ type }) => roleOf(type) === "former");
  const phases = (shifts[0] ?? []).map((_, index) =>
    phaseOf(now.id, index, shifts.flatMap((each) => each[index] ?? []), former)
  );
  return { words: [describeNodes(now.id, was.boxes, now.boxes)], phases };
};

/** By group. */
function nodesOf({ agents }: Placed): Map<string, Node[]> {
  const nodes = agents.filter(({ type }) => roleOf(type) === "executor").map(
    (front): Node => {
      const client = named(agents, front.attrs["client"]);
      const replica = named(agents, front.attrs["replica"]);
      return { box: front.box, front, client, replica, isMember: true };
    },
  );
  return Map.groupBy(nodes, ({ front }) => groupOf(front.id));
}

/** Its replica is a spare of the old group. */
function renumbered(node: Node, index: number, [old]: readonly Node[]): Node {
  const part = old && replicaPartOf(old.replica.id);
  assert(old !== undefined && part !== undefined, "a group has a replica");
  const [client, replica] = [clientName(part.group, index), replicaName({ ...part, index })];
  return {
    ...node,
    front: {
      ...withAttrs(node.front, { client, replica }),
      id: executorName(part.group, index),
    },
    client: { ...node.client, id: client },
    replica: { ...old.replica, id: replica, box: node.box },
  };
}

function phaseOf(name: AgentId, index: number, shifts: Shift[], former: AgentEntry[]): Phase {
  const taskOf = ({ group }: Shift) =>
    `${index === 0 ? "reconfigure" : "renumber"} ${describeGroup(group)}`;
  const agents = shifts.flatMap((shift) => [
    ...executorsOf(shift),
    ...keepersOf(shift),
    ...reconfigurersOf(shift, { task: taskOf(shift) }),
  ]);
  const anyBox = agents.slice(0, 1).map(({ box }) => box);
  const [[, proxy] = []] = proxiesOf(new Map(agents.map((each) => [each.id, each])), anyBox);
  return {
    words: index === 0
      ? `copy ${name} to its new replicas, and let them take over`
      : `give the replicas of ${name} their final names`,
    tasks: shifts.map(taskOf),
    agents: [...agents, ...former],
    proxy: proxy && { type: proxy.type, attrs: proxy.attrs },
  };
}

/** An executor that stays follows both its old replica and its new one. */
function executorsOf({ from, to }: Shift): AgentEntry[] {
  const leaving = from.filter(({ front }) => !to.some((node) => node.front.id === front.id));
  const coming = to.map(({ front, replica }) => {
    const formerReplica = from.find((node) => node.front.id === front.id)?.replica.id ??
      replica.id;
    return formerReplica === replica.id ? front : withAttrs(front, { formerReplica });
  });
  // The reconfigurers choose who leads, and each further move of the agent is a pause.
  return [...leaving.map(({ front }) => front), ...coming]
    .map((executor) => withAttrs(executor, { preferred: false }));
}
