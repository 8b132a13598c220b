// Checks the members of a Paxos group after every event, against the paper's guarantees: each slot
// has one value, promises are kept, ballots are used once, and leaders give way only to later ones.
// Slots are numbered across epochs, but each epoch has its own ballots, so only ballots of the same
// epoch can be compared.

import {
  type Ballot,
  ballotSchema,
  bottom,
  compareBallots,
  isSameBallot,
} from "../../../agents/paxos/ballot.ts";
import {
  type PaxosApplication,
  type PaxosState,
  recordSchema,
} from "../../../agents/paxos/state.ts";
import { type DeepReadonly, encodeData, type Json } from "../../../core/data/data.ts";
import type { Note } from "../../../core/messages/envelope.ts";
import { type AgentId, agentId } from "../../../core/id.ts";
import { quickParse } from "../../../core/schema/quick_check.ts";
import type { Count } from "../../faults/injector.ts";
import type { Stage } from "../../search/scenario.ts";
import type { Mail, WorldEvent } from "../../world/event.ts";
import { z } from "zod";
import { type Paxos, paxosProtocol } from "../../../agents/paxos/protocol.ts";
import { GroupJudge, paxosGroup } from "../../workload/replicated.ts";
import { LeaderLeaseWatch, type LeadershipReader } from "../group/leases.ts";
import { type Accepted, PaxosDisks, show } from "./disks.ts";

/** The fields that p1b and p2b share; only a p2b has `slot`. */
const answerSchema = z.object({
  epoch: z.int(),
  ballot: ballotSchema,
  asked: ballotSchema,
  slot: z.int().optional(),
});

const readAnswer = quickParse(answerSchema);
const readPing = quickParse(paxosProtocol.ping);
const readRecord = quickParse(recordSchema);

/** How `LeaderLeaseWatch` reads the state of a Paxos member. */
const leadership: LeadershipReader<PaxosState> = {
  leads({ leader, executed, application }) {
    // A leader answers no reads before it has executed the slots that it has adopted.
    const isCurrent = leader?.scout === undefined && executed >= (leader?.adoptedTop ?? Infinity);
    return isCurrent ? application?.configuration : undefined;
  },
  isElected: ({ leader }) => leader !== undefined && leader.scout === undefined,
  hasLeft(member, { leader, application }) {
    const { promised, promisedTo = leader?.ballot.leader } = member;
    const [epoch = 0, own = 0] = [member.application, application]
      .map((each) => each?.configuration.epoch);
    return epoch > own || promisedTo !== leader?.ballot.leader ||
      (epoch === own && compareBallots(promised, leader?.ballot ?? bottom) > 0);
  },
  follows: ({ promisedTo }) => promisedTo,
  epochOf: ({ application }) => application?.configuration.epoch ?? 0,
};

/**
 * Whether a group has only one member, or had before its last change. Such a group decides in
 * memory, and a crash may undo that.
 */
function isAlone({ configuration, old }: DeepReadonly<PaxosApplication>): boolean {
  return configuration.members.length === 1 || old.length === 1;
}

/** A ballot, and the epoch that it belongs to. */
interface Stamp {
  readonly epoch: number;
  readonly ballot: Ballot;
}

function compareStamps(a: Stamp, b: Stamp): number {
  return a.epoch - b.epoch || compareBallots(a.ballot, b.ballot);
}

function showStamp({ epoch, ballot }: Stamp): string {
  return `${show(ballot)} of epoch ${epoch}`;
}

/** Whether an answer grants this leader's ballot, and not an equal ballot of another epoch. */
function grantsBallot(
  { leader, application }: PaxosState,
  { epoch, ballot, asked }: Stamp & { readonly asked: Ballot },
): boolean {
  return epoch === application?.configuration.epoch && isSameBallot(asked, leader?.ballot) &&
    isSameBallot(ballot, asked);
}

