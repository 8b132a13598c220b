// Lists and counts equal a plain filter and sort, among writes, deletes, steps that throw, evictions, flushes, crashes,
// deploys and changes of shards.

import { assertEquals, assertThrows } from "@std/assert";
import { StoreFolder } from "../../../box/store/folder.ts";
import { messageOf } from "../../../core/error.ts";
import { deriveSeed, seededRandom } from "../../../core/random.ts";
import { a, b, c } from "../../rigs/change.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { verySlow } from "../../rigs/slow.ts";
import { inGrids, onHost, type Place } from "./placements.ts";
import { Trial, type TrialOptions } from "./trial.ts";

const boxes = [a, b, c];
const shards = (...counts: number[]) =>
  inGrids(...counts.map((into) => ({ boxes, shard: { by: "key", into } })));

interface Search extends TrialOptions {
  readonly runs?: number;
  readonly moves: number;
  /** The situations that some run must reach. */
  readonly reaches?: readonly string[];
}

function search(name: string, { runs = 1, moves, reaches = [], ...options }: Search): void {
  const missed = new Set(reaches);
  for (let run = 0; run < searchSize(runs, 10 * runs); run++) {
    const trial = new Trial(seededRandom(deriveSeed(BigInt(testSeed), `${name} ${run}`)), options);
    const play = () => {
      for (let move = 0; move < moves / 3; move++) trial.move();
    };
    try {
      // Two wide ranges find a fifth of the entities, so a large list has to scan for several steps.
      trial.checkList({ where: { at: { gt: -1e9 }, name: { gt: "]" } }, limit: 1000 });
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

const quick: Record<string, Search> = {
  "on a host": { place: onHost, keys: 150, moves: 120, reaches: ["indexing"] },
  "with long keys": { place: onHost, keys: 6, longKeys: 16, moves: 30 },
  "while three boxes become one": { place: inGrids({ boxes }, { box: a }), keys: 25, moves: 30 },
  "while 2 shards become 3": { place: shards(2, 3), keys: 20, moves: 15, reaches: [changes[0]] },
};

const long: Record<string, Search> = {
  "in many runs on a host": { place: onHost, keys: 200, moves: 200, runs: 10 },
  "among 16,000 entities": { place: onHost, keys: 16_000, moves: 36, reaches: steps },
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
  "with long keys on shards": { place: shards(3, 2), keys: 6, longKeys: 20, moves: 45 },
  "with long values on shards": {
    place: shards(2, 3, 2),
    keys: 36,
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

verySlow.test("lists and counts equal a plain filter and sort on SQLite", async () => {
  const folder = Deno.makeTempDirSync();
  const stores = new StoreFolder(folder);
  try {
    const place: Place = (...given) => onHost(...given, stores);
    search("on SQLite", { place, keys: 150, longKeys: 4, moves: 150, runs: 3 });
  } finally {
    await stores.close();
    Deno.removeSync(folder, { recursive: true });
  }
});

const canaries = {
  "ignores the filter of a count": (sent) => sent.type === "ovid.count" && { where: {} },
  'takes "7" for 7': (sent) => sent.where && { asText: true },
  "skips an entity after a cursor": (sent) => sent.after?.startsWith("c") && { after: "cz_" },
};

for (const [what, distort] of Object.entries(canaries)) {
  Deno.test(`canary: the comparison notices a host that ${what}`, () => {
    const place: Place = (...given) => {
      const host = onHost(...given);
      return {
        ...host,
        send: (all) => host.send(all.map((sent) => ({ ...sent, ...distort(sent) }))),
      };
    };
    assertThrows(() => search(what, { place, keys: 40, moves: 900 }), Error, "fails after");
  });
}
