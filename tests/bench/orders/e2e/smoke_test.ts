// Ovid's side of the benchmark, at a size that measures nothing.

import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { ovidCommand, programCommand, projectPath } from "../../../e2e/shared/support.ts";
import { findProgram } from "../../../rigs/programs.ts";

const quoted = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

Deno.test("the orders benchmark prints a table for each kind of row, and removes its data", {
  ignore: Deno.build.os !== "linux" || findProgram("node") === undefined,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const folder = await Deno.makeTempDir();
  stack.defer(() => Deno.remove(folder, { recursive: true }));
  const ovid = ovidCommand([]);
  const script = `#!/bin/sh\nexec ${[ovid.command, ...ovid.args].map(quoted).join(" ")} "$@"\n`;
  await Deno.writeTextFile(join(folder, "ovid"), script, { mode: 0o755 });

  const { command, args } = programCommand(projectPath("tests/bench/orders/main.ts"), [
    `--ovid=${join(folder, "ovid")}`,
    `--data=${folder}`,
    "--only=ovid1,ovid3",
    "--orders=100",
    "--seconds=0.5",
    "--rows=rate=100 calls=4,work=update crash",
  ]);
  const { code, stdout, stderr } = await new Deno.Command(command, { args }).output();
  assertEquals(code, 0, new TextDecoder().decode(stderr));
  const tables = new TextDecoder().decode(stdout).split("\n\n");
  assertEquals(tables.length, 3);
  for (const table of tables) assertMatch(table, /\| Ovid +\| 1 +\| \d.*\n\| Ovid +\| 3 +\| \d/);
  assertMatch(tables[1], /\| elections \|/);
  assertEquals(Array.from(Deno.readDirSync(folder), ({ name }) => name), ["ovid"]);
});
