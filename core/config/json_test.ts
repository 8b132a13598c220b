import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { readJson } from "./json.ts";
import { type Path, showPath } from "../text/wording.ts";
import type { Field, ProblemDescription } from "./field.ts";
import { describeFinding } from "./problem.ts";
import { slow } from "../../tests/rigs/slow.ts";

type Fault = ProblemDescription & { path: Path; offset: number };

function read(text: string, depthMax = 128): { root: Field | undefined; faults: Fault[] } {
  const faults: Fault[] = [];
  const root = readJson(
    text,
    depthMax,
    (path, offset, finding) => faults.push({ path, offset, ...finding }),
  );
  return { root, faults };
}

/** The faults of a text, each as `offset path found, expected wanted`. */
function faultsOf(text: string): string[] {
  return read(text).faults.map(({ path, offset, ...finding }) =>
    `${offset} ${[showPath(path), describeFinding(finding)].join(" ").trim()}`
  );
}

Deno.test("readJson: keeps the order of the text and where everything stands", () => {
  const { root } = read('{ "10": [1, "x"], "2": null }');
  assert(root?.kind === "object");
  assertEquals(root.members.map(({ key, keyOffset, offset }) => [key, keyOffset, offset]), [
    ["10", 2, 8],
    ["2", 18, 23],
  ]);
  const list = root.get("10");
  assert(list?.kind === "array");
  assertEquals(list.items.map(({ offset }) => offset), [9, 12]);
});

Deno.test("readJson: keeps duplicate keys, the first of them by key", () => {
  const { root, faults } = read('{ "a": 1, "a": 2 }');
  assert(root?.kind === "object");
  assertEquals(faults, []);
  assertEquals(root.members.map(({ value }) => value), [1, 2]);
  assertEquals(root.get("a"), root.members[0]);
  assertEquals(root.value, { a: 2 });
});

Deno.test("readJson: goes on after faults that leave no doubt", () => {
  assertEquals(faultsOf('{ /* c */ "a": [1, 2,], // d\n "b": 3 "c": "\\q\\u12" }'), [
    "2 has a comment. Remove it, since JSON has no comments",
    "20 a has a comma after its last value. Remove it, since JSON allows none there",
    "24 has a comment. Remove it, since JSON has no comments",
    '37 has the string "c", expected a comma before it',
    '42 has the string "\\\\q\\\\u12", expected four hexadecimal digits after each \\u',
  ]);
  for (const e of ["\\q", "\\u12", "\t"]) {
    const { root } = read(`{ "a": [1, 2,], "b": { "c": 3, } "d": 4, "e": "${e}" }`);
    assert(root !== undefined);
    const { e: _, ...rest } = Object(root.value);
    assertEquals(rest, { a: [1, 2], b: { c: 3 }, d: 4 });
  }
});

Deno.test("readJson: gives up at the first fault that leaves the rest in doubt", () => {
  const value = "a string in double quotes, a number, an object, an array, true, false or null";
  const cases: Record<string, string> = {
    '{ "a": , "b": 1,, }': `7 has ",", expected ${value}`,
    "{ 'a': 1 }": `2 has "'a'", expected ${value}`,
    '{ "a": True }': `7 has "True", expected ${value}`,
    "{ 1: 1 }": '2 has "1", expected a name in double quotes',
    '{ "a" 1 }': '6 has "1", expected a colon',
    '{ "a": 1': '8 ends too early, expected a closing "}"',
    '{ "a": 1, ': "10 ends too early, expected a name in double quotes",
    '{ "a": [1': '9 a ends too early, expected a closing "]"',
    '{ "a": [1 }': `10 a has "}", expected a comma before it`,
    '{ "a": "b }\n':
      "7 has a string without an end, expected a closing double quote on the same line",
    '{ "a": 1. }': '7 has "1.", expected a digit after it',
    "{} {}": '3 has "{", expected nothing after its end',
    "{} /* x": "3 has a comment without an end, expected plain JSON without comments",
    "": `0 ends too early, expected ${value}`,
  };
  for (const [text, fault] of Object.entries(cases)) {
    assertEquals(faultsOf(text)[0], fault);
    assertEquals(read(text).root, undefined, text);
  }
});

Deno.test("readJson: refuses control characters in strings and numbers without an end", () => {
  assertEquals(faultsOf('["\t"]'), [
    '1 has the string "\\t", expected control characters written as \\u and four digits',
  ]);
  assertEquals(faultsOf("[1e308, -1e309]"), ['8 has "-1e309", expected a smaller number']);
});

Deno.test("readJson: refuses what is nested too deeply, without using the stack up", () => {
  const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);
  assertEquals(read(nested(3), 3).faults, []);
  assertEquals(read(nested(4), 3).faults, [{
    path: [0, 0],
    offset: 3,
    found: "is nested too deeply",
    wanted: "at most 3 objects and arrays within each other",
  }]);
  assertEquals(read("[".repeat(1_000_000)).root, undefined);
  assertEquals(read('{"a":'.repeat(1_000_000)).root, undefined);
});

Deno.test("readJson: reads -0 as 0, as every other box would", () => {
  const { root } = read("-0");
  assert(root?.kind === "scalar");
  assertStrictEquals(root.value, 0);
});

Deno.test("Field.value: makes a property of the name __proto__, not a prototype", () => {
  const { root } = read('{ "__proto__": { "a": 1 } }');
  assert(root !== undefined);
  const value = Object(root.value);
  assertEquals(Object.keys(value), ["__proto__"]);
  assertEquals(value.a, undefined);
});

/** What JSON.parse makes of a text, without -0; undefined for what is not JSON or beyond all numbers. */
function twin(text: string): unknown {
  try {
    return JSON.parse(text, (_, value) => {
      if (value === Infinity || value === -Infinity) throw new RangeError();
      return value === 0 ? 0 : value;
    });
  } catch {
    return undefined;
  }
}

slow.test("readJson: accepts what JSON.parse accepts, and nothing else", () => {
  const sign = fc.constantFrom(
    ...'{}[]:,"\\/*-+.eE0123456789 \n\r\tabtrufalsn\u00a0\u2028\ufeff\u0000',
    '"a"',
    '"a":',
    "true",
    "null",
    "1.5",
    "\\u00e9",
  );
  const texts = fc.oneof(
    fc.array(sign, { maxLength: 12 }).map((signs) => signs.join("")),
    fc.json(),
    fc.tuple(fc.json(), fc.nat(), sign).map(([text, at, other]) =>
      text.slice(0, at % (text.length + 1)) + other + text.slice(at % (text.length + 1) + 1)
    ),
  );
  fc.assert(
    fc.property(texts, (text) => {
      const { root, faults } = read(text);
      const wanted = twin(text);
      assertEquals(faults.length === 0, wanted !== undefined, text);
      if (root !== undefined && faults.length === 0) {
        assertEquals<unknown>(root.value, wanted, text);
      }
    }),
    { numRuns: 2000 },
  );
});
