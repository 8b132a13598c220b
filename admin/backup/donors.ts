// Chooses the replica of each group whose store a backup copies. Another donor means another scan, so the choice lasts.

import { Unavailable } from "./box_link.ts";
import type { BackupSurvey, FoundGroup, FoundStore } from "./survey.ts";

/** How long a donor may be away or behind before another one is chosen. */
const timeoutMs = 4000;

/** How long a store that could not be read is avoided. */
const unreadableMs = 60_000;

/** Stands for all replicas of a group, while none of them can be its donor. */
const everyReplica = Symbol("every replica");

interface Choice {
  donor?: string | typeof everyReplica | undefined;
  /** Since when the group has kept the backup from a cut. */
  failingSince?: number | undefined;
  /** How many donors were chosen since the last cut. */
  attempts: number;
}

export class Donors {
  readonly #choices = new Map<string, Choice>();
  /** When a scan has failed at each store, by its name. */
  readonly #unreadable = new Map<string, number>();
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  /** Prefers the replicas whose stores an earlier run has copied. */
  resume({ groups }: BackupSurvey, isCopied: (store: FoundStore) => boolean): void {
    for (const { name, stores } of groups) {
      this.#choiceOf(name).donor ??= stores.find(isCopied)?.agent;
    }
  }

  markUnreadable({ name }: Pick<FoundStore, "name">): void {
    this.#unreadable.set(name, this.#now());
  }

  /** Notes that a cut has succeeded, and resets the failures. */
  confirm(): void {
    for (const [name, at] of this.#unreadable) {
      if (this.#now() > at + unreadableMs) this.#unreadable.delete(name);
    }
    for (const [group, { donor }] of this.#choices) {
      this.#choices.set(group, { donor, attempts: 0 });
    }
  }

  /** Whether a cut needs no other donors. */
  fit({ groups }: BackupSurvey): boolean {
    return groups.every((group) => this.#fits(group));
  }

  /**
   * The stores that a point needs.
   *
   * @throws {Unavailable} if it is better to wait for a donor.
   */
  choose({ groups, stores }: BackupSurvey): FoundStore[] {
    const [waiting] = groups.filter((group) => !this.#settle(group));
    if (waiting !== undefined) {
      throw new Unavailable(waiting.name, "the replica that it copies is down or behind");
    }
    return [...stores, ...groups.flatMap((group) => this.#storesOf(group))];
  }

  #fits({ name, donors, stores }: FoundGroup): boolean {
    const { donor } = this.#choiceOf(name);
    return stores.length === 0 || donor === everyReplica || donors.some((id) => id === donor);
  }

  /** Chooses a group's donor if it needs one. Returns whether it has a donor now. */
  #settle(group: FoundGroup): boolean {
    const choice = this.#choiceOf(group.name);
    const has = (id: Choice["donor"], test: (store: FoundStore) => boolean) =>
      group.stores.some((store) => store.agent === id && test(store));
    const isUnreadable = (id: Choice["donor"]) => has(id, ({ name }) => this.#unreadable.has(name));
    const isDamaged = (id: Choice["donor"]) => has(id, ({ damage }) => damage !== undefined);
    const readable = group.donors.filter((id) => !isUnreadable(id));
    const intact = readable.find((id) => !isDamaged(id));
    // A damaged donor will do, since the other replicas lend it the rows that it cannot read.
    const best = intact ?? readable[0];
    if (isUnreadable(choice.donor) || (isDamaged(choice.donor) && intact !== undefined)) {
      choice.donor = undefined;
    }
    // After a cut of all stores, each replica's copy is up to date, so any can become the donor.
    const isOpen = choice.donor === undefined ||
      (choice.donor === everyReplica && choice.attempts === 0);
    if (isOpen && best !== undefined && group.stores.length > 0) choice.donor = best;
    if (this.#fits(group)) return true;
    if (this.#now() < (choice.failingSince ??= this.#now()) + timeoutMs) return false;
    choice.failingSince = undefined;
    choice.donor = ++choice.attempts > 2 ? everyReplica : best ?? everyReplica;
    return true;
  }

  #storesOf({ name, stores }: FoundGroup): readonly FoundStore[] {
    const { donor } = this.#choiceOf(name);
    if (donor !== everyReplica) return stores.filter(({ agent }) => agent === donor);
    const readable = stores.filter(({ name }) => !this.#unreadable.has(name));
    // Without any store there is no point, and the next scan says why.
    return readable.length > 0 ? readable : stores;
  }

  #choiceOf(group: string): Choice {
    return this.#choices.getOrInsert(group, { attempts: 0 });
  }
}