export class PaxosWatch {
  readonly group: GroupJudge<PaxosState>;
  readonly #disks: PaxosDisks;
  readonly #reports: PaxosReports;
  readonly #leases: LeaderLeaseWatch<PaxosState>;
  readonly #count: Count;
  readonly #violated: (what: string) => never;
  /**
   * Every ballot that was adopted. `#lastAdopted` has each member's last one, and `#latest` the
   * highest of all.
   */
  readonly #adopted = new Set<string>();
  readonly #lastAdopted = new Map<string, Stamp>();
  #latest: Stamp | undefined;
  readonly #leaders = new Set<string>();
  /** The state after each slot with a checkpoint. */
  readonly #states = new Map<number, string>();
  /**
   * The highest slot that any member knows to be decided. `#decidedAtUs` is when that was first
   * known.
   */
  #decided = 0;
  #decidedAtUs = 0;
  /** By member, when it noted that it is behind the others. */
  readonly #behind = new Map<string, number>();
  /** By leader, what to check once it has handled the answer that it has just received. */
  readonly #checks = new Map<string, () => void>();
  /** By epoch and ballot, the decided slot in the leader's latest ping, and when that was sent. */
  readonly #announced = new Map<string, { readonly decided: number; readonly sentAtUs: number }>();

  /** @param boxes The box of each member. */
  constructor({ world, count, violated }: Stage<never>, boxes: ReadonlyMap<string, string>) {
    this.group = new GroupJudge(paxosGroup, world, boxes, violated);
    this.#count = count;
    this.#violated = violated;
    this.#disks = new PaxosDisks(count, violated);
    this.#reports = new PaxosReports(count, violated);
    this.#leases = new LeaderLeaseWatch(leadership, world, violated);
    world.observe((event) => this.#onEvent(event));
  }

  #onEvent(event: WorldEvent): void {
    const box = event.kind === "mail" ? event.to : "box" in event ? event.box : undefined;
    const agent = box === undefined ? undefined : this.group.agentOn(box);
    if (agent !== undefined) {
      this.#checks.get(agent)?.();
      this.#checks.delete(agent);
    }
    if (event.kind === "mail") return this.#onMail(event, agent);
    if (agent === undefined) return;
    switch (event.kind) {
      case "crash":
        if (this.#leaders.delete(agent)) this.#count("crash.leader");
        this.#behind.delete(agent);
        return this.#disks.crashed(agent);
      case "disk":
        if (event.bytesMax === "lost") this.#disks.lost(agent, event.atUs);
        return;
      case "note":
        return this.#hearNote(agent, event.note, event.atUs);
      case "start": {
        const state = this.group.member(agent);
        if (state !== undefined) this.#disks.started(agent, state);
        if (state !== undefined) this.#forgetUnsynced(agent, state);
        break;
      }
      case "append":
        if (event.append.agent !== agent) return this.#disks.appended(agent, undefined);
        this.#disks.appended(agent, readRecord(JSON.parse(event.append.record)));
        break;
      case "sync":
        this.#disks.synced(agent, event.records);
    }
    this.#judgeReplica(agent, event.atUs);
    this.#leases.judgeLeaders(agent, event.atUs);
  }

  #judgeReplica(agent: string, atUs: number): void {
    const state = this.group.member(agent);
    if (state === undefined) return;
    const { decided, application, leader } = state;
    if (application !== undefined) {
      const { configuration, window } = application;
      this.#disks.configured(configuration, window);
      // Section 2.1: a leader proposes no more than WINDOW slots ahead.
      if (leader !== undefined && leader.next > state.executed + window + 1) {
        this.#violated(
          `${agent} proposes in slot ${leader.next - 1}, and has executed ${state.executed}`,
        );
      }
    }
    if (decided > this.#decided && !(application && isAlone(application))) {
      this.#decided = decided;
      this.#decidedAtUs = atUs;
    }
    if (leader === undefined || leader.scout !== undefined) this.#leaders.delete(agent);
    else this.#leaders.add(agent);
  }

  #onMail({ envelope: { from, message }, sentAtUs, fate }: Mail, to: string | undefined): void {
    if (fate === "unsent") return;
    if (message.type === "ping") return this.#hearPing(readPing(message), sentAtUs);
    if (message.type === "decisions") return this.#hearPart(from, message["part"]);
    if (message.type !== "p1b" && message.type !== "p2b") return;
    const answer = readAnswer(message);
    this.#disks.heardPromise(from, answer.epoch, answer.ballot, sentAtUs);
    if (fate !== "delivered") return;
    if (to !== undefined) this.#expectRefusal(to, from, answer);
    if (message.type !== "p1b") return;
    const report = paxosProtocol.p1b.parse(message);
    this.#reports.heard(report);
    if (to !== undefined) this.#expectLatest(to, from, report);
  }

  /**
   * Section 2.1: checks that the decided slot in a leader's pings never falls. Each ping repeats
   * it, since any may be lost.
   */
  #hearPing({ epoch, ballot, decided }: Omit<Paxos<"ping">, "type">, sentAtUs: number): void {
    const key = showStamp({ epoch, ballot });
    const last = this.#announced.get(key);
    if (last !== undefined && sentAtUs <= last.sentAtUs) return;
    this.#announced.set(key, { decided, sentAtUs });
    if (last === undefined || decided >= last.decided) return;
    this.#violated(
      `In ${key}, ${last.decided} slots were said to be decided, and later only ${decided}`,
    );
  }

  /**
   * Sections 2.3 and 2.4: checks that a scout or commander counts an acceptor only if that has
   * promised its ballot, or accepted in it.
   */
  #expectRefusal(
    agent: string,
    acceptor: AgentId,
    answer: z.infer<typeof answerSchema>,
  ): void {
    const { epoch, ballot, slot } = answer;
    const state = this.group.member(agent);
    if (state === undefined) return;
    const { leader, application } = state;
    const poll = slot === undefined ? leader?.scout : leader?.commanders.get(slot);
    if (leader === undefined || poll === undefined || poll.answered.has(acceptor)) return;
    const isOfEpoch = epoch === application?.configuration.epoch;
    const mayCount = slot === undefined
      ? grantsBallot(state, answer)
      : isOfEpoch && this.#disks.holds(acceptor, slot, leader.ballot);
    if (mayCount) return;
    if (isOfEpoch && isSameBallot(ballot, leader.ballot)) this.#count("late refusal");
    const why = isOfEpoch ? "has refused what it was asked" : `has answered in epoch ${epoch}`;
    // Defer the check: only the next event shows how the leader has handled the answer.
    this.#checks.set(agent, () => {
      if (!poll.answered.has(acceptor)) return;
      this.#violated(`${agent} counts ${acceptor}, which ${why}`);
    });
  }

  /**
   * Section 2.2, pmax: in each slot, a scout keeps the value of the latest ballot that it has heard
   * of.
   */
  #expectLatest(
    agent: string,
    acceptor: AgentId,
    report: Omit<Paxos<"p1b">, "type">,
  ): void {
    const state = this.group.member(agent);
    const scout = state?.leader?.scout;
    // The scout ignores any other answer, which `#expectRefusal` checks.
    if (state === undefined || scout === undefined || !grantsBallot(state, report)) return;
    const { until, pvalues } = report;
    const wanted = pvalues.map(({ slot, ballot }) => {
      const known = scout.pvalues.get(slot)?.ballot ?? bottom;
      return { slot, ballot: compareBallots(known, ballot) > 0 ? known : ballot };
    });
    this.#checks.set(agent, () => {
      // The scout may have skipped this part of the report, if an earlier part is missing.
      if ((scout.reported.get(acceptor) ?? 0) < until) return;
      for (const { slot, ballot } of wanted) {
        const kept = scout.pvalues.get(slot)?.ballot ?? bottom;
        if (compareBallots(kept, ballot) >= 0) continue;
        this.#violated(
          `${agent} keeps the value of ${show(kept)} in slot ${slot}, and has heard of ${
            show(ballot)
          }`,
        );
      }
    });
  }

  #hearNote(agent: string, { event, detail }: Note, atUs: number): void {
    switch (event) {
      case "paxos.reconfigured":
        return this.#judgeReplica(agent, atUs);
      case "paxos.checkpoint":
      case "paxos.snapshot_installed":
        return this.#compareCheckpoint(agent);
      case "paxos.leads":
        return this.#judgeLeader(agent, detail as { epoch: number; round: number });
      case "paxos.preempted":
        return this.#judgePreemption(agent, detail as { round: number; by: Json });
      case "paxos.lease_read":
        return this.#judgeRead(agent, atUs);
      case "paxos.behind":
        this.#behind.set(agent, atUs);
        return;
      case "paxos.caught_up":
        if (this.#decidedAtUs < (this.#behind.get(agent) ?? 0)) {
          this.#count("caught up without a later decision");
        }
        this.#behind.delete(agent);
    }
  }

  /** Section 2.1: replicas that have executed the same slots have the same state. */
  #compareCheckpoint(agent: string): void {
    const { slot = 0, application } = this.group.member(agent)?.durable.checkpoint ?? {};
    if (application === undefined || isAlone(application)) return;
    const state = encodeData(application);
    if (this.#states.getOrInsert(slot, state) === state) return;
    this.#violated(`${agent} has another state after slot ${slot} than others`);
  }

  /** Checks that a part of a checkpoint in a message matches the known state after its slot. */
  #hearPart(agent: string, message: unknown): void {
    const part = paxosProtocol.decisions.shape.part.parse(message);
    if (part === undefined) return;
    const { slot, offset, text } = part;
    if (this.#states.get(slot)?.startsWith(text, offset) !== false) return;
    this.#violated(`${agent} sends a part of another state than the one after slot ${slot}`);
  }

  /**
   * Forgets an adopted ballot whose promise a crash has lost. A member that has promised its
   * support to another leader promises its own ballot only after a quorum has. If it crashes before
   * that promise is synced, nothing was proposed in the ballot, which may be used again.
   */
  #forgetUnsynced(agent: string, { durable: { promise } }: PaxosState): void {
    const last = this.#lastAdopted.get(agent);
    if (last === undefined || compareStamps(promise, last) >= 0) return;
    this.#adopted.delete(showStamp(last));
  }

  #judgeLeader(agent: string, { epoch, round }: { epoch: number; round: number }): void {
    const stamp = { epoch, ballot: { round, leader: agentId(agent) } };
    const key = showStamp(stamp);
    // The only member of a group adopts a ballot in memory, and a crash may undo that before any
    // other box knows.
    if (this.#disks.configuration(epoch)?.members.length === 1) return;
    if (this.#adopted.has(key)) this.#violated(`${agent} has ${key} adopted a second time`);
    this.#adopted.add(key);
    this.#lastAdopted.set(agent, stamp);
    const latest = this.#latest;
    if (latest !== undefined && latest.ballot.leader !== agent) {
      this.#count("leader changed");
    }
    const state = this.group.member(agent);
    if (state !== undefined) this.#reports.judge(agent, state, this.#disks.acceptedBy(agent));
    if (latest === undefined || compareStamps(stamp, latest) > 0) this.#latest = stamp;
  }

  /** Section 2.2: a leader gives way only to later ballots. */
  #judgePreemption(agent: string, { round, by }: { round: number; by: Json }): void {
    const own = { round, leader: agentId(agent) };
    const later = ballotSchema.parse(by);
    if (compareBallots(later, own) > 0) return;
    this.#violated(`${agent} gives up ${show(own)}, having heard of ${show(later)}`);
  }

  /**
   * Section 4.5: checks that no later ballot is adopted while a leader may serve reads locally, in
   * true time, and that such a read includes everything that is decided.
   */
  #judgeRead(agent: string, atUs: number): void {
    this.#leases.read(agent, atUs);
    const state = this.group.member(agent);
    const latest = this.#latest;
    if (state?.application === undefined || latest === undefined) return;
    if (state.executed < this.#decided) {
      this.#violated(
        `${agent} answers a read after slot ${state.executed}, and slot ${this.#decided} is decided`,
      );
    }
    const own = { epoch: state.application.configuration.epoch, ballot: state.ballot };
    if (compareStamps(latest, own) <= 0) return;
    this.#violated(
      `${agent} answers a read alone in ${showStamp(own)}, but ${showStamp(latest)} was adopted`,
    );
  }
}

