// Wrong rules of a birth, which the search must catch. Each differs from the real rule in one point.

import { nextBirthStep } from "../../agents/birth.ts";
import type { BirthRule } from "./agents.ts";
import type { Violation } from "./writes.ts";

export interface BirthCanary {
  readonly rule: BirthRule;
  /** For each kind of violation, a seed that shows it. */
  readonly seeds: Partial<Record<Violation, number>>;
}

export const canaries: Record<string, BirthCanary> = {
  "a majority of empty boxes suffices": {
    rule(empty) {
      const answers = [...empty.answers.values()];
      const isNew = empty.isNew && answers.every((answer) => "disk" in answer);
      const isMajority = 2 * (answers.length + 1) > empty.dataBoxes.length;
      // All such births have one id, so only the clients' answers can show the error.
      return isNew && isMajority ? { type: "begin", roster: {} } : nextBirthStep(empty);
    },
    seeds: { "lost write": 28, "two logs": 41, "two grid ids": 71 },
  },
  "a box begins without the second phase": {
    rule(empty) {
      const { box, own: { disk, roster } } = empty;
      return roster?.[box] === disk ? { type: "begin", roster } : nextBirthStep(empty);
    },
    seeds: { "two grid ids": 2 },
  },
  "a disk that the roster does not name begins": {
    rule(empty) {
      const { box, own: { roster } } = empty;
      const own = roster === undefined ? empty.own : { disk: roster[box], roster };
      return nextBirthStep({ ...empty, own });
    },
    seeds: { "lost write": 39, "two logs": 39 },
  },
  "a box that has stored the roster rejoins once another one runs": {
    rule(empty) {
      const isLate = [...empty.answers.values()].some((answer) => "gridId" in answer);
      return isLate ? { type: "rejoin" } : nextBirthStep(empty);
    },
    seeds: { stall: 4 },
  },
};
