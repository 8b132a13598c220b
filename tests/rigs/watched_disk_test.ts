import { assertEquals } from "@std/assert";
import { textIfThere } from "../../box/if_there.ts";
import { syncFolderOf } from "../../box/journal/replace_file.ts";
import { linuxTest } from "./linux.ts";
import { WatchedDisk } from "./watched_disk.ts";

linuxTest("canary: WatchedDisk loses unsynced names and bytes", async () => {
  using disk = new WatchedDisk();
  const path = disk.file("a");
  const left = () => textIfThere(disk.afterPowerCut(path));
  Deno.writeTextFileSync(path, "first");
  assertEquals(left(), undefined);
  syncFolderOf(path);
  assertEquals(left(), "");
  using file = Deno.openSync(path);
  const synced = file.sync();
  assertEquals(left(), "");
  Deno.writeTextFileSync(path, "second");
  await synced;
  Deno.renameSync(path, disk.file("b"));
  assertEquals(left(), "first");
});
