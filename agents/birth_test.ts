import { assertEquals, assertNotEquals } from "@std/assert";
import { gridIdOf, isRosterOf, nextBirthStep } from "./birth.ts";

const dataBoxes = ["a", "b", "c"];
const roster = { a: "a1", b: "b1", c: "c1" };
const other = { ...roster, c: "c0" };
const [b, c] = [{ disk: "b1" }, { disk: "c1" }];
const stored = { b: { ...b, roster }, c: { ...c, roster } };
const running = (knowsAsker: boolean, of = roster) => ({ gridId: gridIdOf(of), knowsAsker });

/** The next step of box a. */
const stepOf = (own: object, answers: object, isNew = false) =>
  nextBirthStep({
    box: "a",
    own: { disk: "a1", ...own },
    dataBoxes,
    isNew,
    answers: new Map(Object.entries(answers)),
  });

Deno.test("nextBirthStep() makes a roster only if all boxes are empty, and the grid is new", () => {
  assertEquals(stepOf({}, { b }, true), { type: "awaitBoxes", boxes: ["c"] });
  assertEquals(stepOf({}, { b, c }), { type: "awaitInit" });
  assertEquals(stepOf({}, { b, c }, true), { type: "store", roster });
});

Deno.test("nextBirthStep() copies a roster, unless it is of other boxes", () => {
  assertEquals(stepOf({}, { b: stored.b }), { type: "store", roster });
  assertEquals(stepOf({}, { b: { ...b, roster: other }, c }, true), {
    type: "store",
    roster: other,
  });
  assertEquals(stepOf({}, { b: { ...b, roster: { b: "b1" } }, c }), { type: "awaitInit" });
});

Deno.test("nextBirthStep() begins once all boxes have stored the roster, or one runs it", () => {
  assertEquals(stepOf({ roster }, { b: stored.b, c }), { type: "awaitBoxes", boxes: ["c"] });
  assertEquals(stepOf({ roster }, stored), { type: "begin", roster });
  assertEquals(stepOf({ roster }, { b: running(true) }), { type: "begin", roster });
});

Deno.test("nextBirthStep() names the boxes that have stored another roster", () => {
  const answers = { b: stored.b, c: { ...c, roster: other } };
  assertEquals(stepOf({ roster }, answers, true), { type: "conflict", boxes: ["c"] });
});

Deno.test("nextBirthStep() never begins on a disk that the roster does not name", () => {
  const own = { disk: "a2", roster };
  assertEquals(stepOf(own, stored, true), { type: "awaitBoxes", boxes: ["b", "c"] });
  assertEquals(stepOf(own, { b: running(true) }, true), { type: "rejoin" });
});

Deno.test("nextBirthStep() rejoins a running grid, even with --new", () => {
  assertEquals(stepOf({}, { b: running(true) }, true), { type: "rejoin" });
  assertEquals(stepOf({ roster }, { b: running(true, other) }, true), { type: "rejoin" });
});

Deno.test("nextBirthStep() waits for all boxes if no running one knows the box", () => {
  assertEquals(stepOf({}, { b: running(false) }, true), { type: "awaitBoxes", boxes: ["c"] });
  assertEquals(stepOf({}, { b: running(false), c }, true), { type: "rejoin" });
});

Deno.test("gridIdOf() depends on the disks, and not on the order of the boxes", () => {
  assertEquals(gridIdOf({ c: "c1", b: "b1", a: "a1" }), gridIdOf(roster));
  assertNotEquals(gridIdOf(other), gridIdOf(roster));
});

Deno.test("isRosterOf() requires exactly the boxes that keep data", () => {
  const lists = [dataBoxes, ["a", "b"], ["a", "b", "d"], [...dataBoxes, "d"]];
  assertEquals(lists.map((boxes) => isRosterOf(roster, boxes)), [true, false, false, false]);
});
