import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { sharedFlags, shortHelpOf } from "./commands.ts";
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

Deno.test("schemaTable() only names a key that an earlier table describes alike", () => {
  const shown = new Map();
  const tableOf = (link: string, size: number) =>
    schemaTable({
      properties: {
        port: { type: "integer", description: "The port" },
        size: { type: "integer", description: "The size", default: size },
      },
      required: ["port"],
    }, { head: "attr", place: { link, shown } });
  assertStringIncludes(tableOf("first", 1), "The port");
  assertEquals(tableOf("second", 2).split("\n").slice(2), [
    "| `size` | integer | `2` | The size |",
    "",
    "As in first: `port` (required).",
  ]);
  assertEquals(tableOf("third", 1), "As in first: `port` (required), `size`.");
});

Deno.test("a command's section describes each flag that is not shared, and names the others", () => {
  const usual = { "--json": "Print JSON", "--at BOX": "Connect there" };
  const rare = { "--json": "Print lines" };
  const all = [usual, usual, usual, rare, rare, { "--once": "Run once" }];
  const shared = sharedFlags(all.map((flags) => ({ flags })));
  assertEquals(Object.fromEntries(shared), usual);
  const flagsShown = (flags: Record<string, string>) =>
    shortHelpOf(
      {
        name: "go",
        synopsis: "",
        flags,
        examples: {},
        operands: [0, 0],
        run: () => Promise.resolve(0),
      },
      "Go",
      shared,
    ).replaceAll(/ +/g, " ").split("\n").slice(4, -1);
  assertEquals(flagsShown(usual), ["Shared flags: --json, --at", ""]);
  assertEquals(flagsShown(rare), ["Flags:", " --json Print lines", ""]);
  assertEquals(flagsShown({}), []);
});
