// Three real boxes become six, and then five, while 16 clients count. The agent has 12 shards of three copies, and a box
// is killed during each change. It prints how long requests wait and what each disk has, and checks the history and all data.
//
//   deno run -A tests/bench/growth.ts [--entities N]     default: 200,000 of 1,000 characters

import { readArguments } from "../../tools/arguments.ts";
import { counterType as type, runTrial } from "../e2e/shared/apply_support.ts";

const entities = readArguments("[--entities N]").integer("entities", 1, 10_000_000) ?? 200_000;

const on = (boxes: readonly string[]) => ({
  counter: { type, boxes: [...boxes], shard: { by: "key", into: 12, copies: 3 } },
});

console.error(`Storing ${entities} entities, and changing the grid twice`);
const changes = await runTrial({
  boxes: 6,
  megabytes: entities / 1000,
  thinkMs: 10,
  afterMs: 5000,
  grids: (boxes) => [
    on(boxes.slice(0, 3)),
    { agents: on(boxes), kills: [{ who: 1, after: "[4/" }] },
    { agents: on(boxes.slice(1)), kills: [{ who: 4, after: "[2/" }] },
  ],
});
const inMb = (all: readonly number[]) => all.map((bytes) => Math.round(bytes / 1e6)).join(", ");
for (const { pauseMs, applyMs, answered, bytesBefore, bytesAfter } of changes) {
  console.log(
    `${bytesBefore.length} boxes to ${bytesAfter.length}: longest wait ${
      Math.round(pauseMs)
    } ms; ` +
      `apply ${Math.round(applyMs / 1000)} s; ${answered} requests; ` +
      `MB on the disks ${inMb(bytesBefore)} before, ${inMb(bytesAfter)} after`,
  );
}
