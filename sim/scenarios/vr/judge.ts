// Checks the replicas of a Viewstamped Replication group after every event, against the paper's
// guarantees: all replicas commit a prefix of one log, no new primary lacks a committed entry, and
// each view has one primary.

import type { AnyMachine } from "../../../agents/machine/machine.ts";
import { entrySchema, type VrEntry, vrProtocol } from "../../../agents/vr/protocol.ts";
import { vrRules } from "../../../agents/vr/rules.ts";
import {
  entryAt,
  opNumber,
  type ReplicaState,
  type VrApplication,
} from "../../../agents/vr/state.ts";
import type { Stage } from "../../search/scenario.ts";
import { GroupJudge, vrGroup } from "../../workload/replicated.ts";
import type { Count } from "../../faults/injector.ts";
import type { World } from "../../world/world.ts";
import type { Mail, WorldEvent } from "../../world/event.ts";
import { execute } from "../../../agents/vr/records.ts";
import { encodeData } from "../../../core/data/data.ts";
import { excessIn } from "../../checker/at_most_once.ts";
import { LeaderLeaseWatch, type LeadershipReader } from "../group/leases.ts";
import { Unsynced } from "../group/unsynced.ts";
import { nameOf, VrLogs } from "./logs.ts";

interface Term {
  readonly epoch: number;
  readonly view: number;
}

const isLater = (a: Term, b: Term) => (a.epoch - b.epoch || a.view - b.view) > 0;

interface Committed extends Term {
  readonly entry: string;
  /** Whether only one replica has committed the entry so far. */
  isAlone: boolean;
}

interface Seen {
  commit: number;
  isPrimary: boolean;
  /** Whether the replica will be the primary of the view that it is changing to. */
  isElected: boolean;
  /** The epoch and the view that the replica takes part in. */
  place: string;
  /** How many of the latest changes of `place` a crash could still undo. */
  unsyncedPlaces: number;
}

/** How `LeaderLeaseWatch` reads the state of a VR replica. */
const leadership: LeadershipReader<ReplicaState> = {
  leads({ status, view, durable: { epoch, replicas } }, agent) {
    const isPrimary = status === "normal" && vrRules.primaryOf(replicas, view) === agent;
    return isPrimary ? { epoch, members: replicas } : undefined;
  },
  follows: ({ status, view, durable: { replicas } }) =>
    status === "normal" ? vrRules.primaryOf(replicas, view) : undefined,
  hasLeft: ({ durable: { epoch }, view }, primary) =>
    epoch > primary.durable.epoch || (epoch === primary.durable.epoch && view > primary.view),
  epochOf: ({ durable: { epoch } }) => epoch,
};

export class VrWatch {
  readonly group: GroupJudge<ReplicaState>;
  /** The committed entries by op-number, each as the first replica committed it. */
  readonly #committed: (Committed | undefined)[] = [];
  readonly #primaries = new Map<string, string>();
  /** By replica, the latest epoch that it has begun. */
  readonly #begun = new Map<string, number>();
  /** By replica, the epoch and the view that its disk had when it started. */
  readonly #started = new Map<string, Term>();
  /** The replica that has just received a `startEpoch`, and that epoch. */
  #startEpoch: { readonly agent: string; readonly epoch: number } | undefined;
  readonly #seen = new Map<string, Seen>();
  readonly #unsynced = new Unsynced();
  readonly #world: World;
  readonly #count: Count;
  /** The latest view that any primary has begun. */
  #latest = { epoch: 0, view: 0 };
  readonly #promises: VrPromises;
  readonly #leases: LeaderLeaseWatch<ReplicaState>;
  readonly #logs: VrLogs;
  readonly #violated: (what: string) => never;

