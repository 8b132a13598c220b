// What records make of a member's disk, and decided values of its replicated state.

import { assertEquals, assertThrows } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { entry, request } from "../../tests/rigs/paxos_member.ts";
import { kv } from "../machine/kv.ts";
import { applyRecord, execute } from "./records.ts";
import { paxosRules } from "./rules.ts";
import { newDurable, type PaxosDurable, type PaxosRecord } from "./state.ts";

const replicas = ["r0", "r1", "r2"].map(agentId);

function disk(...records: PaxosRecord[]): PaxosDurable {
  const durable = newDurable(kv.name, kv.initial(), replicas, 8);
  for (const record of records) applyRecord(durable, record, kv, paxosRules);
  return durable;
}

const value = (...numbers: number[]) => numbers.map((number) => entry(number) as never);

Deno.test("a group keeps the window of its first start", () => {
  const start = (window: number) => ({ kind: "start", incarnation: 0, window }) as const;
  const { starts, checkpoint } = disk(start(4), start(16));
  assertEquals([starts, checkpoint.application.window], [2, 4]);
});

Deno.test("a disk is that of one machine", () => {
  const start = { kind: "start", incarnation: 0, window: 4, machine: "counter" } as const;
  assertThrows(() => disk(start), TypeError, "found counter and kv");
});

Deno.test("a checkpoint keeps whole slots of the log, and drops parts of an earlier one", () => {
  const after = (keep: number, op: number) => {
    const { base, log, checkpoint, fetched } = disk(
      { kind: "learned", values: [value(1), value(2, 3), [], value(4), value(5)] },
      { kind: "part", from: agentId("r1"), part: { op, offset: 0, length: 9, text: "{" } },
      { kind: "checkpoint", slot: 4, keep },
    );
    assertEquals([base + log.length, checkpoint.slot], [5, 4]);
    return [base, checkpoint.application.operations, fetched?.op];
  };
  assertEquals(after(0, 4), [4, 5, undefined]);
  assertEquals(after(2, 5), [2, 5, 5]);
  assertEquals(after(3, 3), [2, 5, undefined]);
  assertEquals([after(4, 9), after(99, 9)], [[1, 5, 9], [0, 5, 9]]);
});

Deno.test("of two reconfigurations under way, the second is refused", () => {
  const { application } = disk().checkpoint;
  const run = (slot: number, ...commands: object[]) =>
    execute(
      application,
      slot,
      commands.map((command, index) => ({
        ...request(1, command as never),
        client: `c${slot}${index}`,
        session: 0,
      })) as never,
      kv,
      { ...paxosRules, judge: () => ({ kind: "fresh" }), remember() {} },
    ).map((outcome) => outcome?.kind);
  const change = (agent: string) => (
    { kind: "reconfigure", epoch: 0, replicas: [{ agent, incarnation: 0 }] }
  );
  assertEquals(run(1, change("a"), change("b")), ["epoch", "refused"]);
  assertEquals(run(2, change("b")), ["refused"]);
  for (let slot = 3; slot < 8; slot++) run(slot);
  assertEquals([application.configuration.epoch, application.next?.start], [0, 9]);
  run(8);
  const { configuration, old, next } = application;
  assertEquals([configuration.epoch, configuration.members[0]?.agent as string], [1, "a"]);
  assertEquals([old.length, next, application.operations], [3, null, 9]);
});
