// The parts of a switch to another grid that need no running box. core/host/regrid.ts says what becomes of each agent.

import type { DurableImage } from "../core/messages/envelope.ts";
import { byPresentNames, diskNameOf, type Grid, sandboxBox } from "../core/grid/grid.ts";
import type { AgentId, BoxId } from "../core/id.ts";
import { keepsData } from "../core/contract/keeps_data.ts";
import type { BoxOptions, Deployment } from "./box_options.ts";
import type { ActivitiesByAgent, ActivityCode } from "./devices/activities.ts";
import type { Journal } from "./journal/journal.ts";

/** The grid by which a box sends mail and keeps links. */
export const wholeGridOf = ({ grid, wholeGrid = grid }: Deployment): Grid => wholeGrid;

/** The grid as the host of a box sees it: its sandboxed agents are on a box of their own. */
export function hostGridOf(box: BoxId, deployment: Deployment): Grid {
  const grid = wholeGridOf(deployment);
  const { sandboxes } = deployment;
  if (sandboxes === undefined) return grid;
  const agents = new Map(Array.from(grid.agents, ([id, entry]) => [
    id,
    entry.box === box && sandboxes.types.has(entry.type) ? { ...entry, box: sandboxBox } : entry,
  ]));
  return { ...grid, agents };
}

/** Pairs the new and old names of the agents that the next grid places on this box. */
function successorsOf(
  agents: Iterable<AgentId>,
  box: BoxId,
  next: Grid,
): [now: AgentId, before: AgentId][] {
  return [...byPresentNames(Array.from(agents, (id) => [id, id] as const), next, box)]
    .filter(([id]) => next.agents.get(id)?.box === box);
}

/** Reads the data of those agents of `stopped` that the next grid has on this box. */
export async function readForStart(
  journal: Pick<Journal, "read">,
  stopped: Iterable<AgentId>,
  box: BoxId,
  next: Grid,
): Promise<Map<AgentId, DurableImage>> {
  const images = new Map<AgentId, DurableImage>();
  for (const [now, before] of successorsOf(stopped, box, next)) {
    images.set(now, await journal.read(before));
  }
  return images;
}

/** Updates the set of agents that have data but do not run, after `ended` have ended and the next grid has started. */
export function keptAfter(
  kept: Set<AgentId>,
  ended: readonly AgentId[],
  { box, grid, definitions }: BoxOptions,
  next: Grid,
): void {
  for (const id of ended) {
    const entry = grid.agents.get(id);
    if (entry !== undefined && keepsData(definitions.get(entry.type))) kept.add(diskNameOf(entry));
  }
  for (const [, before] of successorsOf(kept, box, next)) kept.delete(before);
}

/** Changes `activities` in place to those of the next grid. A program may hold that object, and have reloaded code in it. */
export function keepingCode(
  activities: { [agent: string]: ActivityCode },
  next: ActivitiesByAgent = {},
): ActivitiesByAgent {
  for (const name of Object.keys(activities)) {
    if (!Object.hasOwn(next, name)) delete activities[name];
  }
  return Object.assign(activities, { ...next, ...activities });
}
