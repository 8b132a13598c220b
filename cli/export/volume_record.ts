// Finds out which volumes the boxes of a grid had in earlier exports, and of what size, and records
// them for the next export.

import { basename } from "@std/path";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { badValue, type ParsedArguments, UsageError } from "../shell/command.ts";
import { describeFileError, readText, updateFile } from "../shell/files.ts";
import {
  assignVolumes,
  formatRecord,
  mergeVolumes,
  namesByBox,
  parseRecord,
  type Recorded,
  recordFile,
  runningIn,
  sizesIn,
  type Supervisor,
  type System,
  type VolumeRecord,
  type Volumes,
  volumesIn,
} from "./volumes.ts";
import { printError } from "../shell/output.ts";
import { sizesDefault, type VolumeSizes } from "./deployment.ts";
import { unlessThrown } from "../../core/error.ts";

/** What is known of a grid's earlier exports. */
export interface EarlierExports {
  readonly record: VolumeRecord;
  /** The text of `--from`, or of the file that `--out` replaces. Empty without one. */
  readonly text: string;
}

/** Reads the grid's record of volumes, and its earlier export. */
export async function readPast(
  system: Supervisor,
  grid: Grid,
  call: ParsedArguments,
): Promise<EarlierExports> {
  const file = recordFile(grid.file);
  const record = parseRecord(await textIfFile("the record of volumes", file), file);
  const from = call.value("from");
  if (from !== undefined) return { record, text: await readText("--from", from) };
  const text = await textIfFile("--out", call.value("out") ?? "");
  if (system === "systemd") return { record, text };
  const boxes = [...volumesIn(system, text).values()];
  const known = [...grid.boxes, ...record[system].volumes.values()];
  // The replaced file may have been for another grid.
  const isOwn = call.has("change") || boxes.some((box) => known.includes(box)) ||
    (boxes.length > 0 && text.includes(`/${basename(grid.file)}`));
  return { record, text: isOwn ? text : "" };
}

/**
 * Assigns the grid's volumes, from `--from`, the grid's record of volumes, and the file that
 * `--out` replaces.
 *
 * @throws {UsageError} if the last two contradict each other.
 */
export function chooseVolumes(
  system: System,
  grid: Grid,
  call: ParsedArguments,
  past: EarlierExports,
): Volumes {
  const file = recordFile(grid.file);
  const recorded = past.record[system].volumes;
  const from = call.value("from");
  const out = call.value("out");
  const replaced = volumesIn(system, past.text);
  if (from !== undefined) {
    if (replaced.size === 0) {
      throw badValue("--from", from, `what ovid export ${system} wrote for one grid`);
    }
    return assignVolumes(system, grid.boxes, mergeVolumes(replaced, recorded));
  }
  const names = namesByBox(recorded);
  for (const [name, box] of replaced) {
    if ((names.get(box) ?? name) === name) continue;
    throw new UsageError(
      `Cannot tell the volume of box ${box}: it is ${name} in ${out}, and ${
        names.get(box)
      } in ${file}; ` +
        "name the file that runs with --from",
    );
  }
  const known = mergeVolumes(recorded, replaced);
  if (known.size === 0) {
    printError(
      "ovid: if an earlier export of this grid runs, and had other boxes, name it with --from, so that each box keeps its volume",
    );
  }
  return assignVolumes(system, grid.boxes, known);
}

/**
 * The boxes that run before a change, by the text of the `earlier` export.
 *
 * @throws {UsageError} if there is no such export.
 */
export function findRunning(system: System, earlier: string): BoxId[] {
  const running = runningIn(system, earlier);
  if (running.length > 0) return running;
  throw new UsageError(
    "Cannot use --change without the export that runs: replace it with --out, or name it with --from",
  );
}

/** Writes the record. A grid in a folder that cannot be written can still be exported. */
export function recordVolumes(system: Supervisor, grid: Grid, recorded: Recorded): void {
  const file = recordFile(grid.file);
  const boxes = new Set(grid.boxes);
  for (const [name, box] of recorded.volumes) {
    if (!boxes.has(box)) {
      printError(`ovid: volume ${name} is kept for ${box}, which has left the grid`);
    }
  }
  try {
    updateFile(file, (before) => {
      const text = formatRecord({ ...parseRecord(before ?? "", file), [system]: recorded });
      if (before === undefined) {
        printError(`ovid: keep ${file} with the grid: it says where each box has its data`);
      }
      return text === before ? undefined : text;
    });
  } catch (error) {
    const flag = system === "systemd" ? "--out" : "--from";
    const why = describeFileError(error, "folder");
    printError(`ovid: cannot write ${file}: ${why}; next time, name this export with ${flag}`);
  }
}

/** The text of a regular file; empty for a missing file, a device or a pipe. */
async function textIfFile(what: string, path: string): Promise<string> {
  // Ignore a bad path here: writing the file reports it later.
  const isFile = unlessThrown(() => Deno.statSync(path).isFile);
  return isFile ? await readText(what, path) : "";
}

/**
 * Parses a size with a unit; NaN for anything else. Kubernetes would read `20` as bytes, and `500m`
 * as half a byte.
 */
function bytesOf(size: string): number {
  const [, number, prefix = "", binary] = /^(\d{1,7}(?:\.\d{1,3})?)([MGT])(i)?$/.exec(size) ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** ("MGT".indexOf(prefix) + 2);
}

/**
 * The sizes that the flags name, or else those of the `earlier` export, and a warning for each that
 * has changed. A cluster refuses a StatefulSet whose size has changed.
 *
 * @param name The name of the boxes' StatefulSet.
 * @throws {UsageError} for an invalid size.
 */
export function chooseSizes(
  call: ParsedArguments,
  earlier: string,
  name: string,
): { sizes: VolumeSizes; warnings: string[] } {
  const known = sizesIn(earlier);
  const warnings: string[] = [];
  function choose(flag: string, set: string): string | undefined {
    const size = call.value(flag);
    const before = known.get(set);
    if (size === undefined) return before;
    if (!(bytesOf(size) > 0)) {
      throw badValue(`--${flag}`, size, "a size in Mi, Gi, Ti, M, G or T, such as 20Gi");
    }
    if (before === undefined || bytesOf(before) === bytesOf(size)) return size;
    const existing = bytesOf(size) < bytesOf(before)
      ? "Existing volumes cannot shrink"
      : `Enlarge each existing volume: kubectl patch pvc data-${set}-0 -p '{"spec":{"resources":{"requests":{"storage":"${size}"}}}}'`;
    warnings.push(
      `--${flag} was ${before}, and a StatefulSet cannot change it. If that export runs, first: ` +
        `kubectl delete statefulset ${set} --cascade=orphan. ${existing}`,
    );
    return size;
  }
  const box = choose("volume-size", name) ?? sizesDefault.box;
  const backup = choose("backup-size", `${name}-backup`) ?? sizesDefault.backup;
  return { sizes: { box, backup }, warnings };
}
