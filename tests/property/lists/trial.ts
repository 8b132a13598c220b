// One run of the property test of lists. It keeps the states that it has written in a Map, and compares each list and each
// count with a plain filter and sort of that Map.

import { assert, assertEquals } from "@std/assert";
import { validateMessageBytes } from "../../../core/data/lengths.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  largestCounts,
} from "../../../core/messages/list_steps.ts";
import { pick, type Random } from "../../../core/random.ts";
import {
  compareListed,
  compareValues,
  headOf,
  matches,
  projected,
} from "../../../sim/checks/plain_list.ts";
import {
  type Code,
  drawDeploy,
  drawField,
  drawFilter,
  drawLongKey,
  drawOrder,
  drawState,
  drawText,
  drawWithin,
  fields,
  firstCode,
  hasSearch,
  indexOf,
  itemsOf,
  moreFields,
  phrasesOf,
  several,
} from "./items.ts";
import type { Place, Placement } from "./placements.ts";
import { drawSearch, finds, longPhrase, type Phrase } from "./texts.ts";

export interface TrialOptions {
  readonly place: Place;
  readonly keys: number;
  readonly longKeys?: number;
  /** Whether entities have so many long tags that a few of them fill a step. */
  readonly isBulky?: boolean;
  /** How the first code differs from the usual one. */
  readonly code?: Partial<Code>;
}

