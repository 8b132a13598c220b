import { assertEquals } from "@std/assert";
import { CHECKS, isTypeChecked } from "./ok.ts";
import { runSteps } from "./steps.ts";

Deno.test("isTypeChecked() holds for the source, the pages and the examples, and for no test", () => {
  const checked = ["core/id.ts", "tools/ok.ts", "docs/gobby/README.md", "examples/a/a_test.ts"];
  const others = ["core/id_test.ts", "tests/rigs/hosts.ts", "tests/golden/README.md", "deno.json"];
  assertEquals([...checked, ...others].filter(isTypeChecked), checked);
});

Deno.test("the gate passes with tidy's warnings and shows them, but no other output", async () => {
  for (const [output, shown] of [["warning: long\n", ["    warning: long"]], ["", []]] as const) {
    const lines: string[] = [];
    const failed = await runSteps(CHECKS, {
      stepsMax: 1,
      run: ({ name }) => Promise.resolve({ success: true, output: name === "tidy" ? output : "x" }),
      print: (line) => lines.push(line),
    });
    assertEquals([failed, lines.filter((line) => !line.startsWith("ok "))], [[], shown]);
  }
});
