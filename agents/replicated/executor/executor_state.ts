// What an executor knows, and what each of its functions works with.

import { z } from "zod";
import type { ActivityCall, ActivityEvent } from "../../../core/contract/activity.ts";
import type { AnyMessage, ContextOf } from "../../../core/contract/agent.ts";
import { internalsOf, passTo } from "../../../core/host/context.ts";
import type { Json } from "../../../core/data/data.ts";
import type { Copy } from "../../../core/data/copy.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Outgoing, Output } from "../../../core/messages/envelope.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { Handover } from "../../../core/grid/handover.ts";
import type { Arrival, Piece } from "../../../core/host/transfer/arrival.ts";
import type { SubscriberTable } from "../../../core/host/subscriber_table.ts";
import type { Host } from "../../../core/host/host.ts";
import type { Attempts } from "../../../core/host/step.ts";
import type { Overlay } from "../../../core/host/store/overlay.ts";
import type { ReplicaStore } from "../../../core/host/store/replica_store.ts";
import type { AgentId } from "../../../core/id.ts";
import type { QuickChecks } from "../../../core/schemas/quick_check.ts";
import { groupProtocol } from "../../group/protocol.ts";
import { agentIdAttr } from "../../ids.ts";
import type { Intake } from "../handover/intake.ts";
import { handoverProtocol } from "../handover/protocol.ts";
import type { RowSupplies } from "../handover/rows.ts";
import type { Supply } from "../handover/supply.ts";
import { versionOf } from "../log/journal.ts";
import { formerProtocol, proxyProtocol } from "../protocol.ts";
import type { ExecutorRules } from "../rules.ts";
import type { StateText } from "./state_text.ts";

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
    .describe("Whether this executor is to run the agent whenever its box is up"),
});

/** A step of the agent: what it appended, and what may leave once that is committed. */
export interface Held {
  readonly records: readonly string[];
  readonly sends: readonly Outgoing[];
  /** The commands for its activities, if it has any. */
  readonly outputs?: readonly Output[];
  readonly length: number;
  /** The message that the agent took in this step, and the proxy that it came through. */
  readonly mail: Mail | undefined;
}

export interface Mail {
  readonly door: AgentId;
  readonly from: AgentId;
  readonly message: AnyMessage;
  /** These belong to the proxy. */
  readonly number?: number | undefined;
  readonly term?: number | undefined;
}

export interface Executor {
  /**
   * `idle`: another executor runs the agent, or none. From `taking` to `upgrading`: this one begins to; see takeover.ts.
   * `faulted`: the agent has thrown, and its earlier steps are being committed. `failing`: the same, but it has failed
   * for good. `failed`: this executor is about to, as well. `arriving`, `closing`, `closed`: see handing_over.ts.
   */
  status:
    | "idle"
    | "taking"
    | "reading"
    | "adopting"
    | "arriving"
    | "building"
    | "upgrading"
    | "acting"
    | "closing"
    | "closed"
    | "faulted"
    | "failing"
    | "failed";
  term: number;
  /** The group's version when this term began. */
  agreed: number;
  /** The state for the group, while it is `upgrading`. */
  text: StateText | undefined;
  /** Since when this executor could run the agent, but only by upgrading it without some of its boxes. */
  hesitatesSince: number | undefined;
  /** The copy of the durable state so far, and how many slices it has. The box does other work between two slices. */
  copied: { readonly copy: Copy; slices: number; from?: AgentId };
  /** Whether `formerReplica` was the last of the two to lead. */
  followsFormer?: boolean;
  /** Builds the agent from that copy, with pauses, and returns its host. */
  building: Generator<void, Host> | undefined;
  /** When this executor last sent `ovid.busy`; undefined if it has not in this term. */
  busyAt: number | undefined;
  /** Until when another executor counts as busy. */
  waitsUntil: number;
  host: Host | undefined;
  /** What the agent in that host runs on, if its entities are in stores. */
  overlay?: Overlay | undefined;
  /** For an agent with `keyedBy`: whether its entities are in stores, or can move there by what the replica has said. */
  stores?: "used" | "possible" | undefined;
  /** The stored format that the journal is known to have reached. */
  format: number;
  /** See attempts.ts: those that its hosts have started, how some have ended without a host, and the runs that this host took over. */
  readonly attempts: {
    readonly running: Map<AgentId, Attempts>;
    readonly ended: Map<string, ActivityEvent>;
    /** The call of each attempt that has no reply yet. */
    readonly calls: Map<string, ActivityCall>;
    resumed: Set<number>;
  };
  /** The subscribers of the agent. They outlast a host if no other executor has run the agent since, as after a fault. */
  readonly subscriberTables: Map<AgentId, SubscriberTable>;
  held: Held[];
  /** The mail that waits while the store is behind, oldest first. */
  waiting?: Mail[] | undefined;
  /** Whether the held steps wait for more mail, which the box is about to deliver. */
  gathers: boolean;
  /** The steps that the group is asked to commit, and by which request. This executor may have resigned meanwhile. */
  committing:
    | { readonly request: number; readonly term: number; readonly steps: Held[] }
    | undefined;
  /** The number of the latest request to the group or the replica; answers to earlier ones do not count. */
  request: number;
  /** Through which proxy each client's mail came. */
  readonly proxies: Map<AgentId, AgentId>;
  /** The latest entry of `proxies`, which is quicker to find: mail comes in runs. */
  way: { readonly agent: AgentId; readonly proxy: AgentId } | undefined;
  faultsAt: number[];
  /** The time of day in the current step. */
  wallNow: number;
  /** How often this executor has asked the replica on its box for the same slice of the state. */
  reads: number;
  /** How much of the old data the group has, and how much there is. */
  adopted: { length: number; of: number };
  /** When this executor last asked the group to make its replica the leader. */
  ledAt: number;
  /** Whether the journal is known to be closed. */
  isClosed?: boolean;
  /** What it has for the targets of a handover. */
  supply?: Supply | undefined;
  rows?: RowSupplies | undefined;
  arriving?: Arriving | undefined;
}

