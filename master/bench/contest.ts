// Compares Ovid with a ceiling: a program that does only the necessary work, written with the same
// care. Both run all the time and are measured in turn, so that other work on the machine slows
// both equally. The result is their ratio within a round.

import { percentile } from "../../core/data/percentile.ts";
import type { Self } from "./process.ts";

/** One side of a contest, Ovid or the ceiling, which can be measured repeatedly. */
export interface Contender extends AsyncDisposable {
  /** Measures one round, in the contest's unit. */
  measure(): Promise<number>;
}

/**
 * A contender that measures with `measure`, and disposes of the resources `held` in their order.
 */
export function contender(
  measure: () => Promise<number>,
  ...held: readonly AsyncDisposable[]
): Contender {
  return {
    measure,
    async [Symbol.asyncDispose]() {
      for (const each of held) await each[Symbol.asyncDispose]();
    },
  };
}

/** A benchmark: its two sides, and the goal for their ratio. */
export interface Contest {
  readonly name: string;
  /** What Ovid does, in a line. */
  readonly title: string;
  /** What the ceiling does, in a line. */
  readonly ceilingTitle: string;
  readonly unit: string;
  /** Whether higher is better, as for a rate. Otherwise lower is better, as for a time. */
  readonly more: boolean;
  /**
   * The goal for the ratio of Ovid's figure to the ceiling's: a minimum, or a maximum if lower is
   * better.
   */
  readonly wanted: number;
  /**
   * The figure of the ceiling, or of `fitness` if there is one, on an idle machine of this kind.
   * Less than half of that rate, or more than twice that time, means that the machine was too busy
   * to measure on.
   */
  readonly reference: number;
  /**
   * A simple probe of the machine's speed, whose figure is well known. It is measured after each
   * round.
   */
  readonly fitness?: () => Promise<number>;
  /** Limits the number of rounds, for a contest whose rounds take long. */
  readonly roundsMax?: number;
  ovid(self: Self): Promise<Contender>;
  ceiling(self: Self): Promise<Contender>;
}

/** The median and quartiles of several rounds. */
export interface Spread {
  readonly median: number;
  readonly lowerQuartile: number;
  readonly upperQuartile: number;
}

/** The result of a contest. */
export interface ContestResult
  extends Pick<Contest, "name" | "unit" | "more" | "wanted" | "reference"> {
  readonly rounds: number;
  readonly ovid: Spread;
  readonly ceiling: Spread;
  readonly ratio: Spread;
  /** The figure that shows whether the machine was idle enough. It is compared with `reference`. */
  readonly fitness: number;
  /** `void` if the machine was too busy for the figures to mean anything. */
  readonly verdict: "met" | "missed" | "void";
}

/** Measures Ovid and the ceiling in turn. */
export async function runContest(
  contest: Contest,
  self: Self,
  rounds: number,
  round?: (done: number) => void,
): Promise<ContestResult> {
  await using ovid = await contest.ovid(self);
  await using ceiling = await contest.ceiling(self);
  // Discard the first measurement of each side as a warm-up.
  await ovid.measure();
  await ceiling.measure();
  const ours: number[] = [];
  const theirs: number[] = [];
  const fitness: number[] = [];
  for (let count = 0; count < rounds; count++) {
    const turns = [
      async () => ours.push(await ovid.measure()),
      async () => theirs.push(await ceiling.measure()),
    ];
    for (const turn of inTurn(turns, count)) await turn();
    if (contest.fitness !== undefined) fitness.push(await contest.fitness());
    round?.(count + 1);
  }
  return judgeContest(contest, ours, theirs, fitness.length > 0 ? fitness : theirs);
}

/**
 * The sides in the order of a round. Every second round is reversed, so that a change in load does
 * not always favour one side.
 */
export function inTurn<Side>(sides: readonly Side[], round: number): readonly Side[] {
  return round % 2 === 0 ? sides : sides.toReversed();
}

/** Computes a contest's result from figures that were measured in pairs. */
export function judgeContest(
  contest: Pick<Contest, "name" | "unit" | "more" | "wanted" | "reference">,
  ours: readonly number[],
  theirs: readonly number[],
  fitnesses: readonly number[] = theirs,
): ContestResult {
  const { name, unit, more, wanted, reference } = contest;
  const ratio = spreadOf(ours.map((figure, index) => figure / (theirs[index] ?? 0)));
  const fitness = median(fitnesses);
  const isFit = more ? fitness >= reference / 2 : fitness <= reference * 2;
  const isMet = more ? ratio.median >= wanted : ratio.median <= wanted;
  const verdict = !isFit ? "void" : isMet ? "met" : "missed";
  return {
    name,
    unit,
    more,
    wanted,
    rounds: ours.length,
    ovid: spreadOf(ours),
    ceiling: spreadOf(theirs),
    ratio,
    fitness,
    reference,
    verdict,
  };
}

/** The median and the quartiles of figures. */
export function spreadOf(values: readonly number[]): Spread {
  return {
    median: median(values),
    // The lower quartile is counted from the top, so that both quartiles are equally far from the
    // median. Of three values, it is the smallest.
    lowerQuartile: -(percentile(values.map((value) => -value), 0.75) ?? 0) || 0,
    upperQuartile: percentile(values, 0.75) ?? 0,
  };
}

/** The median, or the lower of the two middle values; 0 for an empty list. */
export function median(values: readonly number[]): number {
  return percentile(values, 0.5) ?? 0;
}
