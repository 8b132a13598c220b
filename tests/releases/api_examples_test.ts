// The examples of each release, unchanged, with today's program.

import { assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { ovid, Workspace } from "../e2e/support.ts";
import { readApiFile, releases } from "./api_files.ts";

for (const release of releases) {
  Deno.test(`the examples of ${release} pass their checks, simulations and tests`, async () => {
    using workspace = new Workspace();
    const files: Record<string, string> = JSON.parse(readApiFile(`${release}_examples.json`));
    for (const [name, text] of Object.entries(files)) {
      Deno.mkdirSync(dirname(workspace.file(name)), { recursive: true });
      // One test looks for the words of an error, which may change.
      Deno.writeTextFileSync(workspace.file(name), text.replace('"want one of', '"one of'));
    }
    const names = Object.keys(files);
    const commands = [
      ...names.filter((name) => /^\w+\/grid\.json$|07_log\/repaired\.json$/.test(name))
        .map((name) => ["check", name]),
      ...names.filter((name) => name.endsWith("repaired.json")).map((name) => ["sim", name, "1"]),
      ["test", ...names.filter((name) => name.endsWith("_test.ts"))],
    ];
    for (const args of commands) {
      const { code, stdout, stderr } = await ovid(args, { cwd: workspace.path });
      assertEquals(code, 0, `ovid ${args.join(" ")}\n${stdout}${stderr}`);
    }
  });
}
