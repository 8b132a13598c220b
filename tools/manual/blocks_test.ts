import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { verySlow } from "../../tests/rigs/slow.ts";
import { runDeno } from "../files.ts";
import { modulesOf, writeModules } from "./blocks.ts";

Deno.test("modulesOf() takes the blocks that neither Deno nor an example checks", () => {
  const blocks = [
    "\nwhole();",
    "\n// named.ts\nwhole();",
    " ignore\nquoted();",
    " ignore\nversion: 2,",
  ];
  const page = blocks.map((block) => `\`\`\`ts${block}\n\`\`\`\n`).join("");
  const modules = modulesOf(
    "docs/changes/schemas_and_code.md",
    page,
    (code) => code === "quoted();\n",
  );
  assertEquals([...modules.keys()], ["named.ts", "line_11.ts"]);
  assertStringIncludes(modules.get("line_11.ts"), "\nversion: 2,\n });");
});

verySlow.test("canary: a fragment that orders by an unknown field fails the check", async () => {
  using workspace = new Workspace();
  const files = writeModules(["docs/services/lists.md"], workspace.path);
  for (const file of files) {
    Deno.writeTextFileSync(
      file,
      Deno.readTextFileSync(file).replace('{ at: "desc" }', '{ age: "desc" }'),
    );
  }
  await assertRejects(() => runDeno(["check", "--config=deno.json", ...files]), Error, "'age'");
});
