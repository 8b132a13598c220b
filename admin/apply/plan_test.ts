import { assertEquals } from "@std/assert";
import { neededOf } from "./plan.ts";

const up = ["a", "b", "c", "new"];
const needs = [
  { boxes: ["a", "b", "c"], count: 2, why: "to agree" },
  { boxes: ["new"], count: 1, why: "to be started" },
];
const needed = (...links) => neededOf(links.map((link) => link.split(">")), up, needs);

Deno.test("neededOf() leaves behind one box that is cut off, as if it were down", () => {
  assertEquals(needed(), []);
  assertEquals(needed("c>a", "c>b", "new>c"), []);
});

Deno.test("neededOf() names the links of a box that the change needs", () => {
  assertEquals(needed("new>a", "new>b", "new>c").length, 2);
  assertEquals(needed("b>a", "c>a", "c>b").length, 1);
});
