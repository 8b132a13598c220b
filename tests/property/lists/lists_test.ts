// Lists, searches, counts and sums equal a plain filter and sort, among writes, deletes, steps that
// throw, evictions, flushes, crashes, deploys and changes of shards.

import { assertEquals, assertThrows } from "@std/assert";
import { StoreFolder } from "../../../box/store/folder.ts";
import { fieldsPrefix, wordsPrefix } from "../../../core/host/index/index_rows.ts";
import { MemoryIndex } from "../../../core/host/index/memory_index.ts";
import { IndexReader } from "../../../core/host/inspect/index_reader.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import { messageOf } from "../../../core/error.ts";
import { deriveSeed, seededRandom } from "../../../core/random.ts";
import type { Store, Stores } from "../../../core/store.ts";
import { a, b, c } from "../../rigs/change.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { type HostOptions, inGrids, onHost, type Place } from "./placements.ts";
import { Trial, type TrialOptions } from "./trial.ts";

const boxes = [a, b, c];
const shards = (...counts: number[]) =>
  inGrids(...counts.map((into) => ({ boxes, shard: { by: "key", into } })));

interface Search extends TrialOptions {
  readonly runs?: number;
  readonly moves: number;
  /** Whether the first run has an entity with a huge number and a long thread for a while. */
  readonly hasOutlier?: boolean;
  /** The situations that some run must reach. */
  readonly reaches?: readonly string[];
}

function search(
  name: string,
  { runs = 1, moves, hasOutlier, reaches = [], ...options }: Search,
): void {
  const missed = new Set(reaches);
  for (let run = 0; run < searchSize(runs, 10 * runs); run++) {
    const trial = new Trial(seededRandom(deriveSeed(BigInt(testSeed), `${name} ${run}`)), options);
    const play = () => {
      for (let move = 0; move < moves / 3; move++) trial.move();
    };
    try {
      // Two wide ranges find a fifth of the entities, so a large list has to scan for several steps.
      trial.checkList({ where: { at: { gt: -1e9 }, name: { gt: "]" } }, limit: 1000 });
      if (run === 0 && hasOutlier) trial.checkOutlier();
      play();
      trial.checkCount({ by: "tags" }, () => trial.change("within a count"));
      play();
      const limit = Math.min(1000, Math.ceil(options.keys / 4));
      trial.checkList({ orderBy: { at: "desc" }, limit }, () => trial.change("between two pages"));
      play();
    } catch (cause) {
      const question = JSON.stringify(trial.question)?.slice(0, 1000);
      throw new Error(
        `Run ${run} of --seed ${testSeed} fails after ${question}: ${
          messageOf(cause).slice(0, 300)
        }`,
        { cause },
      );
    }
    for (const each of trial.reached) missed.delete(each);
  }
  assertEquals([...missed], [], "situations that no run has reached");
}

const steps = ["a page of several steps", "a count of several steps"];
const changes = ["a change between two pages", "a change within a count"];

const phases = ["has begun", "is encoded", "has committed"].map((each) =>
  `a query in a flush that ${each}`
);

const hostWith = (options: HostOptions): Place => (...given) => onHost(...given, options);

/** These run on the simulator's store and on SQLite. */
const onStores: Record<string, Omit<Search, "place">> = {
  "in all phases of a flush": {
    keys: 80,
    moves: 90,
    runs: 6,
    hasOutlier: true,
    reaches: [...steps, ...phases, "a search that finds", "several orders"],
  },
  "with many names of fields": { keys: 50, moves: 60, runs: 2, code: { isWide: true } },
  "with a unique field": {
    keys: 40,
    moves: 90,
    runs: 3,
    code: { isUnique: true },
    reaches: ["a value that is taken"],
  },
  "with long keys": { keys: 6, longKeys: 16, moves: 30 },
};

const quick: Record<string, Search> = {
  "on a host": { place: onHost, keys: 150, moves: 120, runs: 2, reaches: ["indexing"] },
  "while three boxes become one": { place: inGrids({ boxes }, { box: a }), keys: 25, moves: 30 },
  "while 2 shards become 3": { place: shards(2, 3), keys: 20, moves: 15, reaches: [changes[0]] },
};

const long: Record<string, Search> = {
  "in many runs on a host": { place: onHost, keys: 200, moves: 200, runs: 10 },
  "among 16,000 entities": {
    place: hostWith({ scanned: 1000 }),
    keys: 16_000,
    moves: 36,
    reaches: steps,
  },
  "while three boxes get 2 shards": {
    place: inGrids({ boxes }, { boxes, shard: { by: "key", into: 2 } }),
    keys: 60,
    moves: 120,
    runs: 3,
    reaches: ["indexing"],
  },
  "while one box becomes 3 shards": {
    place: inGrids({ box: a }, { boxes, shard: { by: "key", into: 3 } }),
    keys: 60,
    moves: 120,
    runs: 2,
    reaches: [changes[0]],
  },
  "with a unique field on three boxes": {
    place: inGrids({ boxes }, { box: a }),
    keys: 40,
    moves: 120,
    code: { isUnique: true },
    reaches: ["a value that is taken"],
  },
  "with long keys on shards": { place: shards(3, 2), keys: 6, longKeys: 20, moves: 45 },
  "with long values on shards": {
    place: shards(2, 3, 2),
    keys: 60,
    isBulky: true,
    moves: 30,
    reaches: [...changes, steps[1]],
  },
};

