// Plays the trial that each seed draws.

import { seededRandom } from "../../core/random.ts";
import { Dice } from "../rigs/schemas/shapes.ts";
import type { Flaws } from "./deployment.ts";
import { runTrial } from "./run_trial.ts";
import { stateTrial } from "./state_trial.ts";

/** Runs some seeds, and returns the lines of their stories. */
export function search(first: number, count: number, flaws: Flaws = {}): string[] {
  return Array.from({ length: count }, (_, at) => {
    const seed = first + at;
    const dice = new Dice(seededRandom(BigInt(seed)));
    const story: string[] = [];
    // Three boxes take ten times as long.
    const isReplicated = seed % 11 === 0;
    const snapshots = dice.pick(["often", "never"] as const);
    try {
      (seed % 4 === 0 ? runTrial : stateTrial)(
        dice,
        { seed, isReplicated, snapshots, ...flaws },
        story,
      );
    } catch (cause) {
      const repeat = `deno run -A tests/deploys/search.ts --from ${seed} --seeds 1`;
      throw new Error([String(cause), ...story, repeat].join("\n"), { cause });
    }
    return story;
  }).flat();
}
