// Decides whether `ovid box` begins empty: with --new, within the deadline that an export gives
// that flag, or at the first start of a whole grid that only this machine can reach.

import { dirname, join } from "@std/path";
import { MachineMemory } from "../../admin/change/machine_memory.ts";
import { mayHaveGoOvid } from "../../admin/change/starting_point.ts";
import { dataFolder, gridFolder, namedAfter } from "../../admin/folders.ts";
import type { LoadedGrid } from "../../admin/load.ts";
import { gridHasHadData, isReachable } from "../../admin/start/empty_start.ts";
import { exists } from "../../box/if_there.ts";
import { readGridRecord } from "../../box/journal/grid_record.ts";
import type { BoxId } from "../../core/id.ts";
import { readAddresses } from "../grid/addresses.ts";
import { badValue, type Call } from "../shell/command.ts";
import { newForMs } from "./new_until.ts";

/** Undefined for developers, tests, masters and GoOvid's scripts, which delete data as a matter of course. */
export function memoryOf(
  { path, grid }: LoadedGrid,
  call: Call,
  { box, address }: { readonly box: BoxId; readonly address: string },
): MachineMemory | undefined {
  const given = call.value("data");
  const isScratch = (call.value("grid-text") ?? call.value("master")) !== undefined ||
    (given === undefined && (call.has("watch") || mayHaveGoOvid(grid)));
  if (isScratch) return undefined;
  return new MachineMemory({
    gridFile: path,
    box,
    address,
    dataFolder: given,
    isKnownByGrid: true,
  });
}

const withNew = (call: Call): Call => ({
  ...call,
  has: (flag) => flag === "new" || call.has(flag),
});

/** The time of --new-until, unless it has passed. */
function readDeadline(call: Call): number | undefined {
  const text = call.value("new-until");
  if (text === undefined) return undefined;
  const time = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(time)) throw badValue("--new-until", text, "a time like 2030-01-31T12:00Z");
  return time > Date.now() ? time : undefined;
}

/** Turns --new-until into --new, unless the box has stored data since the export, and lost them. */
export function resolveNewBox(
  { path }: LoadedGrid,
  box: BoxId,
  call: Call,
  memory: MachineMemory | undefined,
): Call {
  const deadline = readDeadline(call);
  if (deadline === undefined) return call;
  const journal = join(call.value("data") ?? dataFolder(path, box), "journal");
  const isSpent = readGridRecord(journal) === undefined &&
    (memory?.recall()?.writtenAt ?? 0) > deadline - newForMs;
  return isSpent ? call : withNew(call);
}

/**
 * Adds --new to the first start of a whole grid on loopback.
 *
 * @throws {OvidError} `start.failed` if the grid has had data, and no box has its folder.
 */
export function resolveNewGrid(loaded: LoadedGrid, call: Call): Call {
  const { path, grid, nameOption } = loaded;
  if (call.has("new") || grid.boxes.some((box) => exists(dataFolder(path, box)))) return call;
  const addresses = [...readAddresses(call, grid)];
  const memories = addresses.flatMap(([box, address]) =>
    memoryOf(loaded, call, { box, address })?.recall() ?? []
  );
  if (memories.length > 0) throw gridHasHadData(path, memories, nameOption("isNew"));
  // Another grid file of this folder may be this one under an earlier name.
  const hasRun = exists(dirname(namedAfter(path))) || exists(gridFolder(path));
  return hasRun || addresses.some(([, address]) => isReachable(address)) ? call : withNew(call);
}
