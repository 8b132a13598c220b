// Suggestions for unknown words: the program names the nearest known one. It also runs no plugin code where it is told
// not to.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ovid, Workspace } from "../shared/support.ts";

const misspelt: readonly [args: readonly string[], suggestion: string][] = [
  [["chek"], "Did you mean check"],
  [["help", "grph"], "Did you mean graph"],
  [["box", "--dbug"], "Did you mean --debug"],
  [["box", "examples/kvs/grid.json", "127.0.0.1:500"], "Did you mean 127.0.0.1:5000"],
  [["box", "examples/kvs/grid.json", "--attach", "10"], "Did you mean 100"],
  [["box", "examples/kvs/grid.json", "--attach", "200"], "Did you mean 100"],
  [["sim", "pxos"], "Did you mean paxos"],
  [["sim", "vr", "--without", "los"], "Did you mean loss"],
  [["explore", "lese"], "Did you mean lease"],
  [["agents", "kvs_replca"], "Did you mean kvs_replica"],
  [["vr", "sever"], "Did you mean server"],
  [["completions", "fis"], "Did you mean fish"],
  [["trace", "examples/gobby/grid.json", "--agent", "locks/r11"], "Did you mean locks/r1"],
  [["new", "agnt", "x"], "Did you mean agent"],
];

for (const [args, suggestion] of misspelt) {
  Deno.test(`ovid ${args.join(" ")}: ${suggestion}?`, async () => {
    const { code, stderr } = await ovid(args);
    assertEquals(code, 2, stderr);
    assertStringIncludes(stderr, suggestion);
  });
}

Deno.test("a word that is near to nothing gets all there is", async () => {
  const { code, stderr } = await ovid(["completions", "powershell"]);
  assertEquals([code, stderr], [
    2,
    "ovid: Unknown shell powershell, expected one of bash, zsh, fish\n",
  ]);
});

Deno.test("ovid check runs no code of a grid outside a sandbox unless it is told to", async () => {
  using workspace = new Workspace().copy("examples", "own_agent");
  const [grid, escaped] = [workspace.file("grid.json"), workspace.file("escaped")];
  const escape = `Deno.writeTextFileSync(${JSON.stringify(escaped)}, "");`;
  const invariant = workspace.file("remembers.ts");
  await Deno.writeTextFile(invariant, `${escape}\n${await Deno.readTextFile(invariant)}`);
  const checked = await ovid(["check", grid]);
  assertEquals([checked.code, checked.stderr], [0, ""]);
  assertStringIncludes(
    checked.stdout,
    "not checked, because it runs only with --run-plugins: ./remembers.ts",
  );
  const plugin = workspace.file("tally.ts");
  await Deno.writeTextFile(plugin, `${escape}\n${await Deno.readTextFile(plugin)}`);
  for (const args of [["check", grid], ["check", "--schema", grid]]) {
    const { code, stderr } = await ovid(args);
    assertEquals(code === 0, false);
    assertStringIncludes(stderr, "tally.ts");
    assertEquals(await exists(escaped), false, args.join(" "));
  }
  assertEquals((await ovid(["check", grid, "--run-plugins"])).code, 0);
  assertEquals(await exists(escaped), true);
  const both = await ovid(["check", grid, "--run-plugins", "--sandbox"]);
  assertEquals(both.code, 2);
});

Deno.test("--no-plugins runs no code of a grid, and judges what can be judged without", async () => {
  using workspace = new Workspace().copy("examples", "own_agent");
  const [grid, plugin] = [workspace.file("grid.json"), workspace.file("tally.ts")];
  await Deno.writeTextFile(plugin, 'console.error("I run"); throw new Error("and fall");\n');
  const commands = [["check", grid], ["agents", "--grid", grid], ["check", "--schema", grid]];
  for (const args of commands) {
    const trusting = args[0] === "check" ? ["--run-plugins"] : [];
    const loaded = await ovid([...args, ...trusting]);
    assertStringIncludes(loaded.stderr, "I run", args.join(" "));
    const { code, stderr } = await ovid([...args, "--no-plugins"]);
    assertEquals([code, stderr], [0, ""], args.join(" "));
  }
  // Drawing or tracing a grid never needs any.
  assertEquals((await ovid(["graph", grid])).stderr, "");
  await Deno.writeTextFile(
    grid,
    (await Deno.readTextFile(grid)).replace('"./tally.ts"', '"tally"'),
  );
  const unknown = await ovid(["check", grid, "--no-plugins"]);
  assertEquals(unknown.code, 3);
  assertStringIncludes(unknown.stderr, 'is "tally", expected one of');
});

async function exists(path: string): Promise<boolean> {
  return await Deno.stat(path).then(() => true, () => false);
}
