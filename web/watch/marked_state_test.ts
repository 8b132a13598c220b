import { assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { markedLines } from "./marked_state.ts";

const marks = (state, other) =>
  markedLines(state, other).filter(({ isChanged }) => isChanged).map(({ text }) => text.trim());

Deno.test("markedLines() marks only what was changed, added or removed", () => {
  const before = { seats: 1, hall: { city: "Rome", rows: 9 }, cast: ["a", "b", "c"], old: [1] };
  const after = { hall: { city: "Oslo", rows: 9 }, seats: 1, cast: ["a", "x", "b", "c"] };
  assertEquals(marks(before, after), ['"city": "Rome",', '"old": [', "1", "]"]);
  assertEquals(marks(after, before), ['"city": "Oslo",', '"x",']);
});

Deno.test("markedLines() gives the date of a Date, and of a time in milliseconds", () => {
  const ms = Date.UTC(2027, 0, 5);
  const state = { opens: { $object: null, date: ms }, paidAt: ms, barcode: ms };
  const date = "2027-01-05T00:00:00Z";
  assertEquals(
    markedLines(state, state).slice(1, -1).map(({ text, note }) => [text.trim(), note]),
    [
      [`"opens": "${date}",`, "Date"],
      [`"paidAt": ${ms},`, date],
      [`"barcode": ${ms}`, undefined],
    ],
  );
});

Deno.test("markedLines() writes JSON, and marks a line exactly if the states differ", () => {
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(0, "", null),
      fc.array(tie("json"), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom("a", "constructor"), tie("json"), { noNullPrototype: true }),
    ),
  }));
  const sorted = (value) => Deno.inspect(value, { sorted: true, depth: 9 });
  const agree = (one, other) => {
    const text = markedLines(one, other).map(({ text }) => text).join("\n");
    assertEquals(text, JSON.stringify(one, null, 2));
    const isMarked = marks(one, other).length + marks(other, one).length > 0;
    assertEquals(isMarked, sorted(one) !== sorted(other));
  };
  fc.assert(fc.property(json, json, agree), { numRuns: 2000 });
});
