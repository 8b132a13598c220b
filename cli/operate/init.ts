// `ovid init`: lets the empty boxes of a new grid begin.

import { reachOf } from "../../admin/backup/reach.ts";
import { dataBoxesOf, needsBirth } from "../../admin/start/data_boxes.ts";
import { initGrid } from "../../admin/start/init.ts";
import { clientFlags, readReach } from "../grid/addresses.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { print, printError } from "../shell/output.ts";

const timeoutMsDefault = 60_000;

export const command: Command = {
  name: "init",
  synopsis: "GRID",
  doc:
    `A box with an empty data folder waits, since it may have lost its disk. Start the boxes of a new grid, and run this
once. It waits until all boxes that keep data answer, lets them begin, and ends when they run.
It needs the right to control. Exit code 1 if the grid has begun already.`,
  operands: [1, 1],
  flags: {
    "--timeout MS": `Time limit, in ms; default ${timeoutMsDefault}`,
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid init examples/own_agent/grid.json": {
      doc: "Lets a box begin that has a data folder of its own",
      beside: ["ovid box examples/own_agent/grid.json 127.0.0.1:5000 --data data"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const timeoutMs = call.integer("timeout", 1, 3_600_000) ?? timeoutMsDefault;
    const loaded = await requireGrid(path, call);
    if (!needsBirth(loaded)) {
      print("nothing to do: the boxes of this grid begin by themselves");
      return exitCodes.fine;
    }
    const boxes = dataBoxesOf(loaded);
    const reach = await reachOf(loaded, readReach(call, loaded.grid));
    await initGrid(boxes, { reach, timeoutMs, onProgress: (text) => printError(`ovid: ${text}`) });
    print(`the grid has begun on ${boxes.join(", ")}`);
    return exitCodes.fine;
  },
};
