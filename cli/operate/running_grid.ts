// How `ovid status` finds the grid that runs, whose file may be a later one than it was given, and what it says of that.

import { askStatus, type StatusAnswer } from "../../box/admin/ask_status.ts";
import type { GridStatus } from "../../box/grid_status.ts";
import { fingerprintOf } from "../../core/change.ts";
import type { AgentEntry, Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import { laterVersionOf } from "../grid/later.ts";

/** What the boxes have answered, and their grid. */
export interface Look {
  readonly answers: readonly StatusAnswer[];
  readonly grid: Pick<Grid, "agents">;
  /** The lines about its version; none if it was never changed. */
  readonly remarks: readonly string[];
}

export interface LookOptions {
  readonly path: string;
  readonly grid: Grid;
  /** The only box to ask. */
  readonly only: BoxId | undefined;
  readonly transport: Transport;
  readonly addressOf: (box: BoxId) => string;
}

/** A change is later than the version that it begins at. */
const orderOf = ({ version, change }: GridStatus): number =>
  version + (change === undefined ? 0 : change.stage / (change.stages + 1));

/** Asks the boxes of the file, and then those of the latest version that any box tells of. */
export async function lookAt(options: LookOptions): Promise<Look> {
  const { grid, only, transport, addressOf } = options;
  const asked = new Map<BoxId, StatusAnswer>();
  let latest: GridStatus | undefined;
  let boxes = only === undefined
    ? laterVersionOf(grid)?.boxes as BoxId[] | undefined ?? grid.boxes
    : [only];
  for (let open; (open = boxes.filter((box) => !asked.has(box))).length > 0;) {
    const ask = (box: BoxId) => askStatus(transport, box, addressOf(box), undefined, true);
    for (const answer of await Promise.all(open.map(ask))) {
      asked.set(answer.box, answer);
      const told = "fault" in answer ? undefined : answer.status.grid;
      if (told && (latest === undefined || orderOf(told) > orderOf(latest))) latest = told;
    }
    if (only === undefined) boxes = latest?.boxes as BoxId[] | undefined ?? boxes;
  }
  const answers = boxes.flatMap((box) => asked.get(box) ?? []);
  if (latest === undefined) return { answers, grid, remarks: [] };
  const entries = latest.agents?.map(({ id, type, box }): AgentEntry => (
    { id: id as AgentId, type, box: box as BoxId, attrs: {}, routes: new Map() }
  ));
  const agents = entries && new Map(entries.map((each) => [each.id, each]));
  return { answers, grid: agents ? { agents } : grid, remarks: describe(latest, options) };
}

function describe(running: GridStatus, { path, grid }: LookOptions): string[] {
  const { version, file, fingerprint, change } = running;
  if (change === undefined) {
    const other = fingerprint === fingerprintOf(grid) ? "" : `; ${path} is another version`;
    return [`the grid has version ${version}, from ${file}${other}`];
  }
  const { stage, stages, doing, waitsFor } = change;
  return [
    `a change is under way, from version ${version} (${file}) to ${change.version} (${change.file})`,
    `step ${stage} of ${stages}: ${doing}`,
    ...waitsFor.length === 0 ? [] : [`it waits for ${waitsFor.join(", ")}`],
  ];
}
