import { assertEquals } from "@std/assert";
import { standingBy } from "../../core/grid/change.ts";
import { fingerprintAfter, surveyOf } from "./survey.ts";

const version = (name: string, ...boxes: string[]) => (
  { text: "", fingerprint: name, file: name, boxes }
);
const [old, next, rival] = [
  version("old", "a", "b"),
  version("new", "b", "c"),
  version("rival", "a"),
];

/** The report of a box in a change with two stages. */
function at(stage: number, to = next, from = old, earlier: string[] = []) {
  const stages = [{ words: "", tasks: [] }, { words: "", tasks: [] }];
  const change = { number: earlier.length + 1, id: "", from, to, earlier, stages, disks: {} };
  const { fingerprint } = stage === stages.length ? to : from;
  return { fingerprint, hasEntered: true, progress: { change, stage, done: [] } };
}

const started = (fingerprint: string) => ({ fingerprint, hasEntered: true });

Deno.test("surveyOf() goes by the box that is furthest", () => {
  const cases = [
    [{}, "unknown"],
    [{ a: started("old"), c: started("new") }, "before"],
    [{ a: started("old"), c: at(standingBy) }, "before"],
    [{ a: started("old"), b: at(1) }, "during"],
    [{ a: started("old"), b: at(2) }, "after"],
    [{ a: at(2) }, "after"],
    [{ c: at(2) }, "after"],
    [{ b: started("new"), c: started("new") }, "after"],
    [{ a: at(0, rival), b: started("old") }, "changed"],
    [{ a: at(2, rival), b: started("old") }, "changed"],
    [{ b: at(0, rival, next, ["old"]) }, "changed"],
    [{ a: at(2, old, rival, ["old"]), b: at(2, rival) }, "before"],
    [{ a: started("old"), b: started("edited") }, "other"],
  ] as const;
  for (const [reports, kind] of cases) {
    const found = surveyOf(old, next, new Map(Object.entries(reports)));
    assertEquals(found.kind, kind, JSON.stringify(reports));
  }
});

Deno.test("surveyOf() does not believe a new box that was started too early, or in another grid", () => {
  const kindOf = (reports: object) => surveyOf(old, next, new Map(Object.entries(reports))).kind;
  assertEquals(kindOf({ c: started("new") }), "unknown");
  assertEquals(kindOf({ a: started("old"), c: at(1, rival, version("foreign", "c")) }), "before");
});

Deno.test("fingerprintAfter() knows the versions that a change remembers", () => {
  const { progress } = at(0, rival, next, ["old"]);
  const all = [0, 1, 2, 3].map((number) => fingerprintAfter(progress, number));
  assertEquals(all, ["old", "new", "rival", undefined]);
});
