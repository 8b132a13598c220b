// Failed calls and power cuts at the places of each scene, and the canaries of that search.

import { assert, assertEquals } from "@std/assert";
import { searchSize } from "../../rigs/search_size.ts";
import { canaries } from "../canaries.ts";
import { recorderTest } from "../recording.ts";
import { search, type SearchSize } from "../search.ts";
import { runTrial } from "../trial.ts";

const everyPlace = { places: Infinity, placesWithNeighbour: Infinity, cuts: "all" } as const;

const sizes: Record<1 | 3, SearchSize> = {
  1: searchSize<SearchSize>(
    { places: 30, errors: 1, placesWithNeighbour: 3, secondFaults: 1, cuts: "all" },
    { ...everyPlace, errors: 3, secondFaults: 8 },
  ),
  3: searchSize<SearchSize>(
    { places: 2, errors: 1, placesWithNeighbour: 1, secondFaults: 1, cuts: 4 },
    { ...everyPlace, errors: 1, secondFaults: 1 },
  ),
};

for (const [boxes, where] of [[1, "one box"], [3, "three boxes"]] as const) {
  recorderTest(`no failed call and power cut loses an acknowledged write on ${where}`, async () => {
    const { problems, ...counts } = await search(boxes, sizes[boxes]);
    console.log(JSON.stringify(counts));
    assertEquals(problems, []);
    const [, single, pairs] = counts.trials;
    assert(pairs > 0 && counts.missed < (single + pairs) / 2, "most faults have struck");
  });

  for (const [name, { control, flaw }] of Object.entries(canaries)) {
    recorderTest(`canary on ${where}: a write is lost if ${name}`, async () => {
      const { loss } = await runTrial({ boxes, ...control, ...flaw });
      assert(loss !== undefined, "nothing is lost");
    });
  }
}
