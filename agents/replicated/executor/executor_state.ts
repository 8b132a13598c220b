// The state and attrs of an executor, and its requests to the group.

import { z } from "zod";
import type { ActivityCall, ActivityEvent } from "../../../core/contract/activity.ts";
import type { AnyMessage, ContextOf } from "../../../core/contract/agent.ts";
import { internalsOf, passTo } from "../../../core/host/handlers/context.ts";
import type { Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Outgoing, Output } from "../../../core/messages/envelope.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { Handover } from "../../../core/grid/handover.ts";
import { groupOf } from "../../../core/grid/parts.ts";
import type { Arrival, Piece } from "../../../core/host/transfer/arrival.ts";
import type { SubscriberTable } from "../../../core/host/subscriber_table.ts";
import type { Host } from "../../../core/host/host.ts";
import type { Attempts } from "../../../core/host/step.ts";
import type { Overlay } from "../../../core/host/store/overlay.ts";
import type { ReplicaStore } from "../../../core/host/store/replica_store.ts";
import type { AgentId } from "../../../core/id.ts";
import { groupProtocol } from "../../group/protocol.ts";
import { agentIdAttr } from "../../ids.ts";
import type { Intake } from "../handover/intake.ts";
import { handoverProtocol } from "../handover/protocol.ts";
import type { SourceState } from "../handover/supply.ts";
import { type Journal, versionOf } from "../log/journal.ts";
import { formerProtocol, proxyProtocol } from "../protocol.ts";
import type { ExecutorRules } from "../rules.ts";
import type { GroupVolatile } from "../../group/step.ts";

const attrs = z.strictObject({
  name: agentIdAttr.describe("The agent's name"),
  client: agentIdAttr.describe("The client of the group, on the same box"),
  replica: agentIdAttr.describe("The replica of the journal on the same box"),
  formerReplica: agentIdAttr.optional()
    .describe("While the group changes its boxes: the replica that the other one replaces"),
  agent: z.record(z.string(), z.unknown()).describe("The agent's own attrs"),
  former: agentIdAttr.optional()
    .describe("Who has the agent's data from when it lived on one box"),
  preferred: z.boolean().default(false)
    .describe("Whether this executor is to run its shard whenever its box is up"),
});

/** A step of the agent: what it appended, and what may leave once that is committed. */
export interface Held {
  readonly records: readonly string[];
  readonly sends: readonly Outgoing[];
  /** The commands for the agent's activities. */
  readonly outputs?: readonly Output[];
  readonly length: number;
  /** How many writes the agent's host has had after this step; undefined for a piece of a bundle. */
  readonly writes?: number;
  /** For a read: how many of these writes its answer follows from. */
  readonly readWrites?: number | undefined;
  /** What the step adds to `Executor.uncommitted`. */
  readonly load?: { readonly cause: keyof Executor["uncommitted"]; readonly length: number };
  /** The message that the agent took in this step, and the proxy that it came through. */
  readonly mail: Mail | undefined;
}

/** What decides when the reads of a term leave: see reads.ts. */
export interface Reads {
  /**
   * The latest commits, oldest first; never empty. A majority has `writes` writes of the agent's
   * host on disk once this box has synced `boxWrites` of its own.
   */
  readonly commits: { readonly writes: number; readonly boxWrites: number }[];
  /** The latest write with rows that settle entities after an upgrade. Every read waits for it. */
  settlingWrites: number;
  /** How many held steps are known to wait for the commit in flight. */
  examined: number;
}

export interface Mail {
  readonly door: AgentId;
  readonly from: AgentId;
  readonly message: AnyMessage;
  /** The proxy's `number` and `term` for this mail, which go back unchanged if it is returned. */
  readonly number?: number | undefined;
  readonly term?: number | undefined;
  /** Its `traceparent`; only with telemetry. */
  readonly trace?: string;
}

/** What an executor is doing, with the data that exist only meanwhile. takeover.ts explains the phases before `acting`. */
export type Phase =
  | Idle
  | { readonly status: "taking" | "reading" | "upgradingStore" }
  // The group has been sent the former box's data up to `offset`. `offset <= length`.
  | { readonly status: "adopting"; readonly offset: number; readonly length: number }
  | Arriving
  | Building
  | Upgrading
  | Running
  | Faulted
  // The executor fails in its next step.
  | { readonly status: "failed" };

/** Another executor runs the agent, or none does. */
interface Idle {
  readonly status: "idle";
  /** Since when this executor could run the agent, but only by upgrading it without some of its boxes. */
  deferredSince?: number | undefined;
}

export interface Building {
  readonly status: "building";
  readonly builder: Generator<void, Host>;
  /** The local replica's journal, if `builder` copies its state. That state changes only after its term has. */
  readonly source?: Readonly<Journal> | undefined;
}

