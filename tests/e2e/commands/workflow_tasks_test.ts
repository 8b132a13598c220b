// A box, `ovid check` and `ovid sim` refuse a missing `yield*`, and an undo that a bug would run.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { onFreePorts, ovid, Running, Workspace } from "../shared/support.ts";

function write(workspace: Workspace, name: string, statement: string): void {
  const files = {
    [`${name}.json`]: JSON.stringify({ it: { type: `./${name}.ts`, box: "127.0.0.1:5001" } }),
    [`${name}.ts`]: `import { defineWorkflow } from "ovid"; import { z } from "zod";
      import { run } from "./${name}_steps.js";
      export default defineWorkflow({ type: "order", input: z.null(), output: z.null(), run });`,
    [`${name}_steps.ts`]: `function* pause(flow) { yield* flow.sleep(1); }
      export function* run(flow) {\n${statement}\nreturn null; }`,
  };
  for (const [file, text] of Object.entries(files)) {
    Deno.writeTextFileSync(workspace.file(file), text);
  }
}

Deno.test("check and sim name the line of a missing yield*, and its fix can be rehearsed", async () => {
  using workspace = new Workspace();
  const cwd = workspace.path;
  write(workspace, "old", "pause(flow);");
  write(workspace, "new", "yield* pause(flow);");
  for (const args of [["check", "old.json"], ["sim", "old.json", "1"], ["box", "old.json"]]) {
    const { code, stderr } = await ovid(args, { cwd });
    assertEquals(code, 3, stderr);
    assertStringIncludes(stderr, "old_steps.ts:3:1: ");
    assertStringIncludes(stderr, "pause(...) makes a task that never begins. Write yield*");
  }
  for (const args of [["check", "new.json"], ["sim", "new.json", "1", "--from", "old.json"]]) {
    const { code, stdout, stderr } = await ovid(args, { cwd });
    assertEquals(code, 0, stdout + stderr);
  }
});

Deno.test("check, sim and a box refuse a catch without flow.expect", async () => {
  using workspace = new Workspace();
  write(
    workspace,
    "saga",
    'try { yield* flow.sleep(flow.a.b); } catch { yield* flow.run("refund", null); }',
  );
  for (const [command = "", ...rest] of [["check"], ["sim", "1"], ["box", "127.0.0.1:5001"]]) {
    const { code, stderr } = await ovid([command, "saga.json", ...rest], { cwd: workspace.path });
    assertEquals(code, 3, stderr);
    assertStringIncludes(stderr, "saga_steps.ts:3:38: this catch block may let the run take");
    assertStringIncludes(stderr, 'Write "catch (error) { flow.expect(error); ... }"');
  }
});

for (const which of ["all boxes", "one box"]) {
  Deno.test(`--watch of ${which} refuses a missing yield*, and a stuck run names its file after a reload`, async () => {
    using workspace = new Workspace();
    write(workspace, "flow", "yield* pause(flow);");
    const grid = workspace.file("flow.json");
    Deno.writeTextFileSync(grid, onFreePorts(Deno.readTextFileSync(grid)));
    const box = which === "one box" ? [JSON.parse(Deno.readTextFileSync(grid)).it.box] : [];
    await using boxes = new Running(["box", grid, ...box, "--watch"]);
    const logs = (words: string) => eventually(words, () => boxes.stderr.includes(words), 60_000);
    await logs("up, seed");
    const steps = workspace.file("flow_steps.ts");
    const original = Deno.readTextFileSync(steps);
    const edit = (code: string) =>
      Deno.writeTextFileSync(steps, original.replace("yield* pause(flow);", code));
    edit("pause(flow);");
    await logs("flow_steps.ts:3:1: pause(...) makes a task that never begins");
    edit("\nnull.field;");
    await logs("reloaded");
    const start = JSON.stringify({ type: "start", key: "a", input: null });
    assertEquals((await ovid(["send", grid, "it", start])).code, 0);
    await logs('"line":"flow_steps.ts:4:');
  });
}
