import { assertEquals } from "@std/assert";
import { basename, join } from "@std/path";
import { makeFolderDurably, replaceFile } from "./replace_file.ts";

Deno.test("replaceFile() renames a file only once its text is on disk, and then syncs the name", async () => {
  const folder = await Deno.makeTempDir({ prefix: "ovid-replace-" });
  const path = join(folder, "small");
  await Deno.writeTextFile(path, "old");
  const steps: string[] = [];
  const { openSync, renameSync } = Deno;
  Deno.openSync = (path, options) => {
    const file = openSync(path, options);
    const syncSync = file.syncSync.bind(file);
    file.syncSync = () => {
      steps.push(`sync ${basename(String(path))}`);
      syncSync();
    };
    return file;
  };
  Deno.renameSync = (from, to) => {
    steps.push(`rename to ${basename(String(to))}`);
    renameSync(from, to);
  };
  try {
    replaceFile(path, "new", { mode: 0o600 });
  } finally {
    Object.assign(Deno, { openSync, renameSync });
  }
  assertEquals(steps, ["sync small.new", "rename to small", `sync ${basename(folder)}`]);
  assertEquals(await Deno.readTextFile(path), "new");
  await Deno.remove(folder, { recursive: true });
});

Deno.test("makeFolderDurably() works below a folder that it may write to, but not read", () => {
  const parent = Deno.makeTempDirSync({ prefix: "ovid-replace-" });
  const { openSync } = Deno;
  // Root may open any folder, so a mode would not do.
  Deno.openSync = () => {
    throw new Deno.errors.PermissionDenied();
  };
  try {
    makeFolderDurably(join(parent, "backup"));
  } finally {
    Deno.openSync = openSync;
  }
  assertEquals(Deno.statSync(join(parent, "backup")).isDirectory, true);
  Deno.removeSync(parent, { recursive: true });
});
