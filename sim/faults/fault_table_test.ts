import { assert, assertEquals, equal } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { withDependents } from "./applicability.ts";
import { drawFaultProfile, drawSchedule, withoutFaults } from "./draw.ts";
import { faultTable } from "./fault_table.ts";

const boxes = ["a", "b", "c"];
const scene = {
  fromUs: 1000,
  untilUs: 500_000,
  boxes,
  victims: boxes,
  disks: { boxes, max: 1 },
  ambushes: ["sync"],
  chase: { at: "leads", from: boxes },
  cluster: { servers: boxes, quorum: { boxes, size: 2 } },
};

function drawn(seed, faults) {
  const { faults: _, ...profile } = withoutFaults(seed, { ...drawFaultProfile(seed), faults }, []);
  return { profile, steps: drawSchedule(seed, { ...profile, faults }, scene) };
}

Deno.test("faultTable: each fault with steps or a severity changes what a seed draws", () => {
  const idle = faultNames.filter((kind) =>
    ("steps" in faultTable[kind] || "severity" in faultTable[kind]) &&
    [1n, 2n, 3n].every((seed) => equal(drawn(seed, [kind]), drawn(seed, [])))
  );
  assertEquals(idle, [], "Draw steps for these faults, or use their severity in draw.ts");
});

Deno.test("withDependents(): adds the faults that need a fault, also through another", () => {
  assertEquals(withDependents(["partition"]), ["partition", "churn", "straggler", "freeze"]);
  assertEquals(withDependents(["straggler"]), ["straggler"]);
  for (const kind of faultNames) assert(withDependents([kind]).includes(kind));
});
