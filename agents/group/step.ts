// A replica of a group, as the shared half sees it: what it knows, whatever its protocol, and what it asks the
// protocol.

import type { Context } from "../../core/contract/agent.ts";
import type { Data, DeepReadonly } from "../../core/data/data.ts";
import type { Digest } from "../../core/data/digest.ts";
import { assert } from "../../core/error.ts";
import type { ReplicaStore } from "../../core/host/store/replica_store.ts";
import type { AgentId } from "../../core/id.ts";
import type { Lengths } from "../../core/data/lengths.ts";
import type { AnyMachine } from "../machine/machine.ts";
import { type Sessions, sessionsMax } from "../machine/sessions.ts";
import type { ReplicaAttrs } from "./attrs.ts";
import {
  type Command,
  type Entry,
  type GroupMessage,
  type Member,
  type ReplicaProtocol,
  replicasMax,
  type Report,
  waitingMax,
} from "./protocol.ts";
import type { GroupRules } from "./rules.ts";
import { newSupply, type Supply } from "./supply.ts";
import type { Upkeep } from "./store_state.ts";
import type { Fetched } from "./transfer.ts";

/** The replicated state: the same decisions give the same state on every replica. */
export interface GroupApplication {
  /** The state of the machine. */
  readonly state: Data;
  /** The outcome of each client's latest request. */
  readonly sessions: Sessions;
  /** The version of the machine's rules that the log has reached; left out for 1. */
  version?: number;
  /** Whether the log has had an entry with several operations. Only a leader of 0.1.0 reads this. */
  hasShared?: true;
}

/** What a member has said of its code, and when. */
export interface MemberCode extends Pick<Report, "stores" | "format" | "impaired"> {
  readonly version: number;
  readonly isUnfit: boolean;
  readonly heardAt: number;
}

/** What a replica knows of the members' code: see leader/versions.ts. */
export interface Versions {
  /** Only at a leader: what each member has said last, and when. */
  readonly codes: Map<AgentId, MemberCode>;
  /** Since when this replica has led with other code than the group's. */
  ledAt: number | undefined;
  /** Since when it has led a group whose format could be raised. */
  awaitsFormatSince?: number | undefined;
  /** When it may next ask another member to lead. */
  handsOverAt: number;
  /** Whether it has noted that its code is older than its data. */
  isNoted: boolean;
  /** How far a replica without a store is in getting a checkpoint of its new version. */
  conversion?: "begun" | "executed" | "ended";
  /** Whether the agent beside it has failed for good. */
  hasNoExecutor: boolean;
}

/** What a replica knows of the comparison of states: see audit.ts. */
export interface Audit {
  /** Only at a leader: the position that is compared, the digests so far, and when to tell the members again. */
  round:
    | { readonly position: number; readonly sums: Map<AgentId, number>; repeatAt: number }
    | undefined;
  /** This replica's digest. No checkpoint passes `position` while `sum` is undefined; null if it cannot be had. */
  own: {
    readonly position: number;
    digest: Digest | undefined;
    /** In its place for a store: the work on its sum, and the cost so far. */
    rows?: { readonly work: Generator<number, number | null>; cost: number };
    /** Up to which `Supply.uncoveredLength` the work on the digest has kept pace. */
    paidLength: number;
    sum: number | null | undefined;
    /** Whether the leader has `sum`, or it is on its way. */
    isKnown: boolean;
  } | undefined;
  /** When the next audit may begin, if this replica leads then. */
  dueAt: number | undefined;
  /** Whether a leader has asked for a digest since this replica started. */
  wasAsked: boolean;
  /** The members whose latest digest differed from this replica's. */
  readonly differing: Set<AgentId>;
}

/** Another replica's promise, and when it ends by each of the leader's two clocks. */
export interface Grant {
  readonly until: number;
  /** The wall clock goes on while the machine is suspended; the monotonic clock stands still. */
  readonly wallUntil: number;
}

/** What every replica keeps in memory. */
export interface GroupVolatile<A extends GroupApplication = GroupApplication> {
  /** The state after everything that was executed; undefined until `start`. */
  application: A | undefined;
  /** A copy of the checkpoint's state that was made in short steps, until it becomes `application`. */
  checkpointCopy: unknown;

