// Runs the single box of damaged_bank.ts in a process of its own, and prints its log.
// Usage: bank_process.ts FOLDER BOX [MOMENT]. It kills itself with SIGKILL at that moment of a salvage.

import { existsSync } from "node:fs";
import { join } from "@std/path";
import { startBox } from "ovid/grid";
import { exists } from "../../../box/if_there.ts";
import { loadBank } from "./damaged_bank.ts";

const [folder = "", address = "", moment] = Deno.args;

function reach(reached: string): void {
  if (reached === moment) Deno.kill(Deno.pid, "SIGKILL");
}

const { renameSync, linkSync } = Deno;
Deno.linkSync = (from, to) => {
  if (String(to).endsWith(".damaged")) reach("after the copy");
  linkSync(from, to);
};
Deno.renameSync = (from, to) => {
  const isDraft = String(from).endsWith("-draft.sqlite");
  if (isDraft) reach("before the rename");
  renameSync(from, to);
  if (isDraft) reach("after the rename");
};
const { postMessage } = Worker.prototype;
Worker.prototype.postMessage = function (message) {
  const draft = message?.draft;
  if (draft !== undefined && moment === "during the copy") {
    setInterval(() => exists(`${draft}-journal`) && reach(moment));
    // The thread may finish between two looks. The draft then still lacks its new metadata.
    this.onmessage = () => reach(moment);
  }
  postMessage.call(this, message);
};

const { log } = console;
const { box } = await startBox(await loadBank(folder, [address], "account"), address, {
  join: false,
  isNew: !existsSync(join(folder, "0")),
  dataFolder: join(folder, "0"),
  log: { debug() {}, info: log, warn: log, error: log },
});
log(await box.ended);
