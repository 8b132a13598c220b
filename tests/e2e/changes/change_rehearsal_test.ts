// `ovid sim NEW_GRID --apply-to GRID` as a user has it.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

const read = (name) => Deno.readTextFileSync(projectPath("examples", "growing", name));
const spare = "127.0.0.1:5199";

/** `two.json` has a second box, which `one.json` removes. */
function grids() {
  const workspace = new Workspace();
  const grid = JSON.parse(read("one.json"));
  const agents = { ...grid.agents, idler: { type: "dummy", box: spare } };
  Deno.writeTextFileSync(workspace.file("two.json"), JSON.stringify({ ...grid, agents }));
  for (const name of ["one.json", "counter.ts", "model.ts"]) {
    Deno.writeTextFileSync(workspace.file(name), read(name));
  }
  return workspace;
}

const rehearse = ({ path: cwd }, ...args) =>
  ovid(["sim", "one.json", "1", "--apply-to", "two.json", ...args], { cwd });

Deno.test("ovid sim --apply-to passes a sound change, with one process as with two", async () => {
  using workspace = grids();
  const hashes = await Promise.all([["--jobs=1"], ["--jobs=2"], ["--idle"]].map(async (flags) => {
    const { code, stdout, stderr } = await rehearse(workspace, "--runs=10", "--counts", ...flags);
    // A slow run shows its progress.
    assertEquals([code, stderr.replaceAll(/^\d+ of 10 seeds.*\n/gm, "")], [0, ""], stdout);
    assertEquals(stdout.includes("answered.add"), !flags.includes("--idle"));
    return /fine 10, .* hash (\w+)/.exec(stdout)[1];
  }));
  assertEquals(hashes[0], hashes[1]);
});

Deno.test("ovid sim --apply-to tells of a change that cannot finish, and its command repeats it", async () => {
  using workspace = grids();
  const flags = ["--lost", "idler", "--without=all", "--report=run.html", "--diagram=run.svg"];
  const { code, stdout } = await rehearse(workspace, ...flags);
  assertEquals(code, 11, stdout);
  assertMatch(stdout, /waiting for the change to finish: the boxes have not agreed on it/);
  assertMatch(stdout, /How the change went:\n.* is lost for good\n.* the change is applied\n/);
  assertStringIncludes(Deno.readTextFileSync(workspace.file("run.svg")), "the change is applied");
  const [, command] = /Again with:\n {2}ovid (.*)/.exec(stdout);
  const again = await ovid(command.split(" "), { cwd: workspace.path });
  assertEquals([again.code, again.stdout.split("\n")[0]], [11, stdout.split("\n")[0]]);
});

Deno.test("ovid sim --apply-to refuses a lost box that stays", async () => {
  using workspace = grids();
  const { code, stderr } = await rehearse(workspace, "--lost", "127.0.0.1:5121");
  assertEquals(code, 2);
  assertStringIncludes(stderr, `Cannot use "127.0.0.1:5121" for --lost, expected ${spare}`);
});
