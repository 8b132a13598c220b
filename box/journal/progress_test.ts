import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import {
  afterSetBack,
  afterStart,
  isSetBack,
  reachedIn,
  readProgress,
  startsMax,
  writeProgress,
} from "./progress.ts";

/**
 * Runs a box through crashes, copies and set-backs. The model gives each group a unique name: a
 * folder was set back if it lacks a group that a peer has heard of, and has not rejoined for
 * that yet. Returns the rule's mistakes.
 */
function mistakesOf(seed: number, rule = isSetBack, report = reachedIn) {
  const random = seededRandom(BigInt(seed));
  let disk = { history: undefined, groups: [], answered: [] };
  let copy = disk;
  let names = 0;
  let heard;
  const counts = { missed: 0, imagined: 0, found: 0 };
  for (let life = 0; life < 12; life++) {
    // A killed process leaves a group that was written, but that a power cut may still take.
    const unsynced = disk !== copy && random() < 0.3 ? [++names] : [];
    let groups = [...disk.groups, ...unsynced];
    let history = afterStart(disk.history, `start ${++names}`, groups.length);
    if (heard?.reached.history === history.id) {
      const lacks = !disk.answered.includes(heard) &&
        heard.synced.some((name) => !groups.includes(name));
      const says = rule(history, heard.reached);
      if (lacks) counts[says ? "found" : "missed"]++;
      else if (says) counts.imagined++;
      if (says) history = afterSetBack(history, heard.reached, `start ${++names}`, groups.length);
      if (says) disk = { ...disk, answered: [...disk.answered, heard] };
    }
    disk = { ...disk, history };
    for (let left = randomInteger(random, 0, 4); left >= 0; left--) {
      const reached = report(history, groups.length);
      if (reached !== undefined && random() < 0.6) heard = { reached, synced: disk.groups };
      if (random() < 0.2) copy = disk;
      if (left > 0) disk = { ...disk, groups: groups = [...groups, ++names] };
    }
    if (random() < 0.3) disk = copy;
  }
  return counts;
}

function total(...rules) {
  const all = Array.from({ length: 500 }, (_, seed) => mistakesOf(seed, ...rules));
  const sum = (key) => all.reduce((sum, counts) => sum + counts[key], 0);
  return { missed: sum("missed"), imagined: sum("imagined"), found: sum("found") };
}

Deno.test("isSetBack() finds each folder that lacks what a peer remembers, and none that has crashed", () => {
  const { found, ...mistakes } = total();
  assertEquals(mistakes, { missed: 0, imagined: 0 });
  assert(found > 100, `${found} set-backs`);
});

Deno.test("a rule that compares only starts misses a copy of a running box", () => {
  assert(total((history, reached) => isSetBack(history, { ...reached, sequence: 0 })).missed > 0);
});

Deno.test("a box that reports a group that it has only found takes a power cut for a set-back", () => {
  const eager = (history, sequence) => ({ ...reachedIn(history, Infinity), sequence });
  assert(total(isSetBack, eager).imagined > 0);
});

Deno.test("isSetBack() goes by no start that the folder no longer remembers", () => {
  let history = afterStart(undefined, "first", 0);
  const reached = reachedIn(history, 9);
  for (let count = 1; count < startsMax; count++) history = afterStart(history, `${count}`, 5);
  assert(isSetBack(history, reached));
  assert(!isSetBack(afterStart(history, "last", 5), reached));
});

Deno.test("readProgress() reads what was written, and nothing from a damaged file", async () => {
  using workspace = new Workspace();
  const own = afterStart(undefined, "first", 0);
  const progress = { own, peers: { b: reachedIn(own, 7) } };
  await writeProgress(workspace.path, progress);
  assertEquals(readProgress(workspace.path), progress);
  const path = join(workspace.path, "progress");
  Deno.writeTextFileSync(path, Deno.readTextFileSync(path).replace(":7", ":8"));
  assertEquals(readProgress(workspace.path), undefined);
});
