// `ovid dump`: prints the entities of an agent as JSON lines. The data of a running grid are first
// copied to a temporary folder, so that a slow reader holds up no box.

import { tmpdir } from "node:os";
import { Unavailable } from "../../admin/backup/box_link.ts";
import { reachOf } from "../../admin/backup/reach.ts";
import { copyPoint } from "../../admin/backup/single.ts";
import type { CopiedStore, Point } from "../../admin/backup/target.ts";
import { type DumpedAgent, findAgent } from "../../admin/offline/dump/agent.ts";
import { dumpLines } from "../../admin/offline/dump/lines.ts";
import { placesOf } from "../../admin/offline/dump/places.ts";
import { DumpTarget, type SpooledStores } from "../../admin/offline/dump/target.ts";
import { gridFolder } from "../../admin/folders.ts";
import { journalsIn } from "../../admin/offline/journals.ts";
import { describeLostDisks } from "../../admin/offline/lost_disks.ts";
import type { LoadedGrid } from "../../admin/load.ts";
import { readBoxes } from "../../admin/offline/stored_boxes.ts";
import { isFolder } from "../../box/if_there.ts";
import { isLocked } from "../../box/journal/data_lock.ts";
import { messageOf } from "../../core/error.ts";
import { isPartOf } from "../../core/grid/parts.ts";
import { printable } from "../../core/text/escape.ts";
import { clientFlags, readReach } from "../grid/addresses.ts";
import { gridFlags, requireGrid } from "../grid/file.ts";
import { runningVersionOf } from "../grid/later.ts";
import { pastable } from "../grid/next_command.ts";
import { inBackup, readUntil, untilFlag } from "../grid/until.ts";
import {
  type Command,
  exitCodes,
  flagsIn,
  type ParsedArguments,
  refuseFlags,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { withDraft } from "../shell/files.ts";
import { printError } from "../shell/output.ts";
import { divertConsole, streamLines } from "../shell/stream_lines.ts";

export const command: Command = {
  name: "dump",
  synopsis: "GRID AGENT",
  doc:
    `Prints {"key":...,"state":...} for each entity, as of one moment, with every write that was acknowledged before. The
agent's code upgrades the states and fills in their defaults. Without keyedBy, the key is null.
It copies the data of a running grid to a temporary folder in TMPDIR. That needs a majority of the agent's boxes and, with
certificates, the right to control. An entity that cannot be read is named on standard error, and the exit code is 1.`,
  operands: [2, 2],
  hasDefaultGrid: true,
  flags: {
    "--data FOLDER": "Read a backup, or the data of a stopped grid, and not the running grid",
    ...untilFlag,
    ...clientFlags,
    ...gridFlags,
  },
  alternatives: flagsIn(clientFlags).map(({ name }) => ["data", name]),
  examples: {
    "ovid dump examples/shop/grid.json orders": {
      doc: "One line for each order",
      beside: ["ovid box examples/shop/grid.json"],
      after: [
        `ovid send examples/shop/grid.json orders '{"type":"place","order":"a1","item":"tea","units":2}' --timeout 60000`,
      ],
    },
  },
  async run(call) {
    const [path = "", name = ""] = call.operands;
    const data = call.value("data");
    const until = readUntil(call);
    if (data === undefined) {
      refuseFlags(call, ["until"], "without --data: only a continuous backup has earlier points");
    }
    using _console = divertConsole();
    const file = await requireGrid(path, call);
    const running = data === undefined ? runningVersionOf(file.grid) : undefined;
    const stored = running && { text: running.text, isStored: true, running: file.types };
    const loaded = stored ? await requireGrid(path, call, stored).catch(() => file) : file;
    const agent = findAgent(loaded, name);
    if (agent === undefined) {
      throw new UsageError(
        unknownWord(`agent ${name}`, name, [...loaded.written?.draft.agents.keys() ?? []]),
      );
    }
    if (data === undefined) return await dumpRunning(loaded, agent, call);
    // A backup gives a store of an unknown agent its own name as `owner`. It may be this agent's.
    const wants = ({ owner, name: store }: CopiedStore) =>
      owner === name || isPartOf(owner, name) || owner === store;
    const dump = (folder: string) => dumpFolder(agent, folder, JSON.stringify(data));
    return await inBackup(data, { until, wants }, dump);
  },
};

function dumpRunning(
  loaded: LoadedGrid,
  agent: DumpedAgent,
  call: ParsedArguments,
): Promise<number> {
  const reaching = readReach(call, loaded.grid);
  const only = agent.entry.id;
  const place = { dir: tmpdir(), prefix: "ovid-dump-", holdsData: true };
  return withDraft(place, async (folder, signal) => {
    const reach = await reachOf(loaded, reaching);
    using target = new DumpTarget(folder);
    const options = { only, signal, onProgress: printError };
    const finish = (point: Point) => target.finish(point);
    const spooled = await copyPoint(reach, target, options, finish).catch((error) => {
      if (!(error instanceof Unavailable)) throw error;
      throw new Error(
        `Cannot dump ${only} from ${error.what}: ${error.why}\n` +
          `If the grid is stopped, add --data ${pastable(gridFolder(loaded.path))}`,
      );
    });
    return await dumpFolder(agent, folder, "the running grid", spooled);
  });
}

/** @param source The folder's name in error messages. */
async function dumpFolder(
  agent: DumpedAgent,
  folder: string,
  source: string,
  spooled?: SpooledStores,
): Promise<number> {
  const { id } = agent.entry;
  const refuse = (why: string) => new UsageError(`Cannot dump ${id} from ${source}: ${why}`);
  if (isFolder(folder) && journalsIn(folder).some(isLocked)) {
    throw refuse("a box is running on these data. Leave out --data");
  }
  const boxes = await readBoxes(folder, refuse);
  const places = await Promise.try(placesOf, agent, boxes, spooled).catch((error) => {
    throw refuse(messageOf(error));
  });
  const isOwn = (part: string) => part === id || isPartOf(part, id);
  const losses = describeLostDisks(boxes.map(({ journal }) => journal), isOwn);
  for (const loss of losses) printError(`ovid: ${loss}`);
  let isComplete = losses.length === 0;
  await streamLines(dumpLines(agent, places, {
    onProgress: printError,
    onMisfit: (text) => printError(`ovid: warning: ${printable(text)}`),
    onMissing(text) {
      isComplete = false;
      printError(`ovid: ${printable(text)}`);
    },
  }));
  if (!isComplete) throw new Error(`The dump of ${id} is incomplete: it lacks what is named above`);
  return exitCodes.fine;
}
