// A simulated rolling upgrade: one box after the other goes down, and comes back with the new code.
// The upgrade is not a fault, so shrinking a run never removes it, and it continues after the
// faults have ended.

import type { FaultKind } from "../../core/config/fault_kinds.ts";
import { deriveSeed, pick, randomInteger, seededRandom } from "../../core/random.ts";
import { drawSome } from "../world/chance.ts";
import { formatMs } from "../world/event.ts";
import type { World } from "../world/world.ts";
import type { Count } from "./injector.ts";
import { drawLength, type FaultScene } from "./schedule.ts";
import { describeAct } from "./step_words.ts";

/** The upgrade of one box. */
export interface UpgradeStep {
  /** The earliest start of this upgrade. It also waits until the previous box is up again. */
  readonly atUs: number;
  /** How the box goes down. */
  readonly act: { readonly kind: "stop" | "kill" | "powerCut"; readonly box: string };
  /** How long the box stays down. */
  readonly forUs: number;
}

/**
 * Draws the upgrade of each box, in order. Leaves the clients some time before the first upgrade
 * and after the last.
 *
 * @param spared The kinds of faults that the run must not have. A box that draws one stops
 *   gracefully instead, as does every box outside `victims`.
 */
export function drawRollout(
  seed: bigint,
  { boxes, victims, fromUs, untilUs }: Pick<FaultScene, "boxes" | "victims" | "fromUs" | "untilUs">,
  spared: readonly FaultKind[],
): UpgradeStep[] {
  const random = seededRandom(deriveSeed(seed, "rollout"));
  const tenthUs = Math.floor((untilUs - fromUs) / 10);
  const moments = boxes.map(() => randomInteger(random, fromUs + tenthUs, untilUs - 2 * tenthUs))
    .sort((a, b) => a - b);
  return drawSome(random, boxes, boxes.length).map((box, index) => {
    const drawn = pick(random, ["stop", "stop", "kill", "powerCut"] as const) ?? "stop";
    const kind = victims.includes(box) && !spared.includes(drawn) ? drawn : "stop";
    const forUs = drawLength(random, Math.floor(2 * tenthUs / boxes.length));
    return { atUs: moments[index] ?? fromUs, act: { kind, box }, forUs };
  });
}

export function formatUpgrade({ atUs, act, forUs }: UpgradeStep): string {
  const back = `and has the new code ${formatMs(forUs)} ms later`;
  return `${formatMs(atUs).padStart(15)} ms  ${describeAct(act)}, ${back}`;
}

/** Carries out the upgrades of a run. */
export function rollOut(world: World, steps: readonly UpgradeStep[], count: Count): void {
  if (steps.length === 0) return;
  const left = [...steps];
  /** The step whose box has the new code on its disk, and has not started with it yet. */
  let current: UpgradeStep | undefined;
  // Follow the box's events and not the schedule, since other faults may crash or restart the box
  // earlier than its upgrade would.
  world.observe((event) => {
    if (event.kind === "upgrade") {
      count(`upgrade.from${event.hasSnapshot ? "Snapshot" : "Journal"}`);
    } else if (event.kind === "snapshot") {
      count(`snapshot.${world.oldBoxes.includes(event.box) ? "old" : "new"}Code`);
    }
    if (current === undefined || !("box" in event) || event.box !== current.act.box) return;
    if (event.kind === "crash") startLater(current);
    else if (event.kind === "start" && world.oldBoxes.includes(event.box)) stopAgain(current);
    else if (event.kind === "start") planNext();
  });
  planNext();

  function planNext(): void {
    current = undefined;
    const step = left.shift();
    if (step !== undefined) world.at(Math.max(step.atUs / 1000, world.now), () => begin(step));
  }

  function begin(step: UpgradeStep): void {
    const { kind, box } = step.act;
    // Skip a box that was upgraded ahead of its turn, because its old code refused newer data.
    if (!world.oldBoxes.includes(box)) return planNext();
    current = step;
    world.upgrade(box);
    count(`upgrade.${world.isUp(box) ? kind : "whileDown"}`);
    if (!world.isUp(box)) startLater(step);
    else if (kind === "stop") world.stop(box);
    else world.crash(box, kind === "kill" ? "written" : "synced");
  }

  /** A box with records for an `apply` that has changed starts the old code once more. A graceful stop folds them. */
  function stopAgain(step: UpgradeStep): void {
    current = undefined;
    const again = { ...step, act: { ...step.act, kind: "stop" } } as const;
    world.at((world.nowUs + step.forUs) / 1000, () => begin(again));
  }

  function startLater(step: UpgradeStep): void {
    world.at((world.nowUs + step.forUs) / 1000, () => {
      if (current === step) world.start(step.act.box);
    });
  }
}
