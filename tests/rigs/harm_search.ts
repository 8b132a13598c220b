// Plays many seeds of a model, and groups the seeds that fail by their kinds of harm.

import { messageOf } from "../../core/error.ts";

/** What the judge of a model says of one seed. */
export interface Verdict {
  /** Each kind of harm, with a sign of it. */
  readonly harms: ReadonlyMap<string, unknown>;
  /** The situations that the seed has reached. */
  readonly marks: Iterable<string>;
}

export interface SeedRange {
  readonly from: number;
  readonly seeds: number;
}

export interface Findings {
  /** For each kind of harm, how many seeds have it, and the command that tells the first. */
  readonly problems: string[];
  /** What has happened in at least one seed. */
  readonly marks: Set<string>;
}

/** @param command Tells the story of the seed that follows it as `--seed N`. */
export function searchForHarm(
  { from, seeds }: SeedRange,
  play: (seed: number) => Verdict,
  command: string,
): Findings {
  const seedsByHarm = new Map<string, number[]>();
  const marks = new Set<string>();
  for (let seed = from; seed < from + seeds; seed++) {
    try {
      const verdict = play(seed);
      for (const harm of verdict.harms.keys()) seedsByHarm.getOrInsert(harm, []).push(seed);
      for (const mark of verdict.marks) marks.add(mark);
    } catch (error) {
      seedsByHarm.getOrInsert(messageOf(error).slice(0, 200), []).push(seed);
    }
  }
  const problems = [...seedsByHarm].map(([harm, all]) =>
    `${harm}, in ${all.length} seeds (${all.slice(0, 8).join(", ")}): ${command} --seed ${all[0]}`
  );
  return { problems, marks };
}
