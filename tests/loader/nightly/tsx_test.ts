// A search through drawn projects, beside the real tsx.

import { assertEquals } from "@std/assert";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { batchesOf, compare, installTsx } from "../compare.ts";

const count = searchSize(100, 1000);

Deno.test(`${count} drawn projects run as in tsx`, async () => {
  using tsx = await installTsx();
  for (const seeds of batchesOf(testSeed, count)) {
    const { compared, differences } = await compare(tsx, seeds);
    assertEquals([differences, compared > 0], [[], true]);
  }
});