for (const [tier, searches] of [[Deno, quick], [verySlow, long]]) {
  for (const [name, options] of Object.entries(searches)) {
    tier.test(`lists and counts equal a plain filter and sort ${name}`, () =>
      search(name, options));
  }
}

async function withSqlite(act: (stores: StoreFolder) => void): Promise<void> {
  const folder = Deno.makeTempDirSync();
  const stores = new StoreFolder(folder);
  try {
    act(stores);
  } finally {
    await stores.close();
    Deno.removeSync(folder, { recursive: true });
  }
}

for (const [name, options] of Object.entries(onStores)) {
  const claim = `lists and counts equal a plain filter and sort ${name}`;
  Deno.test(`${claim}, in memory`, () => search(name, { ...options, place: onHost }));
  slow.test(`${claim}, on SQLite`, () =>
    withSqlite((stores) => search(name, { ...options, place: hostWith({ stores }) })));
}

verySlow.test("lists and counts equal a plain filter and sort in many runs on SQLite", () =>
  withSqlite((stores) => {
    const place = hostWith({ stores });
    search("on SQLite", { place, keys: 150, longKeys: 4, moves: 150, runs: 5 });
  }));

const canaries = {
  "ignores the filter of a count": (sent) => sent.type === "ovid.count" && { where: {} },
  'takes "7" for 7': (sent) => sent.where && { asText: true },
  "skips an entity after a cursor": (sent) => sent.after?.startsWith("c") && { after: "cz_" },
};

for (const [what, distort] of Object.entries(canaries)) {
  Deno.test(`canary: the comparison notices a host that ${what}`, () => {
    const place: Place = (...given) => {
      const host = onHost(...given, { scanned: 1000 });
      return {
        ...host,
        send: (all) => host.send(all.map((sent) => ({ ...sent, ...distort(sent) }))),
      };
    };
    assertThrows(() => search(what, { place, keys: 40, moves: 900 }), Error, "fails after");
  });
}

/** Lets `distort` replace methods of each store that is created. */
function distorted(stores: Stores, distort: (store: Store) => Partial<Store>): Stores {
  const create = stores.create.bind(stores);
  stores.create = (agent) => {
    const store = create(agent);
    return Object.assign(store, distort(store));
  };
  return stores;
}

/** Makes a store skip some changes of the rows from which it derives its index. */
const skipping = (isSkipped) => (store: Store) => {
  const commit = store.commit.bind(store);
  return { commit: (changes) => commit(changes.filter((each) => !isSkipped(store, ...each))) };
};

const storeCanaries = {
  "misses a change of words": skipping((store, table, key, value) =>
    key.startsWith(wordsPrefix) && value !== null && store.get(table, key) !== undefined
  ),
  "keeps the fields of a deleted entity": skipping((_store, _table, key, value) =>
    key.startsWith(fieldsPrefix) && value === null
  ),
  "has a wrong tally"(store: Store) {
    const readIndex = store.readIndex.bind(store);
    const miscounting = (index) => ({
      tallies: (...given) =>
        index.tallies(...given).map(([key, count], at) => [key, at === 0 ? count + 1 : count]),
    });
    const wrap = (index) =>
      new Proxy(index, {
        get: (_, name) => miscounting(index)[name] ?? index[name]?.bind?.(index) ?? index[name],
      });
    return { readIndex: (read) => readIndex((index) => read(wrap(index))) };
  },
};

const canarySearch = { keys: 30, moves: 300, runs: 10 };

for (const [what, distort] of Object.entries(storeCanaries)) {
  const check = (stores: Stores) => {
    const place = hostWith({ stores: distorted(stores, distort) });
    assertThrows(() => search(what, { ...canarySearch, place }), Error, "fails after");
  };
  const claim = `canary: the comparison notices a store that ${what}`;
  Deno.test(`${claim}, in memory`, () => check(new MapStores()));
  slow.test(`${claim}, on SQLite`, () => withSqlite(check));
}

Deno.test("canary: the comparison notices a host that ignores unflushed changes", () => {
  const { prototype } = IndexReader;
  const sound = Object.getOwnPropertyDescriptors(prototype);
  const none = { get: () => new MemoryIndex() };
  Object.defineProperties(prototype, {
    present: none,
    staleEntries: none,
    isRecent: { value: () => false },
  });
  try {
    assertThrows(
      () => search("unflushed", { ...canarySearch, place: onHost }),
      Error,
      "fails after",
    );
  } finally {
    Object.defineProperties(prototype, sound);
  }
});
