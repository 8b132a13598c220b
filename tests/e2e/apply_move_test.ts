// An agent moves with its data between real boxes, while clients count.

import { counterType as type, runTrial } from "./apply_support.ts";

Deno.test("an agent goes to another box, to three, and back to one, while boxes are killed", async () => {
  await runTrial({
    boxes: 3,
    megabytes: 0.5,
    thinkMs: 20,
    grids: ([a, b, c]) => [
      { counter: { type, box: a } },
      {
        agents: { counter: { type, box: b } },
        kills: [{ who: 1, after: "[2/" }, { who: 0, after: "[2/" }],
      },
      { agents: { counter: { type, boxes: [a, b, c] } }, kills: [{ who: 1, after: "[3/" }] },
      { agents: { counter: { type, box: c } }, kills: [{ who: 2, after: "[3/" }] },
    ],
  });
});
