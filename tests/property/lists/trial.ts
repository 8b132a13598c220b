// One run of the property test of lists. It keeps the states that it has written in a Map, and compares each list and each
// count with a plain filter and sort of that Map.

import { assert, assertEquals } from "@std/assert";
import { operatorsOf } from "../../../core/host/inspect/conditions.ts";
import { validateMessageBytes } from "../../../core/data/lengths.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  largestCounts,
} from "../../../core/messages/list_steps.ts";
import { pick, type Random } from "../../../core/random.ts";
import { compareListed, compareValues, headOf, matches } from "../../../sim/checks/plain_list.ts";
import {
  drawDeploy,
  drawFilter,
  drawLongKey,
  drawState,
  drawText,
  fields,
  firstCode,
  indexOf,
  itemsOf,
  several,
} from "./items.ts";
import type { Place, Placement } from "./placements.ts";

export interface TrialOptions {
  readonly place: Place;
  readonly keys: number;
  readonly longKeys?: number;
  /** Whether entities have so many long tags that a few of them fill a step. */
  readonly isBulky?: boolean;
}

/** Ends a list or a count whose drawn filter has a mistake. */
class RightRefusal extends Error {}

export class Trial {
  /** The situations that the run has been in. */
  readonly reached = new Set<string>();
  /** The latest question, for the report of a failure. */
  question: object | undefined;
  readonly #random: Random;
  readonly #placement: Placement;
  readonly #keys: readonly string[];
  readonly #isBulky: boolean;
  readonly #states = new Map<string, object>();
  /** The fields of each state under the present code. */
  readonly #indexes = new Map<object, object>();
  /** What any deploy has touched. A replica that leads later may still be building it. */
  readonly #touched = new Set<string>();
  #code = firstCode;
  #serial = 0;

