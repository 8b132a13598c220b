// The ways in which the entries of fault_table.ts draw their steps. The order of the calls of
// `random` decides what each seed does, so changing it changes the runs of all seeds.

import type { AimedFault } from "../../core/config/fault_kinds.ts";
import { pick, type Random, randomInteger } from "../../core/random.ts";
import { drawSome } from "../world/chance.ts";
import { drawChurn } from "./churn_steps.ts";
import type { ActOf, DrawnStep } from "./fault.ts";
import { drawLength, type FaultAct, type FaultScene } from "./schedule.ts";

/** Draws what one step does; undefined if the scene has no suitable box. */
type DrawAct<Act> = (random: Random, scene: FaultScene) => Act | undefined;
type DrawSteps<Act extends FaultAct> = (random: Random, scene: FaultScene) => DrawnStep<Act>[];

const usualStepsMax = 5;
const frequentStepsMax = 20;

/** Draws the most steps that one kind of fault may have in a run. */
const drawStepsMax = (random: Random): number => random() < 0.25 ? frequentStepsMax : usualStepsMax;

/**
 * Draws 1 to 5 steps at random times. In a quarter of the runs, or with `isFrequent` in all, it
 * draws up to 20.
 */
export function atRandomTimes<const Act extends FaultAct>(
  drawAct: DrawAct<Act>,
  { isFrequent = false }: { readonly isFrequent?: boolean } = {},
): DrawSteps<Act> {
  return (random, scene) => {
    const stepsMax = drawStepsMax(random);
    const length = randomInteger(random, 1, isFrequent ? frequentStepsMax : stepsMax);
    return Array.from({ length }).flatMap(() => {
      const act = drawAct(random, scene);
      return act === undefined ? [] : [drawTimes(random, scene, act)];
    });
  };
}

/** Like `atRandomTimes`, and picks one of the scene's victims for each step. */
export function onVictims<const Act extends FaultAct>(
  drawAct: (box: string, random: Random, scene: FaultScene) => Act,
  options?: { readonly isFrequent?: boolean },
): DrawSteps<Act> {
  return atRandomTimes((random, scene) => {
    const box = pick(random, scene.victims);
    return box === undefined ? undefined : drawAct(box, random, scene);
  }, options);
}

/** Draws when a step begins, and how long it lasts. */
function drawTimes<Act extends FaultAct>(
  random: Random,
  { fromUs, untilUs }: FaultScene,
  act: Act,
  lengthUsMax = untilUs - fromUs,
): DrawnStep<Act> {
  const atUs = randomInteger(random, fromUs, untilUs);
  return { atUs, forUs: drawLength(random, lengthUsMax), act };
}

/** Picks at least one of the boxes, but not all. Each size of the subset is equally likely. */
export function pickSome(random: Random, boxes: readonly string[]): string[] | undefined {
  if (boxes.length < 2) return undefined;
  return drawSome(random, boxes, randomInteger(random, 1, boxes.length - 1)).sort();
}

export const drawChurnSteps: DrawSteps<ActOf<"churn">> = (random, { cluster, fromUs }) => {
  // Skipping this number would change what existing seeds draw.
  random();
  if (cluster === undefined) return [];
  return drawChurn(random, cluster).map((act) => ({ atUs: fromUs, forUs: Infinity, act }));
};

/** Draws at most one step for each disk that may be lost. */
export const drawLostDisks: DrawSteps<ActOf<"lostDisk">> = (random, scene) => {
  // Skipping this number would change what existing seeds draw.
  random();
  const { boxes, max } = scene.disks;
  return (max > 0 ? drawSome(random, boxes, randomInteger(random, 1, max)) : [])
    .map((box) => drawTimes(random, scene, { kind: "lostDisk", box }));
};

/** Draws single ambushes, and in half of the runs also the scene's chase of each new leader. */
export const drawAmbushes: DrawSteps<ActOf<"ambush">> = (random, scene) => {
  const steps = atRandomTimes(drawAmbush)(random, scene);
  if (scene.chase === undefined || scene.isWhole || random() >= 0.5) return steps;
  const { at, from: chasedFrom } = scene.chase;
  // Give each leader time to start serving requests. Isolating it earlier would have little effect.
  const delayUs = randomInteger(random, 0, 100_000);
  const act = { kind: "ambush", at, delayUs, chasedFrom } as const;
  return [...steps, { atUs: scene.fromUs, forUs: Infinity, act }];
};

