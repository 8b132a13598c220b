// `ovid release`: lets the activities of a restored grid run.

import { checkGridFile } from "../../admin/load.ts";
import { releaseGrid, releaseMsDefault } from "../../admin/restore/release.ts";
import { clientFlags, readReach } from "../grid/addresses.ts";
import { gridFlags, readGridOptions } from "../grid/file.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { print } from "../shell/output.ts";
import { userName } from "../shell/user_name.ts";

export const command: Command = {
  name: "release",
  synopsis: "GRID",
  doc:
    `After ovid restore, no activity starts until you run this, so that a copy of a grid touches nothing real. Start the
boxes first. It acts on all agents, and lasts through restarts. Holds that were set with ovid work stay.
It needs the right to control. Exit code 1 if some agent may still be held; then run it again.`,
  operands: [1, 1],
  flags: {
    "--timeout MS": `Time limit for a box, and for each agent, in ms; default ${releaseMsDefault}`,
    ...clientFlags,
    ...gridFlags,
  },
  examples: {
    "ovid release examples/shop/grid.json": {
      doc: "Lets the activities run, if a restore holds them",
      beside: ["ovid box examples/shop/grid.json"],
    },
  },
  async run(call) {
    const [path = ""] = call.operands;
    const timeoutMs = call.integer("timeout", 1, 3_600_000);
    const checked = await checkGridFile("release", path, readGridOptions(call));
    const options = { ...readReach(call, checked.grid), timeoutMs, by: userName() };
    const agents = await releaseGrid(checked, options);
    print(
      agents.length === 0
        ? "no restore holds any activity"
        : `released the activities of ${agents.join(", ")}`,
    );
    return exitCodes.fine;
  },
};
