// A replica of a group: what its clients see and its machine needs, once for all protocols. Begin to read here. A
// protocol is the `Consensus` of step.ts, with messages and timers of its own:
//
//   request -> requests.ts: executed before? a read? else into the queue
//           -> the protocol proposes a batch, and a quorum accepts it
//           -> execute.ts: executed once, its client answered, a checkpoint from time to time
//
// leader/leader.ts replaces a silent leader, lease.ts lets one read alone, and transfer.ts brings replicas that are behind up to
// date. leader/versions.ts changes the rules of a running group, and audit.ts notices replicas whose states differ.
// The files store_*.ts are for the replicas of an agent with `keyedBy`, which keep its entities in stores.

import type { CompactionPass } from "../../core/contract/compaction.ts";
import { type AgentStatus, awaitsField, type Done } from "../../core/contract/agent.ts";
import type { DeepReadonly, Json } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import { type Lengths, lengths as lengthsDefault } from "../../core/data/lengths.ts";
import { internalsOf } from "../../core/host/handlers/context.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import type { AnyMachine, Machines } from "../machine/machine.ts";
import { advanceAudit, auditStatus } from "./leader/audit.ts";
import { settleRoom, shortageOf } from "./leader/full_disk.ts";
import { isSlow, noteEntries } from "./delay.ts";
import { onDrained } from "./drain.ts";
import { checkpointIfDue, copyCheckpoint } from "./execute.ts";
import { endIfReplaced, onStepDown, onStop } from "./leader/leader_transfer.ts";
import { followElectionTimeout, patienceOf } from "./leader/leader.ts";
import { handOverNewGroup } from "./leader/leader_order.ts";
import { noteMisled, onCatchUp, onReview, tellMisled } from "./learner.ts";
import type { Entry, GroupMessage } from "./protocol.ts";
import { onLeaseRead, onLook, onRequest, passBack, readByLease, redirect } from "./requests.ts";
import type { GroupRules } from "./rules.ts";
import {
  type Consensus,
  type GroupApplication,
  type GroupContext,
  type GroupState,
  isMember,
  othersOf,
  type Step,
  storedPosition,
} from "./step.ts";
import {
  isFitToLead,
  leadingOf,
  requireReadable,
  settleVersion,
  versionStatus,
} from "./leader/versions.ts";
import { hasSlowDisk, isBackingOff, leaveSlowDisk } from "./leader/slow_disk.ts";
import { onGetRows, onRows } from "./store_copy.ts";
import { keepUpStore, onStoreTimer, onUnsettled, storeStatus } from "./store_upkeep.ts";
import { leadingField } from "../../core/host/status.ts";
import { answerMs } from "./leader/heartbeat.ts";
import { entryOfData } from "../../core/grid/parts.ts";

/** The options of a type of replica. */
export interface ReplicaOptions<R extends GroupRules> {
  /** Default: the rules of the protocol. A test can break a single rule to check that the error is noticed. */
  readonly rules?: R;
  /** The machines that can be replicated; default: the built-in ones. */
  readonly machines?: Machines;
  /** How long messages may be; all replicas must have the same. */
  readonly lengths?: Lengths;
}

/** The options, once the machines are chosen. */
export interface ReplicaSetup<R extends GroupRules> extends ReplicaOptions<R> {
  readonly machines: Machines;
}

/** What a replica does when its grid changes. The founders count only in the first epoch, so other ones need no restart. */
export function followsGrid<S extends GroupState>(
  onNewTimeout?: (state: S, ms: number) => void,
): object {
  return {
    "~liveAttrs": ["replicas", "viewChangeMs", "heartbeatMs", "resendMs", "leaseMs"],
    "~regrid"(state: S, ctx: GroupContext): void {
      // It would decide who leads after some later reconfiguration.
      state.succession = undefined;
      if (followElectionTimeout({ state, ctx })) onNewTimeout?.(state, ctx.attrs.viewChangeMs);
    },
  };
}

