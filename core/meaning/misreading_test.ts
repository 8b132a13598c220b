import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../definitions/define.ts";
import { fieldPathsOf, renamesBetween } from "./field_paths.ts";
import { type Meaning, meaningOf, withMeaning } from "./meaning.ts";
import { suspicionsOf } from "./misreading.ts";
import { upgradeSourceOf } from "./upgrade_source.ts";

/** Whether the last code is refused after the others have run. Each is a version and the source of its `upgrade`. */
function isRefused(...codes: [number, string?][]): boolean {
  const meanings = codes.map(([version, source]): Meaning => (
    { version, keyedBy: "key", ...source && { upgrade: upgradeSourceOf(source) } }
  ));
  const stored = meanings.slice(0, -1).reduce(withMeaning, undefined);
  const contents = { hasState: true, hasOlder: () => false, isIdempotent: () => false };
  return suspicionsOf(stored, meanings.at(-1)).some((each) => each(contents) !== undefined);
}

const toCents = "(old) => ({ ...old, price: old.price * 1000 })";

Deno.test("suspicionsOf() knows an upgrade again, however it is written", () => {
  for (
    const source of [
      toCents,
      "upgrade(state, _from) { // In cents.\n return { ...state, 'price': state.price * 1e3, }; }",
      "old => ({ ...old, price: old.price * 1_000, tags: [] })",
      "({ price, ...rest }) => ({ ...rest, price: price * 1000 })",
    ]
  ) {
    assertEquals(isRefused([1], [2, toCents], [3, source]), true, source);
    assertEquals(isRefused([1], [2, toCents], [2], [3], [4], [5], [6, source]), true, source);
    assertEquals(isRefused([1], [2, toCents], [2, source]), false, source);
  }
});

Deno.test("suspicionsOf() accepts an upgrade that has not converted these data", () => {
  const toEuros = "(old) => ({ ...old, price: old.price / 1000 })";
  const guarded = "(old, from) => from > 1 ? old : { ...old, price: old.price * 1000 }";
  assertEquals(isRefused([1, toCents], [2, toCents]), false);
  assertEquals(isRefused([2], [2, toCents], [3, toCents]), false);
  assertEquals(isRefused([1], [2, toCents], [3, guarded], [4, guarded]), false);
  assertEquals(isRefused([1], [2, toCents], [3, toEuros], [4, toCents]), false);
  assertEquals(isRefused([1], [2, "(old) => old"], [3, "(old) => old"]), false);
  // A group that still runs version 1 may go back, and try again.
  assertEquals(isRefused([1], [2, toCents], [1], [3, toCents]), false);
});

Deno.test("renamesBetween() pairs a field that goes with one that comes, at any depth", () => {
  const renames = (before, after) =>
    renamesBetween(...[before, after].map((each) => fieldPathsOf(z.object(each), "output")));
  const count = z.int();
  const within = (fields) => ({ all: z.record(z.string(), z.array(z.object(fields).nullable())) });
  assertEquals(renames(within({ a: count }), within({ b: count })), [
    { from: "all[][].a", to: "all[][].b" },
  ]);
  assertEquals(renames({ a: count, ...within({}) }, within({ a: count })), [
    { from: "a", to: "all[][].a" },
  ]);
  assertEquals(renames({ a: count, ...within({}) }, within({ b: count })), []);
  assertEquals(renames({ a: z.array(count) }, { b: count }), []);
  const tree = z.object({ a: count, children: z.array(z.lazy(() => tree)) });
  assertEquals(renames({ tree }, { tree, b: count }), []);
});

Deno.test("another apply is suspected also with keyedBy, and a reformatted one is not", () => {
  const meaningWith = (apply) =>
    meaningOf(defineAgent({
      type: "till",
      keyedBy: "id",
      protocol: { add: z.object({ id: z.string() }), ok: z.object({}) },
      requests: { add: "ok" },
      record: z.looseObject({}),
      durable: () => ({ total: 0 }),
      apply,
      on: { add: (_, __, ctx) => ctx.answer({ type: "ok" }) },
    }));
  const stored = withMeaning(undefined, meaningWith((sum, { cents }) => (sum.total += cents)));
  const count = (apply) => suspicionsOf(stored, meaningWith(apply)).length;
  assertEquals(count((sum, { euros }) => (sum.total += euros)), 1);
  assertEquals(count((sum, { cents }) => sum.total += cents), 0);
});
