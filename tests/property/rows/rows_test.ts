// What handlers read of their rows equals a plain model, among steps that throw, flushes, crashes, failovers, deploys,
// purges, moves and changes of shards.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { StoreFolder } from "../../../box/store/folder.ts";
import { isOwnedKey } from "../../../core/contract/owned_keys.ts";
import { Purge } from "../../../core/host/collections/purge.ts";
import { EntityCache } from "../../../core/host/store/entity_cache.ts";
import { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { Overlay } from "../../../core/host/store/overlay.ts";
import {
  deriveSeed,
  pick,
  type Random,
  randomInteger,
  seededRandom,
} from "../../../core/random.ts";
import { rowsIn } from "../../../core/store.ts";
import { a, b, c } from "../../rigs/change.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow } from "../../rigs/slow.ts";
import { inGrids, onHost, type Place, type Placement } from "../lists/placements.ts";
import { drawRead, drawScript, Owner } from "./model.ts";
import { collections, ownersOf } from "./owners.ts";

/** Keys of entities that sort before and after the owned keys. Some are prefixes of others. */
const keys = ["a", "a ", "", "\\", "\x7f", "é"];

class Trial {
  readonly #random: Random;
  readonly #placement: Placement;
  readonly #owners = new Map(keys.map((key) => [key, new Owner()]));
  #texts = 0;
  #version = 1;

  constructor(random: Random, place: Place) {
    this.#random = random;
    this.#placement = place(ownersOf(), random);
  }

  play(moves: number): void {
    const placement = this.#placement;
    for (let move = 1; move <= moves; move++) {
      const chance = this.#random();
      if (chance < 0.55) this.#write();
      else if (chance < 0.7) this.#read();
      else if (chance < 0.85) placement.disturb();
      else if (chance < 0.98) placement.wait(randomInteger(this.#random, 1, 5));
      else placement.deploy(ownersOf(++this.#version));
      if (move % Math.ceil(moves / 3) === 0 && placement.change()) this.#checkAll();
    }
    this.#checkAll();
    this.#checkPurged();
  }

  /** Sends several scripts at once, so that a leader runs some before it has committed the others. */
  #write(): void {
    const random = this.#random;
    const key = pick(random, keys.slice(0, random() < 0.5 ? 2 : undefined));
    const owner = this.#owners.get(key);
    const count = pick(random, [1, 1, 3]);
    const requests = Array.from({ length: count }, () => ({
      type: "write",
      key,
      operations: drawScript(random, owner, () => `text ${++this.#texts}.`),
      end: random() < 0.15 ? "throw" : count > 1 ? "count" : "return",
    }));
    const done = this.#placement.send(requests).map((answer, at) => ({ ...requests[at], answer }))
      .filter(({ end, answer }) => end !== "throw" || assertEquals(answer.type, "ovid.failed"));
    for (
      const { operations, end, answer } of done.sort((a, b) => a.answer.serial - b.answer.serial)
    ) {
      const { serial } = owner;
      assertEquals([answer.results, answer.serial], [owner.run(operations), serial], answer.why);
      if (end === "count") [owner.exists, owner.serial] = [true, serial + 1];
    }
  }

  #read(key = pick(this.#random, keys), operations?): void {
    const owner = this.#owners.get(key);
    operations ??= [0, 1, 2].map(() => drawRead(this.#random, owner));
    const [answer] = this.#placement.send([{ type: "read", key, operations }]);
    assertEquals(answer.results, owner.run(operations), answer.why);
  }

  #checkAll(): void {
    const all = collections.flatMap((name) => [["count", name], ["list", name, { limit: 500 }]]);
    for (const key of keys) this.#read(key, all);
    const [{ items, why }] = this.#placement.send([{ type: "ovid.entities" }]);
    const existing = keys.filter((key) => this.#owners.get(key).exists);
    assertEquals(items?.map(({ key }) => key).sort(), existing.sort(), why);
  }

  /** After the purge, a store has the text of no deleted row. After that of all entities, it has no owned key. */
  #checkPurged(): void {
    const placement = this.#placement;
    if (placement.store === undefined) return;
    const ownedRows = () => {
      // The purge pauses while a flush is due, as at the end of an upgrade.
      for (let round = 0; round < 4; round++) {
        placement.wait(1000);
        placement.flush();
      }
      return [...rowsIn(placement.store())].filter(([table, key]) =>
        table === "entity" && isOwnedKey(key)
      );
    };
    const live = [...this.#owners.values()].flatMap(({ collections }) => [...collections.values()])
      .flatMap(({ rows }) => [...rows.values()]).map(({ text }) => text);
    const stored = ownedRows().flatMap(([, , value]) => value.match(/text \d+\./) ?? []);
    assertEquals(stored.sort(), live.sort());
    placement.send(
      keys.map((key) => ({ type: "write", key, operations: [["drop"]], end: "return" })),
    );
    assertEquals(ownedRows(), []);
  }
}

function search(name: string, place: Place, runs: number, moves: number): void {
  for (let run = 0; run < runs; run++) {
    try {
      new Trial(seededRandom(deriveSeed(BigInt(testSeed), `${name} ${run}`)), place).play(moves);
    } catch (cause) {
      throw new Error(`Run ${run} of --seed ${testSeed} fails`, { cause });
    }
  }
}

const boxes = [a, b, c];
const sharded = (into: number) => ({ boxes, shard: { by: "key", into } });

const inSimulator = {
  "while three boxes become one, and three again": inGrids({ boxes }, { box: a }, { boxes }),
  "while one box becomes 2 shards, and then 3": inGrids({ box: a }, sharded(2), sharded(3)),
  "while one box moves to another": inGrids({ box: a }, { box: b }),
};

Deno.test("rows equal a plain model on a host", () =>
  search("host", onHost, searchSize(10, 500), 100));

slow.test("rows equal a plain model on SQLite", async () => {
  const folder = Deno.makeTempDirSync();
  const stores = new StoreFolder(folder);
  try {
    search("SQLite", (...given) => onHost(...given, { stores }), searchSize(3, 30), 100);
  } finally {
    await stores.close();
    Deno.removeSync(folder, { recursive: true });
  }
});

for (const [name, place] of Object.entries(inSimulator)) {
  slow.test(`rows equal a plain model ${name}`, () => search(name, place, searchSize(2, 100), 60));
}

const [replicated] = Object.values(inSimulator);

/** Each breaks one method, and names where that shows. */
const canaries = {
  "a leader that reads only committed rows": [
    replicated,
    Overlay,
    "applyOwned",
    (sound) =>
      function (change) {
        sound.call(this, change);
        const [key] = change;
        this.rows.set("entity", key, this.base.rows.get("entity", key) ?? null);
      },
  ],
  "a throw that keeps its rows": [onHost, KeyedData, "applyOwned", () =>
    function (change, text) {
      this.setOwned(change);
      this.count(text);
    }],
  "a copy without rows": [replicated, EntityCache, "allKeys", (sound) =>
    function (from, limit) {
      return sound.call(this, from, 1e6).filter((key) => !isOwnedKey(key)).slice(0, limit);
    }],
  "a list that takes rows for entities": [
    onHost,
    EntityCache,
    "keys",
    () => EntityCache.prototype.allKeys,
  ],
  "a purge that never runs": [onHost, Purge, "arm", () => () => {}],
};

for (const [what, [place, { prototype }, method, broken]] of Object.entries(canaries)) {
  slow.test(`canary: the comparison notices ${what}`, () => {
    const sound = prototype[method];
    assert(typeof sound === "function");
    prototype[method] = broken(sound);
    try {
      assertThrows(() => search(what, place, 5, 60), Error, "fails");
    } finally {
      prototype[method] = sound;
    }
  });
}
