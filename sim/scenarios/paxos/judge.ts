// Checks every member of a group after every event that concerns it, against what the paper promises: one value a slot,
// promises that are kept, ballots that are used once, and leaders that give way only to later ones. Slots are numbered
// across epochs, but each epoch has its own ballots: two ballots can be compared only if their epochs are the same.

import {
  type Ballot,
  ballotSchema,
  bottom,
  compareBallots,
  isSameBallot,
} from "../../../agents/paxos/ballot.ts";
import { type Application, type PaxosState, recordSchema } from "../../../agents/paxos/state.ts";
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
import { type Leadership, LeaseWatch } from "../group/leases.ts";
import { type Accepted, PaxosDisks, show } from "./disks.ts";

/** What the answers of acceptors have in common; `slot` only if a commander asked. */
const answerSchema = z.object({
  epoch: z.int(),
  ballot: ballotSchema,
  asked: ballotSchema,
  slot: z.int().optional(),
});

const readAnswer = quickParse(answerSchema);
const readPing = quickParse(paxosProtocol.ping);
const readRecord = quickParse(recordSchema);

/** What the judge of leases asks the state of a member. */
const leadership: Leadership<PaxosState> = {
  leads({ leader, executed, application }) {
    // It answers no reads before it has executed what it has adopted.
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

/** Whether a group has, or had lately, only one member. It decides in memory, and a crash may undo that. */
function isAlone({ configuration, old }: DeepReadonly<Application>): boolean {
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

/** Whether an answer agrees to the ballot of this leader, and not to an equal one of another epoch. */
function isConsent(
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
  readonly #leases: LeaseWatch<PaxosState>;
  readonly #count: Count;
  readonly #violated: (what: string) => never;
  /** Each ballot that was adopted, and the latest of them; and by member, its latest one. */
  readonly #adopted = new Set<string>();
  readonly #lastAdopted = new Map<string, Stamp>();
  #latest: Stamp | undefined;
  readonly #leaders = new Set<string>();
  /** The state after each slot with a checkpoint. */
  readonly #states = new Map<number, string>();
  /** The latest decision that any member knows, and when it was first known. */
  #decided = 0;
  #decidedAtUs = 0;
  /** Since when members that know less than others are known to be behind. */
  readonly #behind = new Map<string, number>();
  /** By leader, what to check once it has handled the answer that it has just received. */
  readonly #checks = new Map<string, () => void>();
  /** By epoch and ballot, up to which slot its leader has last said that all are decided, and when. */
  readonly #announced = new Map<string, { readonly decided: number; readonly sentAtUs: number }>();

  /** @param boxes The box of each member. */
  constructor({ world, count, violated }: Stage<never>, boxes: ReadonlyMap<string, string>) {
    this.group = new GroupJudge(paxosGroup, world, boxes, violated);
    this.#count = count;
    this.#violated = violated;
    this.#disks = new PaxosDisks(count, violated);
    this.#reports = new PaxosReports(count, violated);
    this.#leases = new LeaseWatch(leadership, world, violated);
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

  /** Section 2.1: what is decided stays so. A leader repeats it, since each ping may be lost. */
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

  /** Sections 2.3 and 2.4: a poll counts an acceptor only if it has promised its ballot, or accepted in it. */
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
      ? isConsent(state, answer)
      : isOfEpoch && this.#disks.holds(acceptor, slot, leader.ballot);
    if (mayCount) return;
    if (isOfEpoch && isSameBallot(ballot, leader.ballot)) this.#count("late refusal");
    const why = isOfEpoch ? "has refused what it was asked" : `has answered in epoch ${epoch}`;
    // Only the next event shows what the leader has made of the answer.
    this.#checks.set(agent, () => {
      if (!poll.answered.has(acceptor)) return;
      this.#violated(`${agent} counts ${acceptor}, which ${why}`);
    });
  }

  /** Section 2.2, pmax: in each slot, a scout keeps the value of the latest ballot that it has heard of. */
  #expectLatest(
    agent: string,
    acceptor: AgentId,
    report: Omit<Paxos<"p1b">, "type">,
  ): void {
    const state = this.group.member(agent);
    const scout = state?.leader?.scout;
    // The scout ignores all other answers, and `#expectRefusal` has set the check for that.
    if (state === undefined || scout === undefined || !isConsent(state, report)) return;
    const { until, pvalues } = report;
    const wanted = pvalues.map(({ slot, ballot }) => {
      const known = scout.pvalues.get(slot)?.ballot ?? bottom;
      return { slot, ballot: compareBallots(known, ballot) > 0 ? known : ballot };
    });
    this.#checks.set(agent, () => {
      // It needs the part of the report before this one first.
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

  /** Each part of a checkpoint that travels is a part of that state. */
  #hearPart(agent: string, message: unknown): void {
    const part = paxosProtocol.decisions.shape.part.parse(message);
    if (part === undefined) return;
    const { slot, offset, text } = part;
    if (this.#states.get(slot)?.startsWith(text, offset) !== false) return;
    this.#violated(`${agent} sends a part of another state than the one after slot ${slot}`);
  }

  /**
   * A member that has promised another leader its help cannot promise its own ballot before a quorum has. If it crashes
   * right after that, before its disk has the promise, nothing was proposed in that ballot, and it may be used again.
   */
  #forgetUnsynced(agent: string, { durable: { promise } }: PaxosState): void {
    const last = this.#lastAdopted.get(agent);
    if (last === undefined || compareStamps(promise, last) >= 0) return;
    this.#adopted.delete(showStamp(last));
  }

  #judgeLeader(agent: string, { epoch, round }: { epoch: number; round: number }): void {
    const stamp = { epoch, ballot: { round, leader: agentId(agent) } };
    const key = showStamp(stamp);
    // The only member of a group adopts a ballot in memory, and a crash may undo that before any other box knows.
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
   * Section 4.5: no later ballot is adopted while a leader may read alone, in true time, which no member knows; and what
   * it reads has everything that is decided.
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

// What acceptors have reported to each scout, according to the mail, and what its leader then proposes: in each slot
// the value of the latest ballot. A wrong choice seldom does harm, since what was reported from earlier ballots has
// seldom been chosen; so the choice itself is checked.

const nothing = JSON.stringify([]);

interface Report {
  /** The latest slot up to which an acceptor knows all decisions. It reports no values there. */
  decided: number;
  readonly pvalues: Map<number, Accepted>;
}

export class PaxosReports {
  /** By configuration and ballot. */
  readonly #reports = new Map<string, Report>();
  readonly #count: Count;
  readonly #violated: (what: string) => never;

  constructor(count: Count, violated: (what: string) => never) {
    this.#count = count;
    this.#violated = violated;
  }

  /** A scout has received an answer. */
  heard({ epoch, ballot, asked, decided, pvalues }: Omit<Paxos<"p1b">, "type">): void {
    // It refuses an earlier ballot, and reports nothing to this one.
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

  /** Sections 2.4 and 4.2: checks the proposals of a leader that begins. Its own acceptor had accepted `own`. */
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
      const wanted = pvalues.get(slot)?.value ?? nothing;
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
