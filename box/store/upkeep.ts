// Scrubs a box's stores, and repairs the unreplicated ones. A replica is only told of its damage,
// and fetches a copy from the others.
//
//   damage -> flushes wait, and the agent goes on -> salvage into a draft -> the agent restarts from the draft and the journal
//
// The agent has to restart, since its cache, its index and its cursors in the queues follow from rows that may be gone.
// A store that is only unavailable (errors.ts) is reopened in place of the salvage. Its agent restarts too, since a failed
// read may have made it skip some work.

import { finish } from "../../core/data/capture.ts";
import { digestOf } from "../../core/data/digest.ts";
import { assert, isBrokenBelief, messageOf } from "../../core/error.ts";
import type { Host } from "../../core/host/host.ts";
import { checkpointOf } from "../../core/host/records/image.ts";
import type { KeyedData } from "../../core/host/store/keyed_data.ts";
import { describeLost, dropLost, lostRowsIn } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import type { AgentId } from "../../core/id.ts";
import type { DurableImage, Note } from "../../core/messages/envelope.ts";
import { faultEventOf, isStoreError, isUnavailable, tables } from "../../core/store.ts";
import { asInCode, type OptionNamer } from "../../core/text/option_name.ts";
import type { Clock } from "../../transport/clock.ts";
import { pause } from "../../transport/pause.ts";
import { inTurns } from "../turns.ts";
import type { StoreFolder } from "./folder.ts";
import { scrubbedListTables } from "./lists/scrub.ts";
import type { ScrubCursor } from "./scrub.ts";
import type { Json } from "../../core/data/data.ts";

/** The delay before the first scrub, and the minimum between two scrubs. */
const scrubMs = { first: 1000, between: 10_000 };

/** The pause after a slice, and after a whole scrub, as a multiple of the time that it took. */
const restFactors = { slice: 30, scrub: 3 };

/** The exponential backoff after a failed salvage. Reopening a store always waits `least`. */
const retryMs = { least: 2000, most: 300_000 };

/** The most attempts to read an agent's data in one start. */
const readAttemptsMax = 4;

/** The most lost rows that are named in the box's status, and in one log line. */
const namedMax = { status: 5, line: 50 };

const worksAgain = "its store was unavailable, and works again";

const withoutStack = (why: string): Error => Object.assign(new Error(why), { stack: why });

export interface UpkeepOptions {
  readonly host: Host;
  readonly clock: Clock;
  /** See `BoxOptions.dropLost`. */
  readonly dropLost?: readonly string[] | undefined;
  readonly nameOption?: OptionNamer | undefined;
  note(note: Note): void;
  /** Requests that an agent be rebuilt from the disk. */
  restart(agent: AgentId, why: Error): void;
  failed(error: unknown): void;
}

type Remedy = "salvaged" | "reopened";

interface Repair {
  readonly store: string;
  /** Resolves once the agent can restart. */
  readonly prepared: Promise<Remedy>;
}

/** @internal */
export class StoreUpkeep {
  readonly #folder: StoreFolder;
  readonly #options: UpkeepOptions;
  readonly #repairs = new Map<AgentId, Repair>();
  /** The unreplicated agents that are reading their data, by store name. */
  readonly #reading = new Map<string, AgentId>();
  /** The data of the replicas whose stores are unavailable, and are being retried. */
  readonly #watched = new Set<KeyedData>();
  readonly #troubles = new Map<AgentId, string>();
  readonly #stop = new AbortController();
  #isStarted = false;

  constructor(folder: StoreFolder, options: UpkeepOptions) {
    this.#folder = folder;
    this.#options = options;
    folder.onDamage = (store, error) => this.#beginRepair(store, error);
    folder.onFailure = options.failed;
  }

