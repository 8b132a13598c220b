// Draws writes, bad and mended deploys, kills and graceful stops, and compares the answers with a
// model. The index may refuse to answer, but never gives a value twice, or a wrong count.

import { assert, assertEquals } from "@std/assert";
import { IndexReader } from "../../core/host/inspect/index_reader.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { boxes } from "../rigs/changing_code.ts";
import { bugs, userOf, Users, validSite } from "../rigs/fragile_users.ts";
import { testSeed } from "../rigs/seed.ts";

const places = {
  box: { box: boxes[0] },
  boxes: { boxes },
  shard: { boxes, shard: { by: "key", into: 2 } },
};

const flaws = {
  none: {},
  "a new field": bugs.index,
  "the unique field": { index: ({ email, site }) => ({ email: new URL(site) && email }) },
  upgrade: { upgrade: bugs.upgrade.upgrade },
};

const keys = [..."abcdef"];
const names = ["ann", "bob", "cy", "di", "ed"];

/** Plays one seed, and returns the kinds of answer that it has seen. */
function play(place, seed) {
  const random = seededRandom(BigInt(seed));
  const draw = (list) => list[randomInteger(random, 0, list.length - 1)];
  const unique = place.shard ? undefined : ["email"];
  const grid = new Users(place, userOf({ unique }), draw(["often", "never"]), BigInt(seed));
  const own = place.boxes ?? [place.box];
  const model = new Map();
  const seen = new Set();
  let version = 1;
  const holdersOf = (name) => keys.filter((key) => model.get(key) === name);

  function save() {
    const [key, name] = [draw(keys), draw(names)];
    const isHeld = unique !== undefined && holdersOf(name).some((other) => other !== key);
    const outcome = grid.save(key, name, draw([validSite, "no address"]));
    seen.add(`save ${outcome}`);
    assert(outcome !== "ok" || !isHeld, `seed ${seed}: ${key} got the duplicate value ${name}`);
    assert(outcome !== "taken" || isHeld, `seed ${seed}: the free value ${name} is taken`);
    if (outcome === "ok") model.set(key, name);
  }

  function remove() {
    const key = draw(keys);
    if (grid.call({ type: "remove", key }).type === "saved") model.delete(key);
  }

  function count(mayRefuse = true) {
    const { code, counts } = grid.call({ type: "ovid.count", by: "email" });
    for (const name of names) {
      const grouped = code ?? new Map(counts).get(`${name}@example.com`) ?? 0;
      for (const found of [grid.count(name), grouped]) {
        seen.add(found === "unknown" ? "count unknown" : "count ok");
        if (found === "unknown" && mayRefuse) continue;
        assertEquals(found, holdersOf(name).length, `seed ${seed}: a wrong count of ${name}`);
      }
    }
  }

  function deploy(flaw = draw(Object.keys(flaws))) {
    if (flaw === "upgrade") version++;
    const { upgrade: last = (old) => old, ...more } = flaws[flaw];
    const steps = Array.from({ length: version - 1 }, (_, at) => [at + 2, (old) => old]);
    const upgrade = version > 1 ? { ...Object.fromEntries(steps), [version]: last } : undefined;
    const code = userOf({ unique, version, upgrade, ...more });
    for (const box of own) {
      if (random() < 0.3) grid.stop(box);
      grid.start(box, code, draw([300, 1000]));
      if (random() < 0.3) draw([save, count])();
    }
  }

  for (let step = 0; step < 30; step++) draw([save, save, save, save, remove, count, deploy])();
  deploy("none");
  grid.world.runFor(3000);
  count(false);
  return seen;
}

const seeds = Array.from({ length: 6 }, (_, at) => testSeed + at);

for (const [name, place] of Object.entries(places)) {
  Deno.test(`bad deploys cause no duplicate value and no wrong count, with ${name}`, () => {
    const seen = new Set(seeds.flatMap((seed) => [...play(place, seed)]));
    for (const kind of ["save ok", "count ok"]) assert(seen.has(kind), kind);
  });
}

Deno.test("canary: the search finds an index that ignores its unknown entities", () => {
  const { isUnknown } = IndexReader.prototype;
  IndexReader.prototype.isUnknown = () => false;
  try {
    const problems = Array.from({ length: 12 }, (_, seed) => {
      try {
        return void play(places.box, seed);
      } catch (error) {
        return error.message;
      }
    }).join();
    for (const kind of ["duplicate value", "wrong count"]) assert(problems.includes(kind), kind);
  } finally {
    IndexReader.prototype.isUnknown = isUnknown;
  }
});