  /** Only at a leader: each client's request that is on its way, so that it is not proposed twice. */
  readonly pending: Map<string, { readonly session: number; readonly request: number }>;
  /** The agent that waits for the reply to each pending request. */
  readonly waiting: Map<string, AgentId>;
  /** Only at a leader: commands that wait for their batch, and how many characters each has. */
  queue: { readonly entry: Entry; readonly length: number }[];
  /** Requests that wait for a leader, or for a reconfiguration to take effect. */
  readonly held: Map<
    string,
    { readonly from: AgentId; readonly message: GroupMessage<"request"> }
  >;

  /** When the leader was last heard, or the wait for a new one began. */
  heardAt: number;
  /** How long to wait for the leader, drawn anew each time. */
  patienceMs: number;
  /** The `viewChangeMs` from which `patienceMs` was drawn. */
  patienceBaseMs?: number;
  /** When the timer of that wait is due. */
  patienceEndsAt: number;
  /** The end of the last wait that was extended to read mail. */
  extendedUntil?: number;
  /** The longest recent delay, and when it ended: see delay.ts. */
  delay: { readonly ms: number; readonly at: number };
  /** When each other replica was last heard as a leader, and of which view. */
  readonly beats: Map<AgentId, { readonly view: number; at: number }>;
  /** `over` once it has heard a leader or taken part in an election. `cold` if another one has restarted with it. */
  start: "alone" | "cold" | "over";
  /** Until when it lets another replica try to lead first; undefined if it has not done so in this silence. */
  yieldsUntil: number | undefined;
  /** Replicas that miss the leader too, by their answers since this replica last asked. */
  readonly preVotes: Set<AgentId>;
  /** Only at a leader: when each other replica was last heard. */
  readonly heard: Map<AgentId, number>;
  /** Only at a leader: until when each other replica will help no other leader, by this replica's clocks. */
  readonly grants: Map<AgentId, Grant>;
  /** Until when this replica itself must help no other leader. */
  promisedUntil: number;
  /** Only at a leader: whether its next heartbeat comes after `idleMs`. */
  rests: boolean;
  /** Only at a leader: when it last had a read while it was idle. */
  readAt: number;
  /** Only at a leader: since when its heartbeats have found it at this position, with nothing to do. */
  still: { readonly position: number; readonly view: number; readonly since: number } | undefined;

  /** The agent that is told whether this replica leads, and what it was told last. */
  follower:
    | {
      readonly agent: AgentId;
      readonly told: boolean | "waits" | "format" | undefined;
      readonly hasActivities?: boolean | undefined;
    }
    | undefined;
  /** The follower's latest drain, and when it first allowed a handover: see drain.ts. */
  drain?: { readonly since: number; allowedAt?: number; isDone: boolean };
  /** The replicas in the order in which they should lead, if the group has one. */
  leaderOrder?: readonly AgentId[] | undefined;
  /** Only at the first leader of a group: until when it hands over to a preferred leader that comes up. */
  startupEndsAt?: number;
  /** Set once this replica has handed a new group to its preferred leader: until when it waits for that one to lead. */
  awaitsPreferredUntil?: number;

  /** Only at a replica that hands over, as its box stops: agents that wait for replies, to be told who leads. */
  toRedirect: Set<AgentId> | undefined;

  /** Only at a leader with a slow disk: the members that say that theirs is not, since when, and when they last did. */
  quickerMembers?: Map<AgentId, { readonly since: number; readonly heardAt: number }> | undefined;

  /** The length and the end of the back-off after its last hand-over for a slow disk. See leader/slow_disk.ts. */
  diskBackOff?: { readonly ms: number; readonly until: number };

  /** Only at a leader, while it or the member is short of room: what each has reported last. See leader/full_disk.ts. */
  memberRooms?: Map<
    AgentId,
    {
      readonly shortage: number;
      readonly roomierSince: number | undefined;
      readonly heardAt: number;
    }
  >;

  /** While the group changes its boxes: the next epoch, who leads until then, and who from then on. See learner.ts. */
  succession:
    | { readonly epoch: number; readonly leader: AgentId; readonly successor: AgentId }
    | undefined;
  /** Only at a learner: the replica that it asks next, and when it took the last answer. */
  putOff: { readonly agent: AgentId; readonly takenAt: number; isResting: boolean } | undefined;
  /** The agents that this replica has told that the group does not name it. */
  readonly misled: Set<AgentId>;

