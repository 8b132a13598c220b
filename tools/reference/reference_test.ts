import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { fillBlocks, staleReferences } from "./main.ts";
import { schemaTable } from "./schema_table.ts";
import { slow } from "../../tests/rigs/slow.ts";

slow.test("the references in docs/ say what the code says", async () => {
  assertEquals([...(await staleReferences()).keys()], [], "Out of date; run deno task docs");
});

Deno.test("fillBlocks() replaces what is between the markers, and keeps the rest", () => {
  const page = (text: string) =>
    `# A\n\n<!-- deno task docs: a -->\n\n${text}\n\n<!-- end -->\nB\n`;
  assertEquals(fillBlocks("a.md", page("old"), { a: "$& new" }), page("$& new"));
  assertThrows(() => fillBlocks("a.md", page("old"), { a: "", b: "" }), Error, "expected [a, b]");
  assertThrows(() => fillBlocks("a.md", page("old"), {}), Error, "markers for [a]");
});

Deno.test("schemaTable() lists nested keys, and refuses one without a description", () => {
  const size = { type: "integer", minimum: 1, maximum: 9, default: 2 };
  const tableOf = (key: typeof size & { description?: string }) =>
    schemaTable({ properties: { batch: { properties: { size: key } } } }, { head: "attr" });
  assertStringIncludes(
    tableOf({ ...size, description: "This | that." }),
    "| `batch.size` | integer, 1 to 9 | `2` | This \\| that |",
  );
  assertThrows(() => tableOf(size), Error, "Cannot document batch.size");
});
