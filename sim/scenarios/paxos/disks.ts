// Mirrors the members' disks from their appends and syncs. These are the paper's acceptors, without
// anything that a crash could undo. They show which value was chosen in a slot, even if no member
// knows it.

import type { Count } from "../../faults/injector.ts";
import { type Ballot, bottom, compareBallots } from "../../../agents/paxos/ballot.ts";
import { type SlotValue, valueSchema } from "../../../agents/paxos/protocol.ts";
import {
  logEnd,
  type PaxosConfiguration,
  type PaxosRecord,
  type PaxosState,
} from "../../../agents/paxos/state.ts";

export interface Accepted {
  readonly ballot: Ballot;
  readonly value: string;
}

/** A disk, and the appended records that may not be on it. */
interface Disk {
  incarnation: number;
  starts: number;
  /** The latest epoch in which the acceptor has promised or accepted. */
  epoch: number;
  readonly accepted: Map<number, Accepted>;
  decided: number;
  /**
   * The unsynced records. Undefined stands for a record of another agent on the box, which is
   * synced with these.
   */
  pending: (PaxosRecord | undefined)[];
  /** Whether the box has crashed. Its next start shows which of the pending records survived. */
  crashed: boolean;
}

const textOf = (value: SlotValue) => JSON.stringify(value);

export class PaxosDisks {
  /** By slot: the one value that a quorum has accepted in one ballot. */
  readonly chosen = new Map<number, Accepted>();
  readonly #configurations = new Map<number, PaxosConfiguration>();
  /** The last slot in which any acceptor has accepted something, by configuration. */
  readonly #ends = new Map<number, number>();
  readonly #disks = new Map<string, Disk>();
  /** By epoch, slot and ballot: the proposed value, and who has accepted it. */
  readonly #accepted = new Map<string, { readonly value: string; readonly by: Set<string> }>();
  /** The promised ballots, keyed by agent, incarnation and epoch. */
  readonly #promises = new Map<string, Ballot>();
  /** The agents and incarnations whose disks were lost. */
  readonly #lost = new Set<string>();
  readonly #lostAtUs = new Map<string, number>();
  /** By slot: the last value that was proposed in it. */
  readonly #proposed = new Map<number, string>();
  readonly #count: Count;
  readonly #violated: (what: string) => never;

  constructor(count: Count, violated: (what: string) => never) {
    this.#count = count;
    this.#violated = violated;
  }

  configuration(epoch: number): PaxosConfiguration | undefined {
    return this.#configurations.get(epoch);
  }

  configured(configuration: PaxosConfiguration, window: number): void {
    const { epoch, start } = configuration;
    if (this.#configurations.get(epoch)?.start === start) return;
    this.#configurations.set(epoch, configuration);
    this.#judgeEnd(epoch - 1);
    if (epoch > 0) this.#judgeBeginning(start, start - window);
  }

  /** Section 2.1: a configuration begins WINDOW slots after the one that decides it. */
  #judgeBeginning(start: number, slot: number): void {
    const chosen = this.chosen.get(slot)?.value;
    // No value may be chosen yet, since a group of one decides in memory before its disk has the
    // record.
    if (chosen === undefined && slot > 0) return;
    const value = valueSchema.parse(JSON.parse(chosen ?? "[]"));
    if (value.some(({ command }) => command?.kind === "reconfigure")) return;
    this.#violated(`A configuration begins with slot ${start}, and was not decided in ${slot}`);
  }

