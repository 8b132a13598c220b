// The parts that an agent with `boxes` is expanded to. Only this file builds or parses their names and types. Both are on
// disks and on the wire, so they never change.
//
//   votes/topic/2of4             a group: the agent itself, or as here one of its shards
//   GROUP/1      TYPE#actor      an executor: can run the agent
//   GROUP/r1of3  TYPE#vr         a replica of its journal, in a group with three founders; p1of3 and #paxos for Paxos
//   GROUP/c1     vr_client       the executor's client of the replicas
//   GROUP/u1     vr_client#usher while the group changes its boxes: takes it to its new members
//   votes/at/BOX TYPE#door       a proxy: has the agent's name on that box
//   votes/old    TYPE#former     has its data from when it lived on one box
//   votes/out    TYPE#courier    an exporter, during a handover: supplies the data of the single box that it leaves
//   votes/new    TYPE#heir       an importer, during a handover: takes them on the single box that it goes to

import type { AgentId, BoxId } from "../id.ts";
import type { Sharding } from "./shard.ts";

/** A protocol by which several boxes can agree: Viewstamped Replication, the default, or Multi-Paxos. */
export type Consensus = "vr" | "paxos";

/** What a part does. */
export type PartRole =
  | "executor"
  | "replica"
  | "proxy"
  | "former"
  | "exporter"
  | "importer"
  | "reconfigurer";

/** A replica of a journal, as its name describes it. */
export interface ReplicaPart {
  readonly group: string;
  readonly consensus: Consensus;
  /** The replica's position among the agent's boxes, from 0. */
  readonly index: number;
  /** With how many boxes the group began. */
  readonly founders: number;
}

type Kind = Exclude<PartRole, "replica"> | Consensus;

/** How the type of each kind of part ends. Some suffixes are earlier names of their parts. */
const suffixes: { readonly [kind in Kind]: string } = {
  executor: "#actor",
  proxy: "#door",
  exporter: "#courier",
  importer: "#heir",
  former: "#former",
  reconfigurer: "#usher",
  vr: "#vr",
  paxos: "#paxos",
};
const kinds: ReadonlyMap<string | undefined, Kind> = new Map(
  Object.entries(suffixes).map(([kind, suffix]) => [suffix, kind as Kind]),
);

const typePattern = /#(actor|door|former|courier|heir|usher|vr|paxos)$/;
const replicaPattern = /^(.+)\/([rp])(\d+)of(\d+)$/;
const shardPattern = /\/[^/]+\/\d+of\d+$/;

/** The type of a part, from that of its agent. */
export const partType = (type: string, kind: Kind): string => type + suffixes[kind];

/** The type of the agent that a part belongs to; any other type as it is. */
export const wholeType = (type: string): string => type.replace(typePattern, "");

/** The type of the same kind of part for the agent that `other` is a type of; any other type as it is. */
export function withWholeType(type: string, other: string): string {
  const suffix = typePattern.exec(type)?.[0];
  return suffix === undefined ? type : wholeType(other) + suffix;
}

/** The role of each type that was asked for, or null. A simulation asks for all agents after most events. */
// deno-lint-ignore ovid/pure -- A role follows from its type alone, so this cache cannot influence a result.
const roles = new Map<string, PartRole | null>();
const rolesMax = 1000;

/** What parts of a type do; undefined for other types. */
export function roleOf(type: string): PartRole | undefined {
  const known = roles.get(type);
  if (known !== undefined) return known ?? undefined;
  const kind = kinds.get(typePattern.exec(type)?.[0]);
  const role = kind === "vr" || kind === "paxos" ? "replica" : kind;
  if (roles.size < rolesMax) roles.set(type, role ?? null);
  return role;
}

/** The protocol of the replicas of a type; undefined for other types. */
export function consensusOfType(type: string): Consensus | undefined {
  const kind = typePattern.exec(type)?.[1];
  return kind === "vr" || kind === "paxos" ? kind : undefined;
}

/** The agent that has the name `name` on `box` alone: `tickets/at/127.0.0.1:5000` is called `tickets` there. */
export const proxyOn = (box: BoxId, name: AgentId): AgentId => `${name}/at/${box}` as AgentId;

/** The name that a proxy on `box` stands for; undefined for other agents. */
export function nameOfProxy(box: BoxId, id: AgentId): AgentId | undefined {
  const end = proxyOn(box, "" as AgentId);
  return id.endsWith(end) ? id.slice(0, -end.length) as AgentId : undefined;
}

