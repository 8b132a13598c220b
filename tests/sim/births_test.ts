// A grid is born once, and never answers without an acknowledged write. See tests/births/.

import { assert, assertArrayIncludes } from "@std/assert";
import { canaries } from "../births/canaries.ts";
import { playBirth, search } from "../births/trial.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

Deno.test("a birth under faults loses no acknowledged write, and gives one history", () => {
  const counts = search(testSeed, searchSize(20, 1000));
  const faults = ["crash", "partition", "lost disk", "disk away"];
  assertArrayIncludes([...counts.keys()], [
    ...faults.flatMap((fault) => [`${fault} before the birth`, `${fault} after the birth`]),
    ...[1, 3, 5].map((boxes) => `writes on a grid of ${boxes}`),
    "lingering --new",
    "roster from box",
    "roster from init",
    "rejoined",
    "served after the faults",
  ]);
});

for (const [name, { rule, seeds }] of Object.entries(canaries)) {
  for (const [kind, seed] of Object.entries(seeds)) {
    Deno.test(`canary: the search reports "${kind}" if ${name}`, () => {
      assert(playBirth(seed, rule).violations.has(kind), `seed ${seed} does not show it`);
    });
  }
}