/** Makes the handlers of a type of replica from its protocol. */
export function makeHandlers<S extends GroupState, C extends GroupContext, R extends GroupRules>(
  consensus: Consensus<Step<S, C, R>>,
  rules: R,
  { machines, lengths = lengthsDefault }: ReplicaSetup<R>,
) {
  type Handler<M> = (step: Step<S, C, R>, message: M) => void;

  function machineOf(name: string): AnyMachine {
    const machine = machines.get(name);
    assert(machine !== undefined, `the machine ${name} is one of those that can be replicated`);
    return machine;
  }

  /** The machine of one replica. */
  function machineFor(
    durable: { readonly machine: string },
    store = replicaStoreOf(durable),
  ): AnyMachine {
    const machine = machineOf(durable.machine);
    return (store && machine.journal?.on?.(store)) ?? machine;
  }

  function stepOf(state: S, ctx: C): Step<S, C, R> {
    const store = replicaStoreOf(state.durable);
    return {
      state,
      ctx,
      rules,
      lengths,
      consensus,
      store,
      machine: machineFor(state.durable, store),
    };
  }

  /** A handler of messages from any sender, such as a client. */
  function open<M>(handler: Handler<M>) {
    return (state: S, message: M, ctx: C): Done => {
      const step = stepOf(state, ctx);
      handler(step, message);
      settleVersion(step);
      settleRoom(step);
      leaveSlowDisk(step);
      handOverNewGroup(step);
      consensus.settle(step);
      advanceAudit(step);
      keepUpStore(step);
      tellFollower(step);
      tellMisled(step);
      endIfReplaced(step);
    };
  }

  /**
   * A handler of messages between replicas of one epoch. A sender in an earlier epoch is told of the later one; one in
   * a later epoch is asked for that epoch.
   */
  function inEpoch<M extends { readonly epoch: number }>(handler: Handler<M>) {
    return open<M>((step, message) => {
      const { epoch } = consensus.stamp(step);
      if (message.epoch < epoch) consensus.informOfEpoch(step, step.ctx.from);
      else if (message.epoch > epoch) consensus.followEpoch(step, step.ctx.from);
      else handler(step, message);
    });
  }

  /** A handler of messages that only members of the configuration take. */
  function asMember<M extends { readonly epoch: number }>(handler: Handler<M>) {
    return inEpoch<M>((step, message) => {
      if (consensus.takesPart(step)) handler(step, message);
    });
  }

  /** A handler of a timer, or of the start. */
  function alone(handler: (step: Step<S, C, R>) => void) {
    const handle = open<undefined>(handler);
    return (state: S, ctx: C): Done => handle(state, undefined, ctx);
  }

  return {
    machineOf,
    machineFor,
    stepOf,
    open,
    inEpoch,
    asMember,
    alone,
    onStop: alone(onStop),
    onCompact: (state: S, ctx: C, pass: CompactionPass): Done => open(onCompact)(state, pass, ctx),
    readByLease: (state: S, ctx: C, operation: Json) => readByLease(stepOf(state, ctx), operation),
    onStoreTimer: (state: S, ctx: C, key?: string): Done => open(onStoreTimer)(state, key, ctx),
    /** Refuses data that the code cannot read, and copies the checkpoint, before a replica starts. */
    *prepare(
      state: S & {
        readonly durable: { readonly checkpoint: { application: DeepReadonly<GroupApplication> } };
      },
      log: Iterable<DeepReadonly<Entry>>,
    ): Generator<void, void> {
      const machine = machineOf(state.durable.machine);
      requireReadable(machine, state.durable.checkpoint.application, log);
      yield* copyCheckpoint(state);
      machine.journal?.open((state.checkpointCopy as GroupApplication).state);
    },
    /** What `ovid status` shows. */
    status(state: S, ctx: C): AgentStatus {
      const step = stepOf(state, ctx);
      const position = consensus.position(step);
      if (!consensus.takesPart(step)) return { member: false, position, ...storeStatus(step) };
      const hears = consensus.leads(step) || state.heardAt + patienceOf(step) > ctx.now;
      const isLed = consensus.leads(step) || (hears && consensus.follows(step));
      const awaits = isLed ? awaitedUnderLeader(step) : "a leader";
      return {
        leader: isLed ? consensus.leader(step) : null,
        ...awaits && { [awaitsField]: awaits },
        ...consensus.stamp(step),
        position,
        ready: !(hears && consensus.isBehind(step)),
        // For the box, which compares them with its grid.
        members: consensus.members(step).map(({ agent }) => agent),
        ...versionStatus(step),
        ...memberStatus(step),
        ...auditStatus(step),
        ...storeStatus(step),
      };
    },
    /** Messages from clients, and from agents of the same box. */
    onClient: {
      request: open(onRequest),
      reply: open(passBack),
      locate: open<GroupMessage<"locate">>((step, { asksShares }) => {
        noteMisled(step);
        redirect(step, step.ctx.from, asksShares);
      }),
      review: open(onReview),
      catchUp: open(onCatchUp),
      getRows: open(onGetRows),
      rows: open(onRows),
      unsettled: open(onUnsettled),
      // The answer to a request that was forwarded to a former leader. Its client asks again.
      group: () => {},
      look: open<GroupMessage<"look">>(onLook),
      leaseRead: open(onLeaseRead),
      lead: open((step: Step<S, C, R>) => {
        if (mayLead(step) || isMember(step, step.ctx.from)) consensus.lead(step);
      }),
      mayLead: open((step: Step<S, C, R>) => {
        const isCaughtUp = consensus.takesPart(step) && !consensus.isBehind(step);
        if (isCaughtUp && mayLead(step)) step.ctx.sendTo(step.ctx.from, { type: "mayLead" });
      }),
      stepDown: open(onStepDown),
      drained: open(onDrained),
      follow: open((step: Step<S, C, R>, message: GroupMessage<"follow">) => {
        const { state, ctx } = step;
        if (step.store === undefined && storedPosition(step) !== undefined) {
          ctx.fail(
            "its group keeps its data in stores, and the journal of this box has no stores",
          );
        }
        state.follower = { agent: ctx.from, told: undefined, hasActivities: message.hasActivities };
        state.leaderOrder = message.leaderOrder;
        state.versions.hasNoExecutor = false;
      }),
    },
  };
}

