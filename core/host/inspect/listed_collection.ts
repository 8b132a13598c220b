// The collection of rows that a list or a count names, within one step.

import type { RowCodec } from "../../contract/definition.ts";
import { headKeyOf, ownerOf, purgePrefix } from "../../contract/owned_keys.ts";
import { valueOfSortKey } from "../../data/sort_key.ts";
import { invalidAt } from "../../messages/failure.ts";
import type { Filter } from "../../messages/list_query.ts";
import { boundOf, rowKeyOf, textOfRowKey } from "../../store.ts";
import { unlessThrown } from "../../error.ts";
import { oneOf, quote } from "../../text/wording.ts";
import type { EntityRows } from "../collections/entity_rows.ts";
import { storedRowsOf } from "../collections/step_rows.ts";
import { dataOf, type ListReads, type Step } from "../step.ts";
import type { CollectionData } from "../store/collection_indexes.ts";
import { baseOf } from "../store/overlay.ts";
import { filterOf } from "./conditions.ts";
import { InspectionRefusal } from "./refusal.ts";
import type { Seek } from "./seeks.ts";
import { pureCall, withinLimit } from "../../contract/time_limit.ts";
import { encodeData } from "../../data/data.ts";

/**
 * The most entities awaiting a purge whose heads a list reads. With more, a list of all entities
 * assumes that the index has deleted rows.
 */
const marksMax = 16;

export class ListedCollection {
  readonly name: string;
  readonly codec: RowCodec;
  /**
   * The keys of the entities whose rows are wanted, in the store's order; undefined for all
   * entities.
   */
  readonly owners: readonly string[] | undefined;
  readonly #step: Step;
  readonly #rows = new Map<string, EntityRows>();
  #hasHidden: boolean | undefined;

  /** @throws {Refusal} if the agent has no such collection, or wanted rows are still in arrays. */
  constructor(step: Step, name: string, { where = {}, asText }: Filter) {
    const codecs = step.instance.definition.derived?.rowCodecs ?? new Map<string, RowCodec>();
    const codec = codecs.get(name);
    if (codec === undefined) {
      const known = codecs.size === 0 ? "and no other" : `expected ${oneOf([...codecs.keys()])}`;
      const why = `the agent has no collection ${quote(name)}, ${known}`;
      throw new InspectionRefusal(invalidAt("rows", why));
    }
    const named = filterOf({ where: { key: where.key }, asText }).conditions
      .find(({ sortKeys, isNegated }) => sortKeys !== undefined && !isNegated)?.sortKeys;
    this.#step = step;
    this.name = name;
    this.codec = codec;
    this.owners = named &&
      [...named].sort().map(valueOfSortKey).filter((key) => typeof key === "string");
    const incomplete = step.instance.agenda?.migration.whyIncomplete(step, name, this.owners);
    if (incomplete !== undefined) throw new InspectionRefusal(incomplete, "indexing");
  }

  get hasIndex(): boolean {
    return this.#step.instance.definition.derived?.rowIndexes?.has(this.name) ?? false;
  }

  get hasFeed(): boolean {
    return this.#step.instance.definition.rows?.[this.name]?.feed === true;
  }

  /** What a result depends on; undefined if any write may change it. */
  get reads(): ListReads | undefined {
    return this.owners && { fields: [], shown: this.owners, isOutOfBudget: false };
  }

  /** @throws {Refusal} if the collection declares no index. */
  get indexed(): CollectionData {
    const data = this.hasIndex && baseOf(dataOf(this.#step)).collections.get(this.name);
    if (data) return data;
    throw new InspectionRefusal(
      `the collection ${this.name} declares no index, so a list can only name entities by key, ` +
        "and order the rows of one entity by id. Give it the option index, sortable or search",
    );
  }

  /** @throws {Error} if the entity's head is damaged. */
  rowsOf(owner: string): EntityRows {
    return this.#rows.getOrInsertComputed(owner, () => storedRowsOf(this.#step, owner));
  }

  /**
   * A row as a message has it, given its stored text.
   *
   * @throws {Error} if the row cannot be upgraded, or does not fit the schema.
   */
  jsonOf(owner: string, text: string): string {
    const { codec } = this;
    return codec.shownAsStored(text) ??
      withinLimit(codec.code, pureCall("upgrade", owner), () => encodeData(codec.decode(text)));
  }

  /** Whether the index may have wanted rows that are deleted, and wait for their purge. */
  get hasHidden(): boolean {
    return this.#hasHidden ??= this.#purgedOwners()
      ?.some((owner) => unlessThrown(() => this.rowsOf(owner).hasDeadIn(this.name)) ?? true) ??
      true;
  }

  /**
   * Whether an indexed row is deleted, and waits for its purge. False if its entity's head is
   * damaged, so that the list reports the damage.
   */
  isHidden(rowKey: string): boolean {
    if (!this.hasHidden) return false;
    const key = textOfRowKey(rowKey);
    const own = key.slice(key.indexOf(" ") + 1);
    return unlessThrown(() => this.rowsOf(ownerOf(key)).isDead(own)) ?? false;
  }

  /** The keys of the rows of {@linkcode owners}, as a set to intersect with. */
  get ownedKeys(): Seek {
    const starts = this.owners?.map((owner) => rowKeyOf(headKeyOf(owner)));
    let at = 0;
    return (from) => {
      if (starts === undefined) return from;
      for (let start; (start = starts[at]) !== undefined; at++) {
        if (from.startsWith(start)) return from;
        if (from < start) return start;
      }
    };
  }

  /** The wanted entities that may wait for a purge; undefined if they are too many to tell. */
  #purgedOwners(): readonly string[] | undefined {
    const start = rowKeyOf(purgePrefix);
    const marks = dataOf(this.#step).rows.keys("entity", start, marksMax + 1, boundOf(start));
    if (marks.length > marksMax) return this.owners;
    return marks.map((mark) => ownerOf(textOfRowKey(mark)))
      .filter((owner) => this.owners?.includes(owner) ?? true);
  }
}
