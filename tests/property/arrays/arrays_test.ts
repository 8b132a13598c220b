// While arrays become rows, handlers read what a plain model has: among steps that throw, flushes, crashes, failovers,
// further deploys, moves and changes of shards. A count of rows is right, or fails with `indexing`.
// In the end no state has its array.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { ArrayRows } from "../../../core/host/collections/array_rows.ts";
import { EntityRows } from "../../../core/host/collections/entity_rows.ts";
import {
  deriveSeed,
  pick,
  type Random,
  randomInteger,
  seededRandom,
} from "../../../core/random.ts";
import { a, b, c } from "../../rigs/change.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow } from "../../rigs/slow.ts";
import { inGrids, onHost, type Place, type Placement } from "../lists/placements.ts";
import { arrayChannel, marked, rowChannel, type Writer } from "./channels.ts";
import { ArrayMigration } from "../../../core/host/work/array_migration.ts";

const keys = ["", "a", "b", "\\", "é"];

const rank = (id) => typeof id === "string" ? Infinity : id;

/** All drawn bounds are numbers. */
const isWithin = (id, range) =>
  typeof id === "string"
    ? Object.keys(range).length === 0
    : !(id <= range.gt || id < range.gte || id >= range.lt || id > range.lte);

/** The messages of one channel. Only one id is a string. */
class Model {
  texts = new Map();
  last = 0;

  add(row) {
    this.put(this.last + 1, row);
    return this.last;
  }

  put(id, { text }) {
    this.texts.set(id, text);
    if (typeof id === "number") this.last = Math.max(this.last, Math.floor(id));
  }

  get(id) {
    return this.texts.has(id) ? { text: this.texts.get(id) } : undefined;
  }

  delete(which) {
    if (typeof which !== "object") return Number(this.texts.delete(which));
    return [...this.texts.keys()].filter((id) => isWithin(id, which) && this.texts.delete(id))
      .length;
  }

  list({ order, limit, ...range }) {
    const ids = [...this.texts.keys()].filter((id) => isWithin(id, range))
      .sort((a, b) => rank(a) - rank(b));
    return (order === "desc" ? ids.reverse() : ids).slice(0, limit)
      .map((id) => ({ id, row: this.get(id) }));
  }

  count() {
    return this.texts.size;
  }

  drop() {
    Object.assign(this, new Model());
  }

  spread() {}
}

class Trial {
  /** How many requests and queries have met an array. */
  early = 0;
  readonly #random: Random;
  readonly #placement: Placement;
  readonly #writer: Writer;
  readonly #models = new Map(keys.map((key) => [key, new Model()]));
  readonly #steps: number[] = [];
  #version = 1;
  #texts = 0;

