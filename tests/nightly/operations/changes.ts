// Changes of the running grid, by docs/changes/schemas_and_code.md.

import type { Random } from "../../../core/random.ts";
import { pause } from "../../../transport/pause.ts";
import { hasRedundantBox, kill } from "./faults.ts";
import {
  boxesOf,
  choose,
  type Entry,
  type Grid,
  newBox,
  onBox,
  onBoxes,
  redundantBoxes,
  replacing,
  shardKeys,
  threeBoxes,
} from "./grid.ts";
import { patienceMs } from "./machines.ts";
import { type Agent, agents } from "./model.ts";
import type { Operation, Operations, World } from "./world.ts";

export const applyCommand = ["apply", "grid.json", "--yes", "--rehearse", "0"] as const;

/** Gives all machines the next grid file, and starts the new boxes. */
export function prepareChange({ machines, report }: World, next: Grid): void {
  for (const agent of agents) {
    const { box, boxes, shard } = next[agent];
    const isSame = JSON.stringify(next[agent]) === JSON.stringify(machines.grid[agent]);
    if (!isSame) report(`${agent} gets ${JSON.stringify({ box, boxes, shard })}`);
  }
  // A restored grid pins its copies to their boxes.
  machines.grid = JSON.parse(
    JSON.stringify(next, (key, value) => key === "placement" ? undefined : value),
  );
  for (const machine of ["operator", ...machines.running]) machines.install(machine);
  for (const box of machines.boxes) {
    if (!machines.running.includes(box)) machines.start(box, "--join");
  }
}

export async function apply(
  world: World,
  next: Grid,
  meanwhile?: () => Promise<void>,
): Promise<void> {
  const { machines } = world;
  prepareChange(world, next);
  await Promise.all([machines.ovid(...applyCommand, "--timeout", `${patienceMs}`), meanwhile?.()]);
  for (const box of machines.running) {
    if (!machines.boxes.includes(box)) await machines.stop(box, "SIGTERM");
  }
}

function reshard(grid: Grid, random: Random): Grid {
  const agent = choose(random, ["accounts", "orders"] as const);
  const entry = grid[agent].boxes ? grid[agent] : onBoxes(agent, threeBoxes(grid), random);
  const into = choose(random, [1, 2, 3].filter((count) => count !== (entry.shard?.into ?? 1)));
  const hasCopies = random() < 0.5 && into > 1;
  return {
    ...grid,
    [agent]: { ...entry, shard: { by: shardKeys[agent], into, ...hasCopies && { copies: 3 } } },
  };
}

/** Moves an agent from a single box to three, or from several to one. */
function move(grid: Grid, random: Random): Grid {
  const agent = choose(random, agents);
  const entry = grid[agent].boxes
    ? onBox(agent, choose(random, boxesOf(grid)))
    : onBoxes(agent, threeBoxes(grid), random);
  return { ...grid, [agent]: entry };
}

function mapAgents(grid: Grid, edit: (entry: Entry, agent: Agent) => Entry): Grid {
  return {
    ...grid,
    ...Object.fromEntries(agents.map((agent) => [agent, edit(grid[agent], agent)])),
  };
}

function replicateAll(grid: Grid, random: Random): Grid {
  const boxes = threeBoxes(grid);
  return mapAgents(grid, (entry, agent) => entry.boxes ? entry : onBoxes(agent, boxes, random));
}

/** Gives each group of three boxes a fourth. */
export function addBox(grid: Grid): Grid {
  const box = newBox();
  return mapAgents(
    grid,
    (entry) => entry.boxes?.length === 3 ? { ...entry, boxes: [...entry.boxes, box] } : entry,
  );
}

/** Takes a box from each group of four. */
function removeBox(grid: Grid, random: Random): Grid {
  const index = choose(random, [0, 1, 2, 3]);
  return mapAgents(
    grid,
    (entry) =>
      entry.boxes?.length === 4 ? { ...entry, boxes: entry.boxes.toSpliced(index, 1) } : entry,
  );
}

const hasGroupOf = (grid: Grid, size: number) =>
  agents.some((agent) => grid[agent].boxes?.length === size);

type Edit = (grid: Grid, random: Random) => Grid;

function applying(edit: Edit): Operation["run"] {
  return (world) => apply(world, edit(world.machines.grid, world.random));
}

/** Kills a box soon after it has reached the stage in which the data are copied. */
function killingInCopy(edit: Edit): Operation["run"] {
  return (world) => {
    const { machines, random } = world;
    return apply(world, edit(machines.grid, random), async () => {
      const victim = choose(random, machines.boxes);
      await machines.followLog(victim)(/copy the data of/);
      await pause(300 * random());
      await kill(world, victim);
    });
  };
}

/** docs/reference/recovery.md, "A new machine with another address". */
async function loseMachine(world: World): Promise<void> {
  const { machines, random } = world;
  const box = choose(random, redundantBoxes(machines.grid));
  await machines.stop(box, "SIGKILL");
  await apply(world, replacing(machines.grid, box));
}

export const changes: Operations = {
  reshard: { run: applying(reshard) },
  move: { run: applying(move) },
  killInReshard: { run: killingInCopy(reshard) },
  killInMove: { run: killingInCopy(move) },
  replicateAll: {
    isPossible: (grid) => agents.some((agent) => grid[agent].box),
    run: applying(replicateAll),
  },
  addBox: {
    isPossible: (grid) => boxesOf(grid).length < 5 && hasGroupOf(grid, 3),
    run: applying(addBox),
  },
  removeBox: { isPossible: (grid) => hasGroupOf(grid, 4), run: applying(removeBox) },
  replaceBox: {
    isPossible: (grid) => boxesOf(grid).length > 1,
    run: applying((grid, random) => replacing(grid, choose(random, boxesOf(grid)))),
  },
  loseMachine: { isPossible: hasRedundantBox, run: loseMachine },
};
