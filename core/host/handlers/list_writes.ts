// The latest write that may have changed which entities a list has, or their order. With it, a page
// or a count waits only for the writes that can change it. This continues recent_writes.ts.
//
// An answer leaves once the writes up to some number are durable. That is safe if no later write
// has changed the answer: it is then the same after a crash, however many of those are lost.
//
// 1. A page shows fields and answers of its entities. It waits for each of them, as a query would.
//    A page of keys and a count show no state.
// 2. A write "moves" an entity if it creates or deletes it, or changes a field by which the list
//    filters, sorts or counts. No other write can change the list's entities or their order.
// 3. A move matters only if the entity matches the filter before or after it. For each condition
//    that asks for given values, it then has one of those values before or after.
// 4. So each of 2 and 3 gives an upper bound for the last write that matters, and the answer waits
//    for the lowest. Each write counts on its own, so moving an entity in and out again counts too.
// 5. The bounds cover the whole list, and not only this page. So they also cover the entities that
//    an `offset` has skipped, and the entity behind the page, which decides if there is a `next`.
// 6. If `index` fails for an entity, it may belong in any list, and every list waits for its write.
// 7. A scan that runs out of its budget ends at an entity that need not match, and its cursor names
//    that entity. Such an answer waits for all writes, as do failures and refusals. So does a
//    search, since no step compares the words of its entity.
// 8. Each shard waits for its own part of a list, so the merged page has waited for all of them.
// 9. A list of the rows of some entities waits for each of those entities, as a query would. A list
//    of all rows waits for all writes.
//
// A step's records are lost or kept together, so only its first and last state of an entity count.
//
// A write is compared only when a list comes before it is durable. Most are durable sooner, and then
// count as having moved every entity, which delays no list.

import type { AgentDefinition } from "../../contract/definition.ts";
import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { differingFields } from "../index/index_rows.ts";
import { presentFields } from "../index/present.ts";
import { Queue } from "../queue.ts";
import type { ListReads } from "../step.ts";
import type { AgentData } from "../store/overlay.ts";
import { RecentWrites } from "./recent_writes.ts";

/** An entity's index fields; undefined if it does not exist, and an error if they are unknown. */
type Fields = IndexedFields | Error | undefined;

interface Agent {
  readonly data: AgentData | undefined;
  readonly definition: AgentDefinition;
}

/** One entity in one write. */
interface Change {
  readonly key: string;
  /** Its fields before the step, or a copy of the state that gives them. */
  readonly before: { readonly fields: Fields } | { readonly state: object };
  /** Its fields after the step, once they are known. */
  after?: Fields;
  write: number;
}

/** The most changes that wait to be compared. More come only if nothing becomes durable. */
const uncomparedMax = 1024;

/** The keys in `#moves`. Values with the same text, such as 7 and "7", share one. */
const existenceKey = "exists";
const fieldKey = (field: string): string => `field ${field}`;
const valueKey = (field: string, value: IndexValue): string => `value ${field} ${value}`;

/**
 * Tracks the moves of one running agent's entities. The first list creates it, so that an agent
 * that is never listed pays nothing.
 *
 * @internal
 */
export class ListWrites {
  readonly #agent: Agent;
  readonly #moves = new RecentWrites();
  readonly #durableWrites: () => number;
  /** The changes of the running step. */
  readonly #changed = new Map<string, Change>();
  /** The changes of earlier steps that `#moves` lacks, oldest first. */
  readonly #uncompared = new Queue<Change>();

  /**
   * @param writes The agent's latest write so far, which may have moved any entity.
   * @param durableWrites How many writes are durable. A wrong number can only cost time.
   */
  constructor(agent: Agent, writes: number, durableWrites: () => number) {
    this.#agent = agent;
    this.#moves.addForAll(writes);
    this.#durableWrites = durableWrites;
  }

  /** Call this before a record is applied to an entity. */
  beforeRecord(key: string): void {
    const known = this.#changed.get(key);
    if (known !== undefined) known.after = undefined;
    else this.#changed.set(key, { key, before: this.#captureOf(key), after: undefined, write: 0 });
  }

