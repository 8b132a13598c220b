// Preloaded into a box: its syncs hang while its working folder has a file named "hang".

import { existsSync } from "node:fs";

const { syncData } = Deno.FsFile.prototype;

Deno.FsFile.prototype.syncData = async function (this: Deno.FsFile): Promise<void> {
  while (existsSync("hang")) await new Promise((resolve) => setTimeout(resolve, 50));
  await syncData.call(this);
};