  constructor(random: Random, { place, keys, longKeys = 0, isBulky = false }: TrialOptions) {
    [this.#random, this.#isBulky] = [random, isBulky];
    this.#placement = place(itemsOf(firstCode), random);
    this.#keys = [
      ...Array.from({ length: keys }, (_, at) => drawText(random) + (at < 30 ? "" : at)),
      ...Array.from({ length: longKeys }, () => drawLongKey(random)),
    ];
    for (let at = 0; at < this.#keys.length; at += 20) this.#write(this.#keys.slice(at, at + 20));
  }

  move(): void {
    const chance = this.#random();
    if (chance < 0.2) this.#write();
    else if (chance < 0.32) this.#placement.disturb();
    else if (chance < 0.38) this.#deploy();
    else this.#read(chance < 0.8);
  }

  #read(isList: boolean): void {
    try {
      if (isList) return this.checkList(this.#drawList());
      const by = this.#random() < 0.6 && { by: pick(this.#random, fields) };
      this.checkCount({ ...this.#drawFilter(), ...by });
    } catch (error) {
      if (!(error instanceof RightRefusal)) throw error;
    }
  }

  /** Whether an error names a text of the filter that finds nothing by itself, or a bound with a stray first character. */
  #isRightRefusal({ where = {}, asText }, why: string): boolean {
    return Object.entries(where).some(([field, wanted]) =>
      Object.entries(operatorsOf(wanted)).some(([operator, operand]) =>
        [operand].flat().some((value) => {
          if (typeof value !== "string") return false;
          if (!why.includes(field) || !why.includes(JSON.stringify(value.slice(0, 100)))) {
            return false;
          }
          if (asText && operator !== "in" && /^[\s"'=<>~]/.test(value)) return true;
          const alone = operator === "in" ? value : { [operator]: value };
          return this.#matching({ where: { [field]: alone }, asText }).length === 0;
        })
      )
    );
  }

  change(when: string): void {
    if (this.#placement.change()) this.reached.add(`a change ${when}`);
  }

  /** Reads all pages. Entities that are written between two of them are exempt from the comparison of the whole list. */
  checkList({ offset = 0, ...query }, afterFirstPage = () => {}): void {
    const expected = this.#matching(query).sort((a, b) => compareListed(a, b, query.orderBy)).slice(
      offset,
    );
    const [found, exempt] = [[], new Set<string>()];
    for (let after, pages = 0; pages === 0 || after !== undefined; pages++) {
      assert(pages <= 2 * this.#keys.length, "the list ends");
      if (pages === 1) afterFirstPage();
      if (pages > 0 && this.#random() < 0.03) this.#placement.disturb();
      if (pages > 0 && offset === 0 && this.#random() < 0.15) {
        for (const key of this.#write()) exempt.add(key);
      }
      const page = this.#page({ ...query, ...pages === 0 ? { offset } : { after } });
      found.push(...page.keys);
      after = page.next;
    }
    const [keys, wanted] = [found, expected.map(({ key }) => key)].map((each) =>
      each.filter((key) => !exempt.has(key))
    );
    const placeOf = (key: string) =>
      JSON.stringify([
        headOf(key),
        Object.keys(query.orderBy ?? {}).map((field) => this.#indexOf(key)[field]),
      ]);
    assertEquals(keys.map(placeOf), wanted.map(placeOf));
    assertEquals(new Set(keys).size, keys.length, "no entity comes twice");
  }

  checkCount(query, afterFirstStep = () => {}): void {
    const progress = beginCount({ type: "ovid.count", ...query });
    for (let steps = 0; progress.question !== undefined; steps++) {
      assert(steps <= 2 * this.#keys.length, "the count ends");
      if (steps === 1) afterFirstStep();
      if (steps > 0) this.reached.add("a count of several steps");
      if (steps > 0 && this.#random() < 0.1) this.#placement.disturb();
      advanceCount(progress, this.#ask(progress.question));
    }
    const matching = this.#matching(query);
    if (query.by === undefined) return assertEquals(progress.count, matching.length);
    const values = matching.flatMap(({ index }) =>
      query.by in index ? [...new Set([index[query.by]].flat())] : []
    );
    const expected = Array.from(
      Map.groupBy(values, (value) => value),
      ([value, { length }]) => ({ value, count: length }),
    )
      .sort((a, b) => b.count - a.count || compareValues(a.value, b.value));
    const limit = pick(this.#random, [3, 1000, 1000]);
    assertEquals(largestCounts(progress, limit), expected.slice(0, limit));
  }

  /** Checks that each entity of a page matches and is up to date. Returns the keys in order, also those that have failed. */
  #page(query): { keys: string[]; next?: string } {
    const progress = beginList({ type: "ovid.list", ...query });
    const keys: string[] = [];
    for (let steps = 0; progress.question !== undefined; steps++) {
      assert(steps <= 2 * this.#keys.length, "the page ends");
      if (steps > 0 && !query.offset) this.reached.add("a page of several steps");
      const result = this.#ask(progress.question);
      const found = result.packed === undefined ? result.items : JSON.parse(result.packed);
      if (progress.offset === 0) keys.push(...found.map(({ key }) => key));
      advanceList(progress, result);
    }
    const { items, failed = [], next } = progress.page;
    assert(
      next === undefined ? keys.length <= query.limit : keys.length === query.limit,
      "only the last page is short",
    );
    assert((next ?? "").length < 8000, "a cursor fits into a URL");
    assertEquals(
      keys.filter((key) => !this.#states.has(key) || !matches(this.#indexOf(key), query)),
      [],
    );
    const fails = (key: string) => query.ask !== undefined && this.#states.get(key).isShy;
    assertEquals(failed.map(({ key }) => key), keys.filter(fails));
    assertEquals(
      items,
      keys.filter((key) => !fails(key)).map((key) => ({
        key,
        index: this.#indexOf(key),
        ...query.ask &&
          { answer: { type: "serial", serial: this.#states.get(key).serial + query.ask.plus } },
      })),
    );
    return { keys, next };
  }

  /** Waits for the index only if the question needs something that a deploy has touched. */
  #ask(question) {
    const { where = {}, orderBy = {}, by } = this.question = question;
    const ranged = Object.keys(where).filter((field) =>
      typeof where[field] === "object" &&
      Object.keys(where[field] ?? {}).some((each) => each !== "in")
    );
    const ordered = [...Object.keys(orderBy), ...ranged];
    const needs = [
      by,
      ...Object.keys(where),
      ...ordered,
      ...ordered.map((field) => `order ${field}`),
    ];
    for (let waitMs = 15;; waitMs *= 2) {
      const [answer] = this.#placement.send([question]);
      assertEquals(validateMessageBytes(answer), undefined);
      if (answer.type === "ovid.result") return answer;
      if (answer.code === "invalid" && this.#isRightRefusal(question, answer.why)) {
        throw new RightRefusal(answer.why);
      }
      assert(
        answer.code === "indexing" && needs.some((each) => this.#touched.has(each)),
        answer.why,
      );
      assert(waitMs < 100_000, "the index gets built");
      this.reached.add("indexing");
      this.#placement.wait(waitMs);
    }
  }

  /** Puts or deletes entities, by steps of which some throw. Returns their keys. */
  #write(keys = several(this.#random, 6, () => pick(this.#random, this.#keys))): string[] {
    const random = this.#random;
    const puts = Array.from(new Set(keys), (key) => {
      const state = drawState(random, ++this.#serial);
      if (this.#isBulky) {
        state.tags?.push(...several(random, 30, () => `${random()}`.padEnd(1000, "t")));
      }
      return { type: "put", key, state: random() < 0.15 ? null : state, throws: random() < 0.1 };
    });
    for (const [at, answer] of this.#placement.send(puts).entries()) {
      const { key, state, throws } = puts[at];
      assertEquals(answer.type !== "done", throws, answer.why);
      if (throws) continue;
      if (state === null) this.#states.delete(key);
      else this.#states.set(key, state);
    }
    return keys;
  }

  #deploy(): void {
    const [code, touched] = drawDeploy(this.#random, this.#code);
    for (const each of touched) this.#touched.add(each);
    this.#indexes.clear();
    this.#placement.deploy(itemsOf(this.#code = code));
  }

  #drawList() {
    const [random, { size }] = [this.#random, this.#states];
    return {
      ...this.#drawFilter(),
      limit: Math.min(1000, 1 + Math.floor(size * (0.04 + random() ** 2))),
      ...random() < 0.7 &&
        { orderBy: { [pick(random, this.#code.sortable)]: pick(random, ["asc", "desc"]) } },
      ...random() < 0.2 && { offset: Math.floor(size * random() ** 3) },
      ...random() < 0.25 && { ask: { type: "get", plus: random() } },
    };
  }

  #drawFilter() {
    return drawFilter(this.#random, this.#code, this.#matching({}).map(({ index }) => index));
  }

  #indexOf(key: string) {
    return this.#indexes.getOrInsertComputed(
      this.#states.get(key),
      (state) => indexOf(this.#code, state),
    );
  }

  #matching(filter) {
    return Array.from(this.#states.keys(), (key) => ({ key, index: this.#indexOf(key) })).filter((
      { index },
    ) => matches(index, filter));
  }
}
