// The model of repairs in tests/repairs/, with many seeds.

import { assertEquals } from "@std/assert";
import { search } from "../repairs/search.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

const from = testSeed * 1000;

Deno.test("workflow.repair does no harm in thousands of drawn runs", () => {
  assertEquals(search({ from, seeds: searchSize(2000, 20_000) }).problems, []);
});

Deno.test("workflow.repair does no harm in replicated runs, through failovers", () => {
  assertEquals(search({ from, seeds: searchSize(40, 500) }, { isReplicated: true }).problems, []);
});