  /** Replicas that are known to have begun the epoch. */
  readonly epochStarted: Set<AgentId>;
  /** What is kept for replicas that are behind. */
  readonly supply: Supply;
  readonly versions: Versions;
  readonly audit: Audit;
  /** Only at a replica with a store. */
  upkeep?: Upkeep;
}

/** What every replica keeps on disk. A position is an op-number in VR, and a slot in Paxos. */
export interface GroupDurable {
  /** The name of the machine that is replicated. */
  readonly machine: string;
  /** Drawn at the very first start; 0 for a founder of the group, -1 before that start. */
  incarnation: number;
  /** How many starts there were. It tells the clock readings of two lives apart, and is the nonce of VR's recovery. */
  starts: number;
  /** How long its promises to a leader last at most, once that has differed from the usual length. */
  promiseMs?: number;
  /** The position before the first one of the log. At most that of the checkpoint. */
  base: number;
  /** A later checkpoint that is on its way from other replicas. */
  fetched?: Fetched | undefined;
}

/** What every replica knows. */
export type GroupState = GroupVolatile & { readonly durable: DeepReadonly<GroupDurable> };

/** Asserts the invariants that hold in every protocol. */
export function checkGroupState(state: GroupState, members: readonly Member[] = []): void {
  assert(members.length <= replicasMax, "a group is not too large");
  // A simulation checks after every handler, and a Set of so few members would cost more than all other checks.
  for (let later = 1; later < members.length; later++) {
    for (let earlier = 0; earlier < later; earlier++) {
      assert(
        members[earlier]?.agent !== members[later]?.agent,
        "no agent stands in a configuration twice",
      );
    }
  }
  assert((state.application?.sessions.size ?? 0) <= sessionsMax, "the sessions have their limit");
  assert(state.waiting.size <= state.pending.size, "who waits, waits for something");
  assert(state.held.size <= waitingMax, "not too many requests are held");
}

/** The state before anything happened. */
export function newGroupVolatile<A extends GroupApplication>(): GroupVolatile<A> {
  return {
    application: undefined,
    checkpointCopy: undefined,
    pending: new Map(),
    waiting: new Map(),
    queue: [],
    held: new Map(),
    heardAt: 0,
    patienceMs: 0,
    patienceEndsAt: 0,
    delay: { ms: 0, at: 0 },
    beats: new Map(),
    start: "alone",
    yieldsUntil: undefined,
    preVotes: new Set(),
    heard: new Map(),
    grants: new Map(),
    promisedUntil: 0,
    rests: false,
    readAt: -Infinity,
    still: undefined,
    follower: undefined,
    toRedirect: undefined,
    succession: undefined,
    putOff: undefined,
    misled: new Set(),
    epochStarted: new Set(),
    supply: newSupply(),
    versions: {
      codes: new Map(),
      ledAt: undefined,
      handsOverAt: 0,
      isNoted: false,
      hasNoExecutor: false,
    },
    audit: {
      round: undefined,
      own: undefined,
      dueAt: undefined,
      wasAsked: false,
      differing: new Set(),
    },
  };
}

/** The context of a replica's handlers. Structural, so that agents that do more than a replica can pass theirs. */
export type GroupContext = Pick<AnyContext, keyof AnyContext>;
type AnyContext = Context<
  ReplicaAttrs,
  ReplicaProtocol,
  never,
  "patience" | "heartbeat" | "fetch" | "store",
  never,
  never
>;

/** One step of a replica: what each of its functions works with. */
export interface Step<
  S extends GroupState = GroupState,
  C extends GroupContext = GroupContext,
  R extends GroupRules = GroupRules,
> {
  readonly state: S;
  readonly ctx: C;
  readonly rules: R;
  readonly machine: AnyMachine;
  /** Set if its machine is the journal of an agent with `keyedBy`, and its host has stores. */
  readonly store?: ReplicaStore | undefined;
  readonly lengths: Lengths;
  readonly consensus: Consensus;
}

/** What a protocol tells the shared half, and does for it. */
export interface Consensus<T extends Step = Step> {
  /** What its notes begin with. */
  readonly name: string;

