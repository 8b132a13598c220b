// Draws the script of one seed: the limits of the activity, where its agent runs, and what the
// customers, the operator and the machines do.

import { Dice } from "../repairs/dice.ts";

/** The options of the activity. */
export interface Limits {
  readonly perSecond: number;
  readonly concurrency: number;
  readonly queueConcurrency: number;
  readonly retryMs: number;
  readonly retryMsMax: number;
}

/** `box`, `boxes`, or `shard` into so many. */
export type Layout = "box" | "boxes" | 2 | 3;

export type FaultKind = "power cut" | "kill" | "stop" | "partition";

export type Move =
  | { readonly kind: "submit"; readonly key: string; readonly tenant: string }
  | { readonly kind: "hold" | "release" | "retry" | "cancel" }
  | { readonly kind: "hold all" | "release all" | "resume all" }
  | { readonly kind: "fault"; readonly fault: FaultKind; readonly forMs: number }
  | { readonly kind: "change" };

export interface Script {
  readonly limits: Limits;
  /** The first layout, and one for each of the two changes that a script may have. */
  readonly layouts: readonly Layout[];
  readonly moves: readonly (Move & { readonly afterMs: number })[];
}

export function drawScript(seed: number): Script {
  const dice = new Dice(seed, "script");
  const retryMs = dice.pick([10, 300]);
  const limits = {
    // A host stores the latest start for rates below 10, and keeps it in memory for the others.
    perSecond: dice.pick([5, 10, 20]),
    concurrency: dice.pick([1, 2, 4]),
    queueConcurrency: dice.pick([1, 1, 2]),
    retryMs,
    retryMsMax: 2 * retryMs,
  };
  const layouts: Layout[] = [];
  while (layouts.length < 3) {
    const others = (["box", "boxes", 2, 3] as const).filter((each) => each !== layouts.at(-1));
    layouts.push(dice.pick(others));
  }
  const moves: Move[] = Array.from({ length: 24 }, () => drawMove(dice));
  const insert = (move: Move) => moves.splice(dice.below(moves.length), 0, move);
  for (let left = dice.below(3); left > 0; left--) {
    const fault = dice.pick(["power cut", "kill", "stop", "partition"]);
    insert({ kind: "fault", fault, forMs: dice.pick([5, 200, 900]) });
  }
  for (let left = dice.pick([0, 0, 1, 2]); left > 0; left--) insert({ kind: "change" });
  const backlog = Array.from({ length: 5 }, () => ({ ...drawSubmit(dice), afterMs: 0 }));
  const timed = moves.map((move) => ({ ...move, afterMs: dice.pick([0, 5, 40, 200]) }));
  return { limits, layouts, moves: [...backlog, ...timed] };
}

function drawMove(dice: Dice): Move {
  if (dice.oneIn(3)) return drawSubmit(dice);
  if (dice.oneIn(3)) {
    return {
      kind: dice.pick(["hold all", "hold all", "release all", "release all", "resume all"]),
    };
  }
  return { kind: dice.pick(["hold", "hold", "release", "release", "retry", "cancel"]) };
}

/** Each shard of each layout has some of these keys. */
export const keys = ["ann", "bob", "cy", "gus", "hal"];

function drawSubmit(dice: Dice): Move {
  return {
    kind: "submit",
    key: dice.pick(keys),
    tenant: dice.pick(["red", "red", "blue", "green"]),
  };
}
