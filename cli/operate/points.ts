// `ovid points`: lists the points of a continuous backup.

import { listPoints } from "../../admin/backup/list.ts";
import { count } from "../../core/text/wording.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";

export const command: Command = {
  name: "points",
  synopsis: "FOLDER",
  doc:
    `FOLDER is what ovid backup --every has written. Prints the time of each point, the oldest first, and what it has added
to the folder. Give such a time to ovid restore --until. Exit code 1 if a piece is missing or damaged.`,
  operands: [1, 1],
  flags: {
    "--verify": "Read every piece, to find damaged ones too",
    "--json": "Print each point as a line of JSON",
  },
  examples: {
    "ovid points examples": { doc: "Says that this folder is no continuous backup", code: 2 },
  },
  async run(call) {
    const [folder = ""] = call.operands;
    const { points, faults } = await listPoints(folder, {
      verifies: call.has("verify"),
      onProgress: printError,
    });
    for (const point of points) {
      const { time, isFull, bytes, isRestorable, isIncomplete } = point;
      const size = `${Math.ceil(bytes / 1000)} kB`.padStart(12);
      const notes = (isFull ? "  full copy" : "") +
        (isIncomplete ? "  incomplete: the grid has lost data" : "") +
        (isRestorable ? "" : "  cannot be restored");
      print(call.has("json") ? JSON.stringify(point) : `${time.toISOString()}${size}${notes}`);
    }
    if (points.length === 0) {
      printError("ovid: there is no point yet, since the first full copy is not finished");
    }
    for (const fault of faults.slice(0, faultsShown)) printError(`ovid: ${fault}`);
    if (faults.length > faultsShown) {
      printError(`ovid: and ${count(faults.length - faultsShown, "more piece")}`);
    }
    if (call.has("verify") && points.length > 0 && faults.length === 0) {
      printError(`ovid: verified ${count(points.length, "point")}: no piece is missing or damaged`);
    }
    return faults.length === 0 ? exitCodes.fine : exitCodes.failure;
  },
};

const faultsShown = 20;
