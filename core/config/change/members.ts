// Plans other `boxes` or `copies` for an agent that has boxes, and keeps its `consensus` and its shards. Each of its groups
// shifts as nodes.ts says. If all groups have all boxes, they shift at the same time. With `copies`, only those shift that
// get other boxes, and only a few at a time.
//
// Old and new executors run side by side, and proxies know both. So the agent moves as it does whenever another replica
// leads: the new executor ends the term of the old one, which returns its mail to the proxies. If the box on which it runs
// keeps its place in the list, it does not move at all.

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
  shardIn,
} from "../../grid/parts.ts";
import type { DraftEntry } from "../draft.ts";
import { plural } from "../../text/wording.ts";
import type { EntryPlacement, MigrationPhase, Placed, Planner } from "./migration.ts";
import {
  describeNodes,
  type GroupNode,
  keepersOf,
  nodeOf,
  reconfigurersOf,
  type Shift,
  shiftsOf,
  withAttrs,
} from "./nodes.ts";

/** How many shards with `copies` move at the same time. */
const movingMax = 4;

export const planMembers: Planner = ({ before, after, definition }) => {
  const was = before.entry;
  const now = after.entry;
  if (definition === undefined || was.boxes === undefined || now.boxes === undefined) return;
  const old = nodesOf(before);
  const next = nodesOf(after);
  const isSameKind = (was.consensus ?? "vr") === (now.consensus ?? "vr") &&
    was.shard?.by === now.shard?.by && was.shard?.into === now.shard?.into;
  if (!isSameKind || was.former !== now.former) return;
  const hasCopies = (was.shard?.copies ?? now.shard?.copies) !== undefined;
  const moves = Array.from(old, ([group, from]) => ({ group, from, to: next.get(group) ?? [] }))
    .filter(({ from, to }) =>
      !hasCopies || from.length !== to.length || arrivalsIn({ from, to }) > 0
    );
  const size = hasCopies ? movingMax : moves.length;
  const former = before.agents.filter(({ type }) => roleOf(type) === "former");
  const present = new Map(Array.from(old, ([group, nodes]) => [group, agentsOf(nodes)]));
  const phases: MigrationPhase[] = [];
  for (let done = 0; done < moves.length; done += size) {
    const batch = moves.slice(done, done + size);
    const count = `${done + batch.length} of ${moves.length}`;
    const shards = hasCopies ? `${describeShards(now.id, batch)} (${count})` : undefined;
    for (const [index, shifts] of roundsOf(batch).entries()) {
      for (const shift of shifts) present.set(shift.group, agentsDuring(shift, index));
      phases.push({
        ...withProxy([...present.values()].flat(), former),
        words: wordsOf(now.id, index, shards),
        tasks: shifts.map((shift) => taskOf(shift, index)),
      });
      for (const { group, to } of shifts) present.set(group, agentsOf(to));
    }
  }
  const words = hasCopies ? describeMoves(now, moves) : describeNodes(now.id, was.boxes, now.boxes);
  return { words: [words], phases };
};

/** A group with its old nodes and its new ones. */
type Move = Omit<Shift, "boxes">;

/** How many replicas of a group begin without data. */
function arrivalsIn({ from, to }: Pick<Move, "from" | "to">): number {
  return to.filter(({ box, replica }) =>
    !from.some((old) => old.box === box && old.replica.id === replica.id)
  ).length;
}

/** The first shifts of all these groups, and then the second shifts of those that have one. */
function roundsOf(moves: readonly Move[]): Shift[][] {
  const shifts = moves.map((move) => shiftsOf(move, renumbered));
  const length = Math.max(...shifts.map((each) => each.length));
  return Array.from({ length }, (_, index) => shifts.flatMap((each) => each[index] ?? []));
}

const agentsOf = (nodes: readonly GroupNode[]) =>
  nodes.flatMap(({ front, client, replica }) => [front, client, replica]);

function describeShards(name: AgentId, moves: readonly Move[]): string {
  const numbers = moves.map(({ group }) => (shardIn(group, name)?.shard ?? 0) + 1);
  return `${numbers.length === 1 ? "shard" : "shards"} ${numbers.join(", ")} of ${name}`;
}

/** The line of the plan for an agent with `copies`. */
function describeMoves({ id, boxes = [], shard }: DraftEntry, moves: readonly Move[]): string {
  const { into = 1, copies = boxes.length } = shard ?? {};
  const copied = moves.reduce((sum, move) => sum + arrivalsIn(move), 0);
  const all = plural(boxes.length, "box", "boxes");
  const replicas = plural(into * copies, "replica");
  return `run each shard of ${id} on ${copies} of ${all}: copy ${copied} of its ${replicas}`;
}

/** The nodes of an entry, by group. */
function nodesOf({ agents }: Placed): Map<string, GroupNode[]> {
  const nodes = agents.filter(({ type }) => roleOf(type) === "executor")
    .map((front) => nodeOf(agents, front, "client"));
  return Map.groupBy(nodes, ({ front }) => groupOf(front.id));
}

/**
 * A copy of a node with the names for position `index`. Its replica is a spare of the old group.
 */
function renumbered(node: GroupNode, index: number, [old]: readonly GroupNode[]): GroupNode {
  const part = old && replicaPartOf(old.replica.id);
  assert(old !== undefined && part !== undefined, "a group has a replica");
  const client = clientName(part.group, index);
  const replica = replicaName({ ...part, index });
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

const taskOf = ({ group }: Shift, index: number) =>
  `${index === 0 ? "reconfigure" : "renumber"} ${describeGroup(group)}`;

/** @param shards Those that move in this phase; undefined if all do. */
function wordsOf(name: AgentId, index: number, shards: string | undefined): string {
  if (index > 0) return `give the replicas of ${shards ?? name} their final names`;
  return shards === undefined
    ? `copy ${name} to its new replicas, and let them take over`
    : `copy ${shards} to new replicas, and let them take over`;
}

/** @param index Which of its group's shifts it is, from 0. */
function agentsDuring(shift: Shift, index: number): AgentEntry[] {
  const task = taskOf(shift, index);
  return [...executorsOf(shift), ...keepersOf(shift), ...reconfigurersOf(shift, { task })];
}

/** The agents of a phase, with the proxy that leads to all of their executors. */
function withProxy(agents: readonly AgentEntry[], former: readonly AgentEntry[]): EntryPlacement {
  const anyBox = agents.slice(0, 1).map(({ box }) => box);
  const [[, proxy] = []] = proxiesOf(new Map(agents.map((each) => [each.id, each])), anyBox);
  return {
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
