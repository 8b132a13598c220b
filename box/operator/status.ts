// The condition of a box, as `ovid status` shows it. A program asks for it by a hello that says `status`, and gets one
// message. A box answers whatever its groups do, so that a supervisor never waits for other boxes.

import { z } from "zod";
import { type AgentStatus, awaitsField } from "../../core/contract/agent.ts";
import { agentsOf, type Grid, ownNameOf } from "../../core/grid/grid.ts";
import type { ClockOffset } from "../../core/grid/grid_clock.ts";
import type { AgentId } from "../../core/id.ts";
import { asInCode } from "../../core/text/option_name.ts";
import { agentOfGroup, groupOf, roleOf } from "../../core/grid/parts.ts";
import type { Infer } from "../../core/schema/schema.ts";
import type { Mesh } from "../../transport/mesh/mesh.ts";
import type { BoxOptions } from "../box_options.ts";
import type { DiskSpace } from "../disk_space.ts";
import { gridStatusOf, makeGridSchema } from "./grid_status.ts";
import { leadingField, storeFaultField } from "../../core/host/status.ts";
import type { Journal } from "../journal/journal.ts";
import { type AgentCondition, readinessOf } from "./readiness.ts";
import { describeOffset } from "../time_of_day.ts";
import { rulesOf } from "../../core/contract/compatibility.ts";
import type { OperatedBox } from "./service.ts";

/** Makes the schema of {@linkcode BoxStatus}, for programs that receive it. A box need not build it. */
export function makeStatusSchema() {
  const count = z.number().nonnegative();
  return z.object({
    type: z.literal("status"),
    box: z.string(),
    /** The version of the program; empty if it has none. */
    version: z.string(),
    upMs: count,
    /** What it still waits for, in words; empty if it is ready. */
    awaits: z.array(z.string()).readonly(),
    /** The agents and composites that cannot serve until other boxes are up. */
    lacks: z.array(z.string()).readonly().optional(),
    /** How many agents it has. */
    agents: count,
    /** The agents that are not running, and those that say something of themselves. */
    statuses: z.array(
      z.object({
        agent: z.string(),
        life: z.string(),
        says: z.custom<AgentStatus>(),
        /** What it needs before it can serve, in words. */
        needs: z.string().optional(),
      }),
    ).readonly(),
    /** Messages that wait for their agents, and batches that wait for the disk. */
    queued: count,
    held: count,
    /** How long the last sync of the disk took; null before the first. */
    syncMs: count.nullable().default(null),
    /** How long its oldest unfinished write has taken. */
    syncAgeMs: count.optional(),
    /** Set if its disk has little free space; see core/host/disk/free_space.ts. */
    room: z.enum(["low", "full", "exhausted"]).optional(),
    /** For each agent that it has run, the requests since its start. */
    requests: z.array(z.object({
      agent: z.string(),
      outcomes: z.record(z.string(), count),
      /** The counts of the buckets in box/telemetry/metrics/histogram.ts. */
      latency: z.array(count).readonly(),
      /** The types for which all recent requests have failed. */
      throwing: z.array(z.string()).readonly(),
      /** How often any handler has thrown in the last minute. */
      errors: count,
    })).readonly().optional(),
    /** The handlers that have left a state which a restart would change, each with the latest such field. */
    unstored: z.array(z.object({ agent: z.string(), handler: z.string(), field: z.string() }))
      .readonly().optional(),
    /** Its replicas that are members of a group. */
    replicas: z.array(makeReplicaSchema()).readonly().optional(),
    /** What is wrong with its disk, as an adjective such as "slow". `awaits` or `objections` has the details. */
    disk: z.string().optional(),
    /** What a restart would read from the disk. */
    journalBytes: count,
    /** The size of its stores, and the free space on their disk; missing if that is unknown. */
    storeBytes: count.optional(),
    freeBytes: count.optional(),
    /** The last point of a backup that it knows of. Only a continuous backup has `everyMs`. */
    backup: z.object({ ageMs: count, everyMs: count.optional() }).optional(),
    /** The replicas on other boxes that have written to those of this box. */
    heard: z.array(z.string()).readonly().default([]),
    /** The founders of its groups that it knows to have begun. */
    founders: z.array(z.string()).readonly().optional(),
    /** What needs an operator, in words, though the box may be ready. */
    objections: z.array(z.string()).readonly().optional(),
    /** What an operator should know, though all is well. If `room` is "low", the first one describes that. */
    remarks: z.array(z.string()).readonly().optional(),
    /** Set if its clock differs much from the others': by how much, and the same in words. */
    clock: z.object({ aheadMs: z.number(), trouble: z.string() }).optional(),
    /** The grid that it runs. A box of a release says so only once that has been changed. */
    grid: makeGridSchema().optional(),
    links: z.array(z.object({
      peer: z.string(),
      up: z.boolean(),
      /** Null if the peer has not answered. */
      roundTripMs: count.nullable(),
      queuedCharacters: count,
    })).readonly(),
  });
}

