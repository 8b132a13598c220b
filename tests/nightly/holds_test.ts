// The model of holds in tests/holds/, with many seeds.

import { assertEquals } from "@std/assert";
import { search } from "../holds/search.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

Deno.test("holds, rates and queues apply in hundreds of drawn runs, and no work is lost", () => {
  assertEquals(search({ from: testSeed * 1000, seeds: searchSize(400, 4000) }).problems, []);
});
