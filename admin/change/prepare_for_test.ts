import { assertRejects } from "@std/assert";
import { fingerprintOf } from "../../core/grid/change.ts";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { prepareFor } from "./prepare_for.ts";

Deno.test("prepareFor() refuses a change that takes a type into its sandbox, or out of it", async () => {
  const grid = makeGrid({ a: { type: "till" } });
  const side = (sandboxed: boolean) => ({ grid, types: new Map([["till", { sandboxed }]]) });
  for (const [sandboxed, verb] of [[true, "enter"], [false, "leave"]]) {
    const change = { from: side(!sandboxed), to: side(sandboxed), plan: { refusals: [] } };
    const versions = { to: { fingerprint: fingerprintOf(grid) } };
    await assertRejects(
      () => prepareFor(versions, { stages: { change: () => change } }),
      Error,
      `all agents of type till would ${verb} their sandboxes`,
    );
  }
});