/** What an executor has while it is `arriving`. */
interface Arriving {
  intake: Intake;
  /** Set if the data come from the agent's former box, for which the grid has no handover. */
  readonly adoption: Handover | undefined;
  readonly arrival: Arrival;
  /** What is not committed yet: what the group is asked to commit, and what follows. */
  readonly committing: Arrived[];
  readonly waiting: Arrived[];
  readonly quick: QuickChecks;
}

/** A piece of a text, or one of a bundle of rows. */
export interface Arrived {
  readonly content: Piece | string;
  /** The piece whose source is asked again once this is committed, unless its intake has been replaced. */
  readonly completes?: { readonly piece: Piece; readonly intake: Intake } | undefined;
}

export const nothingCopied = (): Executor["copied"] => ({ copy: [[]], slices: 0 });

const protocol = { ...groupProtocol, ...proxyProtocol, ...formerProtocol, ...handoverProtocol };

const timers = ["look", "wake", "resume", "commit", "confirm", "prepare", "pull"] as const;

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
}

/** An executor that has just started. */
export function newExecutor(): Executor {
  return {
    status: "idle",
    term: 0,
    agreed: 1,
    format: 3,
    text: undefined,
    hesitatesSince: undefined,
    copied: nothingCopied(),
    building: undefined,
    busyAt: undefined,
    waitsUntil: 0,
    host: undefined,
    attempts: { running: new Map(), ended: new Map(), calls: new Map(), resumed: new Set() },
    subscriberTables: new Map(),
    held: [],
    gathers: false,
    committing: undefined,
    request: 0,
    proxies: new Map(),
    way: undefined,
    faultsAt: [],
    wallNow: 0,
    reads: 0,
    adopted: { length: 0, of: 0 },
    ledAt: 0,
  };
}

/** The replicas on the executor's box. */
export function replicasOf({ attrs: { replica, formerReplica } }: ExecutorContext): AgentId[] {
  return formerReplica === undefined ? [replica] : [formerReplica, replica];
}

/** The one of them that the executor goes by. */
export function replicaOf({ state, ctx: { attrs } }: ExecutorStep): AgentId {
  return (state.followsFormer ? attrs.formerReplica : undefined) ?? attrs.replica;
}

/** The store of that replica. What the executor sends then waits for the replica's records. */
export function storeOf(step: ExecutorStep): ReplicaStore | undefined {
  const replica = internalsOf(step.ctx).neighbour(replicaOf(step));
  return replica?.status === "running" ? replica.replicaStore : undefined;
}

/** Sends a request to each replica on the executor's box. */
export function tellReplicas(ctx: ExecutorContext, type: "follow" | "lead" | "stepDown"): void {
  for (const replica of replicasOf(ctx)) ctx.sendTo(replica, { type });
}

/** Asks the group to execute an operation of the journal. */
export function submitToGroup(
  { state, ctx }: ExecutorStep,
  operation: Json,
  id: number = ++state.request,
): void {
  const command = { kind: "apply", operation } as const;
  // Before a term, the client may not know the leader, so it asks all replicas. The answer to `take` names the leader.
  const urgent = state.status === "idle" || state.status === "taking";
  passTo(ctx, ctx.attrs.client, { type: "invoke", id, command, urgent });
}

/** The field by which an operation names the version of the code that wrote it. */
export function versionField({ inner }: ExecutorStep): { readonly version?: number } {
  const version = versionOf(inner);
  return version === 1 ? {} : { version };
}
