// The ambient types must say what the modules do: each test compiles against the types and runs against the modules.

import {
  assert,
  assertEquals,
  assertExists,
  assertInstanceOf,
  AssertionError,
  assertNotInstanceOf,
  assertRejects,
  assertThrows,
} from "@std/assert";
import { abortable } from "@std/async/abortable";
import { parseArgs } from "@std/cli/parse-args";
import { BinaryHeap } from "@std/data-structures/binary-heap";
import { red, stripAnsiCode } from "@std/fmt/colors";
import { dirname, join } from "@std/path";
import { closestString, levenshteinDistance } from "@std/text";
import { parse as parseYaml } from "@std/yaml";

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true
  : false;
/** Compiles only where `T` is `true`. */
function holds<T extends true>(..._: T[]): void {}

Deno.test("@std/assert: assertions narrow", () => {
  const maybe = [1].find((n) => n > 0);
  assert(maybe !== undefined);
  holds<Same<typeof maybe, number>>();
  const other = ["a"].at(0);
  assertExists(other);
  holds<Same<typeof other, string>>();
  const error: unknown = new RangeError("high");
  assertInstanceOf(error, RangeError);
  assertEquals(error.message, "high");
  assertNotInstanceOf(error, SyntaxError);
});

Deno.test("@std/assert: assertThrows() and assertRejects() give the error of the class asked for", async () => {
  const thrown = assertThrows(() => assert(false, "no"), AssertionError, "no");
  holds<Same<typeof thrown, AssertionError>>();
  const rejected = await assertRejects(() => Promise.reject(new TypeError("bad")), TypeError);
  holds<Same<typeof rejected, TypeError>>();
  assertEquals([thrown.message, rejected.message], ["no", "bad"]);
});

Deno.test("@std/assert: a misspelt expectation does not compile", () => {
  // @ts-expect-error the types of the two sides differ
  assertThrows(() => assertEquals(1, "1"), AssertionError);
});

Deno.test("abortable(): gives the promise's value, or the signal's reason", async () => {
  const stop = new AbortController();
  const value = await abortable(Promise.resolve(7), stop.signal);
  holds<Same<typeof value, number>>();
  assertEquals(value, 7);
  const waiting = abortable(new Promise(() => {}), stop.signal);
  stop.abort(new RangeError("late"));
  await assertRejects(() => waiting, RangeError, "late");
});

Deno.test("parseArgs(): strings have their type, other flags have none", () => {
  const args = parseArgs(["--debug", "--seed", "7", "-n", "3", "grid.json"], {
    ...{ boolean: ["debug"], string: ["seed"], alias: { n: "number" }, unknown: () => true },
  });
  holds<Same<typeof args.seed, string | undefined>>();
  holds<Same<typeof args.debug, unknown>>();
  assertEquals([args.debug, args.seed, args.number, args._], [true, "7", 3, [
    "grid.json",
  ]]);
});

Deno.test("BinaryHeap: gives the least item first", () => {
  const heap = new BinaryHeap<number>((a, b) => a - b);
  heap.push(3, 1, 2);
  const least = heap.peek();
  holds<Same<typeof least, number | undefined>>();
  assertEquals([least, heap.pop(), heap.length, heap.toArray()], [1, 1, 2, [2, 3]]);
  heap.clear();
  assertEquals(heap.pop(), undefined);
});

Deno.test("the other modules load under their names", () => {
  assertEquals([stripAnsiCode(red("x")), stripAnsiCode("\x1b[31mx\x1b[39m")], ["x", "x"]);
  assertEquals([join("a", "..", "b"), dirname("a/b")], ["b", "a"]);
  assertEquals([closestString("hep", ["size", "help"]), levenshteinDistance("ab", "b")], [
    "help",
    1,
  ]);
  assertEquals(parseYaml("a:\n  - b\n"), { a: ["b"] });
});
