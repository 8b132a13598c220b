// What the status of a box says about its grid, once that has been changed (see core/change.ts). It has no attrs, which may
// be secrets: every client that may read gets its status.

import { z } from "zod";
import { boxesOfChange, isFinished, waitedFor } from "../core/change.ts";
import { jsonLength, lengths } from "../core/data/lengths.ts";
import { nameOfDoor } from "../core/parts.ts";
import type { BoxOptions } from "./box_options.ts";

/** Makes the schema of the field `grid` of a status. */
export function makeGridSchema() {
  const texts = z.array(z.string()).readonly();
  return z.object({
    /** The number of the version that runs, or has run before the change that is under way. */
    version: z.int(),
    /** The name of its file, without the folder. */
    file: z.string(),
    fingerprint: z.string(),
    /** Those of both versions during a change. */
    boxes: texts,
    /** The change that is under way. Its stages count from 1. */
    change: z.object({
      version: z.int(),
      file: z.string(),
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

/** Undefined if the box knows of no change. */
export function gridStatusOf({ stewardship }: BoxOptions): GridStatus | undefined {
  const progress = stewardship?.progress;
  if (progress === undefined || stewardship?.standsBy) return undefined;
  const { number, from, to, stages } = progress.change;
  const { file, fingerprint, boxes } = isFinished(progress) ? to : from;
  if (isFinished(progress)) return { version: number, file, fingerprint, boxes };
  const change = {
    version: number,
    file: to.file,
    stage: progress.stage + 1,
    stages: stages.length + 1,
    doing: stages[progress.stage]?.words ?? "",
    waitsFor: waitedFor(progress),
  };
  return { version: number - 1, file, fingerprint, boxes: boxesOfChange(progress.change), change };
}

/** Adds the agents, for a client whose grid file may be another one. One door stands for all of an agent. */
export function withAgents<S extends { readonly grid?: GridStatus | undefined }>(
  status: S,
  { grid }: BoxOptions,
): S {
  if (status.grid === undefined) return status;
  const byName = new Map(
    Array.from(grid.agents.values(), ({ id, type, box }) => {
      const name = nameOfDoor(box, id);
      return [name === undefined ? id : `${name} door`, { id, type, box }];
    }),
  );
  const agents = [...byName.values()];
  return jsonLength(agents) > lengths.part / 2
    ? status
    : { ...status, grid: { ...status.grid, agents } };
}
