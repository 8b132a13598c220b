// Refuses an export that would leave data behind: on a volume that no box mounts any more, or in
// the folder of another checkout. Only `ovid apply` takes data from one box to another.

import { join } from "@std/path";
import { gridFolder, realOf } from "../../admin/folders.ts";
import { foldersIn } from "../../admin/offline/journals.ts";
import { exists } from "../../box/if_there.ts";
import { needsData } from "../../core/contract/keeps_data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { type ParsedArguments, UsageError } from "../shell/command.ts";
import { gridFileIn } from "./systemd.ts";
import type { EarlierExports } from "./volume_record.ts";
import {
  namesByBox,
  recordFile,
  runningIn,
  type System,
  type Volumes,
  volumesIn,
} from "./volumes.ts";

interface Exported {
  /** As its file has it, without the boxes that only --change keeps. */
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  readonly volumes: Volumes;
}

/**
 * The volumes that have data after this export, as `Recorded.data` lists them.
 *
 * @throws {UsageError} if it lacks a volume that has data, and is not for a change.
 */
export function followData(
  system: System,
  { grid, definitions, volumes }: Exported,
  call: ParsedArguments,
  past: EarlierExports,
): (readonly string[])[] {
  const names = namesByBox(volumes);
  const namesOf = (boxes: readonly BoxId[]) =>
    [...new Set(boxes.flatMap((box) => names.get(box) ?? []))].sort();
  const keepers = [...grid.agents.values()].filter(({ type }) => needsData(definitions.get(type)));
  const wanted = namesOf(keepers.map(({ box }) => box));
  const { data, volumes: recorded } = past.record[system];
  const running = runningIn(system, past.text);
  if (call.has("change")) {
    const before = data.length > 0 ? data : [namesOf(running)];
    return [...before.filter((each) => `${each}` !== `${wanted}`), wanted];
  }
  const mounted = namesOf(grid.boxes);
  // If no record says which volumes have data, any may have had those of an agent on a new volume.
  const isNew = (name: string) => !recorded.has(name) && !volumesIn(system, past.text).has(name);
  const former = namesOf(running.length > 0 ? running : [...recorded.values()]);
  const choices = data.length > 0 ? data : [wanted.some(isNew) ? former : []];
  const kept = choices.findLast((each) => each.every((name) => mounted.includes(name)));
  // A box keeps its data until a change has moved them, whatever its file says.
  if (kept !== undefined) return [[...new Set([...kept, ...wanted])].sort()];
  const left = (choices.at(-1) ?? []).filter((name) => !mounted.includes(name))
    .map((name) => `box ${volumes.get(name)} on volume ${name}`);
  const file = recordFile(grid.file);
  const files = [file, ...past.text === "" ? [] : [call.value("from") ?? call.value("out")]];
  throw new UsageError(
    `Cannot export without the data of ${
      left.join(" and ")
    }: the grid no longer has that address. ` +
      "Nothing was written.\n" +
      "  To move or remove the data, export with --change, and follow the first lines of that export.\n" +
      `  If only the address has changed, change it in ${file} too.\n` +
      `  If this grid has never run, delete ${files.join(" and ")}.`,
  );
}

const hasData = (folder: string): boolean =>
  (unlessThrown(() => foldersIn(folder)) ?? []).some((box) => exists(join(box, "journal")));

/**
 * Under systemd, the data lie beside the grid file that the unit names.
 *
 * @throws {UsageError} if the earlier unit has its data elsewhere.
 */
export function requireSameFolder(
  gridFile: string,
  call: ParsedArguments,
  past: EarlierExports,
): void {
  const replaced = gridFileIn(past.text);
  const before = replaced ?? past.record.systemd.gridFile;
  if (before === undefined) return;
  const old = realOf(gridFolder(before));
  const next = realOf(gridFolder(gridFile));
  if (old === next) return;
  // The record may come from another machine, which has the project at another path.
  const isOfThisMachine = replaced !== undefined || exists(before);
  if (!hasData(old) && (hasData(next) || !isOfThisMachine)) return;
  const line = `the line "grid systemd" from ${recordFile(gridFile)}`;
  throw new UsageError(
    `Cannot export a unit whose boxes have their data in ${next}: the earlier unit has them in ${old}. ` +
      "Nothing was written.\n" +
      `  Export ${before} instead, or stop the boxes and move the data to the new folder.\n` +
      `  If that unit does not matter, delete ${
        replaced === undefined ? line : `${call.value("out")}, and ${line}`
      }.`,
  );
}
