import { assertEquals, assertStringIncludes } from "@std/assert";
import { ovid, Workspace } from "../../../tests/e2e/shared/support.ts";

Deno.test("ovid check names a field that cannot be sent, and fails unless it is optional", async () => {
  using workspace = new Workspace();
  const grid = { tables: { type: "./table.js", box: "127.0.0.1:5000" } };
  Deno.writeTextFileSync(workspace.file("g.json"), JSON.stringify(grid));
  for (const [day, expected] of [["z.date()", 3], ["z.date().optional()", 0]]) {
    Deno.writeTextFileSync(
      workspace.file("table.js"),
      `import { defineAgent } from "ovid"; import { z } from "zod";
      export default defineAgent({ type: "table", protocol: { book: z.object({ day: ${day} }) }, on: { book() {} } });`,
    );
    const { code, stderr } = await ovid(["check", "g.json"], { cwd: workspace.path });
    assertStringIncludes(stderr, "protocol.book.day has the type Date, which cannot be sent");
    assertEquals(code, expected);
  }
});
