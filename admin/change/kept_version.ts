// Finds the version that a box must keep running, because its grid file would separate an agent from its data. The rule
// is in agents/config_agent/displaced.ts. This file gathers the evidence: from the boxes that run, and from the data
// folders.

import { join } from "@std/path";
import {
  type Displaced,
  displacedBy,
  type Holdings,
  noEvidence,
  withData,
} from "../../agents/config_agent/displaced.ts";
import { displacedAtStart, evidenceOf } from "../../agents/config_agent/starting.ts";
import { fingerprintOf, type GridVersion } from "../../core/grid/change.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import { isFolder } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import { dataFolder } from "../folders.ts";
import type { LoadedGrid } from "../load.ts";
import { type BoxAnswer, versionIn } from "./box_answer.ts";

/** A version that runs in place of a file. */
export interface Kept {
  readonly version: GridVersion;
  readonly displaced: readonly Displaced[];
  /** Whether a running box has reported this version. */
  readonly isHeard: boolean;
}

export interface KeptOptions {
  /** The versions that the data on this machine have run last. */
  readonly stored: readonly GridVersion[];
  /** The version that those data have run since, if an edit by hand has followed the last change. */
  readonly edited?: GridVersion | undefined;
  /** The answers of the running boxes of the same grid. */
  readonly heard: readonly BoxAnswer[];
  /** The box that is about to start, and the agents that have data on its disk. */
  readonly own?: { readonly box: BoxId; readonly agents: ReadonlySet<AgentId> } | undefined;
  /** The agents that had data on each box at its last report. */
  readonly reported: Holdings;
  /** Whether the folders of the boxes are in the default place. */
  readonly isAtHome: boolean;
}

/** The grid of another version, without its code; undefined if it cannot be read. */
export function gridOfVersion(file: LoadedGrid, { text }: GridVersion): Grid | undefined {
  const services = file.written?.draft.services;
  return parseGrid(text, file.path, { services, isStored: true }).grid;
}

/** Adds what running boxes have just said of their own disks. */
export function withTold(reported: Holdings, heard: readonly BoxAnswer[]): Holdings {
  const told = heard.flatMap(({ box, grid }) =>
    grid === undefined ? [] : [[box, new Set(grid.stored)] as const]
  );
  return new Map([...reported, ...told]);
}

/** The version that the boxes must keep; undefined if they may run the file. */
export async function findKeptVersion(
  file: LoadedGrid,
  options: KeptOptions,
): Promise<Kept | undefined> {
  const { stored, heard } = options;
  const told = heard.flatMap((each) => versionIn(each) ?? []);
  const versions = new Map([...told, ...stored].map((each) => [each.fingerprint, each]));
  versions.delete(fingerprintOf(file.grid));
  for (const [fingerprint, version] of versions) {
    const running = gridOfVersion(file, version);
    if (running === undefined) continue;
    const runningIt = heard.filter(({ grid }) => grid?.fingerprint === fingerprint);
    const displaced = [
      ...await displacedIn(file, running, runningIt, options),
      ...runningIt.flatMap((each) => leftAt(each, file, running)),
    ];
    if (displaced.length > 0) return { version, displaced, isHeard: runningIt.length > 0 };
  }
}

async function displacedIn(
  file: LoadedGrid,
  running: Grid,
  runningIt: readonly BoxAnswer[],
  { edited, heard, own, reported, isAtHome }: KeptOptions,
): Promise<Displaced[]> {
  const { path, grid, definitions } = file;
  const fingerprint = fingerprintOf(grid);
  const findings = {
    own,
    reported: withTold(reported, heard),
    edited: runningIt.length === 0 ? edited && gridOfVersion(file, edited) : undefined,
    runVersion: runningIt.map(({ box }) => box),
    runFile: heard.filter((each) => each.grid?.fingerprint === fingerprint).map(({ box }) => box),
  };
  const { isInUse, hasData } = evidenceOf(findings);
  // This first check usually avoids reading the journals.
  const suspicion = { ...noEvidence, isInUse, hasData: isAtHome ? () => true : hasData };
  if (displacedBy(grid, running, definitions, suspicion).length === 0) return [];
  const disks = new Map<BoxId, ReadonlySet<AgentId>>();
  for (const box of isAtHome ? new Set([...running.boxes, ...grid.boxes]) : []) {
    const journal = join(dataFolder(path, box), "journal");
    if (box === own?.box || !isFolder(journal)) continue;
    // Each box reports the faults of its own journal.
    const images = await readData(realFiles, journal).catch(() => undefined);
    if (images !== undefined) disks.set(box, new Set(images.keys()));
  }
  return displacedAtStart(grid, running, definitions, { ...findings, disks });
}

/** The data that a box has kept of an agent which was taken out of the file, and which the file now puts elsewhere. */
function leftAt({ box, grid }: BoxAnswer, file: LoadedGrid, running: Grid): Displaced[] {
  const named = (each: Grid) =>
    Map.groupBy(withData(each, file.definitions), ({ id }) => entryOfData(id));
  const before = named(running);
  const after = named(file.grid);
  return (grid?.left ?? [])
    .filter((name) => !before.has(name) && after.get(name)?.every((each) => each.box !== box))
    .map((name) => ({ name, box }));
}
