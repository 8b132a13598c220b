// Changes that add and remove agents and boxes, and change routes and attrs, in the simulator.

import { a, b, c, counterOn, d, passChange } from "../rigs/change.ts";

const counter = counterOn({ boxes: [a, b, c] });

Deno.test("a change adds a replicated agent and a box", async () => {
  await passChange(
    { grids: [{ counter }, { counter, other: counterOn({ boxes: [b, c, d] }) }] },
    10,
  );
});

Deno.test("a change restarts a replicated agent with other attrs", async () => {
  await passChange(
    { grids: [{ counter }, { counter: { ...counter, attrs: { label: "new" } } }] },
    10,
  );
});

Deno.test("a change removes an agent and its box, beside an agent on one box", async () => {
  const counter = counterOn({ box: a });
  await passChange({ grids: [{ counter, other: counterOn({ box: b }) }, { counter }] }, 10);
});