/** @internal */
interface Schemas {
  readonly status: ReturnType<typeof makeStatusSchema>;
}

/** The condition of a box. */
export type BoxStatus = Infer<Schemas["status"]>;

/** The parts of a running box that its status describes. */
interface BoxParts extends OperatedBox {
  readonly startedAt: number;
  readonly mesh: Pick<Mesh, "links">;
  readonly journal: Pick<Journal, "bytesSinceSnapshot" | "snapshotBytes">;
  readonly room: Pick<DiskSpace, "level" | "description" | "freeBytes" | "storeBytes">;
  readonly backup: BoxStatus["backup"];
  readonly requests: BoxStatus["requests"];
  readonly unstored: BoxStatus["unstored"];
  readonly heard: readonly AgentId[];
  readonly founders: readonly AgentId[];
  readonly objections: readonly string[];
  readonly offset: ClockOffset | undefined;
  readonly overloadedSandboxes: readonly AgentId[];
  /** Why agents were stopped. */
  readonly failures: ReadonlyMap<string, string>;
  /** Whether the box has linked to the others, or has waited long enough for them. */
  readonly isLinked: boolean;
}

const describeMissing = (replica: AgentId, missing: string) =>
  `has a grid file without ${missing}, which the group of ${replica} still counts as members, so it survives ` +
  'fewer losses. Name their boxes again, and read "Change the boxes" in docs/operations/replicate.md';

/** What the log and the status say of a box with `holdWork`. */
export function describeHold({ nameOption = asInCode }: BoxOptions): string {
  const option = nameOption("holdWork");
  return `holds all activities, alarms and durable questions until it is started without ${option}`;
}

function excusesThrows({ agents }: Grid, name: string): boolean {
  return agents.values().some((entry) =>
    ownNameOf(entry) === name && !rulesOf(entry).reportsThrowing
  );
}