/**
 * With other code than the group's, or a slow disk, a replica would only hand over again. In a slow group, the agent that
 * asks has probably lost patience too early, and an election would slow the group further.
 */
function mayLead(step: Step): boolean {
  return isFitToLead(step) && !isSlow(step) && !hasSlowDisk(step) && !isBackingOff(step) &&
    shortageOf(step) === 0;
}

/**
 * A handler of messages that bring entries. They are dropped while the store or the disk is far behind, so that they cannot
 * pile up in memory. Heartbeats still count, and the entries are fetched later.
 */
export function unlessOverloaded<T extends Step, M>(handler: (step: T, message: M) => void) {
  return (step: T, message: M): void => {
    noteEntries(step, message);
    const isDiskBehind = internalsOf(step.ctx).budget?.backpressure.isDiskBehind("replicas");
    if (!isDiskBehind && !step.store?.data.isOverloaded) handler(step, message);
  };
}

/** What a replica whose group has a leader still needs before it can serve. */
function awaitedUnderLeader(step: Step): string | undefined {
  const { consensus } = step;
  if (consensus.isBehind(step)) return "to catch up";
  return consensus.leads(step) && !consensus.isCurrent(step) ? "to execute its log" : undefined;
}

/** Tells the agent that asked for it whether this replica leads, if that has changed. */
function tellFollower(step: Step): void {
  const { state, ctx } = step;
  if (state.follower === undefined) return;
  const { agent, told } = state.follower;
  const leading = leadingOf(step);
  const now = leading.waits ? "waits" : leading.stores || leading.format ? "format" : leading.leads;
  if (now === told) return;
  state.follower = { ...state.follower, told: now };
  ctx.sendTo(agent, { type: "leading", ...leading });
}

