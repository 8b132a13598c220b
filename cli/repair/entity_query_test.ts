import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { UsageError } from "../shell/command.ts";
import { describeStrayCharacters, readEntityQuery } from "./entity_query.ts";

Deno.test("readEntityQuery() names the flag that is invalid", () => {
  for (const [flag, text] of [["ask", '{"detail":true}'], ["where", `a=${"x".repeat(9999)}`]]) {
    const values = (name) => name === flag ? [text] : [];
    const call = { values, value: (name) => values(name)[0], integer: () => undefined };
    assertThrows(() => readEntityQuery(call), UsageError, `Cannot use --${flag}: `);
  }
});

Deno.test("describeStrayCharacters() suggests the value without quotes, spaces or signs", () => {
  for (const condition of ["name==bo", "name='bo'", "name=bo ", 'name^="bo"']) {
    assertStringIncludes(describeStrayCharacters(["a=1", condition]), 'did you mean "bo"?');
  }
  assertEquals(describeStrayCharacters(["name=o'neil", "name=", "sign=="]), undefined);
});