/** Describes a running box. */
export function statusOf(parts: BoxParts): BoxStatus {
  const { host, mesh, journal, heard, founders, startedAt, isLinked, failures, offset } = parts;
  const options = parts.options();
  const driver = parts.driver();
  const now = parts.clock.now();
  const { box, grid, definitions, version = "" } = options;
  const objections = [
    ...parts.objections,
    ...driver.upkeep?.objections ?? [],
    ...options.stageDriver?.objections ?? [],
    ...options.activityPool?.objections ?? [],
  ];
  const { level, description, freeBytes, storeBytes } = parts.room;
  const typeOf = (agent: AgentId) => grid.agents.get(agent)?.type ?? "";
  const replicas: ReplicaStatus[] = [];
  const conditions = host.statuses(now).map((each): AgentCondition => {
    const { [storeFaultField]: storeFault, ...said } = each.says;
    if (storeFault !== undefined) {
      objections.push(`has trouble with the store of agent ${each.agent}. ${storeFault}`);
      each = { ...each, says: said };
    }
    if (definitions.get(typeOf(each.agent))?.replica !== undefined) {
      const { members = [], [leadingField]: _, ...says } = each.says;
      const replica = replicaStatusOf(each.agent, each.says);
      if (replica !== undefined) replicas.push(replica);
      // The members of the first epoch come from the grid file, which may have had more of them.
      const group = says["epoch"] === 0 && groupOf(each.agent);
      const earlier = group ? [...heard, ...founders].filter((id) => groupOf(id) === group) : [];
      const missing = [...new Set([members, earlier].flat())]
        .filter((id) => !grid.agents.has(id as AgentId));
      if (missing.length > 0 && !options.stageDriver?.isChanging) {
        objections.push(describeMissing(each.agent, missing.join(", ")));
      }
      const failure = failures.get(each.agent);
      return { ...each, says, failure, members: each.says["members"] as AgentId[] | undefined };
    }
    const isExecutor = roleOf(typeOf(each.agent)) === "executor";
    // An executor fails because its agent has.
    const cause = isExecutor ? failures.get(agentOfGroup(groupOf(each.agent))) : undefined;
    return { ...each, failure: cause ?? failures.get(each.agent) };
  });
  for (const agent of parts.overloadedSandboxes) {
    conditions.push({ agent, life: "running", says: { overloaded: true }, failure: undefined });
  }
  // Boxes that have left stay linked, but are not expected.
  const links = mesh.links().filter(({ peer }) => grid.boxes.includes(peer));
  const down = new Set(links.filter(({ up }) => !up).map(({ peer }) => peer));
  const { awaits, lacks } = readinessOf(conditions, grid, down);
  const statuses = conditions.map(({ agent, life, says: { [awaitsField]: needs, ...says } }) => {
    // What a running executor says is what its agent says, or one shard of it.
    const isExecutor = life === "running" && roleOf(typeOf(agent)) === "executor";
    const name = isExecutor ? groupOf(agent) : agent;
    if (needs === undefined) return { agent: name, life, says };
    return { agent: name, life, says: { ...says, ready: false }, needs: String(needs) };
  });
  const { troubles } = host.disk;
  for (const { description, isGrave } of troubles) {
    if (isGrave) awaits.unshift(`its disk, which ${description}`);
    else objections.push(`has a disk that ${description}`);
  }
  const running = gridStatusOf(options);
  return {
    type: "status",
    box,
    version,
    upMs: Math.round(now - startedAt),
    awaits: [...isLinked ? [] : ["its links to the other boxes"], ...awaits],
    lacks,
    agents: agentsOf(grid, box).length,
    statuses,
    queued: host.queued,
    held: driver.held,
    syncMs: driver.syncMs ?? null,
    syncAgeMs: driver.syncAgeMs,
    ...level !== "enough" && { room: level },
    requests: parts.requests?.map((each) =>
      excusesThrows(grid, each.agent) ? { ...each, throwing: [] } : each
    ),
    ...parts.unstored && { unstored: parts.unstored },
    replicas,
    ...troubles[0] && { disk: troubles[0].name },
    journalBytes: journal.bytesSinceSnapshot + journal.snapshotBytes,
    ...freeBytes < Infinity && { storeBytes, freeBytes },
    ...parts.backup && { backup: parts.backup },
    heard,
    founders,
    objections,
    remarks: [
      ...level === "low" ? [`has a disk that ${description}`] : [],
      ...options.stageDriver?.remarks ?? [],
      ...options.legacyRemark ? [options.legacyRemark] : [],
      ...options.holdWork ? [describeHold(options)] : [],
    ],
    ...offset && { clock: { aheadMs: offset.aheadMs, trouble: describeOffset(offset) } },
    ...running && { grid: running },
    links: links.map(({ peer, up, roundTripMs = null, queuedCharacters }) => (
      { peer, up, roundTripMs, queuedCharacters }
    )),
  };
}

/** Makes the schema of an entry in the field `replicas` of a status. */
function makeReplicaSchema() {
  return z.object({
    agent: z.string(),
    /** For replicas that the grid file names by hand, the first member. */
    group: z.string(),
    hasLeader: z.boolean(),
    differs: z.boolean(),
    /** Only from the leader: how many members it has and hears, and how far the slowest of those is behind. */
    leading: z.object({ members: z.int(), up: z.int(), lag: z.int() }).optional(),
  });
}

type ReplicaStatus = z.infer<ReturnType<typeof makeReplicaSchema>>;

/** Undefined for a replica that is no member. */
function replicaStatusOf(agent: string, says: AgentStatus): ReplicaStatus | undefined {
  const { members, leader, differsFrom, [leadingField]: leading } = says;
  if (!Array.isArray(members)) return undefined;
  return {
    agent,
    group: groupOf(agent) || String(members[0]),
    hasLeader: typeof leader === "string",
    differs: differsFrom !== undefined,
    ...leading !== undefined && { leading: leading as ReplicaStatus["leading"] },
  };
}