  /** @param boxes The box of each replica. */
  constructor({ world, count, violated }: Stage<never>, boxes: ReadonlyMap<string, string>) {
    this.#world = world;
    this.group = new GroupJudge(vrGroup, world, boxes, violated);
    this.#count = count;
    this.#violated = violated;
    this.#promises = new VrPromises((agent) => this.group.member(agent), violated);
    this.#logs = new VrLogs(violated);
    this.#leases = new LeaderLeaseWatch(leadership, world, violated);
    world.observe((event) => this.#onEvent(event));
  }

  #onEvent(event: WorldEvent): void {
    this.#judgeStartEpoch();
    if (event.kind === "mail") this.#onMail(event);
    else if (event.kind === "disk" && event.bytesMax === "lost") {
      this.#promises.forget(this.group.agentOn(event.box) ?? "", event.atUs);
    }
    const box = event.kind === "mail" ? event.to : "box" in event ? event.box : undefined;
    const agent = box === undefined ? undefined : this.group.agentOn(box);
    if (agent === undefined) return;
    const seen = this.#seen.get(agent);
    this.#unsynced.see(event);
    if (event.kind === "crash") {
      if (seen?.isPrimary) this.#count("crash.primary");
      if (seen?.isElected) this.#count("crash.elected primary in a view change");
      this.#seen.delete(agent);
      this.#logs.crashed(agent);
      return;
    }
    // The notes of a step come before its appends, so the count of unsynced records would be too
    // low here.
    if (event.kind === "note") {
      if (event.note.event === "vr.lease_read") this.#judgeRead(agent, event.atUs);
      if (event.note.event === "vr.replaced") this.#judgeRetirement(agent);
      if (event.note.event === "vr.recovery.completed") {
        this.#judgeRecovery(agent, event.note.detail);
      }
      if (event.note.event === "vr.normal") this.#judgeStart(agent, event.note.detail);
      return;
    }
    const state = this.group.member(agent);
    if (seen && state && event.kind === "append" && placeOf(state) !== seen.place) {
      const place = seen.place = placeOf(state);
      seen.unsyncedPlaces++;
      const kept = () => {
        seen.unsyncedPlaces--;
        this.#promises.takesPart(agent, place, this.#world.nowUs);
      };
      this.#unsynced.follow(event.box, { kept });
    }
    if (state !== undefined && event.kind === "start") {
      const { epoch, view } = state.durable;
      this.#started.set(agent, { epoch, view });
      this.#promises.starts(agent, state, event.atUs);
    }
    if (state !== undefined) this.#judgeReplica(agent, state);
    this.#leases.judgeLeaders(agent, event.atUs);
  }