/** The operators of a condition. */
const operatorsOf = (wanted) => typeof wanted === "object" && wanted ? wanted : { in: [wanted] };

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
  /** Each query that was drawn, by its text. */
  readonly #searches = new Map<string, Phrase>();
  #code: Code;
  #serial = 0;

  constructor(random: Random, { place, keys, longKeys = 0, isBulky = false, code }: TrialOptions) {
    [this.#random, this.#isBulky] = [random, isBulky];
    this.#code = { ...firstCode, ...code };
    this.#placement = place(itemsOf(this.#code), random);
    this.#keys = [
      ...Array.from({ length: keys }, (_, at) => drawText(random) + (at < 30 ? "" : at)),
      ...Array.from({ length: longKeys }, () => drawLongKey(random)),
    ];
    if (this.#code.isWide && random() < 0.5) this.#useAllNames();
    for (let at = 0; at < this.#keys.length; at += 20) this.#write(this.#keys.slice(at, at + 20));
    if (random() < 0.7) this.#placement.flush?.();
  }

  /** Stores all further fields first, so that the usual ones get no columns. */
  #useAllNames(): void {
    for (let at = 0; at < moreFields.length; at += 8) {
      const more = Object.fromEntries(moreFields.slice(at, at + 8).map((field) => [field, 7]));
      this.#put([{ key: this.#keys[at / 8], state: { serial: 0, more } }]);
    }
    this.#placement.flush?.();
  }

  move(): void {
    const chance = this.#random();
    if (chance < 0.22) this.#write();
    else if (chance < 0.42) this.#placement.disturb();
    else if (chance < 0.46) this.#deploy();
    else this.#read(chance < 0.75);
  }

  #read(isList: boolean): void {
    try {
      if (isList) return this.checkList(this.#drawList());
      const random = this.#random;
      const field = drawField(random, this.#code, this.#all());
      const sum = random() < 0.6 ? "amount" : field;
      // Stores have a short way for counts without a filter.
      const within = random() < 0.2 ? drawWithin(random, this.#code, this.#all()) : undefined;
      const filter = random() < 0.25 ? {} : this.#drawFilter(within?.where);
      this.checkCount({ ...filter, ...pick(random, [{}, { by: field }, { by: field }, { sum }]) });
    } catch (error) {
      if (!(error instanceof RightRefusal)) throw error;
    }
  }

  /** Stores an entity with a huge number and a long thread, and then changes and deletes it. */
  checkOutlier(): void {
    const key = "outlier";
    const search = "omega";
    this.#searches.set(search, { text: search, terms: [{ word: search }] });
    const outlier = { serial: 0, kind: "new", amount: 1e20, title: longPhrase(search) };
    for (const state of [outlier, { serial: 0, kind: "old", amount: 0.1 }, null]) {
      this.#put([{ key, state }]);
      for (const isFlushed of [false, true]) {
        if (isFlushed) this.#placement.flush?.();
        this.checkCount({ sum: "amount" });
        this.checkCount({ by: "kind" });
        if (hasSearch(this.#code)) this.checkList({ search, limit: 5 });
      }
    }
  }

  /**
   * Whether an error names a search that the code lacks, a field without values, a text of the
   * filter that finds nothing by itself, or a bound with a stray first character.
   */
  #isRightRefusal({ where = {}, asText, search }, why: string): boolean {
    if (search !== undefined && !hasSearch(this.#code) && why.includes("search")) return true;
    const isAbsent = (field) =>
      !this.#all().some((index) => field in index && [index[field]].flat().length > 0);
    const named = moreFields.find((field) => why.includes(`no field ${JSON.stringify(field)}`));
    if (named !== undefined) return isAbsent(named);
    return Object.entries(where).some(([field, wanted]) =>
      Object.entries(operatorsOf(wanted)).some(([operator, operand]) =>
        [operand?.in ?? operand].flat().some((value) => {
          const isValue = ["in", "not", "all"].includes(operator);
          if (typeof value !== "string") return false;
          if (!why.includes(field) || !why.includes(JSON.stringify(value.slice(0, 100)))) {
            return false;
          }
          if (asText && !isValue && /^[\s"'=<>~]/.test(value)) return true;
          const alone = isValue ? value : { [operator]: value };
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
    if (expected.length > 0) {
      if (this.#searches.get(query.search)?.terms.length > 0) {
        this.reached.add("a search that finds");
      }
      if (Object.keys(query.orderBy ?? {}).length > 1) this.reached.add("several orders");
    }
    const [found, exempt] = [[], new Set<string>()];
    for (let after, pages = 0; pages === 0 || after !== undefined; pages++) {
      assert(pages <= 2 * this.#keys.length, "the list ends");
      if (pages === 1) afterFirstPage();
      if (pages > 0 && this.#random() < 0.1) this.#placement.disturb();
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
    if (query.sum !== undefined) {
      const summands = matching.map(({ index }) =>
        [index[query.sum]].flat().filter((each) => typeof each === "number")
          .reduce((sum, each) => sum + each, 0)
      );
      const sum = Math.sumPrecise(summands) + 0;
      if (!Number.isFinite(sum)) return assert(progress.problem?.includes("too large"));
      return assertEquals([progress.sum, progress.problem], [sum, undefined]);
    }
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
      // Each large group of ties may take a pass over all values of the next field.
      assert(steps <= 100 * this.#keys.length, "the page ends");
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
      keys.filter((key) => !this.#states.has(key) || !this.#isFound(key, query)),
      [],
    );
    const fails = (key: string) => query.ask !== undefined && this.#states.get(key).isShy;
    assertEquals(failed.map(({ key }) => key), keys.filter(fails));
    assertEquals(
      items,
      keys.filter((key) => !fails(key)).map((key) => ({
        key,
        index: projected(this.#indexOf(key), query.fields),
        ...query.ask &&
          { answer: { type: "serial", serial: this.#states.get(key).serial + query.ask.plus } },
      })),
    );
    return { keys, next };
  }

  /** Waits for the index only if the question needs something that a deploy has touched. */
  #ask(question) {
    const { where = {}, orderBy = {}, by, sum, search, fields = [] } = this.question = question;
    const phase = this.#placement.phase?.();
    if (phase !== undefined) this.reached.add(`a query in ${phase}`);
    const ranged = Object.keys(where).filter((field) =>
      Object.keys(operatorsOf(where[field])).some((each) => !["in", "not", "all"].includes(each))
    );
    const ordered = [...Object.keys(orderBy), ...ranged];
    const needs = [
      by,
      sum,
      search !== undefined && "search",
      ...fields,
      ...Object.keys(where),
      ...ordered,
      ...ordered.map((field) => `order ${field}`),
    ];
    for (let waitMs = 15;; waitMs *= 2) {
      const [answer] = this.#placement.send([question]);
      assertEquals(validateMessageBytes(answer), undefined);
      if (answer.type === "ovid.result") {
        assert(search === undefined || hasSearch(this.#code), "a search needs `search`");
        return answer;
      }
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
      const state = drawState(random, ++this.#serial, this.#code);
      if (this.#isBulky && Array.isArray(state.tags)) {
        state.tags.push(...several(random, 30, () => `${random()}`.padEnd(1000, "t")));
      }
      // A very long key leaves room for three elements of arrays.
      if (key.length > 100_000) Object.assign(state, { amount: 1, claim: null });
      // Some writes change one part, such as only the text, or only one field.
      const before = random() < 0.4 ? this.#states.get(key) : undefined;
      const part = pick(random, Object.keys(state));
      const next = before === undefined ? state : { ...before, [part]: state[part] };
      return { key, state: random() < 0.15 ? null : next, throws: random() < 0.1 };
    });
    // The order of the writes decides which of them gets a unique value.
    for (const batch of this.#code.isUnique ? puts.map((put) => [put]) : [puts]) this.#put(batch);
    return keys;
  }

  #put(puts): void {
    const messages = puts.map((put) => ({ type: "put", throws: false, ...put }));
    for (const [at, answer] of this.#placement.send(messages).entries()) {
      const { key, state, throws } = messages[at];
      const isTaken = !throws && this.#isTaken(key, state);
      assertEquals(answer.type !== "done", throws || isTaken, answer.why ?? `a put of ${key}`);
      if (isTaken) {
        assertEquals(answer.code, "taken", answer.why);
        this.reached.add("a value that is taken");
      }
      if (throws || isTaken) continue;
      if (state === null) this.#states.delete(key);
      else this.#states.set(key, state);
    }
  }

  #isTaken(key: string, state): boolean {
    if (!this.#code.isUnique) return false;
    const claims = [state?.claim ?? []].flat().filter((value) => value !== null);
    return this.#states.entries().some(([other, { claim }]) =>
      other !== key && [claim].flat().some((value) => claims.includes(value))
    );
  }

  #deploy(): void {
    const [code, touched] = drawDeploy(this.#random, this.#code);
    for (const each of touched) this.#touched.add(each);
    // A step of `upgrade` may write any field, and Ovid cannot tell the fields of a wide index apart.
    if (code.version > this.#code.version) this.#touched.add("search");
    if (code.isWide || code.version > this.#code.version) {
      for (const each of [...fields, ...moreFields]) {
        this.#touched.add(each);
      }
    }
    this.#indexes.clear();
    this.#placement.deploy(itemsOf(this.#code = code));
  }

  #drawList() {
    const [random, { size }] = [this.#random, this.#states];
    const within = random() < 0.3 ? drawWithin(random, this.#code, this.#all()) : undefined;
    const order = random() < 0.7 ? drawOrder(random, this.#code) : undefined;
    return {
      ...this.#drawFilter(within?.where),
      limit: Math.min(
        1000,
        1 + Math.floor(size * (within ? 0.04 * random() : 0.04 + random() ** 2)),
      ),
      ...(within ?? order) && { orderBy: { ...within?.orderBy, ...order } },
      ...random() < 0.3 &&
        {
          fields: [
            ...new Set(several(random, 3, () => drawField(random, this.#code, this.#all()))),
          ],
        },
      ...random() < 0.2 && { offset: Math.floor(size * random() ** 3) },
      ...random() < 0.25 && { ask: { type: "get", plus: random() } },
    };
  }

  /** @param fixed Some values that the filter requires. */
  #drawFilter(fixed?: object) {
    const [random, code] = [this.#random, this.#code];
    const drawn = drawFilter(random, code, this.#all());
    const filter = drawn.asText ? drawn : { ...drawn, where: { ...drawn.where, ...fixed } };
    if (random() >= (hasSearch(code) ? 0.4 : 0.05)) return filter;
    const own = phrasesOf(code, pick(random, [...this.#states.values()]) ?? {})
      .flatMap(({ terms }) => terms);
    const { text, terms } = drawSearch(random, own);
    if (terms.length === 0 && !hasSearch(code)) return filter;
    this.#searches.set(text, { text, terms });
    return { ...random() < 0.6 && filter, search: text };
  }

  #all(): object[] {
    return Array.from(this.#states.keys(), (key) => this.#indexOf(key));
  }

  #isFound(key: string, filter): boolean {
    return matches(this.#indexOf(key), filter) && (filter.search === undefined ||
      finds(this.#searches.get(filter.search), phrasesOf(this.#code, this.#states.get(key))));
  }

  #indexOf(key: string) {
    return this.#indexes.getOrInsertComputed(
      this.#states.get(key),
      (state) => indexOf(this.#code, state),
    );
  }

  #matching(filter) {
    return [...this.#states.keys()].filter((key) => this.#isFound(key, filter))
      .map((key) => ({ key, index: this.#indexOf(key) }));
  }
}
