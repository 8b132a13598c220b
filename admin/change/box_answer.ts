// A box's answer to another about its grid, and whether that answer applies to the asker.

import { z } from "zod";
import type { EmptyDisk } from "../../agents/birth.ts";
import { descendsFrom } from "../../agents/config_agent/starting.ts";
import type { ChangeProgress, GridVersion } from "../../core/grid/change.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { type GridId, isSameGrid, readGridId } from "../../core/grid/grid_id.ts";
import type { BoxId } from "../../core/id.ts";
import type { DiskReport, GridRecord } from "../../box/journal/grid_record.ts";
import type { Reached } from "../../box/journal/progress.ts";
import { readReport, textsIn } from "./lost_data.ts";

/** What a box says of its grid in every hello to another box. */
export type GridClaim = GridId & {
  /** Whether it has ever been linked to all boxes of its grid. */
  readonly hasMet: boolean;
  /** Whether its id is that of the grid's birth. */
  readonly isBorn: boolean;
  readonly number: number;
  readonly fingerprint: string;
};

/** The fields that a box adds to its claim when another box asks. */
export type Account = GridClaim & {
  /** Whether the asker has been a part of this grid, and not only of its file. */
  readonly knows: boolean;
  /** Some names in its grid file. */
  readonly names: readonly string[];
  /** The entries whose data it keeps, though its grid no longer has them. */
  readonly left: readonly string[];
  /** The agents that have data on its disk. */
  readonly stored: readonly string[];
  /** The report that the box remembers of the asker's disk. */
  readonly yourDisk?: DiskReport | undefined;
  /** The version that the box runs, if that differs from the asker's, and no change names it. */
  readonly version?: GridVersion | undefined;
};

/** What another box has said, as in its hello. */
export interface BoxAnswer {
  readonly box: BoxId;
  readonly progress?: ChangeProgress | undefined;
  /** Whether its grid has the box that asks; undefined if that is not known. */
  readonly expects?: boolean | undefined;
  /** See box/journal/origin.ts. */
  readonly restored?: string | undefined;
  /** How far the box remembers the asker's journal to have reached. */
  readonly reached?: Reached | undefined;
  /** The grid that the box runs; undefined if it stands by, or has no grid file. */
  readonly grid?: Account | undefined;
  /** The id of the grid that it runs, also without a grid file. */
  readonly gridId?: string | undefined;
  /** Set if the box waits with an empty disk. */
  readonly empty?: EmptyDisk | undefined;
}

export const rosterSchema: z.ZodType<Record<string, string>> = z.record(z.string(), z.string());

const emptySchema = z.object({ disk: z.string(), roster: rosterSchema.exactOptional() });

/** Whether a box's id is final. One that has taken no part in a birth may have drawn one of several. */
export const isSettled = ({ isBorn, hasMet }: GridClaim): boolean => isBorn || hasMet;

/** The most names in an account. */
const namesMax = 100;

/** The entries of a grid's file, as far as the names of its agents show them. */
export function namesIn(agents: Iterable<string>): string[] {
  return [...new Set(Array.from(agents, (id) => id.split("/", 1).join()))].slice(0, namesMax);
}

/** Reads the field `grid` of a hello. */
export function readClaim(json: unknown): GridClaim | undefined {
  const { hasMet, isBorn, number, fingerprint } = fieldsOf(json);
  const id = readGridId(json);
  if (id === undefined || typeof number !== "number") return undefined;
  return {
    ...id,
    hasMet: hasMet === true,
    isBorn: isBorn === true,
    number,
    fingerprint: String(fingerprint),
  };
}

/** Reads the hello of a box that was asked. */
export function readAnswer(box: BoxId, hello: unknown): BoxAnswer {
  const { progress, expects, restored, grid, gridId, empty } = fieldsOf(hello);
  const { knows, names, left, stored, yourDisk, version } = fieldsOf(grid);
  const claim = readClaim(grid);
  return {
    box,
    progress: progress as ChangeProgress | undefined,
    expects: typeof expects === "boolean" ? expects : undefined,
    restored: typeof restored === "string" ? restored : undefined,
    gridId: typeof gridId === "string" ? gridId : claim?.id,
    empty: emptySchema.safeParse(empty).data,
    grid: claim && {
      ...claim,
      knows: knows === true,
      names: textsIn(names),
      left: textsIn(left),
      stored: textsIn(stored),
      yourDisk: readReport(yourDisk),
      version: version as GridVersion | undefined,
    },
  };
}

/** The version that a box runs, if it has sent that. */
export const versionIn = ({ grid, progress }: BoxAnswer): GridVersion | undefined =>
  grid && (grid.version ?? progress?.change.to);

/**
 * Whether another box's answer is about this box's grid. An address proves nothing, since it may be a typo.
 *
 * @param own Undefined if this box has no id yet.
 * @param runs What this box runs, or is about to.
 */
export function isOfOwnGrid(
  { grid: other, progress }: BoxAnswer,
  own: GridRecord | undefined,
  runs: { readonly grid: Grid; readonly fingerprint: string },
): boolean {
  if (other === undefined || (own !== undefined && isSameGrid(own, other))) return true;
  if (own?.met !== undefined || (own?.isBorn === true && isSettled(other))) return false;
  return other.fingerprint === runs.fingerprint ||
    (progress !== undefined && descendsFrom(progress, runs.fingerprint)) ||
    namesIn(runs.grid.agents.keys()).some((name) => other.names.includes(name));
}
