// Runs `ovid sim` on a copy of an example, into which a test can put a mistake.

import { assert } from "@std/assert";
import { cpSync } from "node:fs";
import { ovid, projectPath, Workspace } from "../e2e/shared/support.ts";

type Change = readonly [file: string, from: string, to: string];

/** Simulates an example with some texts of its files replaced. */
export async function simulateExample(
  example: string,
  runs: number,
  changes: readonly Change[] = [],
) {
  using workspace = new Workspace();
  // The addresses decide what a seed does, so they must not be free ports.
  cpSync(projectPath("examples", example), workspace.path, { recursive: true });
  for (const [name, from, to] of changes) {
    const source = Deno.readTextFileSync(workspace.file(name));
    assert(source.includes(from), `${name} has ${from}`);
    Deno.writeTextFileSync(workspace.file(name), source.replace(from, to));
  }
  const args = ["sim", workspace.file("grid.json"), "--seed", "1", "--runs", `${runs}`];
  const { code, stdout, stderr } = await ovid([...args, "--until-failure", "--jobs", "1"], {
    cwd: workspace.path,
  });
  return { code, printed: stdout + stderr };
}
