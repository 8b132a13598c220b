// The state of a member. Each field's comment has its invariant; checkMember() asserts them.

import { z } from "zod";
import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import type { FetchRetry } from "../group/transfer.ts";
import { leaseRecord, type Member, partRecord, waitingMax } from "../group/protocol.ts";
import {
  checkGroupState,
  type GroupApplication,
  type GroupDurable,
  type GroupVolatile,
  newGroupVolatile,
} from "../group/step.ts";
import {
  type Ballot,
  ballotSchema,
  bottom,
  compareBallots,
  inOrder,
  isSameBallot,
} from "./ballot.ts";
import { type PValue, type SlotValue, valueSchema, windowMax } from "./protocol.ts";

/** The members that decide a range of slots. */
export interface PaxosConfiguration {
  /** How many configurations there were before. */
  readonly epoch: number;
  /** Leaders and acceptors, in the order of their ballots. No agent is listed twice. */
  readonly members: readonly Member[];
  /** The first slot of the range, which ends where the next configuration begins. */
  readonly start: number;
}

/** The replicated state. The same decisions produce the same state on every member. */
export interface PaxosApplication extends GroupApplication {
  /** WINDOW of section 2.1, as it was at the very first start. The grid cannot change it later. */
  window: number;
  /** How many commands were executed. An empty slot counts as one. */
  operations: number;
  /** The configuration of the next slot. */
  configuration: PaxosConfiguration;
  /** The members of the previous configuration; empty in the first. */
  old: readonly Member[];
  /** The configuration that a client has asked for, until it begins. */
  next: PaxosConfiguration | null;
}

/** The replicated state after the first `slot` slots. */
export interface PaxosCheckpoint {
  readonly slot: number;
  readonly application: PaxosApplication;
}

/** What a member keeps on disk. */
export interface PaxosDurable extends GroupDurable {
  /**
   * Section 2.2: the acceptor's ballot number in the configuration `epoch`; it has promised nothing in a later one.
   * Never decreases. Section 4.3: on disk before any message tells of it, like all accepted values.
   */
  promise: { readonly epoch: number; readonly ballot: Ballot };
  /**
   * Section 4.1: the latest value accepted in each slot, only for slots after the log. No ballot is later than the
   * promise.
   */
  accepted: Map<number, PValue>;

  /** The decided values, one for each slot, without gaps. */
  log: SlotValue[];
  checkpoint: PaxosCheckpoint;
}

const count = z.int().nonnegative();

/** The records that change the durable state. */
export const recordSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("start"),
    incarnation: count,
    window: count,
    /** The machine that the grid wants; older journals do not have it. */
    machine: z.string().optional(),
  }),
  leaseRecord,
  z.object({ kind: z.literal("promise"), epoch: count, ballot: ballotSchema }),
  z.object({
    kind: z.literal("accept"),
    epoch: count,
    ballot: ballotSchema,
    slot: count,
    value: valueSchema,
  }),
  /** The values accepted here in the slots up to `to` are the decided ones. */
  z.object({ kind: z.literal("decided"), to: count }),
  /** The decisions of the next slots, learned from other members. */
  z.object({ kind: z.literal("learned"), values: z.array(valueSchema).readonly() }),
  partRecord,
  /**
   * All parts of the snapshot for `slot` are here. Older records, from before there were parts, hold the text itself.
   */
  z.object({ kind: z.literal("snapshot"), slot: count, text: z.string().optional() }),
  z.object({ kind: z.literal("checkpoint"), slot: count, keep: count }),
]);

export type PaxosRecord = z.infer<typeof recordSchema>;

/** A question to all acceptors, and those that have agreed. */
export interface Poll {
  /** All acceptors of the configuration; never changes. */
  readonly acceptors: readonly AgentId[];
  readonly asked: Set<AgentId>;
  readonly answered: Set<AgentId>;
  /** When the question was last sent, and how often it was repeated. */
  askedAt: number;
  repeats?: number;
}

/** A scout (section 2.4) has a quorum promise a ballot, and collects what was accepted in earlier ones. */
export interface Scout extends Poll {
  /** The slot up to which the leader itself knew all decisions at the start. */
  readonly after: number;
  /** Up to which slot each acceptor has reported. */
  readonly reported: Map<AgentId, number>;
  /** Whether the leader's own acceptor has had to wait for a lease, and so promises in a later step. */
  isOwnLate?: true;
  /** For each slot, the value accepted in the latest ballot. */
  readonly pvalues: Map<number, PValue>;
  /** The latest slot up to which some acceptor knows all decisions. It has forgotten what it accepted there. */
  decided: number;
}

/** A commander (section 2.3) has a quorum accept a value in a slot. */
export interface Commander extends Poll {
  readonly value: SlotValue;
  /** Whether a quorum has accepted. The commander stays until all slots before are decided as well. */
  chosen: boolean;
}

export interface Leader {
  readonly ballot: Ballot;
  /** Set until the ballot is adopted. */
  scout: Scout | undefined;
  /** By slot: every slot that was proposed and is not known to be decided. */
  readonly commanders: Map<number, Commander>;
  /** Values accepted in earlier ballots. They may have been chosen, so they must be proposed again. */
  readonly adopted: Map<number, SlotValue>;
  /** The last slot in which anything was accepted or decided before this ballot was adopted. */
  adoptedTop: number;
  /** The next slot to propose in: slot_in of section 2.1. */
  next: number;
  /** The last decided slot, as the last ping announced it. */
  announced: number;
  /** The last decided slot of each other member, as its last pong has said. Only metrics use it. */
  readonly learned: Map<AgentId, number>;
}

