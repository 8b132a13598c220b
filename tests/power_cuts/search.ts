// Makes each call of each scene fail in a trial of its own, alone, beside another process, and
// before a second fault. A recording without faults says which calls there are.

import { messageOf } from "../../core/error.ts";
import { pick, type Random } from "../../core/random.ts";
import { type Fault, faultsAt, type Place, placesIn } from "./faults.ts";
import type { Neighbour } from "./neighbour.ts";
import { type SceneName, scenes, storeNames } from "./scenes.ts";
import { describeTrial, randomFor, runTrial, type Trial } from "./trial.ts";

/** Where a limit is below what there is, the seed draws the trials. */
export interface SearchSize {
  /** The most places of a scene. */
  readonly places: number;
  /** The most errors at a place. */
  readonly errors: number;
  /** The most places of a scene with a neighbour. */
  readonly placesWithNeighbour: number;
  /** The most second faults after a failed sync of a store. */
  readonly secondFaults: number;
  /** The cuts of a recording without faults. */
  readonly cuts: NonNullable<Trial["cuts"]>;
}

export interface Findings {
  /** The trials whose faults have struck, by their number of faults. */
  readonly trials: [none: number, one: number, two: number];
  /** How many of those had a neighbour. */
  withNeighbour: number;
  /** The trials that have not reached their fault's call. */
  missed: number;
  cuts: number;
  /** The lost writes, and the trials in which the boxes have not recovered. */
  readonly problems: string[];
}

/** A trial mostly waits for the timers of its boxes. */
const trialsAtOnce = 4;

const trialsPerLine = 50;

const neighbours: readonly Neighbour[] = ["reads", "idles", "writable"];
const scenesWithNeighbour: readonly SceneName[] = ["a paced flush", "a start", "a stop in a flush"];

/** These faults drop pages that the box has to write again. */
const isStoreSync = ({ operation, name }: Place): boolean =>
  operation === "sync" && Object.values<string>(storeNames).includes(name);

export async function search(boxes: Trial["boxes"], size: SearchSize): Promise<Findings> {
  const findings: Findings = {
    trials: [0, 0, 0],
    withNeighbour: 0,
    missed: 0,
    cuts: 0,
    problems: [],
  };
  const waiting: Trial[] = [
    ...(Object.keys(scenes) as SceneName[]).map((scene) => ({
      boxes,
      scene,
      faults: [],
      cuts: size.cuts,
    })),
    ...scenesWithNeighbour.flatMap((scene) =>
      neighbours.map((neighbour) => ({ boxes, scene, faults: [], neighbour }))
    ),
  ];
  const run = async (trial: Trial): Promise<void> => {
    const { hasStruck, laterCalls, cuts, loss } = await runTrial(trial);
    findings.cuts += cuts;
    if (loss !== undefined) findings.problems.push(loss);
    if (!hasStruck) return void findings.missed++;
    findings.trials[trial.faults.length as 0 | 1 | 2]++;
    if (trial.neighbour !== undefined) findings.withNeighbour++;
    const random = randomFor(trial);
    for (const fault of furtherFaults(trial, placesIn(laterCalls, random), size, random)) {
      waiting.push({ ...trial, faults: [...trial.faults, fault], cuts: undefined });
    }
  };
  const running = new Set<Promise<unknown>>();
  let ended = 0;
  while (waiting.length + running.size > 0) {
    for (const trial of waiting.splice(0, trialsAtOnce - running.size)) {
      const done: Promise<unknown> = run(trial)
        .catch((error) => findings.problems.push(`${describeTrial(trial)}: ${messageOf(error)}`))
        .finally(() => running.delete(done));
      running.add(done);
    }
    await Promise.race(running);
    if (++ended % trialsPerLine > 0) continue;
    const { problems } = findings;
    console.log(`${ended} trials done, ${waiting.length} waiting, ${problems.length} problems`);
  }
  return findings;
}

/** The faults that are each added to a trial, given the places after its last one. */
function furtherFaults(
  { faults, neighbour }: Trial,
  places: readonly Place[],
  size: SearchSize,
  random: Random,
): Fault[] {
  const [first, second] = faults;
  if (first !== undefined) {
    if (second !== undefined || !isStoreSync(first) || first.error !== "EIO") return [];
    return draw(places.flatMap(faultsAt), size.secondFaults, random);
  }
  const chosen = neighbour === undefined
    ? draw(places, size.places, random)
    : draw(places.filter(isStoreSync), size.placesWithNeighbour, random);
  // A failed sync is the fault that drops pages, so it is never left to chance.
  return chosen.flatMap((place) =>
    place.operation === "sync"
      ? faultsAt(place).slice(0, size.errors)
      : draw(faultsAt(place), size.errors, random)
  );
}

function draw<T>(among: readonly T[], countMax: number, random: Random): T[] {
  const drawn = new Set(among);
  while (drawn.size > countMax) drawn.delete(pick(random, [...drawn]) as T);
  return [...drawn];
}
