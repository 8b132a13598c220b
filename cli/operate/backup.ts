// `ovid backup`: copies the data of a running grid.

import { backupGrid } from "../../box/admin/backup.ts";
import { checkGridFile } from "../../box/admin/load.ts";
import { clientFlags, readReach } from "../grid/addresses.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { untilStopped } from "../shell/files.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "backup",
  synopsis: "GRID FOLDER",
  doc:
    `Writes the data of every box to the new folder FOLDER. All boxes must be up. They stop writing to their disks for some
milliseconds, so that the copies are of the same moment, and go on while the data are copied. The backup has everything
that the grid had acknowledged when you called this, except the files that agents write for people.
ovid restore GRID FOLDER starts from a backup, and ovid check GRID --data FOLDER reads one.
Without certificates, run this on the machine of the boxes. With them, the client must have the right to control.`,
  operands: [2, 2],
  flags: { ...clientFlags, ...gridFlags },
  examples: {
    "ovid backup examples/gobby/grid.json monday": {
      doc: "Copies the data of three boxes to the folder monday",
      beside: ["ovid box examples/gobby/grid.json --new"],
    },
  },
  async run(call) {
    const [path = "", name = ""] = call.operands;
    const checked = await checkGridFile("back up", path, readGridOptions(call));
    const options = { ...readReach(call, checked.grid), identity: call.value("identity") };
    await untilStopped((signal) =>
      backupGrid(checked, name, { ...options, signal, onProgress: printError })
    );
    print(`copied the data of all boxes to ${name}`);
    return exitCodes.fine;
  },
};
