// A scenario for the tests of `ovid sim`. Of size 1, its history is too hard to judge, since a state of its model is
// larger than the checker's memory. Of size 2 it is fine, and of size 3 it is wrong.

import { plainGrid } from "../../sim/world/plain_grid.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineScenario } from "../../sim/search/scenario.ts";

export default defineScenario({
  name: "too_hard",
  doc: "Has histories that are too hard, fine or wrong.",
  sizes: { size: [1, 3] },
  grid: () => plainGrid({ idle: { type: "idle", box: "b1" } }),
  definitions: [defineAgent({ type: "idle", protocol: {}, on: {} })],
  play({ history, sizes: { size } }) {
    for (const at of [0, 2, 4].slice(0, Math.max(2, size))) {
      history.answer(history.invoke("ann", "next", at), Math.min(at / 2, 1), at + 1);
    }
    return {
      committed: () => size,
      done: () => true,
      model: {
        initial: () => 0,
        apply: (state) => ({ state: Number(state) + 1, result: Number(state) }),
        encode: (state) => `${state}`.padEnd(size === 1 && state === 1 ? 13_000_000 : 0),
      },
    };
  },
});