/** The state of a member that fetches missing decisions from others. */
export interface Learning extends FetchRetry {
  /** The slot up to which others are known to have all decisions. */
  until: number;
  /** Who has said so last. A member that was added lately may know no other that answers. */
  toldBy: AgentId;
  askedAt: number;
}

/** The state that a member loses when it stops. */
export interface PaxosVolatile extends GroupVolatile<PaxosApplication> {
  /** The slot up to which all decisions are known. At least the end of the log. Never decreases. */
  decided: number;
  /** The last executed slot: slot_out of section 2.1, less 1. At least the checkpoint's. Never decreases. */
  executed: number;
  /** The acceptor's ballot number. The one on disk is never later. */
  promised: Ballot;
  /** The latest ballot that this member knows in its configuration. At least the promised one. */
  ballot: Ballot;
  leader: Leader | undefined;
  /** The latest ballot in which this member has heard a leader. */
  followed: Ballot | undefined;

  /** The minimum of `patienceMs`. Grows when leaders duel, and shrinks while one lasts. */
  backOffMs: number;

  /** Slots that this member leaves empty if it proposes in them. */
  readonly skipped: Set<number>;
  learning: Learning | undefined;
  /** Whether this member was replaced, but its successors may still need what it knows. */
  retiring: boolean;
  /** The leader that has this member's lease until `promisedUntil`: section 4.5. */
  promisedTo: AgentId | undefined;
  /** Whether the timer `resend` runs. */
  resends: boolean;
}

/** The whole state of a member. */
export type PaxosState = PaxosVolatile & { readonly durable: DeepReadonly<PaxosDurable> };

/** The initial state, without what is on disk. */
export function newVolatile(): PaxosVolatile {
  return {
    ...newGroupVolatile(),
    decided: 0,
    executed: 0,
    promised: bottom,
    ballot: bottom,
    leader: undefined,
    followed: undefined,
    backOffMs: 0,
    skipped: new Set(),
    learning: undefined,
    retiring: false,
    promisedTo: undefined,
    resends: false,
  };
}

/** The last slot of the log. */
export function logEnd(durable: DeepReadonly<PaxosDurable>): number {
  return durable.base + durable.log.length;
}

/** The decided value of a slot. It is in the log, or was accepted here and is not written as decided yet. */
export function valueAt(
  durable: DeepReadonly<PaxosDurable>,
  slot: number,
): DeepReadonly<SlotValue> | undefined {
  return durable.log[slot - durable.base - 1] ?? durable.accepted.get(slot)?.value;
}

/** How many operations a slot counts for. An empty slot counts as one, or a log of empty slots would grow for ever. */
export function operationsIn(durable: DeepReadonly<PaxosDurable>, slot: number): number {
  return Math.max(1, valueAt(durable, slot)?.length ?? 0);
}

/** How many slots, counted back from `slot`, have at most `operations` operations together. */
export function slotsOf(
  durable: DeepReadonly<PaxosDurable>,
  slot: number,
  operations: number,
): number {
  let count = 0;
  for (let left = operations; slot - count > durable.base; count++) {
    left -= operationsIn(durable, slot - count);
    if (left < 0) break;
  }
  return count;
}

/** The initial state on disk, for a machine whose state is `state`. */
export function newDurable(
  machine: string,
  state: Data,
  replicas: readonly AgentId[],
  window: number,
): PaxosDurable {
  // All founders of a group have incarnation 0: none of them has lost a disk yet.
  const members = inOrder(replicas.map((agent) => ({ agent, incarnation: 0 })));
  return {
    machine,
    incarnation: -1,
    starts: 0,
    promise: { epoch: 0, ballot: bottom },
    accepted: new Map(),
    base: 0,
    log: [],
    checkpoint: {
      slot: 0,
      application: {
        state,
        sessions: new Map(),
        window,
        operations: 0,
        configuration: { epoch: 0, members, start: 1 },
        old: [],
        next: null,
      },
    },
  };
}

/** @throws {Error} if an invariant of {@linkcode PaxosState} is broken. */
export function checkMember(state: PaxosState): void {
  const { durable, application, leader, decided } = state;
  assert(logEnd(durable) <= decided, "what is in the log is known to be decided");
  assert(durable.base <= durable.checkpoint.slot, "the log begins no later than the checkpoint");
  assert(durable.checkpoint.slot <= logEnd(durable), "what a checkpoint holds was in the log");
  assert(state.executed === decided, "what is decided is carried out at once");
  const leads = leader !== undefined && leader.scout === undefined;
  // It could mistake the decisions of a later leader for its own.
  assert(!leads || state.learning === undefined, "a leader takes no decisions from others");
  assert(durable.accepted.size <= windowMax, "no more slots are under way than any window has");
  for (const [slot, { ballot }] of durable.accepted) {
    assert(slot > logEnd(durable), "what is in the log is kept there alone");
    assert(
      compareBallots(ballot, durable.promise.ballot) <= 0,
      "an acceptor accepts no ballot above its promise",
    );
  }
  assert(compareBallots(state.promised, state.ballot) <= 0, "what was promised was heard of");
  assert(state.pending.size <= waitingMax + windowMax, "not too many requests are under way");
  const { members, start = 1 } = application?.configuration ?? {};
  checkGroupState(state, members);
  assert(start <= decided + 1, "a configuration begins when all slots before are decided");
  if (leader === undefined) {
    assert(state.queue.length === 0, "only a leader has a queue");
    return assert(state.grants.size === 0, "only a leader has a lease");
  }
  assert(isSameBallot(leader.ballot, state.ballot), "who leads has heard of no later ballot");
  if (leader.scout !== undefined) return;
  assert(isSameBallot(leader.ballot, state.promised), "who leads has promised its own ballot");
  for (const slot of leader.commanders.keys()) {
    assert(slot > decided && slot < leader.next, "a commander ends with its slot");
  }
}
