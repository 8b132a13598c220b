import { assertEquals, assertRejects } from "@std/assert";
import { lineOf, lostValue } from "../../box/store/row_lines.ts";
import { Unavailable } from "./box_link.ts";
import { withBorrowed } from "./losses.ts";

const rowOf = (value: string) => new TextEncoder().encode(lineOf(["entity", "k", value]));
const lender = (answer: () => object) => ({
  store: "store",
  link: { call: () => Promise.try(answer) },
});

Deno.test("withBorrowed() leaves a row lost only if every other replica has answered without it", async () => {
  const has = lender(() => ({ found: { base64: btoa("1"), bytes: 1 } }));
  const lacks = lender(() => ({}));
  const locked = lender(() => Promise.reject(new Unavailable("b", "it is locked", "damage")));
  const borrow = (...lenders) => withBorrowed(rowOf(lostValue), lenders, undefined);
  assertEquals(await borrow(locked, has), rowOf("1"));
  assertEquals(await borrow(lacks, lacks), rowOf(lostValue));
  assertEquals((await assertRejects(() => borrow(locked, lacks), Unavailable)).kind, "passing");
});
