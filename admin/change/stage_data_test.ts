import { assertEquals } from "@std/assert";
import { standingBy } from "../../core/grid/change.ts";
import { leadsOn } from "./stage_data.ts";

/** A stage of the change between two fingerprints. */
const at = (stage: number, from: string, to: string, earlier: string[] = []) => ({
  change: { id: `${from} ${to}`, from: { fingerprint: from }, to: { fingerprint: to }, earlier },
  stage,
});

Deno.test("leadsOn() takes a grid file only if the change descends from it", () => {
  const files = ["first", "second", "edited"];
  const progress = at(0, "second", "third", ["first"]);
  assertEquals(files.map((fingerprint) => leadsOn(progress, { fingerprint })), [true, true, false]);
});

Deno.test("leadsOn() takes the same change and those before it, but none that was never agreed", () => {
  const progress = at(1, "second", "third", ["first"]);
  assertEquals(leadsOn(progress, at(0, "second", "third")), true);
  assertEquals(leadsOn(progress, at(2, "first", "second")), true);
  assertEquals(leadsOn(progress, at(standingBy, "first", "second")), false);
  assertEquals(leadsOn(progress, at(2, "first", "rival")), false);
});
