// What the status of a box says about its grid (see core/grid/change.ts). It has no attrs, which may
// be secrets: every client that may read gets its status.

import { z } from "zod";
import { boxesOfChange, isFinished, waitedFor } from "../../core/grid/change.ts";
import { jsonLength, lengths } from "../../core/data/lengths.ts";
import { nameOfProxy } from "../../core/grid/parts.ts";
import type { BoxOptions } from "../box_options.ts";

/** Makes the schema of the field `grid` of a status. */
export function makeGridSchema() {
  const texts = z.array(z.string()).readonly();
  return z.object({
    /** See core/grid/grid_id.ts. */
    id: z.string(),
    foundedAt: z.number(),
    aliases: texts,
    /** Where the box has its grid file. */
    path: z.string(),
    /** The number of the version that runs, or has run before the change that is under way. */
    version: z.int(),
    /** The name of its file, without the folder. */
    file: z.string(),
    fingerprint: z.string(),
    /** See `GridVersion.source`. */
    source: z.string().optional(),
    /** The boxes of the grid. During a change, it has the boxes of both versions. */
    boxes: texts,
    /** The change that is under way. Its stages count from 1. */
    change: z.object({
      version: z.int(),
      file: z.string(),
      fingerprint: z.string(),
      stage: z.int(),
      stages: z.int(),
      doing: z.string(),
      waitsFor: texts,
    }).optional(),
    /** The agents of the present stage, if the client has asked for them and they fit into a message. */
    agents: z.array(z.object({ id: z.string(), type: z.string(), box: z.string() })).readonly()
      .optional(),
  });
}

export type GridStatus = z.infer<ReturnType<typeof makeGridSchema>>;

/** The field `grid` of a status; undefined if the box stands by, or was not started from a grid file. */
export function gridStatusOf({ stageDriver }: BoxOptions): GridStatus | undefined {
  if (stageDriver === undefined || stageDriver.standsBy) return undefined;
  const { progress, path, running: { id, foundedAt, aliases, version: own } } = stageDriver;
  const isSteady = progress === undefined || isFinished(progress);
  const { file, fingerprint, source, boxes } = progress?.change[isSteady ? "to" : "from"] ?? own;
  const grid = { id, foundedAt, aliases, path, file, fingerprint, ...source && { source } };
  if (isSteady) return { ...grid, version: progress?.change.number ?? 0, boxes };
  const { number, to, stages } = progress.change;
  const change = {
    version: number,
    file: to.file,
    fingerprint: to.fingerprint,
    stage: progress.stage + 1,
    stages: stages.length + 1,
    doing: stages[progress.stage]?.words ?? "",
    waitsFor: waitedFor(progress),
  };
  return { ...grid, version: number - 1, boxes: boxesOfChange(progress.change), change };
}

/** Adds the agents, for a client whose grid file may be another one. One proxy stands for all of an agent. */
export function withAgents<S extends { readonly grid?: GridStatus | undefined }>(
  status: S,
  { grid }: BoxOptions,
): S {
  if (status.grid === undefined) return status;
  const byName = new Map(
    Array.from(grid.agents.values(), ({ id, type, box }) => {
      const name = nameOfProxy(box, id);
      return [name === undefined ? id : `${name} proxy`, { id, type, box }];
    }),
  );
  const agents = [...byName.values()];
  return jsonLength(agents) > lengths.part / 2
    ? status
    : { ...status, grid: { ...status.grid, agents } };
}
