import { assertEquals } from "@std/assert";
import { a, counterOn, written } from "../../tests/rigs/change.ts";
import { isOfOwnGrid } from "./box_answer.ts";

const runs = { grid: written({ till: counterOn({ box: a }) }).grid, fingerprint: "mine" };
const young = { id: "own", foundedAt: 2, aliases: [] };
const settled = { ...young, met: [a] };
const fromMine = { change: { from: { fingerprint: "mine" }, earlier: [] } };

const counts = (own, grid, progress = undefined) => {
  const other = { id: "other", foundedAt: 1, aliases: [], fingerprint: "theirs", names: ["wages"] };
  return isOfOwnGrid({ grid: { ...other, knows: true, ...grid }, progress }, own, runs);
};

Deno.test("isOfOwnGrid() believes a box with the same id, and one without an id", () => {
  assertEquals(counts(settled, { aliases: ["own"] }), true);
  assertEquals(isOfOwnGrid({}, settled, runs), true);
});

Deno.test("isOfOwnGrid(): a new box believes only a grid that has something in common with its file", () => {
  for (const own of [undefined, young]) {
    assertEquals(counts(own, {}), false);
    assertEquals(counts(own, { names: ["till"] }), true);
    assertEquals(counts(own, {}, fromMine), true);
  }
});

Deno.test("isOfOwnGrid(): a box whose id is final believes no other grid, whatever its file", () => {
  assertEquals(counts(settled, { names: ["till"] }, fromMine), false);
  const born = { ...young, isBorn: true };
  assertEquals(counts(born, { isBorn: true }, fromMine), false);
  assertEquals(counts(born, {}, fromMine), true);
});
