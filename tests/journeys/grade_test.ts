// `ovid grade` on real boxes, with one script of the original. tests/e2e/course/conformance_test.ts grades its whole suites.

import { assertEquals } from "@std/assert";
import { ovid, projectPath, Workspace } from "../e2e/shared/support.ts";
import { freeOffset } from "../ports.ts";

const script = projectPath("tests", "conformance", "goovid", "chatroom", "restart");

Deno.test("ovid grade passes a script with a crash and a restart, and fails a wrong expectation", async () => {
  using workspace = new Workspace();
  const right = await Deno.readTextFile(`${script}.output`);
  for (const [name, output] of Object.entries({ right, wrong: right.replace("bye", "hello") })) {
    await Deno.copyFile(`${script}.input`, workspace.file(`${name}.input`));
    await Deno.writeTextFile(workspace.file(`${name}.output`), output);
  }
  const offset = freeOffset([10_000, 10_001, 10_002, 3000, 3001, 3002]);
  const { code, stdout, stderr } = await ovid([
    "grade",
    workspace.path,
    "--json",
    `--port-offset=${offset}`,
  ]);
  assertEquals(code, 1, stdout + stderr);
  assertEquals(JSON.parse(stdout).tests.map(({ verdict }) => verdict), ["correct", "wrong"]);
});