  constructor(random: Random, place: Place, longest: number) {
    this.#random = random;
    this.#writer = pick(random, ["update", "apply"]);
    this.#placement = place(arrayChannel(this.#writer), random);
    for (const [at, key] of [...keys, ...keys].entries()) {
      const length = at === 1 ? longest : pick(random, [0, 0, 2, 9, 100]);
      const texts = Array.from({ length }, () => this.#row().text);
      assertEquals(this.#placement.send([{ type: "fill", key, texts }])[0].type, "done");
      for (const text of texts) this.#models.get(key).add({ text });
      if (random() < 0.2) this.#placement.disturb();
    }
  }

  play(moves: number): void {
    const placement = this.#placement;
    this.#deploy();
    for (let move = 1; move <= moves; move++) {
      const chance = this.#random();
      if (chance < 0.45) this.#write();
      else if (chance < 0.55) this.#count(this.#random() < 0.5 ? this.#key() : undefined);
      else if (chance < 0.7) this.#read(this.#key(), [0, 1].map(() => this.#reading()));
      else if (chance < 0.8) placement.disturb();
      else if (chance < 0.97) placement.wait(pick(this.#random, [1, 20, 200]));
      else this.#deploy();
      if (move % Math.ceil(moves / 4) === 0) placement.change();
    }
    const hasArray = (key) => this.#read(key, []).includes("messages");
    for (let round = 0; keys.some(hasArray) || !this.#count(); round++) {
      assert(round < 30, "the migration ends");
      placement.wait(1000);
      placement.flush?.();
    }
    placement.deploy(rowChannel(this.#writer, this.#version, this.#steps));
    assert(this.#count(), "after a restart no list waits");
    for (const [key, { last }] of this.#models) {
      for (let gt = -1; gt <= last; gt += 900) this.#read(key, [["list", { gt, limit: 1000 }]]);
      this.#write(key, [["count"], ["add", this.#row()]]);
    }
  }

  #deploy(): void {
    const version = ++this.#version;
    if (this.#random() < 0.5) {
      this.#steps.push(version);
      for (const { texts } of this.#models.values()) {
        for (const [id, text] of texts) texts.set(id, marked(text, version));
      }
    }
    this.#placement.deploy(rowChannel(this.#writer, version, [...this.#steps]));
  }

  #key(): string {
    return this.#random() < 0.5 ? "a" : pick(this.#random, keys);
  }

  #row() {
    return { text: `text ${++this.#texts}.` };
  }

  /** Most ids are near the ends of a collection, or near the start of an array's items. */
  #id(key = "a"): number {
    const { last } = this.#models.get(key);
    const near = pick(this.#random, [0, 64, last, randomInteger(this.#random, 0, last)]);
    return Math.max(0, near + pick(this.#random, [-2, -1, 0, 0, 1, 2, 0.5]));
  }

  #reading(key?: string) {
    const random = this.#random;
    const bound = { [pick(random, ["gt", "gte", "lt", "lte"])]: this.#id(key) };
    const options = { order: pick(random, ["asc", "desc"]), limit: pick(random, [1, 5, 80]) };
    const list = ["list", { ...options, ...random() < 0.8 && bound }];
    return pick(random, [["count"], ["get", this.#id(key)], list, list]);
  }

  #change(key: string) {
    const random = this.#random;
    const id = this.#id(key);
    if (random() < 0.04) return pick(random, [["drop"], ["delete", {}], ["delete", { gt: id }]]);
    return pick(random, [
      ["add", this.#row()],
      ["put", pick(random, [id, id, "note"]), this.#row()],
      ["delete", id],
      ["delete", { gte: id, lt: id + pick(random, [1, 3, 150]) }],
      this.#reading(key),
    ]);
  }

  #write(key = this.#key(), given?): void {
    const random = this.#random;
    const operations = given ??
      [...random() < 0.2 ? [["spread"]] : [], ...[0, 1, 2].map(() => this.#change(key))];
    const throws = given === undefined && random() < 0.15;
    const [answer] = this.#placement.send([{ type: "write", key, operations, throws }]);
    if (throws) assert(answer.why.includes("a bug in a request"), answer.why);
    else this.#compare(key, operations, answer);
  }

  /** Returns the fields of the state. */
  #read(key: string, operations): string[] {
    const [answer] = this.#placement.send([{ type: "read", key, operations }]);
    this.#compare(key, operations, answer);
    if (operations.length > 0 && answer.fields.includes("messages")) this.early++;
    return answer.fields;
  }

  /** Counts the rows of one entity, or of all, as a client does. Returns false if that must wait. */
  #count(key?: string): boolean {
    const question = {
      type: "ovid.count",
      rows: "messages",
      where: key === undefined ? {} : { key },
    };
    let [total, resume] = [0, undefined];
    do {
      const [answer] = this.#placement.send([{ ...question, ...resume && { resume } }]);
      if (answer.code === "indexing") return false;
      assertEquals(answer.why, undefined);
      [total, resume] = [total + answer.count, answer.resume];
    } while (resume !== undefined);
    const models = key === undefined ? [...this.#models.values()] : [this.#models.get(key)];
    assertEquals(total, models.reduce((sum, each) => sum + each.count(), 0));
    return true;
  }

  #compare(key: string, operations, { results, why }): void {
    const model = this.#models.get(key);
    const wanted = operations.map(([method, ...given]) => model[method](...given) ?? null);
    assertEquals(results, wanted, why);
  }
}

function search(name: string, place: Place, runs: number, longest = 1300): void {
  let early = 0;
  for (let run = 0; run < runs; run++) {
    try {
      const random = seededRandom(deriveSeed(BigInt(testSeed), `${name} ${run}`));
      const trial = new Trial(random, place, longest);
      trial.play(40);
      early += trial.early;
    } catch (cause) {
      throw new Error(`Run ${run} of --seed ${testSeed} fails`, { cause });
    }
  }
  assert(early > 0, "some queries meet an array");
}

const boxes = [a, b, c];
const sharded = (into: number) => ({ boxes, shard: { by: "key", into } });

const inSimulator = {
  "while three boxes become one, and three again": inGrids({ boxes }, { box: a }, { boxes }),
  "while 2 shards become 4, and then 3": inGrids(sharded(2), sharded(4), sharded(3)),
};

Deno.test("arrays become the rows of a plain model on a host", () =>
  search("host", onHost, searchSize(6, 300)));

for (const [name, place] of Object.entries(inSimulator)) {
  slow.test(`arrays become the rows of a plain model ${name}`, () =>
    search(name, place, searchSize(1, 30)));
}

const canaries = {
  "forgets which items are left": [ArrayRows, "finish"],
  "gives out the id of a deleted item": [EntityRows, "raiseLastId"],
  "lets lists miss items": [ArrayMigration, "whyIncomplete"],
};

for (const [flaw, [{ prototype }, method]] of Object.entries(canaries)) {
  slow.test(`the test of arrays catches a migration that ${flaw}`, () => {
    const sound = prototype[method];
    prototype[method] = () => {};
    try {
      assertThrows(() => search("canary", onHost, 100, 200), Error, "fails");
    } finally {
      prototype[method] = sound;
    }
  });
}
