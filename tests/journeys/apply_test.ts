// `ovid apply` changes a running grid while clients count: no answer is lost, and none counts twice.

import { counterType as type, runTrial } from "../e2e/shared/apply_support.ts";

Deno.test("an agent grows from one box to three, and to shards, and leaves a box", async () => {
  const shard = { by: "key", into: 2 };
  await runTrial({
    boxes: 4,
    clients: 4,
    thinkMs: 20,
    grids: ([a, b, c, d]) => [
      { counter: { type, box: a } },
      { agents: { counter: { type, boxes: [a, b, c] } } },
      { agents: { counter: { type, boxes: [a, b, c], shard } }, kills: [{ who: 1, after: "[2/" }] },
      { agents: { counter: { type, boxes: [b, c, d], shard } } },
    ],
  });
});
