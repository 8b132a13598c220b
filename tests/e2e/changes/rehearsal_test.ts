// `ovid sim NEW_GRID --from OLD_GRID` as a user has it: two folders, with the plugin under the same name in both.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

const read = (name) => Deno.readTextFileSync(projectPath("examples", "guide", "11_upgrade", name));

/** The folders `old code` and `new`, each with `grid.json` and `till.ts`, on one box. */
function folders(next, edit = (text) => text) {
  const workspace = new Workspace();
  for (const [folder, name] of [["old code", "old"], ["new", next]]) {
    const grid = JSON.parse(read(`${name}.json`));
    grid.agents.till = { type: "./till.ts", box: "127.0.0.1:5196" };
    const files = {
      "grid.json": JSON.stringify(grid),
      "till.ts": folder === "new" ? edit(read(`${name}.ts`)) : read(`${name}.ts`),
      "perfect_till.ts": read("perfect_till.ts"),
    };
    Deno.mkdirSync(workspace.file(folder));
    for (const [file, text] of Object.entries(files)) {
      Deno.writeTextFileSync(workspace.file(`${folder}/${file}`), text);
    }
  }
  return workspace;
}

const rehearse = ({ path: cwd }, ...args) =>
  ovid(["sim", "new/grid.json", ...args, "--from", "old code/grid.json"], { cwd });

Deno.test("ovid sim --from passes a correct upgrade, with one process as with two", async () => {
  using workspace = folders("repaired");
  const hashes = [];
  for (const jobs of ["1", "2"]) {
    const { code, stdout, stderr } = await rehearse(workspace, "1", "--runs", "20", "--jobs", jobs);
    assertEquals(code, 0, stdout + stderr);
    assertMatch(stderr, /^ovid: the old code does not know "tip" in "sell", .*\n$/);
    hashes.push(/fine 20, .* hash (\w+)/.exec(stdout)[1]);
  }
  assertEquals(hashes[0], hashes[1]);
});

Deno.test("ovid sim --from shrinks, draws and reports a failure, and its command repeats it", async () => {
  using workspace = folders("broken");
  const flags = [
    "--runs",
    "20",
    "--until-failure",
    "--shrink",
    "--diagram=run.svg",
    "--report=pages",
  ];
  const { code, stdout } = await rehearse(workspace, "1", "--jobs", "1", ...flags);
  assertEquals(code, 10, stdout);
  const upgraded = "is upgraded: the new code gets a snapshot";
  assertStringIncludes(stdout, `till ${upgraded}`);
  assertMatch(stdout, /\nupgrades 1, .*\n.* ms {2}till .*, and has the new code/);
  assertStringIncludes(Deno.readTextFileSync(workspace.file("run.svg")), "is upgraded");
  const [page] = Deno.readDirSync(workspace.file("pages"));
  assertStringIncludes(
    Deno.readTextFileSync(workspace.file(`pages/${page.name}`)),
    "--from 'old code/grid.json'",
  );
  const [, seed, changes] =
    /\n {2}ovid sim new\/grid.json (\d+) --from 'old code\/grid.json' (.*)\n/
      .exec(stdout);
  const again = await rehearse(workspace, seed, ...changes.split(" "), "--trace=run.jsonl");
  assertStringIncludes(
    Deno.readTextFileSync(workspace.file("run.jsonl")),
    `127.0.0.1:5196 ${upgraded}`,
  );
  assertEquals(again.code, 10);
  const failureOf = (text) =>
    text.slice(text.lastIndexOf("SAFETY"), text.lastIndexOf("Again with"));
  assertEquals(failureOf(again.stdout), failureOf(stdout));
});

Deno.test("ovid sim --from says that upgrade() is missing", async () => {
  using workspace = folders("repaired", (text) => text.replace(/ {2}upgrade: .*\n/, ""));
  const { code, stdout } = await rehearse(
    workspace,
    "1",
    "--runs",
    "20",
    "--until-failure",
    "--jobs=1",
  );
  assertEquals(code, 10, stdout);
  assertStringIncludes(stdout, "safety: The new code refuses the data of box 127.0.0.1:5196");
  assertStringIncludes(stdout, "so it needs a step in `upgrade`");
});

Deno.test("ovid sim --from refuses grids that do not match, and warns if no code changes", async () => {
  using workspace = folders("repaired");
  const says = async (args, code, words) => {
    const outcome = await ovid(["sim", ...args], { cwd: workspace.path });
    assertEquals(outcome.code, code, outcome.stderr);
    assertStringIncludes(outcome.stderr, words);
  };
  const grid = "new/grid.json";
  const moved = Deno.readTextFileSync(workspace.file(grid)).replace("5196", "5197");
  Deno.writeTextFileSync(workspace.file("new/moved.json"), moved);
  await says(
    [grid, "--from", "new/moved.json"],
    3,
    '"till" lives on 127.0.0.1:5197 in the old grid',
  );
  await says([grid, "--from", "none.json"], 3, 'Cannot read grid "none.json"');
  await says([grid, "--from", "old code/till.ts"], 2, "expected two grid files");
  await says(["vr", "--from", grid], 2, "expected two grid files");
  await says(["compare", grid, "--from", grid], 2, "Cannot use --from in a comparison");
  await says([grid, "1", "--from", grid], 0, "both grids run the same files");
});
