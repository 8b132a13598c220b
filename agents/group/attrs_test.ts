import { assertEquals, assertThrows } from "@std/assert";
import { lengths } from "../../core/data/lengths.ts";
import { rig } from "../../sim/rig/rig.ts";
import { builtInMachines } from "../machines.ts";
import { replicaAttrs } from "./attrs.ts";
import { vrClient } from "./client/client.ts";

Deno.test("replicaAttrs() takes each number within its limits, and no other", () => {
  const schema = replicaAttrs(builtInMachines);
  const takes = (more: object) =>
    schema.safeParse({ replicas: ["r0"], machine: "kv", ...more }).success;
  const limits: { readonly [name: string]: readonly [least: number, most: number] } = {
    viewChangeMs: [1, 600_000],
    heartbeatMs: [1, 60_000],
    resendMs: [1, 60_000],
    operations: [1, 10_000],
    prepares: [1, 1000],
    checkpointOperations: [1, 1_000_000],
    keepOperations: [0, 1_000_000],
    partLength: [100, lengths.part],
    leaseMs: [0, 60_000],
    clockDriftPpm: [0, 500_000],
  };
  for (const [name, [least, most]] of Object.entries(limits)) {
    const taken = [least - 1, least, most, most + 1].map((value) => {
      const attr = { [name]: value };
      return takes(["operations", "prepares"].includes(name) ? { batch: attr } : attr);
    });
    assertEquals(taken, [false, true, true, false], name);
  }
  assertEquals(schema.parse({ replicas: ["r0"], machine: "kv" }).bootstrap, false);
});

Deno.test("vr_client: attrs say what is wrong with them", () => {
  const client = (more: object) => rig(vrClient, { attrs: { replicas: ["r0"], ...more } });
  assertThrows(() => client({ retryMs: 0 }), TypeError, "attrs.retryMs");
  assertThrows(() => client({ retry: 1 }), TypeError, "retry");
});
