import { assert, assertEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { exists } from "../if_there.ts";
import { realFiles } from "./files.ts";

/** A file of this size is deleted in steps. */
const bytes = 40 << 20;

function journalIn(workspace: Workspace): { path: string; copy: string } {
  const path = workspace.file("journal-1");
  Deno.writeTextFileSync(path, "");
  Deno.truncateSync(path, bytes);
  return { path, copy: workspace.file("copy") };
}

Deno.test("realFiles.remove() leaves another hard link whole", async () => {
  using workspace = new Workspace();
  const { path, copy } = journalIn(workspace);
  Deno.linkSync(path, copy);
  await realFiles.remove(path);
  assert(!exists(path));
  assertEquals(Deno.statSync(copy).size, bytes);
});

Deno.test("realFiles.remove() stops truncating once the file has another hard link", async () => {
  using workspace = new Workspace();
  const { path, copy } = journalIn(workspace);
  let steps = 0;
  await realFiles.remove(path, () => {
    if (++steps === 2) Deno.linkSync(path, copy);
    return true;
  });
  assertEquals(Deno.statSync(copy).size, bytes - 512 * 1024);
});

Deno.test("realFiles lists a symbolic link, and removes neither it nor its target", async () => {
  using workspace = new Workspace();
  const { path, copy } = journalIn(workspace);
  Deno.renameSync(path, copy);
  Deno.symlinkSync(copy, path);
  await realFiles.remove(path);
  assertEquals((await realFiles.list(workspace.path)).toSorted(), ["copy", "journal-1"]);
  assertEquals(Deno.statSync(path).size, bytes);
});
