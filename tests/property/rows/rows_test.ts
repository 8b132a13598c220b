// Rows equal a plain model in each layout, and with each kind of store. search.ts plays more seeds.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { messageOf } from "../../../core/error.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { canaries } from "./canaries.ts";
import { describeSetting, playSeed, seedsInRound, settingOf } from "./seeds.ts";

/** Plays seeds that all have the setting of `first`. Returns the situations that they have reached. */
function search(first: number, runs: number): Set<string> {
  let reached = new Set<string>();
  for (let seed = first; seed < first + runs * seedsInRound; seed += seedsInRound) {
    try {
      reached = reached.union(playSeed(seed));
    } catch (cause) {
      const command = `deno run -A tests/property/rows/search.ts --seed ${seed}`;
      throw new Error(`${command} fails: ${messageOf(cause)}`, { cause });
    }
  }
  return reached;
}

const settings = Array.from({ length: seedsInRound }, (_, index) => index);
const onHost = [
  "a list in a purge",
  "a deploy in a purge",
  "a restore in a purge",
  "a restore of an earlier version",
];

for (const setting of settings) {
  const { layout, isSqlite } = settingOf(setting);
  const isHost = layout === "on a host";
  const tier = isHost
    ? (isSqlite ? slow : Deno)
    : (isSqlite || layout.includes("Paxos") ? verySlow : slow);
  tier.test(`rows equal a plain model ${describeSetting(setting)}`, () => {
    const runs = isHost ? searchSize(isSqlite ? 1 : 3, 200) : searchSize(1, 50);
    const reached = search(testSeed * 10_000 + setting, runs);
    if (isHost && runs > 2) assertEquals(onHost.filter((each) => !reached.has(each)), []);
  });
}

for (const [what, { layout, type, method, broken, says }] of Object.entries(canaries)) {
  slow.test(`canary: the comparison notices ${what}`, () => {
    const sound = type.prototype[method];
    assert(typeof sound === "function");
    type.prototype[method] = broken(sound);
    try {
      const first = settings.find((each) => settingOf(each).layout === layout);
      assertMatch(assertThrows(() => search(first, 8), Error).message, says);
    } finally {
      type.prototype[method] = sound;
    }
  });
}
