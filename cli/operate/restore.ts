// `ovid restore`: writes the data of a grid's boxes from a backup.

import { restoreGrid } from "../../admin/restore/restore.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { nextCommand } from "../grid/next_command.ts";
import { readUntil, untilFlag } from "../grid/until.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { untilStopped } from "../shell/files.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "restore",
  synopsis: "GRID FOLDER",
  doc:
    `FOLDER is what ovid backup wrote, or a copy of the data of a grid that was stopped. Agents get their data by their names,
so boxes may have other addresses than before, and agents another number of "boxes". No box may have data yet, on any
machine. Afterwards start all boxes. If they are on several machines, run this once, and copy to each
machine the folders of its boxes. FOLDER must have the data of a majority of each group of replicas, and
those of each agent without replicas. Exit code 1 if the restored data still have lost rows.
No activity starts until you run ovid release GRID, so a copy touches nothing real. Work that was pending then runs again.`,
  operands: [2, 2],
  flags: {
    ...untilFlag,
    "--from-survivor":
      "Go on without a lost disk, a folder or a majority of a group, or from the middle of a change; acknowledged changes may be lost",
    "--drop-lost":
      'Delete the entities, pending work and keys of agents with "boxes" that an incomplete backup has lost',
    "--accept-version AGENT:N,...":
      "Restore data of this older version though the code has no upgrade() for it",
    ...gridFlags,
  },
  examples: {
    "ovid restore examples/own_agent/grid.json monday": {
      doc: "Writes the data folder of each box",
      after: [
        "echo tea | ovid box examples/own_agent/grid.json && mv examples/own_agent/.ovid/grid monday",
      ],
    },
  },
  async run(call) {
    const [path = "", backup = ""] = call.operands;
    const until = readUntil(call);
    const loaded = await requireGrid(path, call);
    const fromSurvivor = call.has("from-survivor");
    const { agents, newGroups, warnings, held, isWhole, time } = await untilStopped((signal) =>
      restoreGrid(loaded, backup, {
        fromSurvivor,
        dropLost: call.has("drop-lost"),
        acceptVersion: call.value("accept-version")?.split(","),
        until,
        signal,
        onProgress: printError,
      })
    );
    const asOf = time === undefined ? "" : ` as of ${time.toISOString()}`;
    const names = [...new Set(agents.map(entryOfData))].sort().join(", ");
    const restored = `restored the data of ${names || "no agent"}${asOf}`;
    const empty = newGroups.map((name) => JSON.stringify(name)).join(", ");
    const how = `start all boxes${empty === "" ? "" : `; the replicas of ${empty} begin empty`}`;
    for (const warning of warnings) printError(`ovid: ${warning}`);
    print(`${restored}; ${how}`);
    if (held.length > 0) {
      printError(
        `The activities of ${held.join(", ")} are held. Unless this is only a copy, ` +
          `release them once the boxes run: ${nextCommand(call, "release", [])}`,
      );
    }
    return isWhole ? exitCodes.fine : exitCodes.failure;
  },
};
