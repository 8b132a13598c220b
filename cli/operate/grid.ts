// `ovid grid`: prints the grid that runs, or that of a backup.

import { findRunningGrid } from "../../admin/apply/running_grid.ts";
import { storedGridIn } from "../../admin/change/stored_version.ts";
import { checkGridFile } from "../../admin/load.ts";
import { isFolder } from "../../box/if_there.ts";
import { nameVersion } from "../../core/grid/change.ts";
import { clientFlags, readOpenReach } from "../grid/addresses.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { inBackup, readUntil, untilFlag } from "../grid/until.ts";
import { type Command, exitCodes, type ParsedArguments, refuseFlags } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "grid",
  synopsis: "GRID|FOLDER",
  doc:
    `Prints the text of the version that the boxes of GRID run, whatever has become of that file. If no box is up, it prints
the version that the data on this machine have run last. During a change, that is the version before it.
With FOLDER, it prints the grid of a backup, or of the data of a stopped grid.
Standard error gets the number and the hash of the version. The text may have secrets, so with certificates the client
must have the right to control.`,
  operands: [1, 1],
  hasDefaultGrid: true,
  flags: { ...untilFlag, ...clientFlags, ...gridFlags },
  examples: {
    "ovid grid examples/gobby/grid.json": {
      doc: "The grid that runs, to compare with the file",
      beside: ["ovid box examples/gobby/grid.json"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const until = readUntil(call);
    if (!isFolder(path)) {
      refuseFlags(call, ["until"], `with ${JSON.stringify(path)}, expected the folder of a backup`);
    }
    const { number, version, where } = isFolder(path)
      ? {
        ...await inBackup(path, { until, wants: () => false }, storedGridIn),
        where: `${path} has`,
      }
      : await running(path, call);
    printError(`ovid: ${where} ${nameVersion(number, version.fingerprint)}, from ${version.file}`);
    print(version.text.trimEnd());
    return exitCodes.fine;
  },
};

async function running(path: string, call: ParsedArguments) {
  const file = await checkGridFile("ask", path, readGridOptions(call));
  const found = await findRunningGrid(file, readOpenReach(call, file.grid));
  return { ...found, where: found.isUp ? "the grid runs" : "no box is up, and the data have" };
}
