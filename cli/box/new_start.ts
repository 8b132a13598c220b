// Decides whether `ovid box` starts as new: with --new, within the deadline that an export gives
// that flag, or at the first start of a whole grid that only this machine can reach.

import { dirname } from "@std/path";
import { MachineMemory } from "../../admin/change/machine_memory.ts";
import { mayHaveGoOvid } from "../../admin/change/starting_point.ts";
import { dataFolder, gridFolder, namedAfter } from "../../admin/folders.ts";
import type { LoadedGrid } from "../../admin/load.ts";
import { isReachable, requireAllDropped } from "../../admin/start/empty_start.ts";
import { exists } from "../../box/if_there.ts";
import type { BoxId } from "../../core/id.ts";
import { readAddresses } from "../grid/addresses.ts";
import { badValue, type ParsedArguments } from "../shell/command.ts";

/**
 * What this machine remembers of a box; undefined for developers, tests, masters and GoOvid's
 * scripts, which routinely delete data.
 */
export function memoryOf(
  { path, grid }: LoadedGrid,
  call: ParsedArguments,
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

const withNew = (call: ParsedArguments): ParsedArguments => ({
  ...call,
  has: (flag) => flag === "new" || call.has(flag),
});

/** Turns --new-until into --new, unless its time has passed. */
export function resolveNewBox(call: ParsedArguments): ParsedArguments {
  const text = call.value("new-until");
  if (text === undefined) return call;
  const time = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(time)) throw badValue("--new-until", text, "a time like 2030-01-31T12:00Z");
  return time > Date.now() ? withNew(call) : call;
}

/** The ids of the losses that the operator accepts. */
export const readDropLost = (call: ParsedArguments): string[] =>
  call.value("drop-lost")?.split(",") ?? [];

/**
 * Adds --new to the first start of a whole grid on loopback, and to one that drops all its data.
 *
 * @throws {OvidError} `start.failed` if the grid has had data, and no box has its folder.
 */
export function resolveNewGrid(loaded: LoadedGrid, call: ParsedArguments): ParsedArguments {
  const { path, grid } = loaded;
  if (grid.boxes.some((box) => exists(dataFolder(path, box)))) return call;
  const addresses = [...readAddresses(call, grid)];
  const memories = addresses.flatMap(([box, address]) =>
    memoryOf(loaded, call, { box, address })?.recall() ?? []
  );
  requireAllDropped(loaded, memories, readDropLost(call));
  if (memories.length > 0) return withNew(call);
  // Another grid file of this folder may be this one under an earlier name.
  const hasRun = exists(dirname(namedAfter(path))) || exists(gridFolder(path));
  return hasRun || addresses.some(([, address]) => isReachable(address)) ? call : withNew(call);
}
