// An in-memory journal, for boxes inside a program that need no disk. Its store outlives the journal, as a folder
// outlives a process, so such a box can restart with the data that it had committed.

import type { Append, DurableImage } from "../../core/messages/envelope.ts";
import type { AgentId } from "../../core/id.ts";
import { assert } from "../../core/error.ts";
import { imagesOf, sinceDiscard } from "../../core/host/records/discard.ts";
import {
  decodeSnapshot,
  encodeRecords,
  encodeSnapshot,
  type Snapshot,
  type SnapshotContent,
  type SnapshotParts,
} from "../../core/host/journal/journal_format.ts";
import { checkpointOf, storesOf, withStores } from "../../core/host/records/image.ts";
import { MapStores } from "../../core/host/store/map_store.ts";
import type {
  Checkpoints,
  Journal,
  JournalStats,
  JournalStores,
  OpenedJournal,
} from "./contract.ts";

/** The data of an in-memory journal. They outlive the journal, as files outlive a process. */
export class MemoryStore {
  /** The latest snapshot: the durable state of each agent that has one. */
  agents: SnapshotContent["agents"] = new Map();
  /** The records since that snapshot, oldest first. */
  records: Append[] = [];
  /** The length of `records` as lines, in characters. */
  length = 0;
  /** The size of `agents` as a file, in bytes. */
  snapshotBytes = 0;
  /**
   * The stores of the agents with `keyedBy`, and the names of those that the snapshot refers to.
   *
   * @internal
   */
  readonly entities: { readonly stores: MapStores; named: ReadonlySet<string> } = {
    stores: new MapStores(),
    named: new Set(),
  };
  /** The journal opened last. Opening the store again acts as a crash of that journal. */
  owner: Journal | undefined;
}

/**
 * Opens an in-memory journal with the data that earlier journals in `store` committed.
 *
 * @example
 * ```ts
 * const store = new MemoryStore();
 * const { journal, images } = memoryJournal(store);
 * ```
 */
export function memoryJournal(store: MemoryStore = new MemoryStore()): OpenedJournal {
  const journal = new InMemory(store);
  store.owner = journal;
  const { stores, named } = store.entities;
  stores.keepOnly(named);
  return { journal, images: imagesOf(store.agents, store.records, stores) };
}

class InMemory implements Journal {
  readonly #store: MemoryStore;
  readonly #stats = { records: 0, groups: 0, bytes: 0, compactions: 0 };
  #waiting: Append[] = [];
  #waitingLength = 0;
  #lastCommit: Promise<void> = Promise.resolve();
  #isCommitScheduled = false;
  #compacting = false;
  #closing: Promise<void> | undefined;

  constructor(store: MemoryStore) {
    this.#store = store;
  }

  get stats(): JournalStats {
    return { ...this.#stats };
  }

  get bytesSinceSnapshot(): number {
    return this.#store.length;
  }

  get snapshotBytes(): number {
    return this.#store.snapshotBytes;
  }

  append(records: readonly Append[]): void {
    if (this.#closing !== undefined) throw closedError("append to");
    this.#waitingLength += encodeRecords(records).length;
    this.#waiting.push(...records);
  }

  commit(): Promise<void> {
    if (this.#closing !== undefined) return Promise.reject(closedError("commit"));
    if (this.#waiting.length > 0 && !this.#isCommitScheduled) {
      this.#isCommitScheduled = true;
      // Commit a microtask later, as a disk journal does, so that calls made together count as one
      // write.
      this.#lastCommit = Promise.resolve().then(() => this.#storeWaiting());
    }
    return this.#lastCommit;
  }

  #storeWaiting(): void {
    this.#isCommitScheduled = false;
    this.#checkOwner();
    if (this.#waiting.length === 0) return;
    for (const append of this.#waiting) this.#store.records.push(append);
    this.#store.length += this.#waitingLength;
    this.#stats.groups += 1;
    this.#stats.records += this.#waiting.length;
    this.#stats.bytes += this.#waitingLength;
    this.#waiting = [];
    this.#waitingLength = 0;
  }

  async read(agent: AgentId): Promise<DurableImage> {
    await this.commit();
    const { agents, records } = this.#store;
    const own = records.filter((append) => append.agent === agent);
    const image = sinceDiscard({
      snapshot: agents.get(agent),
      records: own.map(({ record }) => record),
    });
    return withStores(image, this.#store.entities.stores);
  }

  /**
   * The stores. Undefined if `this` is a wrapper of the journal, since a compaction through the
   * stores would bypass the wrapper.
   */
  get stores(): JournalStores | undefined {
    if (!(#store in this)) return undefined;
    const { entities } = this.#store;
    const { stores } = entities;
    return {
      get named() {
        return entities.named;
      },
      create: (agent) => stores.create(agent),
      open: (name) => stores.open(name),
      view: (name) => stores.view(name),
      write: (store, changes) =>
        Promise.resolve().then(() => (this.#checkOwner(), store.commit(changes))),
      compact: (snapshot, checkpoints) => this.#compact(snapshot, checkpoints),
      prune: (inUse) =>
        Promise.resolve().then(
          () => (this.#checkOwner(), stores.keepOnly(entities.named.union(inUse()))),
        ),
      stream: async (agent, use) => await use(await this.read(agent)),
    };
  }

  async compact(snapshot: Snapshot): Promise<void> {
    await this.#compact(snapshot, undefined);
  }

  async #compact(snapshot: SnapshotParts, checkpoints: Checkpoints | undefined): Promise<boolean> {
    if (this.#closing !== undefined) throw closedError("compact");
    if (this.#compacting) {
      throw new Error(
        "Cannot compact the journal: a compaction is under way, expected one at a time",
      );
    }
    this.#checkOwner();
    // Encode the data as a disk journal would, so that the same data is refused.
    const bytes = encodeSnapshot(1, snapshot);
    const content = decodeSnapshot(bytes);
    assert(content.corrupt === undefined, "a snapshot can be read again");
    this.#storeWaiting();
    const store = this.#store;
    const { length, records: { length: count } } = store;
    this.#compacting = true;
    try {
      if (checkpoints !== undefined && checkpoints.names.size > 0 && !await checkpoints.reached) {
        return false;
      }
      this.#checkOwner();
      const isKept = (agent: AgentId) => checkpoints?.kept?.has(agent) ?? false;
      const states = [...store.agents].filter(([agent]) => isKept(agent));
      const names = states.flatMap(([, snapshot]) =>
        storesOf(checkpointOf({ snapshot, records: [] }))
      );
      store.agents = new Map([...states, ...content.agents]);
      store.records = store.records.filter(({ agent }, index) => index >= count || isKept(agent));
      store.length -= length;
      store.snapshotBytes = bytes.length;
      if (checkpoints !== undefined) store.entities.named = checkpoints.names.union(new Set(names));
      await Promise.resolve();
    } finally {
      this.#compacting = false;
    }
    this.#stats.compactions += 1;
    return true;
  }

  close(): Promise<void> {
    return this.#closing ??= this.commit();
  }

  #checkOwner(): void {
    if (this.#store.owner !== this) {
      throw new Error("Cannot write to the journal: its store was opened again");
    }
  }
}

function closedError(act: string): Error {
  return new Error(`Cannot ${act} the journal: it is closed`);
}
