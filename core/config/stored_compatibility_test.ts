import { assertEquals } from "@std/assert";
import { fingerprintOf } from "../grid/change.ts";
import { parseGrid } from "./parse.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

const textWith = (compatibility) =>
  JSON.stringify({
    one: { type: "./a.ts", box: boxes[0], compatibility },
    many: { type: "./a.ts", boxes, shard: { by: "key", into: 2 }, compatibility },
  });

Deno.test("a grid file with compatibility gets an error for each entry", () => {
  const { grid, problems } = parseGrid(textWith("0.2"), "g.json");
  assertEquals([grid, problems.length], [undefined, 2]);
});

Deno.test("a stored grid with compatibility has the fingerprint that 0.6.0 gave it", () => {
  const fingerprints = ["0.1", "0.2"].map((value) =>
    fingerprintOf(parseGrid(textWith(value), "/g.json", { isStored: true }).grid)
  );
  assertEquals(fingerprints, ["c54e2f2c24ad5210", "d5257426be6408c6"]);
});
