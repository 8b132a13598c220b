// A scenario with a bug that takes four crashes in a row, each within 2 ms of a run of seconds.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { defineScenario } from "../../sim/search/scenario.ts";

/** Does a short job after each start. If crashes have interrupted the job four times, it has no way out. */
const worker = defineAgent({
  type: "worker",
  protocol: {},
  record: z.enum(["begun", "done"]),
  timers: ["begin", "end"],
  durable: () => ({ interrupted: 0 }),
  apply(durable, record) {
    durable.interrupted = record === "begun" ? durable.interrupted + 1 : 0;
  },
  start({ durable }, ctx) {
    if (durable.interrupted === 4) throw new Error("interrupted four times");
    ctx.setTimer("begin", 30);
  },
  on: {},
  onTimer: {
    begin({ durable }, ctx) {
      ctx.note(`attempt ${durable.interrupted + 1}`);
      ctx.append("begun");
      ctx.setTimer("end", 2);
    },
    end: (_state, ctx) => ctx.append("done"),
  },
});

export default defineScenario({
  name: "deep_bug",
  doc: "A job survives interruptions.",
  sizes: {},
  grid: () =>
    plainGrid({ worker: { type: "worker", box: "b1" }, other: { type: "worker", box: "b2" } }),
  definitions: [worker],
  exposure: () => ({ victims: ["b1"] }),
  // Ambushes aim at records, too, and a slow box makes the job long.
  spares: ["ambush", "slow", "pause", "fullDisk"],
  play: ({ world, safetyMs }) => ({ committed: () => 1, done: () => world.now >= safetyMs }),
});
