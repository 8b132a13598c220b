import { assertEquals, assertThrows } from "@std/assert";
import { searchTextOf } from "./search_text.ts";
import { setTimeLimits } from "./time_limit.ts";

const textOf = (result) => searchTextOf({ search: (durable) => durable }, result);

Deno.test("searchTextOf() joins the strings of an array, and skips null and undefined", () => {
  assertEquals([textOf("a b"), textOf([null, "a", undefined, "b"]), textOf([])], [
    "a b",
    "a\nb",
    "",
  ]);
  assertEquals(searchTextOf({}, { title: "a" }), "");
});

Deno.test("searchTextOf() says what search has returned in place of a text", () => {
  const mistakes = {
    "found undefined, expected a string or an array of strings": undefined,
    "found null": null,
    "found a number": 7,
    "found an object": { title: "a" },
    "found a promise": Promise.resolve("a"),
    "element 1 is an array, expected a string, null or undefined": ["a", ["b"]],
    "element 0 is a boolean": [false],
  };
  for (const [why, result] of Object.entries(mistakes)) {
    assertThrows(() => textOf(result), TypeError, `Cannot use the result of search(): ${why}`);
  }
});

Deno.test("searchTextOf() takes up to 8,000,000 characters, with the line feeds", () => {
  const half = "a".repeat(4_000_000);
  for (const result of [half + half, [half, null, half.slice(1)]]) {
    assertEquals(textOf(result).length, 8_000_000);
  }
  for (const result of [`${half} ${half}`, [half, half]]) {
    assertThrows(() => textOf(result), TypeError, "8000001 characters, expected at most 8000000");
  }
});

Deno.test("searchTextOf() calls search under the agent's time limit", () => {
  const calls = [];
  setTimeLimits({ ofType: (type) => ({ run: (call, act) => (calls.push([type, call]), act()) }) });
  try {
    assertEquals(searchTextOf({ type: "note", search: () => "a" }, {}, "n1"), "a");
  } finally {
    setTimeLimits(undefined);
  }
  assertEquals(calls, [["note", { kind: "function", name: "search", key: "n1", isPure: true }]]);
});
