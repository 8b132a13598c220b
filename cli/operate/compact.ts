// `ovid compact`: removes deleted and overwritten text from the files of a running grid.

import { tmpdir } from "node:os";
import { dirname } from "@std/path";
import { compactBoxes } from "../../admin/compact.ts";
import { removeAbandonedDrafts } from "../../admin/draft.ts";
import { gridFolder } from "../../admin/folders.ts";
import { checkGridFile } from "../../admin/load.ts";
import { printable } from "../../core/text/escape.ts";
import { clientFlags } from "../grid/addresses.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";
import { accessAs } from "../grid/access.ts";
import { describeFailures } from "./compact_failures.ts";

const sizeOf = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;

export const command: Command = {
  name: "compact",
  synopsis: "GRID",
  doc:
    `Removes all that was deleted or overwritten before the call from the journals, snapshots, logs and stores of all boxes,
and gives the room back. The service goes on meanwhile. A box needs room for a copy of its largest store. Gobby drops its
history of events. It lists what it has erased, and what has to stay, such as remembered answers and pending work.
It also removes the copies of data that a killed backup, dump or restore of this user has left on this machine.
It exits with 1 if it could not compact something, such as a box that is down. You can interrupt it, and run it again.
With certificates, the client must have the right to control.`,
  operands: [1, 1],
  flags: { ...clientFlags, ...gridFlags },
  examples: {
    "ovid compact examples/gobby/grid.json": {
      doc: "Removes deleted keys and old values from three boxes",
      beside: ["ovid box examples/gobby/grid.json"],
    },
  },
  async run(call) {
    const { grid } = await checkGridFile("compact", call.operands[0] ?? "", readGridOptions(call));
    const access = await accessAs("operator", call, grid);
    const home = gridFolder(grid.file);
    const drafts = removeAbandonedDrafts([home, dirname(home), tmpdir()]);
    for (const path of drafts.removed) {
      print(printable(`${path}: removed, since its command was killed`));
    }
    const { boxes, kept, failures } = await compactBoxes(grid.boxes, {
      ...access,
      onProgress: printError,
    });
    for (const { box, bytes, missed } of boxes) {
      if (bytes === undefined) continue;
      const verdict = missed.size === 0 ? "compacted" : "partly compacted";
      print(`${box}: ${verdict}, from ${sizeOf(bytes.before)} to ${sizeOf(bytes.after)}`);
    }
    for (const line of describeFailures(call, failures)) print(line);
    if (boxes.some(({ bytes }) => bytes !== undefined)) {
      print("Deleted text may remain here:");
      for (const text of [...kept.keys()].sort()) {
        const until = kept.get(text);
        const limit = until ? ` until ${new Date(until).toISOString()}; compact again then` : "";
        print(`  ${text}${limit}`);
      }
      for (const path of drafts.kept) print(printable(`  ${path}, the draft of another command`));
      print("  earlier backups and exports, and what the boxes have printed");
    }
    for (const { box, missed } of boxes) {
      for (const text of missed) printError(`Cannot compact ${box}: ${text}`);
    }
    return boxes.some(({ missed }) => missed.size > 0) ? exitCodes.failure : exitCodes.fine;
  },
};
