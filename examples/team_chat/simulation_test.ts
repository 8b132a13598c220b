import { simulate } from "ovid/sim";

Deno.test("the chat keeps its invariants under faults", async () => {
  await simulate(new URL("grid.json", import.meta.url), { runs: 2 });
});
