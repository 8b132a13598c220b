import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { checkTasks, digestOfWorkflows } from "./check_tasks.ts";

Deno.test("checkTasks() skips only the very texts that have passed", async () => {
  using folder = new Folder();
  const text = `import { defineWorkflow } from "ovid";
    export default defineWorkflow({ type: "nap", *run(flow) { flow.sleep(5); } });`;
  folder.write("nap.ts", text);
  const definition = defineWorkflow({
    type: "nap",
    input: z.object({}),
    output: z.null(),
    *run() {},
  });
  const types = new Map([["nap", { definition, file: join(folder.path, "nap.ts") }]]);
  const passed = await digestOfWorkflows({ types });
  assertEquals(await checkTasks({ types }, passed), []);
  folder.write("nap.ts", text.replace("5", "6"));
  assertEquals((await checkTasks({ types }, passed)).length, 1);
});