  /** The current configuration. */
  members(step: T): readonly DeepReadonly<Member>[];
  /** The epoch and the view that clients see. The view modulo the group's size is the leader's index. */
  stamp(step: T): { readonly epoch: number; readonly view: number };
  /** The leader, as far as this replica knows. */
  leader(step: T): AgentId;
  /** Whether this replica leads. */
  leads(step: T): boolean;
  /** Whether another replica leads, and this one has heard it do so. */
  follows(step: T): boolean;
  /** Whether a leader has executed everything that earlier leaders may have answered. */
  isCurrent(step: T): boolean;
  /** Up to which position of the log everything is executed here. */
  position(step: T): number;
  /** Only at a leader: how much of the log a member has, if it has said so. */
  positionOf(step: T, member: AgentId): number | undefined;
  /** Whether this replica lacks a part of the log and fetches it, or has much of it left to execute. */
  isBehind(step: T): boolean;
  /** Whether this replica takes messages that are only for members. */
  takesPart(step: T): boolean;

  /** Whether this replica leads and can propose the command now. */
  mayPropose(step: T, command: DeepReadonly<Command>): boolean;
  /** Whether this replica may soon lead, or know who does. */
  awaitsLeader(step: T): boolean;
  /** The latest checkpoint. */
  checkpointOf(
    step: T,
  ): { readonly position: number; readonly application: DeepReadonly<GroupApplication> };
  /** How many operations were executed since. */
  uncovered(step: T): number;
  /** Writes a checkpoint at a position that was executed. Returns how many positions before it stay in the log. */
  checkpoint(step: T, position: number): number;

  /** The shortest wait for a silent leader. */
  patienceMs(step: T): number;
  /** The leader was heard during the whole wait. */
  lasts(step: T): void;
  /** This leader has not heard a quorum for too long. */
  resign(step: T): void;
  /** Asks the others whether they miss the leader too. */
  askForPreVotes(step: T): void;
  /** A quorum misses the leader: tries to replace it. */
  stand(step: T): void;

  /** The last entry of an epoch was executed here: begins the next one. */
  enterEpoch(step: T): void;
  /** Tells an agent of an earlier epoch which one this replica is in. */
  informOfEpoch(step: T, agent: AgentId): void;
  /** An agent is in a later epoch: asks it for everything before. */
  followEpoch(step: T, agent: AgentId): void;
  /** This replica is no member yet, and fetches what the leader has. */
  catchUp(step: T, leader: GroupMessage<"catchUp">): void;
  /** An agent of this box wants this replica to lead. */
  lead(step: T): void;
  /** This leader wants another replica to lead. */
  handOver(step: T, successor: AgentId): void;
  /** Runs after each handler: executes what is decided, and proposes what waits. */
  settle(step: T): void;
}

/** The replicated state, which exists from `start` on. */
export function applicationOf<A>(
  { state }: { readonly state: { readonly application: A | undefined } },
): A {
  assert(state.application !== undefined, "the replicated state is there from the start on");
  return state.application;
}

/** How many records the stores have after what was executed; undefined unless the group has stores. */
export function storedPosition(step: Step): number | undefined {
  return step.machine.journal?.position?.(applicationOf(step).state);
}

/** One of the attrs that say how long the log is. The simulator shortens it for replicas with stores. */
export function logLimit(
  { ctx, store }: Step,
  attr: "checkpointOperations" | "keepOperations",
): number {
  return Math.min(ctx.attrs[attr], store?.data.options.limits.logEntries ?? Infinity);
}

/** Whether `members` name this incarnation of the replica: one that lost its disk has a new one. */
export function isOneOf({ state, ctx }: Step, members: readonly DeepReadonly<Member>[]): boolean {
  return members.some(({ agent, incarnation }) =>
    agent === ctx.self && incarnation === state.durable.incarnation
  );
}

/** Whether an agent is in the configuration. */
export function isMember(step: Step, agent: AgentId): boolean {
  return step.consensus.members(step).some((member) => member.agent === agent);
}

/** The other agents of the configuration. */
export function othersOf(step: Step): AgentId[] {
  const others: AgentId[] = [];
  for (const { agent } of step.consensus.members(step)) {
    if (agent !== step.ctx.self) others.push(agent);
  }
  return others;
}

/** How many replicas make a quorum of the configuration. */
export function quorumOf(step: Step): number {
  return step.rules.quorum(step.consensus.members(step).length);
}
