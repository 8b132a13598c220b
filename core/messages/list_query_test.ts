import { assertEquals, assertMatch } from "@std/assert";
import { formatCursor } from "./cursor.ts";
import { validateInspection } from "./inspection.ts";

const whyOf = (options) => validateInspection({ type: "ovid.list", ...options })?.why;

const names = (count: number) => Array.from({ length: count }, (_, at) => `f${at}`);
const orderOf = (fields: string[]) => Object.fromEntries(fields.map((field) => [field, "asc"]));

Deno.test("validateInspection() accepts a list up to each limit, and refuses it beyond", () => {
  const limits = [
    [32, (count) => ({ where: { tags: { all: names(count) } } })],
    [1000, (count) => ({ where: { tags: { not: { in: names(count) } } } })],
    [1000, (count) => ({ search: "x".repeat(count) })],
    [4, (count) => ({ orderBy: orderOf(names(count)) })],
    [16, (count) => ({ fields: names(count) })],
  ] as const;
  for (const [most, optionsOf] of limits) {
    assertEquals(whyOf(optionsOf(most)), undefined);
    assertMatch(String(whyOf(optionsOf(most + 1))), new RegExp(`expected at most ${most}$`));
  }
});

Deno.test("validateInspection() names the malformed option of a list", () => {
  const mistakes = [
    [{ where: { tags: { not: ["a"] } } }, /^where: tags.not is an array/],
    [{ where: { tags: { not: { in: [], gt: 1 } } } }, /^where: tags.not is another object/],
    [{ where: { tags: { all: "a" } } }, /^where: tags.all is not an array/],
    [{ search: null }, /^search: expected a string/],
    [{ fields: "status" }, /^fields: expected an array/],
    [{ orderBy: { at: "asc", title: undefined } }, /^orderBy: expected fields/],
    [
      { orderBy: { at: "asc", 2027: "asc" } },
      /^orderBy: the field "2027" cannot be one of several/,
    ],
    [{ sum: 1 }, /^sum: expected a string/],
    [{ sum: "cents", by: "status" }, /^sum: give either/],
  ] as const;
  for (const [options, expected] of mistakes) assertMatch(String(whyOf(options)), expected);
  assertEquals(whyOf({ orderBy: { 2027: "asc" }, where: { tags: { not: null } } }), undefined);
});

Deno.test("a cursor is refused if the fields of its order are swapped", () => {
  const after = formatCursor("4a 4b key", { a: "asc", b: "asc" });
  assertEquals(whyOf({ after, orderBy: orderOf(["a", "b"]) }), undefined);
  assertMatch(String(whyOf({ after, orderBy: orderOf(["b", "a"]) })), /with the same order/);
});
