import { assertEquals, assertStringIncludes } from "@std/assert";
import { fingerprintOf } from "../grid/change.ts";
import { placedAfter, placedText, unplacedFingerprintOf } from "./change/placed.ts";
import { placementOf } from "./expand.ts";
import { parseGrid } from "./parse.ts";
import { describePlacements } from "./placement_report.ts";
import { describeProblem } from "./problem.ts";

const [a, b, c, d, e, f] = [1, 2, 3, 4, 5, 6].map((host) => `10.0.0.${host}:5000`);

const textOf = (boxes, shard, more = {}) =>
  JSON.stringify({ it: { type: "x", boxes, shard: { by: "key", into: 6, ...shard }, ...more } });
const parse = (...args) => parseGrid(textOf(...args), "grid.json");

Deno.test("a grid file is refused whose copies or placement cannot work", () => {
  const [five, each] = [[a, b, c, d, e], [a, b, c]];
  const refused = [
    [{ copies: 6 }, 'it.shard.copies is 6, expected a whole number from 1 to the 5 of "boxes"'],
    [{ copies: 0 }, "it.shard.copies is 0"],
    [{ copies: "3" }, 'it.shard.copies is "3"'],
    [{ copy: 3 }, 'perhaps "copies"'],
    [{ copies: 3, into: 1 }, "without any of 1 shard. Raise"],
    [{ placement: [] }, 'it.shard.placement needs "copies"'],
    [{ copies: 3, placement: [each] }, "has 1 list, expected a list of boxes for each of 6 shards"],
    [{ copies: 3, into: 2, placement: [each, [d, e, e]] }, "for shard 2, expected 3 different"],
    [{ copies: 3, into: 2, placement: [each, [d, e, f]] }, "for shard 2, expected 3 different"],
    [{ copies: 3, into: 2, placement: [each, each] }, `leaves ${d} without any of 2 shards`],
    [{ copies: 3 }, 'cannot be used with "founders"', { founders: 3 }],
  ];
  for (const [shard, text, more] of refused) {
    const { grid, problems } = parse(five, shard, more);
    assertEquals([grid, problems.length], [undefined, 1], text);
    assertStringIncludes(describeProblem(problems[0]), text);
  }
});

Deno.test("as many copies as boxes give the grid that has no copies", () => {
  const [all, three] = [{}, { copies: 3 }].map((shard) => parse([a, b, c], shard).grid);
  assertEquals(fingerprintOf(three), fingerprintOf(all));
});

Deno.test("a file takes over the placement of the running grid, as a grid and as a text", () => {
  const running = parse([a, b, c, d, e, f], { copies: 3 });
  const text = `\uFEFF${textOf([b, c, d, e, f], { copies: 3 })}\r\n`;
  const file = parseGrid(text, "grid.json");
  const placed = parseGrid(placedText(running.draft, file.draft, text), "grid.json");
  assertEquals(fingerprintOf(placed.grid), fingerprintOf(placedAfter(running, file).grid));
  assertEquals(unplacedFingerprintOf(placed), fingerprintOf(file.grid));
  assertEquals(unplacedFingerprintOf(file), undefined);
  const [before, after] = [running, placed].map(({ draft }) => placementOf(draft.agents.get("it")));
  const changed = before.flatMap((own, shard) => own.filter((box, at) => after[shard][at] !== box));
  assertEquals(changed, [a, a, a]);
  assertEquals(fingerprintOf(placedAfter(placed, file).grid), fingerprintOf(placed.grid));
});

Deno.test("describePlacements() says where shards are, and what loss they survive", () => {
  const linesOf = (boxes, shard) => describePlacements(parse(boxes, shard).draft);
  assertEquals(linesOf([a, b, c, d], { copies: 3, into: 2, placement: [[a, b, c], [b, c, d]] }), [
    "it has 2 shards, each on 3 of its boxes (* leads)",
    `  ${a}  1*`,
    `  ${b}  1 2`,
    `  ${c}  1 2*`,
    `  ${d}  2`,
    "  It survives the loss of any box, or of any host.",
  ]);
  const lossOf = (boxes, copies) => linesOf(boxes, { copies }).at(-1);
  assertStringIncludes(lossOf([a, b, c, d, e, f], 5), "any 2 boxes, or of any 2 hosts");
  assertStringIncludes(lossOf([a, "10.0.0.1:5001", b], 3), "but not that of the host 10.0.0.1.");
  assertStringIncludes(lossOf([a, b, c], 2), "stops when any of its boxes is lost");
  assertStringIncludes(linesOf([a, b, c, d, e, f], {})[0], 'add "copies": 3 to its "shard"');
  assertEquals(linesOf([a, b, c, d, e], {}), []);
});