/** The part that has an agent's data from when it lived on one box. */
export const formerOf = (name: AgentId): AgentId => `${name}/old` as AgentId;

/** The part that supplies the data of an agent that leaves a single box. */
export const exporterOf = (name: AgentId): AgentId => `${name}/out` as AgentId;

/** The part that takes the data of an agent on the single box that it goes to. It stores them under the agent's name. */
export const importerOf = (name: AgentId): AgentId => `${name}/new` as AgentId;

/** The group of a shard. Its name says how the agent is divided, so that it never loads the data of another division. */
export function shardName(agent: string, { by, into }: Sharding, shard: number): string {
  return `${agent}/${by}/${shard + 1}of${into}`;
}

/** Which shard of an agent a group is, from 0; undefined if the agent is not divided. */
export function shardIn(group: string, agent: string): Sharding & { shard: number } | undefined {
  const [, by, number, into] = /^\/(.+)\/(\d+)of(\d+)$/.exec(group.slice(agent.length)) ?? [];
  return by === undefined ? undefined : { by, into: Number(into), shard: Number(number) - 1 };
}

/** The executor on the box with this index, from 0. */
export const executorName = (group: string, index: number): AgentId =>
  `${group}/${index + 1}` as AgentId;

/** The client of that executor. */
export const clientName = (group: string, index: number): AgentId =>
  `${group}/c${index + 1}` as AgentId;

/** The reconfigurer on one of the boxes that a group leaves, keeps or gets. Gobby has them too. */
export const reconfigurerName = (group: string, index: number): AgentId =>
  `${group}/u${index + 1}` as AgentId;

/** A reconfigurer is a client of its group, whatever that keeps. */
export const reconfigurerType: string = partType("vr_client", "reconfigurer");

/** The name has the protocol and the number of founders, so that a group never loads the data of another one. */
export function replicaName({ group, consensus, index, founders }: ReplicaPart): AgentId {
  return `${group}/${consensus === "vr" ? "r" : "p"}${index + 1}of${founders}` as AgentId;
}

/** The reverse of {@linkcode replicaName}; undefined for the name of any other agent. */
export function replicaPartOf(id: string): ReplicaPart | undefined {
  const [, group, letter, number, founders] = replicaPattern.exec(id) ?? [];
  if (group === undefined) return undefined;
  const consensus = letter === "r" ? "vr" : "paxos";
  return { group, consensus, index: Number(number) - 1, founders: Number(founders) };
}

/** What the names of a part and of its peers on other boxes have in common. */
export const withoutNumber = (id: string): string => id.replace(/\d+(?=(of\d+)?$)/, "");

/** The group of an executor, a replica or a client; the composite of one of its agents. Empty for other agents. */
export const groupOf = (id: string): string => id.slice(0, Math.max(0, id.lastIndexOf("/")));

/** The agent of a group, which may be one of its shards. */
export const agentOfGroup = (group: string): string => group.replace(shardPattern, "");

/** A group as people know it: `votes`, or `votes (shard 2 of 4)`. */
export const describeGroup = (group: string): string =>
  group.replace(/\/[^/]+\/(\d+)of(\d+)$/, " (shard $1 of $2)");

/** Whether an agent is one of those that the entry `name` of a grid file stands for. */
export const isPartOf = (id: string, name: string): boolean => id.startsWith(`${name}/`);

/** Whether an agent is a replica or a client of this group. */
export function keepsDataOf(id: string, group: string): boolean {
  return groupOf(id) === group && (replicaPattern.test(id) || /\/c\d+$/.test(id));
}

/** The entry of the grid file that data under this name belong to. They may be a replica's, or a part of Gobby's. */
export function entryOfData(id: string): string {
  return replicaPattern.test(id) || /\/[cgrs]\d+$/.test(id) ? agentOfGroup(groupOf(id)) : id;
}

/**
 * What a command calls the agent that has data under this name. Users know a replica or a client by
 * its group, as `votes` or `votes (shard 2 of 4)`.
 */
export const describeOwner = (id: string): string =>
  entryOfData(id) === id ? id : describeGroup(groupOf(id));

/** Lists the owners of data, each once. */
export const nameAgents = (ids: readonly string[]): string =>
  [...new Set(ids.map(describeOwner))].join(", ");
