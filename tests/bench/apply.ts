// How long requests wait while `ovid apply` changes a grid: the longest time of any request of 16 clients, each of which
// sends its next one as soon as the last is answered. Each run also checks the history and all data.
//
//   deno run -A tests/bench/apply.ts [MEGABYTES [RUNS [PART OF A NAME]]]     default: 10 MB, 3 runs, all changes

import { counterType as type, runTrial, type TrialOptions } from "../e2e/apply_support.ts";

const changes: Record<string, TrialOptions> = {
  "add an agent and a box, and change attrs": {
    boxes: 4,
    grids: (boxes) => [{ counter: { type, boxes: boxes.slice(0, 3) } }, {
      agents: {
        counter: { type, boxes: boxes.slice(0, 3), attrs: { label: "new" } },
        other: { type, boxes: boxes.slice(1) },
      },
    }],
  },
};

const [megabytes = "10", runs = "3", part = ""] = Deno.args;
const range = (values: number[]) => values.map(Math.round).sort((a, b) => a - b).join(", ");
for (const [name, options] of Object.entries(changes)) {
  if (!name.includes(part)) continue;
  const all = [];
  for (let run = 0; run < Number(runs); run++) {
    all.push(...await runTrial({ ...options, megabytes: Number(megabytes) }));
  }
  const pauses = range(all.map(({ pauseMs }) => pauseMs));
  const times = range(all.map(({ applyMs }) => applyMs));
  const answered = range(all.map(({ answered }) => answered));
  console.log(`${name}: longest pause ${pauses} ms; apply ${times} ms; ${answered} requests`);
}
