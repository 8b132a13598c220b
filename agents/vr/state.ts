// What a replica knows. The comment of each field has its invariant; checkReplica() asserts them.

import { z } from "zod";
import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { sessionsMax } from "../machine/sessions.ts";
import type { FetchRetry } from "../group/transfer.ts";
import {
  leaseRecord,
  type Member,
  memberSchema,
  partRecord,
  waitingMax,
} from "../group/protocol.ts";
import { entrySchema, type Vr, type VrEntry } from "./protocol.ts";
import {
  checkGroupState,
  type GroupApplication,
  type GroupDurable,
  type GroupVolatile,
  newGroupVolatile,
} from "../group/step.ts";

/** The replicated state: the same log gives the same state on every replica. */
export interface VrApplication extends GroupApplication {
  /** The epoch after the last executed entry. */
  epoch: number;
}

/** The replicated state after the first `op` entries: section 5.1. */
export interface VrCheckpoint {
  readonly op: number;
  readonly application: VrApplication;
}

/**
 * What a replica keeps on disk.
 *
 * In section 4.3 a replica keeps nothing on disk, and gets everything back from the others. That is not enough. Take
 * three replicas: one votes for view 1, crashes, asks the others before either has heard of view 1, and comes back in
 * view 0 without its vote. It acknowledges operations of view 0, while its vote still lets view 1 begin without them
 * (Michael et al., "Recovering Shared Objects Without Stable Storage", DISC 2017). So a replica writes every promise
 * to disk before it sends it: which views it has voted for, and which entries it holds.
 */
export interface VrDurable extends GroupDurable {
  /** The epoch that this replica knows to have begun. Never falls. */
  epoch: number;
  /** The configuration of the epoch: primaries take turns in its order. No agent is in it twice. */
  replicas: readonly Member[];
  /** The configuration of the epoch before; empty in epoch 0. */
  old: readonly Member[];
  /** The viewstamp of the entry that ended the epoch before; its op-number is 0 in epoch 0. */
  epochOp: number;
  epochView: number;
  /** Whether the log holds everything that was committed before the epoch. Without that a replica must not vote. */
  complete: boolean;

  /** The latest view of the epoch that this replica has voted for or taken part in. Falls only with a new epoch. */
  view: number;
  /** The latest view in which its status was normal. At most `view`. `log` is one that this view had. */
  lastNormal: number;

  log: VrEntry[];
  /** Holds only committed operations. Its op-number is at most that of the log. */
  checkpoint: VrCheckpoint;
  /** The beginning of a long log that is on its way. It counts for nothing until a `normal` record names it. */
  staged?: VrEntry[] | undefined;
}

const entries = z.array(entrySchema).readonly();
const members = z.array(memberSchema).readonly();
const count = z.int().nonnegative();

/** What changes the durable state. */
export const recordSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("start"),
    incarnation: count,
    /** The machine that the grid wants; older journals do not have it. */
    machine: z.string().optional(),
  }),
  leaseRecord,
  /** Entries at the end of the log. */
  z.object({ kind: z.literal("log"), entries }),
  /** A vote for a view. */
  z.object({ kind: z.literal("view"), view: count }),
  /**
   * The log of a view, in which the status is normal from now on. Up to `after`, the old log stays or the checkpoint
   * replaces it. This is one record, so that no crash can come between losing the old log and having the new one. The
   * text of the checkpoint is in the `part` records; older journals have it here.
   */
  z.object({
    kind: z.literal("normal"),
    view: count,
    after: count,
    /** Which of the staged entries it has. Then `entries` is left out. */
    staged: z.object({ from: count, to: count }).optional(),
    entries: entries.optional(),
    checkpoint: z.object({ op: count, text: z.string().optional() }).optional(),
  }),
  /** Entries of a log that is being fetched. They follow the first `offset` of those staged before. */
  z.object({ kind: z.literal("stage"), offset: count, entries }),
  partRecord,
  z.object({ kind: z.literal("checkpoint"), op: count, keep: count }),
  z.object({
    kind: z.literal("epoch"),
    epoch: count,
    op: count,
    view: count,
    replicas: members,
    old: members,
    complete: z.boolean(),
  }),
]);

export type VrRecord = z.infer<typeof recordSchema>;

/**
 * `normal`, `viewChange` and `recovering` are those of section 4, `transitioning` that of section 7. `replaced`: not
 * in the configuration any more, but the new one may still need its log. `spare`: in no configuration.
 */
export type Status =
  | "normal"
  | "viewChange"
  | "recovering"
  | "transitioning"
  | "replaced"
  | "spare";

/** A log on its way from another replica: section 5.2. It is used only once all of it has arrived. */
export interface Transfer extends FetchRetry {
  readonly want: "view" | "epoch";
  /** The view that the answering replicas must be in, or 0. */
  readonly view: number;
  /** The view whose log it is, or 0. */
  readonly lastNormal: number;
  /** The only replica that has the log, or undefined if any may have it. */
  readonly from: AgentId | undefined;
  /** The op-number that the log must reach; undefined until a replica has answered. */
  until: number | undefined;
  /** The op-number before the first entry. */
  after: number;
  /** How many entries are staged on disk, before `entries`. */
  staged: number;
  readonly entries: VrEntry[];
  /** In how many messages `entries` have come. */
  messages: number;
  /** Whether the log begins after the checkpoint that was fetched. */
  hasCheckpoint: boolean;
  /** The highest commit-number that came with it. */
  commit: number;
}