interface Arriving {
  readonly status: "arriving";
  intake: Intake;
  /** Set if the data come from the agent's former box, for which the grid has no handover. */
  readonly adoption: Handover | undefined;
  readonly arrival: Arrival;
  /** The pieces of the one commit in flight. They precede all of `waiting`. */
  readonly committing: Arrived[];
  readonly waiting: Arrived[];
}

export interface Upgrading {
  readonly status: "upgrading";
  /** The agent's host. It has not booted, so the state does not change while `parts` encodes it. */
  readonly host: Host;
  readonly parts: Generator<{ text: string; isLast: boolean }, void>;
  /** The total length of the parts sent so far. */
  offset: number;
}

export interface BuiltAgent {
  readonly host: Host;
  /** The term's uncommitted changes over the replica's store, if the agent runs on one. `resign` closes it. */
  readonly overlay: Overlay | undefined;
}

/** The executor has the agent, whose handlers run only while it is `acting`. See handing_over.ts for the rest. */
interface Running extends BuiltAgent, SourceState {
  readonly status: "acting" | "closing" | "closed";
  /** Set once an agent with `keyedBy` has started. */
  readonly reads?: Reads | undefined;
}

/** The agent has thrown, and its earlier steps are being committed. If `failing`, it will not restart here. */
interface Faulted extends Pick<Running, "overlay" | "supply"> {
  readonly status: "faulted" | "failing";
}

/** The state of an executor: its phase, and what outlasts a phase. */
export interface Executor {
  phase: Phase;
  /** The latest term that this executor has begun, or 0. The group may have a later one. */
  term: number;
  /** What the phases of a takeover share. Each term begins with a new one. */
  takeover: {
    /** The group's version, as last read. It is at most that of the code. */
    groupVersion: number;
    /** How many answers the local replica has given in this term. */
    reads: number;
    /** The position of the ledger that belongs to the copied state; undefined if the state contains its ledger. */
    ledger?: number | undefined;
    /** When this executor last sent `ovid.busy`. */
    busyAt?: number;
  };
  /** Whether `formerReplica` has led more recently than `replica`. */
  followsFormer?: boolean;
  /** Until when another executor counts as busy. No takeover begins before. */
  waitsUntil: number;
  /** Whether the term began on a damaged store, because no sound replica could lead. */
  acceptsDamage?: boolean;
  /** When this executor started, or last asked for the lead as the preferred one. */
  ledAt: number;
  /** Whether it has claimed the agent, and waits for the acting executor: see claim.ts. */
  isClaiming?: boolean;
  /** Set while the acting executor waits for its attempts, and then for the commit of `lastStep`. */
  drain?:
    | { readonly askers: Set<AgentId>; readonly since: number; lastStep?: Held | undefined }
    | undefined;
  /** Whether entities are in stores, or the replica has said that entities or a ledger can move there. */
  stores?: "used" | "possible" | undefined;
  /** The stored format that the journal is known to have reached. It never decreases. */
  format: number;
  /** Whether the journal is known to be closed. It is never unset. */
  isClosed?: boolean;
  /** The attempts of activities, which outlast a host that throws: see attempts.ts. */
  readonly attempts: {
    readonly running: Map<AgentId, Attempts>;
    /** The results that came while there was no host; at most one for each running attempt. */
    readonly ended: Map<string, ActivityEvent>;
    /** The call of each attempt that has no reply yet. */
    readonly calls: Map<string, ActivityCall>;
    /** The runs that the current host has inherited, until it repeats their start. */
    resumed: Set<number>;
  };
  /** The subscribers of the agent. They outlast a host if no other executor has run the agent since, as after a fault. */
  readonly subscriberTables: Map<AgentId, SubscriberTable>;
  /** The one commit in flight. It outlasts a resignation, since its result decides whether its mail is returned. */
  committing:
    | { readonly request: number; readonly term: number; readonly steps: Held[] }
    | undefined;
  /** The steps after those of `committing`, oldest first. The agent starts with no step held or in flight. */
  readonly held: Held[];
  /**
   * The length of the records and sends in `held`, by what caused their steps. Each cause has a limit of its own, so that
   * neither starves the other.
   */
  uncommitted: { mail: number; timers: number };
  /** The mail after that of `held`, which waits while the store or the group is behind; at most `waitingMailMax`. */
  waiting: Mail[] | undefined;
  /** The rough length of `waiting`. */
  waitingLength: number;
  /** Whether the held steps wait for more mail, which the box is about to deliver. The timer `commit` is then set. */
  gathers: boolean;
  /** The number of the latest request to the group or the replica. Of earlier ones, only `committing` is awaited. */
  request: number;
  /** The proxy that each client has used last, least recent first; at most `proxiesMax`. */
  readonly proxies: Map<AgentId, AgentId>;
  /** A cache of the last entry of `proxies`, since mail comes in runs. */
  lastClient: { readonly agent: AgentId; readonly proxy: AgentId } | undefined;
  /** The times of the agent's faults within `faultWindowMs` of the latest. */
  faultsAt: number[];
  /** The time of day in the agent's current step. */
  wallNow: number;
}

