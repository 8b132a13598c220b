// Finds the unfinished batches of release 0.5.0. Each has a file whose name is a hash of the grid
// file's real path, the agent, the message and the conditions. So a file can be found only by
// guessing all four.

import { basename, dirname, join, relative, resolve } from "@std/path";
import { realOf } from "../../../admin/folders.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { unlessThrown } from "../../../core/error.ts";
import { hashOf } from "../batch_file.ts";
import type { Where } from "../overlap.ts";

export interface LegacyBatch {
  readonly legacyFile: string;
  readonly key: string;
  readonly begunAt: number;
  /** Undefined if the batch was not recognized, as when it has another message. */
  readonly where: Where | undefined;
}

export interface LegacyCommand {
  readonly gridFile: string;
  readonly agent: string;
  readonly digest: number;
  readonly where: Where;
}

/** The most conditions for which all subsets are tried, to find the batches of wider commands. */
const conditionsMax = 6;

/**
 * Reads the legacy batches. It recognizes those of the same command and of wider ones, even if a
 * symlink such as `current` pointed to another release directory then.
 */
export function readLegacyBatches(folder: string, command: LegacyCommand): LegacyBatch[] {
  const files = namesIn(folder).filter((name) => /^[0-9a-f]{64}$/.test(name));
  if (files.length === 0) return [];
  const { gridFile, agent, digest } = command;
  const guesses = new Map(
    pathsOf(gridFile).flatMap((path) =>
      subsetsOf(command.where.toSorted()).map((
        where,
      ) => [hashOf([path, agent, digest, where]), where])
    ),
  );
  return files.flatMap((legacyFile) => {
    const read = (): unknown => JSON.parse(Deno.readTextFileSync(join(folder, legacyFile)));
    const { key, begunAt } = fieldsOf(unlessThrown(read));
    const where = guesses.get(legacyFile);
    if (typeof key === "string" && typeof begunAt === "number") {
      return { legacyFile, key, begunAt, where };
    }
    // A damaged batch counts as expired, which keeps its command from sending again.
    return where === undefined ? [] : { legacyFile, key: "", begunAt: 0, where };
  });
}

const namesIn = (folder: string): string[] =>
  unlessThrown(() => Array.from(Deno.readDirSync(folder), ({ name }) => name)) ?? [];

function subsetsOf(where: Where): Where[] {
  if (where.length > conditionsMax) return [where];
  return where.reduce<Where[]>((all, each) => all.flatMap((some) => [some, [...some, each]]), [[]]);
}

/**
 * The grid file's real path, and the paths it would have if a symlink above it pointed to a sibling
 * of its target.
 */
function pathsOf(gridFile: string): string[] {
  const paths = [realOf(gridFile)];
  const given = resolve(gridFile);
  for (let above = dirname(given); above !== dirname(above); above = dirname(above)) {
    const release = realOf(above);
    if (release === join(realOf(dirname(above)), basename(above))) continue;
    const releases = dirname(release);
    const rest = relative(above, given);
    paths.push(...namesIn(releases).map((name) => join(releases, name, rest)));
  }
  return paths;
}
