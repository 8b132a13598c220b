import { assert, assertEquals } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import { numberedIds } from "./cluster.ts";
import { drawCuts, ringCuts } from "./nemesis.ts";
import type { CutLink } from "./network.ts";

/** For each node, the nodes that it reaches, with itself. */
function viewsOf(nodes: readonly string[], cuts: readonly CutLink[]): string[][] {
  return nodes.map((a) =>
    nodes.filter((b) => a === b || !cuts.some((cut) => cut.includes(a) && cut.includes(b)))
  );
}

Deno.test("ringCuts(): each node sees a majority, but not all, and no two see the same", () => {
  for (let size = 4; size <= 25; size++) {
    const nodes = numberedIds(size);
    const views = viewsOf(nodes, ringCuts(nodes));
    assert(views.every(({ length }) => length > size / 2 && length < size));
    assertEquals(new Set(views.map(String)).size, size);
  }
});

Deno.test("drawCuts() isolates one node, splits off several, or makes a ring", () => {
  const random = seededRandom(7n);
  const shapesOf = (size: number) => {
    const nodes = numberedIds(size);
    const draw = () => viewsOf(nodes, drawCuts(nodes, random)).map(({ length }) => length).sort();
    return [...new Set(Array.from({ length: 100 }, () => draw().join("")))].sort();
  };
  assertEquals([2, 3, 5].map(shapesOf), [["11"], ["122"], ["14444", "22333", "33333"]]);
});
