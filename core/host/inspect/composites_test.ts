import { assertEquals, assertThrows } from "@std/assert";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { indexFieldsOf } from "../../contract/index_fields.ts";
import { compositePrefixOf, sortKeyOf } from "../../data/sort_key.ts";
import { missingComposite } from "./composites.ts";
import { filterOf } from "./conditions.ts";

Deno.test("missingComposite() names the fields with one value, unless an entry has them all", () => {
  const missing = (where, declared = []) =>
    missingComposite("seq", filterOf({ where }).conditions, declared);
  const where = { channel: "a", parent: 0, author: { in: ["b", "c"] }, seq: { gt: 1 } };
  assertEquals(missing(where), ["channel", "parent", "seq"]);
  assertEquals(missing(where, [["channel", "seq"]]), ["channel", "parent", "seq"]);
  assertEquals(missing(where, [["parent", "channel", "seq"]]), undefined);
  assertEquals(missing({ channel: { not: "a" } }), undefined);
});

Deno.test("the prefix of one value of a composite begins that of no other", () => {
  const values = fc.oneof(fc.string({ unit: fc.constantFrom(..." !0a\0") }), fc.integer());
  const prefixOf = (value) => compositePrefixOf(sortKeyOf(value));
  fc.assert(
    fc.property(values, values, (a, b) => prefixOf(a).startsWith(prefixOf(b)) === (a === b)),
  );
});

Deno.test("a composite may have only one array, and not as its order", () => {
  const fieldsBy = (sortable) => () =>
    indexFieldsOf({ sortable, index: () => ({ a: [1], b: [2], c: 3 }) }, {});
  assertThrows(fieldsBy([["a", "b", "c"]]), Error, "a and b are arrays, expected at most one");
  assertThrows(fieldsBy([["c", "a"]]), Error, "a is an array, which cannot be sortable");
});