  /**
   * Forgets a commit that a crash has undone. A primary counts itself into a quorum before its disk
   * has the entry, and nothing that follows from the commit leaves its box until then.
   */
  #undoCommit(op: number): void {
    const committed = this.#committed;
    if (committed[op]?.isAlone) committed[op] = undefined;
    committed.length = committed.findLastIndex((known) => known !== undefined) + 1;
  }

  #onMail(mail: Mail): void {
    this.#promises.judgeMail(mail);
    const { envelope: { from, to, message }, fate } = mail;
    if (fate !== "delivered") return;
    if (message.type === "startEpoch") {
      this.#startEpoch = { agent: to, epoch: Number(message.epoch) };
    }
    if (message.type !== "doViewChange") return;
    this.#logs.voted(from, vrProtocol.doViewChange.parse(message));
  }

  /**
   * Section 7.1.1: checks that a replica which was told of a later epoch has left its own. This
   * runs at the next event, when it has handled the message.
   */
  #judgeStartEpoch(): void {
    if (this.#startEpoch === undefined) return;
    const { agent, epoch } = this.#startEpoch;
    this.#startEpoch = undefined;
    const state = this.group.member(agent);
    const own = state?.durable.epoch ?? epoch;
    // A replica with entries still to execute is excused, since one of them may end its epoch.
    if (own < epoch && state?.toExecute === 0) {
      this.#violated(`${agent} is told of epoch ${epoch}, and stays in epoch ${own}`);
    }
  }

  /**
   * Section 4.3, with a journal: a replica must not recover into a view before the one that it has
   * voted for.
   */
  #judgeRecovery(agent: string, detail: unknown): void {
    const { epoch, view } = detail as Term;
    const started = this.#started.get(agent);
    if (started === undefined || started.epoch !== epoch || started.view <= view) return;
    this.#violated(`${agent} recovers into view ${view}, and has voted for view ${started.view}`);
  }

  /** Checks all replicas in their present states. */
  judgeAll(): void {
    for (const agent of this.group.agents) {
      const state = this.group.member(agent);
      if (state !== undefined) this.#judgeReplica(agent, state);
    }
  }

  #judgeReplica(agent: string, state: ReplicaState): void {
    const { durable } = state;
    const seen = this.#seen.getOrInsertComputed(agent, () => ({
      commit: durable.base,
      isPrimary: false,
      isElected: false,
      place: placeOf(state),
      unsyncedPlaces: 0,
    }));
    const chosen = vrRules.primaryOf(durable.replicas, state.view) === agent;
    seen.isElected = chosen && state.status === "viewChange";
    seen.isPrimary = chosen && state.status === "normal";
    this.#logs.judgeLog(agent, state);
    // A group of one is its own quorum: a crash may undo what it commits in memory before any other
    // box knows.
    const alone = durable.replicas.length === 1 || durable.old.length === 1;
    if (alone && this.#unsynced.has(this.#world.boxOf(agent))) return;
    this.#compareLog(agent, state, seen);
    if (seen.isPrimary) {
      this.#judgePrimary(agent, state);
      this.#judgeAcknowledged(agent, state);
    }
    // A primary that crashes before its view is synced may begin it again, with another
    // log.
    if (seen.unsyncedPlaces > 0) return;
    if (seen.isPrimary) this.#logs.leads(agent, state);
    this.#logs.compare(agent, state);
  }

  #compareLog(agent: string, state: ReplicaState, seen: Seen): void {
    const { durable, commit, view } = state;
    for (let op = Math.max(seen.commit, durable.base) + 1; op <= commit; op++) {
      const entry = JSON.stringify(entryAt(durable, op));
      const known = this.#committed[op];
      if (known === undefined) {
        this.#committed[op] = { entry, epoch: durable.epoch, view, isAlone: true };
        this.#unsynced.follow(this.#world.boxOf(agent), { undone: () => this.#undoCommit(op) });
      } else if (known.entry === entry) known.isAlone = false;
      else this.#violated(`${agent} commits ${entry} as op ${op}, which was ${known.entry}`);
    }
    if (commit > seen.commit) this.#judgeCommit(agent, state);
    seen.commit = Math.max(seen.commit, commit);
  }

  /** Section 4.1: checks that a quorum has the latest committed entry in its logs. */
  #judgeCommit(agent: string, { durable, commit }: ReplicaState): void {
    const { epoch, epochOp, replicas } = durable;
    const entry = entryAt(durable, commit);
    // Skip an entry of an earlier epoch, which other replicas committed.
    if (entry === undefined || commit <= epochOp) return;
    const without = replicas.filter(({ agent, incarnation }) => {
      const log = this.group.member(agent)?.durable;
      // A replica that is down, or has lost its disk since, may have had the entry.
      if (log?.incarnation !== incarnation || log.epoch > epoch || log.base >= commit) return false;
      return log.epoch < epoch || entryAt(log, commit)?.view !== entry.view;
    });
    if (replicas.length - without.length >= vrRules.quorum(replicas.length)) return;
    this.#violated(
      `${agent} commits op ${commit}, and ${without.length} of ${replicas.length} do not have it`,
    );
  }

  /** Section 7.1.1: a replica that takes part in an epoch has all that was committed before. */
  #judgeStart(agent: string, detail: unknown): void {
    this.#begun.set(agent, (detail as { epoch: number }).epoch);
    const durable = this.group.member(agent)?.durable;
    // A replica whose box is stopping may have ended in the same step.
    if (durable === undefined) return;
    for (let op = durable.base + 1; op <= durable.epochOp; op++) {
      const known = this.#committed[op];
      if (known === undefined || JSON.stringify(entryAt(durable, op)) === known.entry) continue;
      this.#violated(`${agent} begins epoch ${durable.epoch} without op ${op}, ${known.entry}`);
    }
  }

  #judgePrimary(agent: string, state: ReplicaState): void {
    const { durable, view } = state;
    const key = `epoch ${durable.epoch} view ${view}`;
    const known = this.#primaries.get(key);
    if (known === agent) return;
    if (known !== undefined) this.#violated(`${agent} and ${known} are both primary in ${key}`);
    this.#primaries.set(key, agent);
    const term = { epoch: durable.epoch, view };
    if (isLater(term, this.#latest)) this.#latest = term;
    // Section 4.2: what was committed in an earlier view is in the log of every later one.
    for (let op = this.#committed.length - 1; op > durable.base; op--) {
      const known = this.#committed[op];
      if (known === undefined) continue;
      if (isLater(term, known) && JSON.stringify(entryAt(durable, op)) !== known.entry) {
        this.#violated(`${agent} begins ${key} without op ${op}, ${known.entry}`);
      }
    }
  }

  /**
   * Section 4.1: checks that each entry which a primary counts as acknowledged is in that backup's
   * log, also after a crash. A wrong count does harm only if others fail as well, so the count
   * itself is checked.
   */
  #judgeAcknowledged(agent: string, primary: ReplicaState): void {
    const { durable: { epoch, replicas }, view, acknowledged } = primary;
    for (const { agent: backup, incarnation } of replicas) {
      const op = acknowledged.get(backup) ?? 0;
      const durable = op === 0 ? undefined : this.group.member(backup)?.durable;
      if (durable?.incarnation !== incarnation || durable.epoch > epoch) continue;
      // Skip a backup whose log a later view has replaced. Views can be compared only within one
      // epoch.
      if (durable.epoch === epoch && durable.lastNormal > view) continue;
      const isHeld = durable.epoch === epoch && durable.lastNormal === view &&
        opNumber(durable) >= op;
      if (!isHeld) {
        this.#violated(
          `${agent} counts on op ${op} in the log of ${backup}, which does not have it`,
        );
      }
    }
  }

  /**
   * Section 6.3: checks that no later view begins while a primary may serve reads locally, in true
   * time, and that such a read includes everything that is committed.
   */
  #judgeRead(agent: string, atUs: number): void {
    this.#leases.read(agent, atUs);
    const state = this.group.member(agent);
    if (state === undefined) return;
    const { durable: { epoch }, view, commit } = state;
    const latest = this.#latest;
    if (isLater(latest, { epoch, view })) {
      this.#violated(
        `${agent} answers a read alone in epoch ${epoch} view ${view}, but epoch ${latest.epoch} ` +
          `view ${latest.view} has begun`,
      );
    }
    const committed = this.#committed.length - 1;
    if (commit < committed) {
      this.#violated(
        `${agent} answers a read after op ${commit}, and op ${committed} is committed`,
      );
    }
  }

  /**
   * Section 7.1.2: a replaced replica must not retire before a quorum of the new ones has the log.
   */
  #judgeRetirement(agent: string): void {
    const durable = this.group.member(agent)?.durable;
    if (durable === undefined) return;
    const { epoch, replicas } = durable;
    const begun = replicas.filter(({ agent }) => (this.#begun.get(agent) ?? 0) >= epoch);
    if (begun.length >= vrRules.quorum(replicas.length)) return;
    this.#violated(
      `${agent} retires, and only ${begun.length} of ${replicas.length} replicas have begun ` +
        `epoch ${epoch}`,
    );
  }

  /**
   * Fails if one of these replicas has executed a request twice. Returns whether that could be
   * judged.
   */
  requireOnce(agents: readonly string[], machine: AnyMachine): boolean {
    const [agent = ""] = agents;
    const replica = this.group.member(agent);
    if (replica?.application === undefined) return false;
    const log: VrEntry[] = [];
    for (let op = 1; op <= replica.commit; op++) {
      const known = this.#committed[op];
      // The judge did not see this entry being committed, so it cannot rebuild the log.
      if (known === undefined) return false;
      log.push(entrySchema.parse(JSON.parse(known.entry)));
    }
    const twice = findExecutedTwice(log, replica.application.state, machine);
    if (twice !== undefined) this.#violated(`on ${agent}, ${twice}`);
    return true;
  }
}