  /** The known problems of the running agents' stores, for the box's status. */
  get troubles(): [agent: AgentId, why: string][] {
    return [...this.#troubles].filter(([agent]) => this.#options.host.instanceOf(agent));
  }

  /** The damage or the lost rows that the store of an agent or a replica is known to have. */
  troubleOf(agent: AgentId): string | undefined {
    const [replicaData] = this.#options.host.stored.entries()
      .find(([{ group }, owner]) => owner === agent && group !== undefined) ?? [];
    return this.#troubles.get(agent) ?? replicaData?.damage;
  }

  /** Starts scrubbing. Call this once the box has built its agents. */
  start(): void {
    assert(!this.#isStarted, "a box has one loop of scrubs");
    this.#isStarted = true;
    this.#inBackground(this.#scrubForEver());
  }

  stop(): void {
    this.#stop.abort(new Error("the box has ended"));
  }

  /**
   * Salvages a store whose list tables could not be built, before any agent has opened it. The new file has those tables,
   * and its agent makes the lost rows of the index again.
   *
   * @throws `error` unless that is damage, and an Error if the store cannot be salvaged.
   */
  async salvageAtStart(store: string, error: unknown): Promise<void> {
    if (!isStoreError(error) || isUnavailable(error)) throw error;
    const note = (event: string, detail: Json) =>
      this.#options.note({ agent: undefined, event, detail });
    note(faultEventOf(error), messageOf(error));
    this.#folder.open(store).awaitsSalvage = true;
    await this.#folder.salvage(store, { signal: this.#stop.signal, onProgress() {} }).catch(
      (why) => {
        if (isBrokenBelief(why)) throw why;
        throw new Error(`${messageOf(error)}. It cannot be salvaged: ${messageOf(why)}`, {
          cause: error,
        });
      },
    );
    while (this.#folder.isSalvageBlocked(store)) await this.#wait(50);
    const kept = this.#folder.endSalvage(store);
    note("store.salvaged", { store, ...kept && { damagedFile: kept } });
  }

  /** Builds an agent by calling `read`. If that finds damage, retries after the repair. */
  async build(
    agent: AgentId,
    image: DurableImage | undefined,
    read: () => Promise<void>,
  ): Promise<void> {
    const instance = this.#options.host.instanceOf(agent);
    if (instance?.definition.replica) {
      await read();
      const data = instance.replicaStore?.data;
      if (data !== undefined) this.#watchReplica(agent, data, data.fault);
      return;
    }
    // Nothing to repair here for an agent that still has its `data`, as one without `keyedBy` does
    // after its handler has thrown.
    if (!instance || instance.data) return await read();
    const store = checkpointOf(image)?.name;
    using reading = new DisposableStack();
    if (store !== undefined) {
      this.#reading.set(store, agent);
      reading.defer(() => this.#reading.delete(store));
    }
    for (let count = 1;; count++) {
      await this.#endRepair(agent);
      try {
        await read();
        const isChanged = instance.ownData && await this.#reportLost(agent, instance.ownData);
        if (!isChanged && !this.#repairs.has(agent)) return;
      } catch (error) {
        if (!this.#repairs.has(agent)) throw error;
      }
      if (count === readAttemptsMax) {
        const why = this.#troubles.get(agent) ?? "Check its disk";
        throw new Error(`Cannot start agent ${agent}: its store fails after each repair. ${why}`);
      }
      instance.abandon();
    }
  }

  /** Checks all rows of all stores once. */
  async scrub(restFactor = 0): Promise<void> {
    const { host, clock } = this.#options;
    for (const [data, agent] of host.stored) {
      const isDue = () =>
        host.stored.has(data) && !this.#repairs.has(agent) && !(data.group && data.damage);
      try {
        const listTables = scrubbedListTables([...data.collections.used.keys()]);
        let at: ScrubCursor | null = { tables: [...tables, ...listTables], from: "" };
        while (at !== null && isDue()) {
          const begunAt = clock.now();
          at = await this.#folder.scrub(data.store.name, at);
          // A slice may have waited for a long flush.
          const restMs = Math.min(2000, restFactor * (clock.now() - begunAt));
          if (restFactor > 0) await this.#wait(restMs);
        }
      } catch (error) {
        if (!isStoreError(error)) throw error;
        if (data.group === undefined) this.#beginRepair(data.store.name, error);
        else data.damaged(error);
      }
    }
  }

  async #scrubForEver(): Promise<void> {
    const { clock } = this.#options;
    for (let waitMs = scrubMs.first;;) {
      await this.#wait(waitMs);
      const begunAt = clock.now();
      await this.scrub(restFactors.slice);
      waitMs = Math.max(scrubMs.between, restFactors.scrub * (clock.now() - begunAt));
    }
  }

  /** Begins the repair of a store. The work starts later, since a handler may be running. */
  #beginRepair(store: string, error: unknown): void {
    const { host, note } = this.#options;
    const [data, agent = this.#reading.get(store)] =
      host.stored.entries().find(([data]) => data.store.name === store) ?? [];
    if (agent === undefined || this.#repairs.has(agent)) return;
    if (data?.group !== undefined) return this.#watchReplica(agent, data, error);
    const why = messageOf(error);
    this.#folder.open(store).awaitsSalvage = true;
    note({ agent, event: faultEventOf(error), detail: why });
    this.#troubles.set(agent, why);
    // A store that no snapshot refers to yet need not be saved: the journal has all of its data.
    const isNeeded = data?.snapshot.isNamed !== false;
    const prepared = pause(0).then(async (): Promise<Remedy> => {
      const damage = !isUnavailable(error)
        ? why
        : isNeeded && await this.#reopen(agent, store, why);
      if (damage && isNeeded) await this.#salvage(agent, store, damage);
      return damage ? "salvaged" : "reopened";
    });
    const repair = { store, prepared };
    this.#repairs.set(agent, repair);
    this.#inBackground(this.#restartAfter(agent, repair));
  }

  /** Retries an unavailable store until it works. Resolves to the damage, if any is found. */
  async #reopen(agent: AgentId, store: string, why: string): Promise<string | undefined> {
    while (true) {
      // The wait comes first, so that a read that keeps failing does not restart the agent without a pause.
      if (this.#isStarted) await this.#wait(retryMs.least);
      try {
        return void await this.#folder.reopen(store);
      } catch (error) {
        if (isBrokenBelief(error)) throw error;
        if (isStoreError(error) && !isUnavailable(error)) return messageOf(error);
        if (!this.#isStarted) throw new Error(`Cannot start agent ${agent}: ${why}`);
      }
    }
  }

  #watchReplica(agent: AgentId, data: KeyedData, error: unknown): void {
    if (!isUnavailable(error) || this.#watched.has(data)) return;
    this.#watched.add(data);
    this.#inBackground(this.#reopenReplica(agent, data).finally(() => this.#watched.delete(data)));
  }

  /**
   * Restarts a replica that an unavailable store has stopped, once that store works again, unless
   * it has fetched a copy by then. It cannot rely on a copy: the other replicas may have stopped
   * for the same reason.
   */
  async #reopenReplica(agent: AgentId, data: KeyedData): Promise<void> {
    const { host, restart } = this.#options;
    const present = () => host.instanceOf(agent)?.replicaStore;
    const isWaiting = () => present()?.data === data && data.needsJournal;
    while (true) {
      await this.#wait(retryMs.least);
      if (!isWaiting()) return;
      if (present()?.incoming !== undefined) continue;
      const works = await this.#folder.reopen(data.store.name).then(() => true, () => false);
      if (works && isWaiting()) return restart(agent, withoutStack(worksAgain));
    }
  }

  async #salvage(agent: AgentId, store: string, damage: string): Promise<void> {
    const { note, clock } = this.#options;
    const { signal } = this.#stop;
    for (let waitMs = retryMs.least;; waitMs = Math.min(2 * waitMs, retryMs.most)) {
      let toldAt = clock.now();
      const onProgress = (detail: string) => {
        if (clock.now() < toldAt + 5000) return;
        toldAt = clock.now();
        note({ agent, event: "store.salvaging", detail });
      };
      try {
        return await this.#folder.salvage(store, { signal, onProgress });
      } catch (error) {
        if (isBrokenBelief(error)) throw error;
        signal.throwIfAborted();
        const why = `${damage}. It cannot be salvaged: ${messageOf(error)}`;
        if (!this.#isStarted) throw new Error(`Cannot start agent ${agent}: ${why}`);
        this.#troubles.set(agent, why);
        note({ agent, event: "store.unsalvaged", detail: why });
      }
      await this.#wait(waitMs);
    }
  }

  async #restartAfter(agent: AgentId, repair: Repair): Promise<void> {
    const { host, restart } = this.#options;
    const remedy = await repair.prepared;
    while (this.#repairs.get(agent) === repair && !this.#stop.signal.aborted) {
      const instance = host.instanceOf(agent);
      const isBuilding = instance?.tainted || this.#reading.has(repair.store) || !this.#isStarted;
      if (isBuilding) await pause(5, this.#stop.signal);
      else if (instance?.ownData?.store.name !== repair.store) return await this.#endRepair(agent);
      else {
        const why = remedy === "salvaged"
          ? "its store was damaged, and it starts again from a sound one"
          : worksAgain;
        return restart(agent, withoutStack(why));
      }
    }
  }

  /** Waits for the repair of an agent's store, and completes it. The agent must not be running. */
  async #endRepair(agent: AgentId): Promise<void> {
    const repair = this.#repairs.get(agent);
    if (repair === undefined) return;
    const remedy = await repair.prepared;
    while (this.#folder.isSalvageBlocked(repair.store) && !this.#stop.signal.aborted) {
      await pause(50, this.#stop.signal);
    }
    this.#stop.signal.throwIfAborted();
    const kept = this.#folder.endSalvage(repair.store);
    this.#repairs.delete(agent);
    const detail = { store: repair.store, ...kept && { damagedFile: kept } };
    this.#options.note({ agent, event: `store.${remedy}`, detail });
    this.#troubles.delete(agent);
  }

  /** Reports the lost rows, or drops them on request. Returns whether the store has changed. */
  async #reportLost(agent: AgentId, data: KeyedData): Promise<boolean> {
    const { note, clock, dropLost: ids = [], nameOption = asInCode } = this.#options;
    const { store } = data;
    const lost = this.#repairs.has(agent) ? [] : lostRowsIn(store);
    if (lost.length === 0) return false;
    // The id covers exactly these rows, so an option left in a script cannot drop later losses.
    const id = digestOf([store.name, lost.flat()]).toString(16);
    const isDropped = !this.#isStarted && ids.includes(id);
    for (let at = 0; at < lost.length; at += namedMax.line) {
      const detail = lost.slice(at, at + namedMax.line).map(describeLost);
      note({ agent, event: isDropped ? "store.dropped" : "store.lost", detail });
    }
    if (isDropped) {
      // Without this flush, a start would apply the last records of a dropped entity to a new one.
      store.commit(finish(data.beginFlush()));
      data.endFlush();
      store.commit(await inTurns(dropLost(store, readMeta(store, store.name)), clock));
      return true;
    }
    const named = lost.slice(0, namedMax.status).map((row) => JSON.stringify(describeLost(row)));
    const more = lost.length - named.length;
    this.#troubles.set(
      agent,
      `It has lost ${named.join(", ")}${
        more > 0 ? `, and ${more} more that the log names` : ""
      }. ` +
        `Restore a backup, or delete what is lost by a start with ${nameOption("dropLost")} ${id}`,
    );
    return false;
  }

  /** Waits for `ms`. Rejects if the box ends. */
  async #wait(ms: number): Promise<void> {
    await pause(ms, this.#stop.signal, this.#options.clock);
    this.#stop.signal.throwIfAborted();
  }

  #inBackground(work: Promise<void>): void {
    work.catch((error) => this.#stop.signal.aborted || this.#options.failed(error));
  }
}
