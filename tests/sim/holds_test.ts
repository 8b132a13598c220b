// The model of holds in tests/holds/, with few seeds, and its canaries.

import { assert, assertEquals } from "@std/assert";
import { canaries, seedThatCatches } from "../holds/canaries.ts";
import { search } from "../holds/search.ts";

Deno.test("no attempt starts under a hold or above its limits, and no work is lost", () => {
  const { problems, marks } = search({ from: 1, seeds: 80 });
  assertEquals(problems, []);
  const wanted = [
    ...["hold", "release"].flatMap((action) => [`${action} of one`, `${action} --all`]),
    "retry of one",
    "cancel of one",
    "a release under the hold of its activity",
    "an interruption under its own hold",
    "an interruption under the hold of its activity",
    "more than ten failures",
    "a failover",
    ...["box", "boxes", 2, 3].map((layout) => `a fault with the layout ${layout}`),
    "a command during a fault",
    "a command during a change",
    "a change under a hold",
    "a fault during a change",
  ];
  assertEquals(wanted.filter((mark) => !marks.has(mark)), []);
});

const foundBySearch = {
  "a new shard keeps the latest start of all old shards": [196],
  "a rate holds across the start of a new executor": [533],
  "a backoff survives a move to a box whose clock is behind": [413],
  "an action on all work is answered if a resharding interrupts it": [311, 576, 585],
};

for (const [claim, seeds] of Object.entries(foundBySearch)) {
  Deno.test(claim, () => {
    assertEquals(seeds.flatMap((from) => search({ from, seeds: 1 }).problems), []);
  });
}

for (const [harm, ofHarm] of Object.entries(canaries)) {
  for (const canary of ofHarm) {
    Deno.test(`the judge of holds finds "${harm}" if ${canary.bug}`, () => {
      const seed = seedThatCatches(harm, canary);
      assert(seed !== undefined, "No seed catches this canary");
      if (seed !== canary.seed) console.log(`Record the seed ${seed} for "${canary.bug}"`);
    });
  }
}
