import { assertEquals } from "@std/assert";
import { makeStatusSchema } from "../../box/operator/status.ts";
import { tableOfBoxes } from "./box_columns.ts";
import { command } from "./status.ts";

const read = new Set<string | symbol>();
const status = new Proxy({ upMs: 0, journalBytes: 0, syncMs: null, links: [] }, {
  get: (fields, name) => (read.add(name), fields[name]),
});
const [headings] = tableOfBoxes([status]);

/** The fields of a box's status that appear below the table, or only in the JSON. */
const withoutColumn = `type awaits lacks statuses syncAgeMs room requests unstored replicas backup
  objections remarks clock grid report restoredAgents hasHidden heard founders`.split(/\s+/);

Deno.test("each field of a box's status has a column, or is known to have none", () => {
  const unshown = Object.keys(makeStatusSchema().shape).filter((field) => !read.has(field));
  assertEquals(
    new Set(unshown),
    new Set(withoutColumn),
    "Add a column in box_columns.ts, or add the field to withoutColumn",
  );
});

Deno.test("a status requires no new field", () => {
  const required = Object.entries(makeStatusSchema().shape)
    .filter(([, schema]) => !schema.safeParse(undefined).success);
  assertEquals(
    required.map(([field]) => field).join(" "),
    "type box version upMs awaits lacks agents statuses queued held syncMs syncAgeMs requests " +
      "replicas journalBytes objections remarks links report",
    "Make a new field optional, since boxes of the previous release do not send it",
  );
});

Deno.test("the help explains each column whose heading does not explain itself", () => {
  const plain = ["BOX", "VERSION", "UP", "AGENTS", "LINKS"];
  const explained = [...plain, ...command.doc.match(/\b[A-Z]+\b/g)];
  const missing = headings.filter((heading) => !explained.includes(heading));
  assertEquals(missing, [], "Explain these columns in the doc of status.ts");
});

Deno.test("the manual's table of boxes has each column", async () => {
  const path = "docs/operations/monitor.md";
  const page = await Deno.readTextFile(new URL(`../../${path}`, import.meta.url));
  assertEquals(/^BOX +VERSION.*/m.exec(page)?.[0].split(/ +/), headings, `Update ${path}`);
});