  /**
   * Section 2.1: a configuration begins at a slot where the previous one has never proposed
   * anything.
   */
  #judgeEnd(epoch: number): void {
    const next = this.#configurations.get(epoch + 1);
    const end = this.#ends.get(epoch) ?? 0;
    if (next === undefined || end < next.start) return;
    // A group of one decides in memory when the next configuration begins, and a crash may undo
    // that.
    if (this.#configurations.get(epoch)?.members.length === 1) return;
    this.#violated(
      `Configuration ${next.epoch} begins with slot ${next.start}, and the one before has proposed in ${end}`,
    );
  }

  /** By slot, the values that an acceptor has accepted and does not know to be decided. */
  acceptedBy(agent: string): ReadonlyMap<number, Accepted> {
    const { accepted, pending } = this.#disk(agent);
    const all = new Map(accepted);
    for (const record of pending) {
      // Include unsynced records: an acceptor reports to its own leader without a sync, since
      // nothing leaves the box before one.
      if (record?.kind !== "accept") continue;
      all.set(record.slot, { ballot: record.ballot, value: textOf(record.value) });
    }
    return all;
  }

  /**
   * Whether the disk of an acceptor shows that it has accepted in a ballot, or knows what was
   * decided there.
   */
  holds(agent: string, slot: number, ballot: Ballot): boolean {
    const { accepted, decided } = this.#disk(agent);
    if (decided >= slot || this.#lostAtUs.has(agent)) return true;
    return compareBallots(accepted.get(slot)?.ballot ?? bottom, ballot) >= 0;
  }

  /** Notes an append on an agent's box. `record` is undefined if another agent appended it. */
  appended(agent: string, record: PaxosRecord | undefined): void {
    this.#disk(agent).pending.push(record);
  }

  synced(agent: string, records: number): void {
    const { pending } = this.#disk(agent);
    for (const record of pending.splice(0, records)) {
      if (record !== undefined) this.#keep(agent, record);
    }
  }

  crashed(agent: string): void {
    this.#disk(agent).crashed = true;
  }

  /** Notes that an agent's disk was replaced by an empty one. */
  lost(agent: string, atUs: number): void {
    const disk = this.#disk(agent);
    if (disk.incarnation >= 0) this.#lost.add(`${agent} ${disk.incarnation}`);
    this.#lostAtUs.set(agent, atUs);
    this.#disks.delete(agent);
  }

  /**
   * Called when an agent has started. Works out from its state which unsynced records survived the
   * crash.
   */
  started(agent: string, { durable }: PaxosState): void {
    const disk = this.#disk(agent);
    if (!disk.crashed) return;
    const decided = logEnd(durable);
    let kept = 0;
    // The count of starts and the decided slot that the agent would have if each record so far had
    // survived.
    let { starts, decided: known } = disk;
    for (const [index, record] of disk.pending.entries()) {
      if (record === undefined) continue;
      if (record.kind === "start") starts++;
      if (record.kind === "decided") known = record.to;
      if (record.kind === "learned") known += record.values.length;
      if (record.kind === "snapshot") known = record.slot;
      if (isKept(record)) kept = index + 1;
    }
    this.synced(agent, kept);
    disk.pending = [];
    disk.crashed = false;
    // Section 4.3: what was accepted survives every crash.
    for (const [slot, { ballot }] of disk.accepted) {
      const accepted = durable.accepted.get(slot)?.ballot ?? bottom;
      if (slot <= decided || compareBallots(accepted, ballot) >= 0) continue;
      this.#violated(`${agent} has forgotten what it accepted in slot ${slot} and ${show(ballot)}`);
    }

    function isKept(record: PaxosRecord): boolean {
      switch (record.kind) {
        case "start":
          return durable.starts > starts;
        case "lease":
          return durable.promiseMs === record.ms;
        case "promise":
          return durable.promise.epoch === record.epoch &&
            compareBallots(durable.promise.ballot, record.ballot) === 0;
        case "accept": {
          const accepted = durable.accepted.get(record.slot)?.ballot ?? bottom;
          return decided >= record.slot || compareBallots(accepted, record.ballot) === 0;
        }
        case "decided":
        case "learned":
        case "snapshot":
          return decided >= known;
        case "part":
          // A checkpoint's part is no vote and decides nothing, so whether it survived does not
          // matter.
          return false;
        case "checkpoint":
          return durable.checkpoint.slot >= record.slot;
      }
    }
  }

  /**
   * Section 4.3: checks that a promise which an acceptor has sent to a leader is on the acceptor's
   * disk.
   */
  heardPromise(agent: string, epoch: number, ballot: Ballot, sentAtUs: number): void {
    if (sentAtUs <= (this.#lostAtUs.get(agent) ?? -1)) return;
    const promised = this.#promised(agent, epoch);
    if (compareBallots(promised, ballot) >= 0) return;
    this.#violated(
      `${agent} has promised ${show(ballot)}, and its disk knows of ${show(promised)} only`,
    );
  }

  #disk(agent: string): Disk {
    return this.#disks.getOrInsertComputed(agent, () => ({
      incarnation: -1,
      starts: 0,
      epoch: 0,
      accepted: new Map(),
      decided: 0,
      pending: [],
      crashed: false,
    }));
  }

  #promised(agent: string, epoch: number): Ballot {
    return this.#promises.get(`${agent} ${this.#disk(agent).incarnation} ${epoch}`) ?? bottom;
  }

  /** Applies a record that has become durable, and checks it. */
  #keep(agent: string, record: PaxosRecord): void {
    const disk = this.#disk(agent);
    switch (record.kind) {
      case "start":
        disk.incarnation = record.incarnation;
        disk.starts++;
        if (!this.#lost.has(`${agent} ${record.incarnation}`)) return;
        return this.#violated(`${agent} starts as if its disk had not been lost`);
      case "promise":
        return this.#promise(agent, record.epoch, record.ballot);
      case "accept":
        this.#promise(agent, record.epoch, record.ballot);
        return this.#accept(agent, record);
      case "decided":
        while (disk.decided < record.to) {
          const slot = disk.decided + 1;
          const accepted = disk.accepted.get(slot);
          this.#decide(agent, slot, accepted?.value ?? "nothing");
          // Section 2.2: only later ballots than the one that chose a value are sure to propose it.
          const chosen = this.chosen.get(slot)?.ballot ?? bottom;
          if (accepted === undefined || compareBallots(accepted.ballot, chosen) >= 0) continue;
          this.#violated(
            `${agent} takes for decided what it accepted in slot ${slot} and ${
              show(accepted.ballot)
            }, and ${show(chosen)} was the first to choose a value`,
          );
        }
        return;
      case "learned":
        for (const value of record.values) this.#decide(agent, disk.decided + 1, textOf(value));
        return;
      case "snapshot":
        disk.decided = record.slot;
        for (const slot of disk.accepted.keys()) {
          if (slot <= record.slot) disk.accepted.delete(slot);
        }
    }
  }

  /** Section 2.2: an acceptor's ballot number never falls, not even in a crash. */
  #promise(agent: string, epoch: number, ballot: Ballot): void {
    const disk = this.#disk(agent);
    // A disk keeps one promise, so a vote in an earlier epoch would erase that of the later one.
    if (epoch < disk.epoch) {
      this.#violated(`${agent} votes in epoch ${epoch}, and has voted in epoch ${disk.epoch}`);
    }
    disk.epoch = epoch;
    const promised = this.#promised(agent, epoch);
    if (compareBallots(ballot, promised) < 0) {
      this.#violated(`${agent} votes for ${show(ballot)}, and has promised ${show(promised)}`);
    }
    this.#promises.set(`${agent} ${disk.incarnation} ${epoch}`, ballot);
  }

  #accept(
    agent: string,
    { epoch, slot, ballot, value }: Extract<PaxosRecord, { kind: "accept" }>,
  ): void {
    const disk = this.#disk(agent);
    const text = textOf(value);
    disk.accepted.set(slot, { ballot, value: text });
    this.#ends.set(epoch, Math.max(slot, this.#ends.get(epoch) ?? 0));
    this.#judgeEnd(epoch);
    const members = this.#configurations.get(epoch)?.members ?? [];
    const isMember = members.some((member) =>
      member.agent === agent && member.incarnation === disk.incarnation
    );
    if (!isMember) this.#violated(`${agent} accepts in configuration ${epoch}, and is not in it`);
    const key = `${epoch} ${slot} ${show(ballot)}`;
    const accepted = this.#accepted.getOrInsertComputed(
      key,
      () => ({ value: text, by: new Set() }),
    );
    if (accepted.value !== text) {
      this.#violated(
        `${agent} accepts ${text} in slot ${slot} and ${show(ballot)}, another ${accepted.value}`,
      );
    }
    accepted.by.add(agent);
    if ((this.#proposed.get(slot) ?? text) !== text) this.#count("two values accepted in a slot");
    this.#proposed.set(slot, text);
    const chosen = this.chosen.get(slot);
    // Section 2.2: every later ballot proposes the chosen value.
    if (
      chosen !== undefined && chosen.value !== text && compareBallots(ballot, chosen.ballot) > 0
    ) {
      this.#violated(
        `${show(ballot)} proposes ${text} in slot ${slot}, where ${chosen.value} was chosen`,
      );
    }
    if (2 * accepted.by.size > members.length) this.#choose(slot, text, ballot);
  }

  /** Section 2.2: at most one value is ever chosen in a slot. */
  #choose(slot: number, value: string, ballot: Ballot): void {
    const known = this.chosen.getOrInsert(slot, { value, ballot });
    if (known.value !== value) {
      this.#violated(
        `${show(ballot)} chooses ${value} in slot ${slot}, where ${known.value} was chosen`,
      );
    } else if (compareBallots(ballot, known.ballot) < 0) this.chosen.set(slot, { value, ballot });
  }

  /** Section 2.1: only chosen values are decided. */
  #decide(agent: string, slot: number, value: string): void {
    const disk = this.#disk(agent);
    disk.decided = slot;
    disk.accepted.delete(slot);
    const chosen = this.chosen.get(slot)?.value;
    if (chosen === value) return;
    this.#violated(
      `${agent} takes ${value} for decided in slot ${slot}, where ${
        chosen ?? "nothing"
      } was chosen`,
    );
  }
}

export function show({ round, leader }: Ballot): string {
  return `ballot ${round} of ${leader}`;
}
