// Presents a store's data as one in-memory value, in the form that an agent without a store has.
// Invariants, tests and inspection pages read it. It needs memory for all entities, so a box builds
// it only on demand.

import { readJson } from "../../data/json.ts";
import { keepShared } from "../../data/sharing.ts";
import type { Entities } from "../../definitions/entities.ts";
import { keysIn, textOfRowKey } from "../../store.ts";
import type { KeyedAnswer } from "../records/answer_table.ts";
import { type Ledger, storedOf, type Work } from "../records/ledger.ts";
import { entityKeysIn } from "./entity_cache.ts";
import type { AgentData } from "./overlay.ts";
import { unlessThrown } from "../../error.ts";
import { ownedPrefix } from "../../contract/owned_keys.ts";

/** A view of all entities and the ledger. Reading it does not affect which entities are cached. */
export class WholeView {
  readonly #data: AgentData;
  #entities: Entities | undefined;
  /** The keys whose states in `#entities` may be out of date. */
  readonly #stale = new Set<string>();
  #rows: Pick<Ledger, "work"> & Record<"recent" | "older", Map<string, KeyedAnswer>> | undefined;
  #revision = -1;

  constructor(data: AgentData) {
    this.#data = data;
  }

  /**
   * The current state of every entity.
   *
   * @throws {Error} if an entity cannot be read.
   */
  get entities(): Entities {
    const cache = this.#data.entities;
    if (this.#entities === undefined) {
      // Add dirty entities first. In a test rig all are dirty, so the map is in creation order.
      for (const key of cache.changedStates.keys()) this.#stale.add(key);
      for (const key of entityKeysIn(cache)) this.#stale.add(key);
      cache.observer.changed = (key) => this.#stale.add(key);
    }
    const all = this.#entities ??= keepShared(new Map());
    for (const key of this.#stale) {
      const state = cache.peek(key);
      if (state === undefined) all.delete(key);
      else all.set(key, state);
      this.#stale.delete(key);
    }
    return all;
  }

  get ledger(): Ledger | undefined {
    const { ledger, revision } = this.#data.ledger;
    if (ledger === undefined) return undefined;
    if (revision !== this.#revision) this.#rows = undefined;
    this.#revision = revision;
    const { work, recent, older } = this.#rows ??= this.#read();
    const keys = { ...ledger.answers.keys, recent, older };
    const { sessions, peers } = ledger.answers;
    return { ...ledger, answers: { sessions, keys, peers }, work };
  }

  #read() {
    const { rows, ledger } = this.#data;
    const recent = new Map<string, KeyedAnswer>();
    const older = new Map<string, KeyedAnswer>();
    for (const rowKey of keysIn(rows, "answer")) {
      const key = ledger.keyInRow(rowKey);
      const answer = readJson(rows.get("answer", rowKey) ?? "") as KeyedAnswer;
      if (key !== undefined) (key.isRecent ? recent : older).set(key.name, answer);
    }
    return { recent, older, work: workOf(this.#data, Infinity) };
  }
}

/** The whole state, as a snapshot would hold it without a store. Shares objects with `data`. */
export function wholeOf(data: AgentData): unknown {
  const keys = new Set([...entityKeysIn(data.entities), ...data.entities.changedStates.keys()]);
  const states = keys.values().map((key) => [key, data.entities.peek(key)] as const);
  const entities = new Map(states.filter(([, state]) => state !== undefined));
  for (const rowKey of data.hasOwned ? keysIn(data.rows, "entity", ownedPrefix) : []) {
    entities.set(textOfRowKey(rowKey), data.rows.get("entity", rowKey));
  }
  return storedOf(keepShared(entities), new WholeView(data).ledger);
}

/** Up to `limit` items of pending work, sorted oldest first. */
function workOf({ ledger }: AgentData, limit: number): Map<string, Work> {
  const all = [...ledger.workIds("").take(limit)].map((id) =>
    [id, ledger.findWork(id) as Work] as const
  );
  return new Map(all.sort(([, a], [, b]) => a.since - b.since));
}

/**
 * A bounded sample: the readable ones of the first `limit` entities, and up to `limit` items of
 * pending work.
 */
export function sampleOf(
  data: AgentData,
  limit: number,
): { entities: Entities; work: Ledger["work"] } {
  const entities: Entities = new Map();
  try {
    for (const key of entityKeysIn(data.entities).take(limit)) {
      // Skip an unreadable entity. The list of failing entities reports its error.
      unlessThrown(() => entities.set(key, data.entities.peek(key)));
    }
    return { entities, work: workOf(data, limit) };
  } catch {
    // The store is unreadable, which the agent's status reports. Return the entities read so far.
    return { entities, work: new Map() };
  }
}
