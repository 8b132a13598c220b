// `ovid chatroom`: runs one server of the numeric chatroom, a box without agents whose peers have
// numbers.

import { standardOutput } from "../../box/devices/devices.ts";
import { masterPortMin } from "../../box/links/master_port.ts";
import { memoryJournal } from "../../box/journal/memory.ts";
import type { BoxId } from "../../core/id.ts";
import { tcp } from "../../transport/tcp.ts";
import { type Command, wholeNumber } from "../shell/command.ts";
import { nameService } from "../box/telemetry.ts";
import { logFormatFlag, openLog, readLogFormat } from "../shell/log.ts";
import { runBox } from "../box/one_box.ts";
import { parentOf } from "../box/parent_input.ts";

export const serversMax = 1000;

export const command: Command = {
  name: "chatroom",
  synopsis: "ID N PORT",
  doc:
    `Server ID of the N servers 0 to N-1. It links to the others at --base-port plus their number, and takes the
commands of masters on PORT, 10000 or higher, on loopback.`,
  operands: [3, 3],
  flags: {
    "--base-port PORT": "Port of server 0 for links between servers; default 3000",
    "--debug": "Log debug notes",
    ...logFormatFlag,
    // Hidden: ends the server when standard input closes.
    "--supervised": "",
  },
  examples: {
    "ovid chatroom 0 3 10000": { doc: "The first of three servers", serves: "up, seed" },
  },
  async run(call) {
    const [idText = "", countText = "", portText = ""] = call.operands;
    const count = wholeNumber("N", countText, 1, serversMax);
    const id = wholeNumber("ID", idText, 0, count - 1);
    const masterPort = wholeNumber("PORT", portText, masterPortMin, 65535);
    const basePort = call.integer("base-port", 1, 65535 - count) ?? 3000;
    nameService(idText);
    const log = openLog({ debug: call.has("debug"), format: readLogFormat(call), name: idText });
    const boxes = Array.from({ length: count }, (_, index) => String(index) as BoxId);
    return await runBox({
      box: String(id) as BoxId,
      grid: { file: "", agents: new Map(), boxes, plugins: new Map() },
      definitions: new Map(),
      transport: tcp,
      journal: memoryJournal(),
      dialect: "numeric",
      addressOf: (box) => `127.0.0.1:${basePort + Number(box)}`,
      masterPort,
      seed: 0n,
      out: standardOutput(log),
      interactive: false,
      log,
    }, {
      parent: parentOf(call),
      about: `masters on port ${masterPort}`,
    });
  },
};