/**
 * Whether the data of a replica say only that it has waited to be taken in. It has promised nothing then: it was no
 * founder, and knows of no later epoch.
 */
export function isBlank(durable: { readonly incarnation: number; readonly base: number }): boolean {
  const { log, epoch = 0 } = durable as { log?: readonly unknown[]; epoch?: number };
  // Paxos keeps its epochs in the log.
  return durable.incarnation !== 0 && epoch === 0 && durable.base === 0 && log?.length === 0;
}

/**
 * The incarnation of a replica that starts: that of its disk, or a new one if the disk is empty. A founder that has only
 * waited so far can still begin its group.
 */
export function incarnationOf({ state: { durable }, ctx, rules }: Step): number {
  const { incarnation } = durable;
  const founds = ctx.attrs.bootstrap && ctx.attrs.replicas.includes(ctx.self) && isBlank(durable);
  if (incarnation >= 0 && !founds) return incarnation;
  return rules.firstIncarnation(ctx.attrs.bootstrap, 1 + Math.floor(ctx.random() * 2 ** 31));
}

/**
 * Tells the replicas of the epoch that have not begun it. Those that stay in the group do so too, since a new replica's
 * link to the leader may be broken for good.
 */
export function urgeMembers(step: Step): void {
  for (const agent of othersOf(step)) {
    if (!step.state.epochStarted.has(agent)) step.consensus.informOfEpoch(step, agent);
  }
}

/** A member is down once it has missed this many answers, and been silent for this long. */
const silence = { answers: 4, msMin: 2000 } as const;

/** What a leader knows of the other members, for the metrics of its box. */
function memberStatus(step: Step): AgentStatus {
  const { state, ctx, consensus } = step;
  if (!consensus.leads(step)) return {};
  const since = ctx.now - Math.max(silence.msMin, silence.answers * answerMs(step));
  const others = othersOf(step);
  const up = others.filter((agent) => (state.heard.get(agent) ?? -Infinity) > since);
  const own = consensus.position(step);
  const lag = Math.max(0, ...up.map((agent) => own - (consensus.positionOf(step, agent) ?? own)));
  return { [leadingField]: { members: others.length + 1, up: up.length + 1, lag } };
}

/**
 * A replica's part in `ovid compact`. Its log has the text of every write, and its checkpoint an earlier state. So it
 * takes a checkpoint that covers all that its group had acknowledged, and keeps no entry from before.
 */
function onCompact(step: Step, pass: CompactionPass): void {
  const { state: { supply, durable }, ctx: { self }, consensus, machine, store } = step;
  const position = consensus.position(step);
  const waits = (what: string, progress = 0) => pass.waits(`${self} waits ${what}`, progress);
  if (pass.phase === "expire") {
    if (machine.journal !== undefined) return;
    return pass.keeps(
      `${
        entryOfData(self)
      } remembers the last answer to each client, until that client writes again`,
    );
  }
  // A new leader may not have executed all that the last one acknowledged.
  const isLed = consensus.leads(step) ? consensus.isCurrent(step) : consensus.follows(step);
  if (pass.phase === "mark") {
    pass.positions.set(self, position);
    if (consensus.takesPart(step) && !isLed) waits("for a leader");
    return;
  }
  if (!consensus.takesPart(step)) {
    return position > 0 ? waits("to be a member of its group") : undefined;
  }
  const target = Math.max(...[self, ...othersOf(step)].map((id) => pass.positions.get(id) ?? 0));
  if (store?.incoming !== undefined) {
    return waits("for a copy of the store", store.incoming.entities.size);
  }
  if (position < target) return waits("to catch up", position);
  if (pass.phase === "catchUp" || durable.base >= target) return;
  if (!isLed || consensus.isBehind(step)) return waits("for a leader");
  supply.unwantedTo = Math.max(supply.unwantedTo ?? 0, target);
  checkpointIfDue(step, true);
  if (durable.base < target) {
    waits("for an audit, or for a replica that reads its log", durable.base);
  }
}