/** The epoch and the view whose log a replica has; empty for one that may not take part. */
function placeOf({ durable: { complete, epoch, lastNormal } }: ReplicaState): string {
  return complete ? `epoch ${epoch} view ${lastNormal}` : "";
}

// `VrPromises` checks section 4.2: a replica that votes for a view must acknowledge nothing more in
// earlier ones. Its messages, and its disk when it sends them, show whether that promise survives
// every crash, long before a forgotten promise loses data.

interface SentPromises {
  /** When the replica first voted for each view. */
  readonly votes: Map<number, number>;
  /** When the replica last acknowledged an entry in each view. */
  readonly acknowledgements: Map<number, number>;
}

/** Checks the replicas' messages by their send times, since they may arrive in another order. */
export class VrPromises {
  readonly #sent = new Map<string, SentPromises>();
  /** By replica, when its disk was lost. Its earlier messages belong to another incarnation. */
  readonly #since = new Map<string, number>();
  /**
   * The present incarnation of each replica. `#lost` has the incarnations whose disks were lost.
   */
  readonly #incarnations = new Map<string, number>();
  readonly #lost = new Set<string>();
  /** Since when the disk of a replica shows that it takes part in a view. */
  readonly #places = new Map<string, number>();
  readonly #replica: (agent: string) => ReplicaState | undefined;
  readonly #violated: (what: string) => never;