/** What a replica keeps only in memory. */
export interface VrVolatile extends GroupVolatile<VrApplication> {
  status: Status;
  /** The view-number. At least the one on disk. */
  view: number;
  /** The commit-number: that of the latest entry that was executed. At least the checkpoint's. Never falls. */
  commit: number;
  /** Up to which op-number the log is committed, while its execution pauses for other work of the box; else 0. */
  toExecute: number;
  /** The last op-number of each PREPARE that is under way: only at a primary. */
  batches: number[];
  /** Whether a next PREPARE must wait for its own step. Then the timer for it is armed: only at a primary. */
  pausing: boolean;
  /** The op-number up to which each other replica holds the log of this view: only at a primary. */
  readonly acknowledged: Map<AgentId, number>;
  /** View changes since the last view that lasted. */
  attempts: number;

  /** Replicas that have voted for the view: section 4.2. */
  readonly startViewChanges: Set<AgentId>;
  readonly doViewChanges: Map<AgentId, DeepReadonly<Vr<"doViewChange">>>;
  /** The view that each other replica has sent to this one while it recovers: section 4.3. */
  readonly recoveries: Map<AgentId, number>;
  transfer: Transfer | undefined;
  /**
   * The time until which the replica renews no promise, because another replica, which the primary
   * may not hear, wants a later view.
   */
  promisesAgainAt: number;
  /** The op-number of the log with which this replica entered its view. */
  viewOp: number;
}

/** Everything that a replica knows. */
export type ReplicaState = VrVolatile & { readonly durable: DeepReadonly<VrDurable> };

/** The state before anything happened. */
export function newVolatile(): VrVolatile {
  return {
    ...newGroupVolatile(),
    status: "spare",
    view: 0,
    commit: 0,
    toExecute: 0,
    batches: [],
    pausing: false,
    acknowledged: new Map(),
    attempts: 0,
    startViewChanges: new Set(),
    doViewChanges: new Map(),
    recoveries: new Map(),
    transfer: undefined,
    promisesAgainAt: 0,
    viewOp: 0,
  };
}

/** The op-number: that of the latest entry in the log. */
export function opNumber(durable: DeepReadonly<VrDurable>): number {
  return durable.base + durable.log.length;
}

/** The entry with op-number `op`; undefined if the log does not hold it. */
export function entryAt(
  durable: DeepReadonly<VrDurable>,
  op: number,
): DeepReadonly<VrEntry> | undefined {
  return durable.log[op - durable.base - 1];
}

/** The durable state before the first start, for a machine whose initial state is `state`. */
export function newDurable(machine: string, state: Data, replicas: readonly AgentId[]): VrDurable {
  return {
    machine,
    incarnation: -1,
    starts: 0,
    epoch: 0,
    // All founders have incarnation 0: none of them has lost a disk yet.
    replicas: replicas.map((agent) => ({ agent, incarnation: 0 })),
    old: [],
    epochOp: 0,
    epochView: 0,
    complete: true,
    view: 0,
    lastNormal: 0,
    base: 0,
    log: [],
    checkpoint: { op: 0, application: { state, sessions: new Map(), epoch: 0 } },
  };
}

/** @throws {Error} if an invariant of {@linkcode ReplicaState} is broken. */
export function checkReplica(state: ReplicaState): void {
  const { durable } = state;
  const { application, op: checkpointed } = durable.checkpoint;
  checkGroupState(state, durable.replicas);
  assert(durable.lastNormal <= durable.view, "no view was normal that was not voted for");
  assert(durable.view <= state.view, "the view-number never falls below what the disk has");
  assert(durable.base <= checkpointed, "the log begins no later than the checkpoint");
  assert(checkpointed <= state.commit, "what a checkpoint holds is committed");
  assert(state.commit <= opNumber(durable), "what is committed is in the log");
  assert(application.sessions.size <= sessionsMax, "the client table has its limit");
  assert(state.pending.size <= waitingMax, "not too many requests are under way");
  if (state.status === "normal") {
    assert(durable.complete, "who takes part has what the epoch before has committed");
    assert(durable.lastNormal === state.view, "who takes part in a view has its log");
  } else {
    const { acknowledged, grants, batches, pending } = state;
    const counted = acknowledged.size + grants.size + batches.length + pending.size;
    assert(counted === 0 && !state.pausing, "what a primary counts ends with its view");
  }
  for (const { view } of state.doViewChanges.values()) {
    assert(view === state.view, "a vote counts for its own view alone");
  }
  if (state.status === "transitioning") {
    assert(!durable.complete, "who has the log of the epoch before takes part in this one");
    assert(state.transfer !== undefined, "who lacks a log is asking for it");
  }
  // Entries of the epoch before may be of any view; later entries got their op-numbers in views of this epoch.
  if (!durable.complete) return;
  if (durable.epochOp >= opNumber(durable)) return;
  const latest = durable.log.at(-1)?.view ?? 0;
  assert(latest <= state.view, "no entry is of a view to come");
  if (durable.epochOp + 1 >= opNumber(durable)) return;
  assert((durable.log.at(-2)?.view ?? 0) <= latest, "views grow along the log");
}
