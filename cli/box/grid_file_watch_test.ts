import { assertMatch } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { eventually } from "../../tests/eventually.ts";
import { watchGridFile } from "./grid_file_watch.ts";

Deno.test("--watch says what to do when the grid file changes", async () => {
  using workspace = new Workspace();
  const path = workspace.file("grid.json");
  Deno.writeTextFileSync(path, "{}");
  const said: string[] = [];
  await using _watch = watchGridFile(path, (line) => said.push(line));
  Deno.writeTextFileSync(path, '{"agents":{}}');
  await eventually("the advice", () => said.length > 0);
  assertMatch(said.join(), /grid\.json has changed, .* ovid apply .*grid\.json/);
});
