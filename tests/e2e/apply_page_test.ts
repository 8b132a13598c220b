// Runs docs/apply.md: a shell gets its blocks, and must print what the page shows. Only the ports differ.

import { assertEquals, assertGreater, fail } from "@std/assert";
import { linuxTest } from "../rigs/linux.ts";
import {
  expressionOf,
  freePorts,
  ovidCommand,
  projectPath,
  Running,
  Workspace,
} from "./support.ts";

const secondsMax = 240;
const endOfBlock = "(end of block)\n";

// Elsewhere there is no `timeout`, which ends all that the page has started.
linuxTest("docs/apply.md: a counter grows, loses a box and shrinks while it counts", async () => {
  using workspace = new Workspace();
  // In their order, in which the program lists boxes.
  const ports = freePorts(5).map(String).sort();
  const read = (...path: string[]) =>
    Deno.readTextFileSync(projectPath(...path))
      .replaceAll(/(?<=127\.0\.0\.1:)512(\d)/g, (_, number) => ports[number - 1] ?? "");
  for (const folder of ["bin", "examples/growing"]) {
    Deno.mkdirSync(workspace.file(folder), { recursive: true });
  }
  for (const { name, isFile } of Deno.readDirSync(projectPath("examples", "growing"))) {
    const path = `examples/growing/${name}`;
    if (isFile) Deno.writeTextFileSync(workspace.file(path), read(path));
  }
  const { command, args } = ovidCommand([]);
  const words = [command, ...args].map((word) => `'${word}'`).join(" ");
  const program = `#!/bin/sh\nexec ${words} "$@"\n`;
  Deno.writeTextFileSync(workspace.file("bin/ovid"), program, { mode: 0o755 });
  const page = read("docs", "apply.md");
  const blocks = [...page.matchAll(/^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```)?/gms)];
  const script = blocks.map(([, commands = ""]) => `${commands}printf '${endOfBlock}'\n`).join("");

  const line = ["--kill-after=15", `${secondsMax}`, "bash", "-c", `${script}wait`];
  const env = { PATH: `${workspace.file("bin")}:${Deno.env.get("PATH")}` };
  await using shell = new Running([], { command: "timeout", line, cwd: workspace.path, env });
  const { code } = await shell.end();
  const logs = () =>
    Array.from(Deno.readDirSync(workspace.file("counting")), ({ name }) => name)
      .filter((name) => name.endsWith(".log") || name === "answers")
      .map((name) => `${name}:\n${Deno.readTextFileSync(workspace.file(`counting/${name}`))}`);

  const printed = shell.stdout.split(endOfBlock);
  for (const [index, [, commands = "", expected = ""]] of blocks.entries()) {
    if (expressionOf(expected).test(printed[index] ?? "")) continue;
    fail(`${commands}${printed[index]}\n${shell.stderr}\n${logs().join("")}`);
  }
  assertEquals(code, 0, shell.stderr);
  assertGreater(Number(/0 wrong of (\d+)/.exec(shell.stdout)?.[1]), 1);
});