  constructor(
    replica: (agent: string) => ReplicaState | undefined,
    violated: (what: string) => never,
  ) {
    this.#replica = replica;
    this.#violated = violated;
  }

  /**
   * Called when a replica has started. One that has lost its disk has forgotten its promises, so it
   * must have a new incarnation.
   */
  starts(agent: string, state: ReplicaState, atUs: number): void {
    const { incarnation } = state.durable;
    this.#incarnations.set(agent, incarnation);
    if (this.#lost.has(`${agent} ${incarnation}`)) {
      this.#violated(`${agent} passes for the replica whose disk was lost`);
    }
    this.takesPart(agent, placeOf(state), atUs);
  }

  /** Records that a replica's disk shows it to take part in a view. */
  takesPart(agent: string, place: string, atUs: number): void {
    this.#places.getOrInsert(`${agent} ${place}`, atUs);
  }

  forget(agent: string, atUs: number): void {
    this.#lost.add(`${agent} ${this.#incarnations.get(agent)}`);
    this.#since.set(agent, atUs);
    for (const key of this.#sent.keys()) {
      if (key.startsWith(`${agent} `)) this.#sent.delete(key);
    }
  }

  judgeMail({ envelope: { from, message }, sentAtUs, fate }: Mail): void {
    const { type, epoch, view } = message;
    if (type !== "doViewChange" && type !== "prepareOk" && type !== "prepare") return;
    if (fate === "unsent" || sentAtUs <= (this.#since.get(from) ?? -1)) return;
    if (typeof view !== "number") return;
    if (type === "prepare") {
      // A PREPARE may leave before its entries are synced, but not before its view is: a primary
      // that forgot its view could reuse their op-numbers.
      const place = `epoch ${epoch} view ${view}`;
      if ((this.#places.get(`${from} ${place}`) ?? Infinity) <= sentAtUs) return;
      this.#violated(`${from} sends PREPARE in ${place}, which was not on its disk yet`);
    }
    const { votes, acknowledgements } = this.#sent.getOrInsertComputed(`${from} ${epoch}`, () => ({
      votes: new Map(),
      acknowledgements: new Map(),
    }));
    if (type === "doViewChange") {
      const durable = this.#replica(from)?.durable;
      // Section 4.3, with a journal: a vote is on disk before any other replica hears of it.
      if (durable !== undefined && durable.epoch === epoch && durable.view < view) {
        this.#violated(`${from} has voted for view ${view}, and its disk has view ${durable.view}`);
      }
      votes.set(view, Math.min(votes.get(view) ?? Infinity, sentAtUs));
      for (const [earlier, atUs] of acknowledgements) {
        if (earlier < view && atUs > sentAtUs) this.#failPromise(from, earlier, view);
      }
    } else {
      acknowledgements.set(view, Math.max(acknowledgements.get(view) ?? 0, sentAtUs));
      for (const [later, atUs] of votes) {
        if (later > view && atUs < sentAtUs) this.#failPromise(from, view, later);
      }
    }
  }

  #failPromise(agent: string, view: number, voted: number): never {
    return this.#violated(
      `${agent} acknowledges in view ${view}, after it has voted for view ${voted}`,
    );
  }
}

// Checks that a replica has executed each request at most once: section 4.1.

/**
 * Describes a request that a replica has executed twice; undefined if it executed each request
 * once.
 *
 * A log may hold a request twice, and the client table keeps the second one from having an effect.
 * Such a log is replayed by the correct rules, and only a replica with a different state has
 * executed the request twice.
 *
 * @param log Everything that the replica has executed.
 * @param state Its state after that.
 */
export function findExecutedTwice(
  log: readonly VrEntry[],
  state: VrApplication["state"],
  machine: AnyMachine,
): string | undefined {
  const twice = excessIn(
    log.filter(({ command }) => command === null || command.kind === "apply").map(nameOf),
  );
  if (twice === undefined) return undefined;
  const once: VrApplication = { state: machine.initial(), sessions: new Map(), epoch: 0 };
  log.forEach((entry, index) => execute(once, entry, index + 1, machine, vrRules));
  return encodeData(once.state) === encodeData(state) ? undefined : twice;
}
