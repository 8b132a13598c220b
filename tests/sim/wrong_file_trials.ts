// Changes in which boxes restart from wrong files, for tests/sim/wrong_files_test.ts and for the night.

import { faultNames, fileFaults } from "../../core/config/fault_kinds.ts";
import type { Changes } from "../../sim/search/plan.ts";
import { a, b, c, counterOn, d, e, type Trial } from "../rigs/change.ts";

/** Keeps a box in the grid, and stores nothing. */
const idleOn = (box: string) => ({ type: "dummy", box });

const counters = (...places: object[]): Trial => ({
  grids: places.map((place) => ({ counter: counterOn(place) })),
});

/** Box b is there before the counter comes. */
export const moveAmongTwo: Trial = {
  grids: [a, b].map((box) => ({ counter: counterOn({ box }), idle: idleOn(b) })),
};

/** The first file names no box but a, which stays without data. */
export const moveFromOnlyBox: Trial = {
  grids: [a, b].map((box) => ({ counter: counterOn({ box }), idle: idleOn(a) })),
};

export const wrongFileTrials: { readonly [what: string]: Trial } = {
  "an agent moves to a box that runs": moveAmongTwo,
  "an agent leaves the only box": moveFromOnlyBox,
  "an agent goes to three boxes and back": counters({ box: a }, { boxes: [a, b, c] }, { box: b }),
  "a group gets other members": counters({ boxes: [a, b, c] }, { boxes: [c, d, e] }),
  "a group is divided into shards": counters(
    { boxes: [a, b, c] },
    { boxes: [a, b, c], shard: { by: "key", into: 2 } },
  ),
};

/** Without the faults that delay a change, more runs come to the time after it. */
export const onlyRestarts: Changes = {
  without: faultNames.filter((kind) => !["kill", "lostDisk", ...fileFaults].includes(kind)),
};