// `PaxosReports` collects the acceptors' reports to each scout from the messages, and checks that
// the new leader proposes the value of the latest ballot in each slot. A wrong choice seldom does
// visible harm, since a reported value has seldom been chosen, so the choice itself is checked.

const emptyValue = JSON.stringify([]);

interface Report {
  /**
   * The latest slot up to which some acceptor knows all decisions. That acceptor reports no values
   * up to there.
   */
  decided: number;
  readonly pvalues: Map<number, Accepted>;
}

export class PaxosReports {
  /** The merged reports, keyed by epoch and ballot. */
  readonly #reports = new Map<string, Report>();
  readonly #count: Count;
  readonly #violated: (what: string) => never;

  constructor(count: Count, violated: (what: string) => never) {
    this.#count = count;
    this.#violated = violated;
  }

  /** Records a p1b that a scout has received. */
  heard({ epoch, ballot, asked, decided, pvalues }: Omit<Paxos<"p1b">, "type">): void {
    // A p1b with another ballot than was asked is a refusal, and reports nothing.
    if (!isSameBallot(asked, ballot)) return;
    const report = this.#reportOf(epoch, ballot);
    report.decided = Math.max(report.decided, decided);
    for (const { slot, ballot, value } of pvalues) {
      const found = { ballot, value: JSON.stringify(value) };
      const known = report.pvalues.get(slot) ?? found;
      if (known.value !== found.value) this.#count("acceptors disagree");
      report.pvalues.set(slot, latest(known, found));
    }
  }

