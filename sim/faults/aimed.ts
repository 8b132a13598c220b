// Crashes that are aimed at the moments of a change. Chance alone would seldom hit a stage that lasts a millisecond. They
// go on when the other faults are over, for as long as the change does.

import { deriveSeed, pick, randomInteger, seededRandom } from "../../core/random.ts";
import { drawDelay } from "../world/chance.ts";
import type { WorldEvent } from "../world/event.ts";
import type { World } from "../world/world.ts";
import type { Count } from "./injector.ts";
import { drawLength, type FaultStep } from "./schedule.ts";

/** A moment at which boxes may crash. */
export interface Aim {
  /** In words: `a box votes`. */
  readonly at: string;
  /** The box that it is about, which is the likeliest to crash. */
  readonly box?: string;
}

const stepsMax = 4;

/** Longer than the others wait for a silent box, so that some boxes skip stages. */
const downUsMax = 5_000_000;

export const isAimed = ({ act }: FaultStep): boolean =>
  act.kind === "ambush" && act.victims !== undefined;

/** @param aims By kind. Each kind is equally likely, however many moments it has. */
export function drawAimed(
  seed: bigint,
  aims: readonly (readonly Aim[])[],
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

/** Carries out the aimed steps of a run. Once the result is called, no more boxes crash, and those that are down start. */
export function aimCrashes(
  world: World,
  steps: readonly FaultStep[],
  count: Count,
  momentsOf: (event: WorldEvent) => readonly string[],
): () => void {
  const waiting = new Set(steps.filter(isAimed));
  /** The boxes that it has brought down, and that have not started since. */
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
