import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { UsageError } from "../shell/command.ts";
import { describeStrayCharacters, readEntityQuery } from "./entity_query.ts";

function read(flag: string, ...texts: string[]) {
  const values = (name) => name === flag ? texts : [];
  const value = (name) => values(name).join(",") || undefined;
  return readEntityQuery({ values, value, integer: () => undefined });
}

Deno.test("readEntityQuery() names the flag that is invalid", () => {
  for (
    const [flag, text] of [
      ["ask", '{"detail":true}'],
      ["where", `a=${"x".repeat(9999)}`],
      ["search", "x".repeat(1001)],
      ["order-by", "a,a:desc"],
      ["order-by", "a,b,c,d,e"],
    ]
  ) assertThrows(() => read(flag, text), UsageError, `Cannot use --${flag}: `);
});

Deno.test("readEntityQuery() collects the values of each operator, and keeps the order of the orders", () => {
  assertEquals(read("where", "a!=1", "a&=2", "a!=x!=y", "a=3", "a&=4", "a<5", "b=c&=d").where, {
    a: { in: ["3"], not: { in: ["1", "x!=y"] }, all: ["2", "4"], lt: "5" },
    b: "c&=d",
  });
  assertEquals(Object.entries(read("order-by", "b:desc", "a").orderBy), [["b", "desc"], [
    "a",
    "asc",
  ]]);
});

Deno.test("describeStrayCharacters() suggests the value without quotes, spaces or signs", () => {
  for (const condition of ["name==bo", "name='bo'", "name=bo ", 'name^="bo"']) {
    assertStringIncludes(describeStrayCharacters(["a=1", condition]), 'did you mean "bo"?');
  }
  assertEquals(describeStrayCharacters(["name=o'neil", "name=", "sign=="]), undefined);
});
