// What records make of a replica's disk.

import { assertEquals, assertThrows } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { kv } from "../machine/kv.ts";
import { openings } from "../../tests/rigs/vr_replica.ts";
import { applyRecord } from "./records.ts";
import { vrRules } from "./rules.ts";
import { newDurable, type VrDurable, type VrRecord } from "./state.ts";

function disk(...records: VrRecord[]): VrDurable {
  const durable = newDurable(kv.name, kv.initial(), ["r0", "r1", "r2"].map(agentId));
  for (const record of records) applyRecord(durable, record, kv, vrRules);
  return durable;
}

const log = (count: number) => ({ kind: "log", entries: openings(count) }) as unknown as VrRecord;

Deno.test("a disk is that of one machine", () => {
  const start = { kind: "start", incarnation: 0, machine: "counter" } as const;
  assertThrows(() => disk(start), TypeError, "found counter and kv");
});

Deno.test("a checkpoint drops the parts of an earlier one that is being fetched, but not of a later one", () => {
  const left = [2, 3, 4].map((op) => {
    const part = { op, offset: 0, length: 9, text: "{" };
    const fetched = { kind: "part", from: agentId("r1"), part } as const;
    return disk(log(5), fetched, { kind: "checkpoint", op: 3, keep: 0 }).fetched?.op;
  });
  assertEquals(left, [undefined, undefined, 4]);
});