const drawAmbush: DrawAct<ActOf<"ambush">> = (random, { ambushes, boxes: all, isWhole }) => {
  const at = pick(random, ambushes);
  if (at === undefined) return undefined;
  const delayUs = random() < 0.5 ? 0 : randomInteger(random, 1, 3_000);
  if (typeof at !== "string") return { kind: "ambush", at: at.isolatedAt, delayUs, boxes: [] };
  const boxes = random() < 0.5 ? pickSome(random, all) : undefined;
  return { kind: "ambush", at, delayUs, ...boxes === undefined || isWhole ? {} : { boxes } };
};

export const drawFreeze: DrawAct<ActOf<"freeze">> = (_random, { chase, groups }) => {
  if (chase !== undefined) return { kind: "freeze", among: chase.from, elected: [chase.at] };
  return groups && { kind: "freeze", among: groups.boxes, elected: groups.elected };
};

export const drawClog: DrawAct<ActOf<"clog">> = (random, { boxes }) => {
  const from = pick(random, boxes);
  const to = pick(random, boxes);
  if (from === undefined || to === undefined || from === to) return undefined;
  return { kind: "clog", from, to, intervalUs: randomInteger(random, 500, 50_000) };
};

export const drawWrongClock: DrawAct<ActOf<"wrongClock">> = (random, { victims }) => {
  const one = pick(random, victims);
  if (one === undefined) return undefined;
  const hours = randomInteger(random, 2, 30) * (random() < 0.5 ? 1 : 24);
  const aheadMs = (random() < 2 / 3 ? hours : -hours) * 3_600_000;
  // Half of these faults hit all victims at once, as a wrong time server would.
  return { kind: "wrongClock", boxes: random() < 0.5 ? victims : [one], aheadMs };
};

type SeededAct<Kind extends AimedFault> = { readonly kind: Kind; readonly seed: number };

/** Draws the act of a fault that pending work triggers. */
export function drawAimedAct<Kind extends AimedFault>(random: Random, kind: Kind): SeededAct<Kind> {
  return { kind, seed: randomInteger(random, 0, 2 ** 30) };
}

/** The longest step of a fault that pending work triggers: a quarter of the time for faults. */
const aimedUsMax = ({ fromUs, untilUs }: FaultScene): number => Math.floor((untilUs - fromUs) / 4);

/**
 * Draws 1 to 3 steps, each of which arms a fault that pending work triggers. The first step is
 * armed from time 0, because with few keys most work is done early in a run.
 */
function drawArmingSteps<Kind extends AimedFault>(
  random: Random,
  scene: FaultScene,
  kind: Kind,
): DrawnStep<SeededAct<Kind>>[] {
  return Array.from({ length: randomInteger(random, 1, 3) }, (_, index) => {
    const act = drawAimedAct(random, kind);
    const { atUs, forUs } = drawTimes(random, scene, act, aimedUsMax(scene));
    return { act, atUs: index === 0 ? 0 : atUs, forUs };
  });
}

/** Draws the steps of a fault that pending work triggers, and that ends by itself. */
export function aimedAtWork<Kind extends AimedFault>(kind: Kind): DrawSteps<SeededAct<Kind>> {
  return (random, scene) =>
    drawArmingSteps(random, scene, kind).map((step) => ({ ...step, forUs: Infinity }));
}

export const drawBusyCrashes: DrawSteps<ActOf<"busyCrash">> = (random, scene) => {
  const early = drawArmingSteps(random, scene, "busyCrash");
  // The first alarms and questions use up most of the `early` steps, so reserve further crashes for
  // activities and for late work.
  const reserved = (["activity", "activity", "late work"] as const).map((awaits) => {
    const act = { ...drawAimedAct(random, "busyCrash"), awaits };
    return { act, atUs: 0, forUs: drawLength(random, aimedUsMax(scene)) };
  });
  return [...early, ...reserved];
};
