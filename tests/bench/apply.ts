// How long requests wait while `ovid apply` changes a grid: the longest time of any request of 16 clients, each of which
// sends its next one as soon as the last is answered. Each run also checks the history and all data.
//
//   deno run -A tests/bench/apply.ts [MEGABYTES [RUNS [PART OF A NAME]]]     default: 10 MB, 3 runs, all changes

import { connectToGobby } from "../e2e/changes/apply_gobby.ts";
import {
  type Agents,
  counterType as type,
  runTrial,
  type TrialOptions,
} from "../e2e/shared/apply_support.ts";

/** The entry goes from the boxes with the first indexes to those with the second. */
function regrouping(entry: Agents[string], from: number[], to: number[], lost: number[] = []) {
  const isGobby = entry.type === "gobby";
  const grids: TrialOptions["grids"] = (boxes) => {
    const on = (indexes: number[]) => ({
      [isGobby ? "locks" : "counter"]: { ...entry, boxes: indexes.map((at) => boxes[at] ?? "") },
    });
    return [on(from), { agents: on(to), lost }];
  };
  return { boxes: 1 + Math.max(...from, ...to), grids, ...isGobby && { connect: connectToGobby } };
}

const [three, five, gobby] = [[0, 1, 2], [0, 1, 2, 3, 4], { type: "gobby" }];

/** From one place of the counter to another, by the indexes of boxes. */
const move = (from: number | number[], to: number | number[]): TrialOptions => ({
  boxes: 1 + Math.max(...[from, to].flat()),
  grids(all) {
    const [first = {}, agents = {}] = [from, to].map((place) => {
      const boxes = [place].flat().map((index) => all[index] ?? "");
      return { counter: Array.isArray(place) ? { type, boxes } : { type, box: boxes[0] ?? "" } };
    });
    return [first, { agents }];
  },
});

/** From so many shards on three boxes to so many; 0 stands for a single box. */
const reshard = (from: number, into: number, to = three): TrialOptions => ({
  boxes: 1 + Math.max(...three, ...to),
  grids(all) {
    const on = (into: number, indexes: number[]): Agents => {
      const boxes = indexes.map((index) => all[index] ?? "");
      const place = into === 0 ? { box: boxes[0] ?? "" } : { boxes, shard: { by: "key", into } };
      return { counter: { type, ...place } };
    };
    return [on(from, three), { agents: on(into, to) }];
  },
});

const changes: Record<string, TrialOptions> = {
  "add an agent and a box, and remove them": {
    boxes: 4,
    grids(boxes) {
      const counter = { type, boxes: boxes.slice(0, 3) };
      const other = { type, boxes: boxes.slice(1) };
      return [{ counter }, { agents: { counter, other } }, { agents: { counter } }];
    },
  },
  "attrs: on one box": {
    boxes: 1,
    grids: ([box = ""]) => [
      { counter: { type, box } },
      { agents: { counter: { type, box, attrs: { label: "new" } } } },
    ],
  },
  "attrs: on three boxes": {
    boxes: 3,
    grids: (boxes) => [
      { counter: { type, boxes } },
      { agents: { counter: { type, boxes, attrs: { label: "new" } } } },
    ],
  },
  "group: three boxes to five": regrouping({ type }, three, five),
  "group: replace a lost box": regrouping({ type }, three, [0, 3, 2], [1]),
  "group: three other boxes, by Paxos": regrouping({ type, consensus: "paxos" }, three, [3, 4, 5]),
  "group: four shards from five boxes to three, one lost": regrouping(
    { type, shard: { by: "key", into: 4 } },
    five,
    [0, 2, 3],
    [1],
  ),
  "Gobby: three boxes to five": regrouping(gobby, three, five),
  "Gobby: three other boxes": regrouping(gobby, three, [3, 4, 5]),
  "move: one box to another": move(0, 1),
  "move: one box to three": move(0, [0, 1, 2]),
  "move: three boxes to one": move([0, 1, 2], 1),
  "shards: one box to four shards": reshard(0, 4),
  "shards: four to two": reshard(4, 2),
  "shards: two to three, on other boxes": reshard(2, 3, [1, 2, 3]),
  "shards: three to one box": reshard(3, 0),
};

/** Long enough for the snapshots that follow a change. */
const afterMs = 3500;

const [megabytes = "10", runs = "3", part = ""] = Deno.args;
const range = (values: number[]) => values.map(Math.round).sort((a, b) => a - b).join(", ");
for (const [name, options] of Object.entries(changes)) {
  if (!name.includes(part)) continue;
  const all = [];
  for (let run = 0; run < Number(runs); run++) {
    all.push(...await runTrial({ ...options, megabytes: Number(megabytes), afterMs }));
  }
  const pauses = range(all.map(({ pauseMs }) => pauseMs));
  const times = range(all.map(({ applyMs }) => applyMs));
  const answered = range(all.map(({ answered }) => answered));
  console.log(`${name}: longest pause ${pauses} ms; apply ${times} ms; ${answered} requests`);
}
