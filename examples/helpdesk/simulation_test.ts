import { simulate } from "ovid/sim";

Deno.test("the help desk keeps its invariants under faults", async () => {
  await simulate(new URL("grid.json", import.meta.url), { runs: 3 });
});
