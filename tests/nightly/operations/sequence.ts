// Takes a service on real boxes through a seeded sequence of operations, under load and under a continuous backup, and
// checks it after each. Then it restores points from all over the run. A seed fixes the operations, but not their timing.

import { chainsIn } from "../../../admin/backup/pieces.ts";
import { isContinuous, pointsOf } from "../../../admin/backup/points.ts";
import { messageOf } from "../../../core/error.ts";
import { deriveSeed, seededRandom } from "../../../core/random.ts";
import { pause } from "../../../transport/pause.ts";
import { freePorts } from "../../ports.ts";
import { changes } from "./changes.ts";
import { checkDump, checkService } from "./checks.ts";
import { deploys } from "./deploys.ts";
import { faults } from "./faults.ts";
import { choose, firstGrid, type Layout, layouts } from "./grid.ts";
import { Load } from "./load.ts";
import { Machines, remove } from "./machines.ts";
import { agents } from "./model.ts";
import { restorePoint, restores } from "./restores.ts";
import { volumes } from "./volumes.ts";
import type { Operation, Operations, World } from "./world.ts";

export const allOperations: Operations = {
  ...faults,
  ...deploys,
  ...changes,
  ...restores,
  ...volumes,
};

/** A dump costs more than all other checks together. */
const stepsPerDump = 4;

export interface SequenceOptions {
  readonly seed: number;
  readonly steps: number;
  /** The operations to draw from. */
  readonly operations: Operations;
  /** How many points are restored in the end, at most one for each step. */
  readonly points: number;
  /** The first grid. By default the seed chooses it. */
  readonly layout?: Layout | undefined;
  /** The executable of Ovid. By default it is that of the other tests. */
  readonly program?: string | undefined;
  readonly print: (line: string) => void;
}

/** Waits for a new point of the backup, and returns the times of all. */
async function awaitPoint(machines: Machines): Promise<number[]> {
  const folder = machines.path("points");
  const readTimes = () =>
    isContinuous(folder) ? pointsOf(chainsIn(folder)).map(({ time }) => time) : [];
  const now = Date.now();
  await machines.until("the backup makes a point", async () => {
    await pause(200);
    return readTimes().some((time) => time > now);
  });
  return readTimes();
}

async function setUp(world: World): Promise<void> {
  const { machines, load } = world;
  machines.install("operator");
  for (const box of machines.boxes) machines.start(box, "--new");
  await machines.healthy();
  await load.fill();
  // Entities and indexes are then in stores, as in a service that has run for a while.
  await machines.ovid("compact", "grid.json");
  machines.startBackup();
  await checkService(world);
}

async function runStep(world: World, step: number, operation: Operation): Promise<void> {
  const { machines, load, random } = world;
  const before = { time: Date.now(), grid: machines.grid, calls: load.calls };
  Deno.writeTextFileSync(machines.path("outage"), "");
  load.start();
  await operation.run(world);
  // Points from before a change or a rewind belong to another grid or history.
  const from = machines.grid === before.grid && load.calls === before.calls
    ? before.time
    : Date.now();
  const times = await awaitPoint(machines);
  await load.stop();
  const time = choose(random, times.filter((each) => each > from));
  world.points.push({ time, step, history: [...load.calls] });
  await checkService(world);
  if (step % stepsPerDump === 0) await checkDump(world, choose(random, agents));
}

/** Draws one of the possible operations that have run least often, so that a short sequence has many kinds. */
function draw(world: World, operations: Operations, drawn: readonly string[]): [string, Operation] {
  const possible = Object.entries(operations).filter(([, { isPossible }]) =>
    isPossible?.(world.machines.grid, world.points) ?? true
  );
  if (possible.length === 0) {
    throw new RangeError(
      "No operation is possible on this grid; allow more operations, or choose another layout",
    );
  }
  const byCount = Map.groupBy(possible, ([name]) => drawn.filter((each) => each === name).length);
  return choose(world.random, byCount.get(Math.min(...byCount.keys())) ?? []);
}

async function runSteps(world: World, options: SequenceOptions): Promise<void> {
  const { machines, points, random } = world;
  await setUp(world);
  const drawn: string[] = [];
  for (let step = 1; step <= options.steps; step++) {
    const [name, operation] = draw(world, options.operations, drawn);
    drawn.push(name);
    options.print(`step ${step} of ${options.steps}: ${name}`);
    await runStep(world, step, operation);
  }
  options.print(`all steps have passed, with ${world.load.calls.length} calls in the model`);
  await machines.ovid("points", "../points", "--verify");
  for (let count = 0; count < options.points && points.length > 0; count++) {
    const point = choose(random, points);
    points.splice(points.indexOf(point), 1);
    await restorePoint(world, point);
    await checkService(world);
  }
  await machines.stopBoxes("SIGTERM");
}

/** @throws {Error} at the first difference from the model. The data and logs of such a run stay in `folder`. */
export async function runSequence(folder: string, options: SequenceOptions): Promise<void> {
  const { seed, print } = options;
  const randomOf = (name: string) => seededRandom(deriveSeed(BigInt(seed), name));
  const layout = options.layout ?? choose(randomOf("layout"), layouts);
  const [port = 0] = freePorts(1);
  print(`seed ${seed}, layout ${layout}, in ${folder}`);
  try {
    await using machines = new Machines(
      folder,
      firstGrid(layout, port, randomOf("grid")),
      options.program,
    );
    await using load = new Load(machines.boxes, port, randomOf("load"));
    const report = (line: string) => print(`  ${line}`);
    const world = { machines, load, points: [], random: randomOf("operations"), report };
    await Promise.race([runSteps(world, options), machines.failure, load.failure]);
  } catch (cause) {
    throw new Error(
      `Seed ${seed} has failed, and its data and logs are in ${folder}: ${messageOf(cause)}`,
      { cause },
    );
  }
  remove(folder);
}