/** A piece of a text, or one of a bundle of rows. */
export interface Arrived {
  readonly content: Piece | string;
  /** The piece whose source is asked again once this is committed, unless its intake has been replaced. */
  readonly completes?: { readonly piece: Piece; readonly intake: Intake } | undefined;
}

const protocol = { ...groupProtocol, ...proxyProtocol, ...formerProtocol, ...handoverProtocol };

const timers = [
  "look",
  "wake",
  "resume",
  "commit",
  "confirm",
  "prepare",
  "pull",
  "claim",
  "drain",
] as const;

export const parts = { attrs, protocol, timers } as const;

export type ExecutorContext = ContextOf<typeof parts>;

/** One step of an executor. */
export interface ExecutorStep {
  readonly state: Executor;
  readonly ctx: ExecutorContext;
  /** The type of the agent that it runs. */
  readonly inner: AgentDefinition;
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly rules: ExecutorRules;
  /** The leader order of each group of the grid that has one. */
  readonly leaderOrders: ReadonlyMap<string, AgentId[]>;
}

/** An executor that has just started. */
export function newExecutor(): Executor {
  return {
    phase: { status: "idle" },
    term: 0,
    takeover: { groupVersion: 1, reads: 0 },
    format: 3,
    waitsUntil: 0,
    attempts: { running: new Map(), ended: new Map(), calls: new Map(), resumed: new Set() },
    subscriberTables: new Map(),
    held: [],
    uncommitted: { mail: 0, timers: 0 },
    waiting: undefined,
    waitingLength: 0,
    gathers: false,
    committing: undefined,
    request: 0,
    proxies: new Map(),
    lastClient: undefined,
    faultsAt: [],
    wallNow: 0,
    ledAt: 0,
  };
}

/** The replicas on the executor's box. */
export function replicasOf({ attrs: { replica, formerReplica } }: ExecutorContext): AgentId[] {
  return formerReplica === undefined ? [replica] : [formerReplica, replica];
}

/** The local replica that the executor follows. */
export function replicaOf({ state, ctx: { attrs } }: ExecutorStep): AgentId {
  return (state.followsFormer ? attrs.formerReplica : undefined) ?? attrs.replica;
}

/** The local replica's store. After this call, what the executor sends waits for the replica's records. */
export function storeOf(step: ExecutorStep): ReplicaStore | undefined {
  const replica = internalsOf(step.ctx).neighbour(replicaOf(step));
  return replica?.status === "running" ? replica.replicaStore : undefined;
}

/** What the local replica has executed. After this call, what the executor sends waits for the replica's records. */
export function localJournalOf(step: ExecutorStep): Readonly<Journal> | undefined {
  const replica = internalsOf(step.ctx).neighbour(replicaOf(step));
  if (replica?.status !== "running") return undefined;
  return (replica.state as Partial<GroupVolatile>).application?.state as Journal | undefined;
}

/** Sends a request to each replica on the executor's box. */
export function tellReplicas(ctx: ExecutorContext, type: "lead" | "mayLead" | "stepDown"): void {
  for (const replica of replicasOf(ctx)) ctx.sendTo(replica, { type });
}

/** Asks each replica on the executor's box to say when it leads, and tells it the group's leader order. */
export function askWhoLeads({ ctx, inner, leaderOrders }: ExecutorStep): void {
  const leaderOrder = leaderOrders.get(groupOf(ctx.self));
  for (const replica of replicasOf(ctx)) {
    ctx.sendTo(replica, {
      type: "follow",
      ...leaderOrder && { leaderOrder },
      ...inner.activities && { hasActivities: true },
    });
  }
}

/** Whether this executor is to run the agent whenever its box is up. */
export const isPreferred = ({ ctx, leaderOrders }: ExecutorStep): boolean =>
  leaderOrders.get(groupOf(ctx.self))?.[0] === ctx.attrs.replica;

/** Asks the group to execute an operation of the journal. */
export function submitToGroup(
  { state, ctx }: ExecutorStep,
  operation: Json,
  id: number = ++state.request,
): void {
  const command = { kind: "apply", operation } as const;
  // Before a term, the client may not know the leader, so it asks all replicas. The answer to `take` names the leader.
  const urgent = state.phase.status === "idle" || state.phase.status === "taking";
  passTo(ctx, ctx.attrs.client, { type: "invoke", id, command, urgent });
}

/** The field by which an operation names the version of the code that wrote it. */
export function versionField({ inner }: ExecutorStep): { readonly version?: number } {
  const version = versionOf(inner);
  return version === 1 ? {} : { version };
}