  /** Takes the fields that the check of a step has computed, which saves a call of `index`. */
  noteFields(key: string, fields: IndexedFields): void {
    const known = this.#changed.get(key);
    if (known !== undefined) known.after = fields;
  }

  /** Call this after a step with records. An entity whose step was rolled back may count as moved. */
  afterStep(write: number): void {
    for (const change of this.#changed.values()) {
      change.after = copyOf(change.after ?? this.#fieldsOf(change.key));
      change.write = write;
      this.#uncompared.push(change);
    }
    this.#changed.clear();
    this.#compareAllBut(uncomparedMax);
  }

  /** How many writes must be durable before it may be shown which entities a list has. */
  of({ filter: { conditions, terms }, fields, isOutOfBudget }: Required<ListReads>): number {
    if (isOutOfBudget || terms.length > 0) return Infinity;
    this.#compareAllBut(0);
    const moves = this.#moves;
    let writes = moves.of(existenceKey);
    for (const field of fields) writes = Math.max(writes, moves.of(fieldKey(field)));
    for (const { field, sortKeys, isNegated } of conditions) {
      if (isNegated || sortKeys === undefined || sortKeys.size === 0) continue;
      let withValue = 0;
      for (const sortKey of sortKeys) {
        withValue = Math.max(withValue, moves.of(valueKey(field, valueOfSortKey(sortKey) ?? null)));
      }
      writes = Math.min(writes, withValue);
    }
    return writes;
  }

  /** Moves the durable changes into `#moves`, and all others but the latest `count`. */
  #compareAllBut(count: number): void {
    const durable = this.#durableWrites();
    for (let change; (change = this.#uncompared.first) !== undefined; this.#uncompared.shift()) {
      const { key, before, after, write } = change;
      if (write <= durable) this.#moves.addForAll(write);
      else if (this.#uncompared.size <= count) return;
      else if ("fields" in before) this.#addMove(before.fields, after, write);
      else {
        const fields = presentFields({ peek: () => before.state }, this.#agent.definition, key);
        this.#addMove(fields, after, write);
      }
    }
  }

  /** `ctx.update` replaces whole fields, so a shallow copy keeps a state. `apply` may change any part. */
  #captureOf(key: string): Change["before"] {
    const { data, definition } = this.#agent;
    if (definition.derived?.updates?.hasRecord !== false) {
      return { fields: copyOf(this.#fieldsOf(key)) };
    }
    try {
      const state = data?.entities.peek(key);
      return state === undefined ? { fields: undefined } : { state: { ...state } };
    } catch (cause) {
      return { fields: new Error("it cannot be loaded", { cause }) };
    }
  }

  #addMove(before: Fields, after: Fields, write: number): void {
    const moves = this.#moves;
    if (before instanceof Error || after instanceof Error) return moves.addForAll(write);
    if (before === undefined && after === undefined) return;
    const changed = before && after && differingFields(before, after);
    if (changed?.length === 0) return;
    for (const key of changed?.map(fieldKey) ?? [existenceKey]) moves.add(key, write);
    const addValues = (fields: IndexedFields, field: string): void => {
      for (const value of valuesOf(fields, field)) moves.add(valueKey(field, value), write);
    };
    const latest = after ?? before ?? {};
    for (const field in latest) addValues(latest, field);
    for (const field of changed ?? []) addValues(before ?? {}, field);
  }

  #fieldsOf(key: string): Fields {
    const { data, definition } = this.#agent;
    try {
      return data && presentFields(data.entities, definition, key);
    } catch (cause) {
      return new Error("its row cannot be read", { cause });
    }
  }
}

/** The result of `index` may be the state or share its arrays, which records change in place. */
function copyOf(fields: Fields): Fields {
  if (fields === undefined || fields instanceof Error) return fields;
  const copy = { ...fields };
  for (const field in copy) if (Array.isArray(copy[field])) copy[field] = [...copy[field]];
  return copy;
}
