// The grid of project/, and the client library of the release that its boxes may run.

import { join, toFileUrl } from "@std/path";
import type * as today from "../../../client/mod.ts";
import { sourcesOf } from "../../e2e/shared/older.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

export type Library = Pick<typeof today, "AgentClient" | "GobbyClient">;

export function agentsOn(boxes: string[]): Record<string, object> {
  const routes = { tallies: ["tallies"] };
  return {
    tallies: { type: "./tally.ts", boxes, shard: { by: "key", into: 2 } },
    jobs: { type: "./job.ts", activities: "./activities.ts", boxes, routes },
    locks: { type: "gobby", boxes },
  };
}

/** No box of it runs yet. */
export async function newGrid(): Promise<MixedGrid> {
  return new MixedGrid(await sourcesOf(latestRelease), "rolling/project", agentsOn);
}

export function releasedLibrary({ release }: MixedGrid): Promise<Library> {
  return import(toFileUrl(join(release, "client/mod.ts")).href);
}

/** The output of a run whose input is "input", and whose note is "note". */
export const outputOf = (key: string): string => `input,open ${key},1,note,2,close ${key}`;
