// `ovid backup`: copies the data of a running grid.

import { backupGrid } from "../../admin/backup/backup.ts";
import { checkGridFile } from "../../admin/load.ts";
import { printable } from "../../core/text/escape.ts";
import { checkNewBackup } from "../export/exposed_backups.ts";
import { clientFlags, readReach, withBoxesOfAt } from "../grid/addresses.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { readDuration, readKeepTime } from "../shell/times.ts";
import { onStopSignals } from "../shell/signals.ts";
import { untilStopped } from "../shell/files.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "backup",
  synopsis: "GRID FOLDER",
  doc:
    `Writes the data of the grid, as of one moment, to the new folder FOLDER. It needs a majority of each group, and each box
with data that have no replicas. The backup has everything that the grid had acknowledged when you called this, except
the files that agents write for people.
With --every it runs until it is stopped, and adds a point with what is new each time. It waits for boxes that are down,
and goes on in its FOLDER when you start it again. A TIME is milliseconds, or has a unit, as in 10s, 5m, 12h or 7d.
Exit code 1 if the backup is incomplete, because the grid has lost data.
ovid restore GRID FOLDER starts from a backup, and ovid check GRID --data FOLDER reads one.
With certificates, the client must have the right to control.`,
  operands: [2, 2],
  flags: {
    "--every TIME": "Make a continuous backup, with a point so often",
    "--keep TIME":
      "With --every: drop the points that are older than this, which needs a unit; default: keep all",
    "--wait TIME":
      "Wait so long for boxes that are needed; default 10s, and 60s once the copy has begun",
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid backup examples/gobby/grid.json monday": {
      doc: "Copies the data of three boxes to the folder monday",
      beside: ["ovid box examples/gobby/grid.json"],
    },
  },
  async run(call) {
    const [path = "", name = ""] = call.operands;
    const everyMs = readDuration(call, "every");
    const keepMs = readKeepTime(call, "keep");
    const waitMs = readDuration(call, "wait");
    const file = await checkGridFile("back up", path, readGridOptions(call));
    // A supervisor may restart a continuous backup during a change of the grid. The file then lacks
    // the boxes that are leaving, so add those that --at names.
    const checked = everyMs === undefined
      ? file
      : { ...file, grid: withBoxesOfAt(call, file.grid) };
    const options = {
      ...readReach(call, checked.grid),
      everyMs,
      keepMs,
      waitMs,
      onProgress: printError,
    };
    for (const note of checkNewBackup(name)) printError(printable(`ovid: ${note}`));
    const backUp = (signal: AbortSignal) => backupGrid(checked, name, { ...options, signal });
    if (everyMs === undefined) {
      await untilStopped(backUp);
      print(`copied the data of the grid to ${name}`);
    } else {
      const stopped = new AbortController();
      using _signals = onStopSignals(() => stopped.abort());
      await backUp(stopped.signal);
    }
    return exitCodes.fine;
  },
};
