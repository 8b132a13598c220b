// Every workload of Maelstrom with a right node and one with a mistake, in two languages; and the nodes that the
// documentation shows.

import { assertEquals, assertNotEquals } from "@std/assert";
import { txnDefaults } from "../../master/maelstrom/workload.ts";
import { workloads } from "../../master/maelstrom/workloads/all.ts";
import { projectPath } from "../e2e/shared/support.ts";
import { nodeFile, runNodes } from "./support.ts";

const languages = new Map([
  ["node", nodeFile],
  ["python3", projectPath("tests/maelstrom/node.py")],
]);

/** A machine without Python skips its half. */
const isMissing = (program: string) =>
  !new Deno.Command("sh", { args: ["-c", `${program} --version`], stdout: "null", stderr: "null" })
    .outputSync().success;

for (const [command, file] of languages) {
  for (const name of workloads.keys()) {
    if (name === "txn-list-append") continue; // In transactions_test.ts.
    Deno.test({
      name: `${name}: the right node for ${command} passes, and the wrong one is found`,
      ignore: isMissing(command),
      async fn() {
        // Sends that are spread over many logs may never meet.
        const txn = name === "kafka" ? { ...txnDefaults, keyCount: 1 } : txnDefaults;
        const [right, wrong] = await Promise.all([
          runNodes(name, { command, args: [file, name] }),
          runNodes(name, { command, args: [file, name, "wrong"], txn, recoveryMs: 500 }),
        ]);
        assertEquals(right.finding?.lines, undefined);
        assertNotEquals(wrong.finding, undefined);
      },
    });
  }
}

Deno.test({
  name: "examples/maelstrom/echo.py passes",
  ignore: isMissing("python3"),
  async fn() {
    const args = [projectPath("examples/maelstrom/echo.py")];
    assertEquals((await runNodes("echo", { command: "python3", args })).finding, undefined);
  },
});

Deno.test("examples/maelstrom/broadcast.js passes on a perfect network only", async () => {
  const args = [projectPath("examples/maelstrom/broadcast.js")];
  const whole = { args, loss: 0, partitionMs: undefined };
  assertEquals((await runNodes("broadcast", whole)).finding, undefined);
  const divided = await runNodes("broadcast", { args, loss: 0, recoveryMs: 500 });
  assertEquals(divided.finding?.kind, "liveness");
});
