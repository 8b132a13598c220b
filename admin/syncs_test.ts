// The syncs whose absence the power cuts of tests/guest cannot show, since ext4 commits all names together.

import { assert } from "@std/assert";
import { Workspace } from "../tests/e2e/shared/support.ts";
import { linuxTest } from "../tests/rigs/linux.ts";
import { claimFolder } from "./backup/chain_folder.ts";
import { linkFolder } from "./folders.ts";
import { writePem } from "./keys/key_files.ts";

/** Runs `act` in an empty folder, and requires that it syncs the files and folders that end up with these names. */
async function assertSyncs(names: string[], act: (folder: Workspace) => unknown): Promise<void> {
  using folder = new Workspace();
  const { prototype, prototype: { syncSync } } = Deno.FsFile;
  const inodes = new Set<number | null>();
  prototype.syncSync = function () {
    inodes.add(this.statSync().ino);
  };
  try {
    await act(folder);
  } finally {
    prototype.syncSync = syncSync;
  }
  for (const name of names) assert(inodes.has(Deno.statSync(folder.file(name)).ino), name);
}

linuxTest(
  "a backup, a key and a link to data are synced with each new folder above them",
  async () => {
    await assertSyncs([".", "a", "a/b", "a/b/.gitignore"], async (folder) => {
      using _claim = await claimFolder(folder.file("a/b"));
    });
    await assertSyncs([".", "a", "a/key"], (folder) => writePem(folder.file("a/key"), "", 0o600));
    await assertSyncs([".", "a"], (folder) => linkFolder(folder.file("a/link"), folder.path));
  },
);