  /**
   * Sections 2.4 and 4.2: checks the first proposals of a new leader. `own` is what its own
   * acceptor had accepted.
   */
  judge(
    agent: string,
    { leader, decided, application }: PaxosState,
    own: ReadonlyMap<number, Accepted>,
  ): void {
    if (leader === undefined || application === undefined) return;
    const report = this.#reportOf(application.configuration.epoch, leader.ballot);
    if (decided < report.decided) {
      this.#violated(
        `${agent} leads and knows ${decided} decisions, and an acceptor has forgotten what led to ` +
          `${report.decided}`,
      );
    }
    const pvalues = new Map(report.pvalues);
    for (const [slot, accepted] of own) pvalues.set(slot, latest(pvalues.get(slot), accepted));
    for (let slot = decided + 1; slot <= leader.adoptedTop; slot++) {
      const value = leader.commanders.get(slot)?.value ?? leader.adopted.get(slot) ?? [];
      const proposed = JSON.stringify(value);
      const wanted = pvalues.get(slot)?.value ?? emptyValue;
      if (proposed === wanted) continue;
      this.#violated(
        `${agent} proposes ${proposed} in slot ${slot}, where acceptors had ${wanted} of the latest ballot`,
      );
    }
  }

  #reportOf(epoch: number, ballot: Ballot): Report {
    const key = `${epoch} ${ballot.round} ${ballot.leader}`;
    return this.#reports.getOrInsertComputed(key, () => ({ decided: 0, pvalues: new Map() }));
  }
}

function latest(known: Accepted | undefined, found: Accepted): Accepted {
  return known === undefined || compareBallots(found.ballot, known.ballot) > 0 ? found : known;
}
