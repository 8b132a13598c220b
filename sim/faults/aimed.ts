// Crashes that are triggered by specific moments of a grid change. A crash at a random time would
// seldom hit a stage that lasts a millisecond. These crashes continue after the other faults have
// ended, until the change is complete.

import { deriveSeed, pick, randomInteger, seededRandom } from "../../core/random.ts";
import { drawDelay } from "../world/chance.ts";
import type { WorldEvent } from "../world/event.ts";
import type { World } from "../world/world.ts";
import type { Count } from "./injector.ts";
import { drawLength, type FaultStep } from "./schedule.ts";

/** A moment at which boxes may crash. */
export interface CrashMoment {
  /** The moment's name as reports print it, such as `a box votes`. */
  readonly at: string;
  /** The box that the moment concerns, which is the likeliest to be crashed. */
  readonly box?: string;
}

const stepsMax = 4;

/**
 * The longest downtime after a crash. It exceeds a grid change's timeout for a silent box, so that
 * some boxes miss whole stages.
 */
const downUsMax = 5_000_000;

export const isAimed = ({ act }: FaultStep): boolean =>
  act.kind === "ambush" && act.victims !== undefined;

/**
 * Draws the crashes that a seed aims at a grid change.
 *
 * @param aims The possible moments, grouped by kind. Each kind is equally likely, however many
 *   moments it has.
 * @param among The boxes that may crash.
 */
export function drawAimed(
  seed: bigint,
  aims: readonly (readonly CrashMoment[])[],
  among: readonly string[],
): Omit<FaultStep, "id">[] {
  const random = seededRandom(deriveSeed(seed, "aimed"));
  return Array.from({ length: randomInteger(random, 1, stepsMax) }).flatMap(() => {
    const aim = pick(random, pick(random, aims) ?? []);
    const other = pick(random, among);
    if (aim === undefined || other === undefined) return [];
    const own = among.find((box) => box === aim.box) ?? other;
    const victims = pick(random, [[own], [own], [own], [other], among]) ?? among;
    const delayUs = pick(random, [
      0,
      randomInteger(random, 1, 3_000),
      drawDelay(random, { minUs: 1_000, maxUs: 300_000, heavyTail: true }),
    ]) ?? 0;
    const act = { kind: "ambush", at: aim.at, delayUs, victims } as const;
    return { atUs: 0, forUs: drawLength(random, downUsMax), act };
  });
}

/**
 * Crashes boxes when the moments in `steps` occur. Returns a function that stops further crashes
 * and restarts the boxes that are still down.
 */
export function aimCrashes(
  world: World,
  steps: readonly FaultStep[],
  count: Count,
  momentsOf: (event: WorldEvent) => readonly string[],
): () => void {
  const waiting = new Set(steps.filter(isAimed));
  /**
   * The boxes that were crashed here and have not restarted, each with the step that crashed it.
   */
  const down = new Map<string, FaultStep>();
  let isOver = false;
  const after = (us: number, act: () => void) =>
    world.at((world.nowUs + us) / 1000, () => isOver || act());

  function reach(moment: string): void {
    for (const step of waiting) {
      const { act } = step;
      if (act.kind !== "ambush" || act.at !== moment) continue;
      waiting.delete(step);
      after(act.delayUs, () => act.victims?.forEach((box) => crash(step, box, moment)));
    }
  }

  function crash(step: FaultStep, box: string, moment: string): void {
    if (!world.isUp(box)) return;
    count("fault.ambush");
    count(`crash when ${moment}`);
    world.crash(box);
    down.set(box, step);
    after(step.forUs, () => {
      if (down.get(box) === step) world.start(box);
    });
  }

  world.observe((event) => {
    if (event.kind === "start") down.delete(event.box);
    if (waiting.size > 0) momentsOf(event).forEach(reach);
  });
  return () => {
    isOver = true;
    for (const box of [...down.keys()]) world.start(box);
  };
}
