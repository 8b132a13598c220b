// A server that relies on the pace of the original master. It must get the processor between two commands, which are 50 ms
// apart, so this file runs alone.

import { assertEquals } from "@std/assert";
import { foreignLauncher } from "../../master/foreign.ts";
import { gradeFolder } from "../../master/grader.ts";
import { Folder, freePorts } from "./support.ts";

Deno.test("gradeFolder: a server passes that takes what it reads at once for one command", async () => {
  using folder = new Folder();
  folder.writeProcess("greedy");
  const script = `0 start 1 ${freePorts(1)}\n0 broadcast a\n0 broadcast b\n0 broadcast c\n0 get\n`;
  folder.write({ "a.input": script, "a.output": "messages a,b,c\n" });
  const launcher = foreignLauncher(folder.file("process"));
  const { tests: [result] } = await gradeFolder(folder.path, { launcher, timeoutMs: 20_000 });
  assertEquals(result.verdict, "correct", JSON.stringify(result));
});
