// No message and no step grows with the log.

import { assert, assertEquals } from "@std/assert";
import { lengths } from "../../core/data/lengths.ts";
import { found, get, groupOf, put } from "../../tests/rigs/vr_group.ts";
import { replica, says, stateOf } from "../../tests/rigs/vr_replica.ts";
import { vrRules } from "./rules.ts";
import { slow } from "../../tests/rigs/slow.ts";

const value = "v".repeat(50_000);

/** Counts the characters that replicas send each other from now on, and the longest record. */
function measure(group) {
  const seen = { sent: 0, record: 0 };
  group.world.observe((event) => {
    if (event.kind === "append") seen.record = Math.max(seen.record, JSON.stringify(event).length);
    if (event.kind !== "mail" || !/^r/.test(event.envelope.from) || !/^r/.test(event.envelope.to)) {
      return;
    }
    seen.sent += JSON.stringify(event.envelope.message).length;
  });
  return seen;
}

Deno.test("after a crash of all replicas, a view begins without sending the log that they share", () => {
  // As in the data of releases whose checkpoints were far apart.
  const group = groupOf({ rules: { ...vrRules, mayCheckpoint: () => false } });
  for (let count = 0; count < 40; count++) group.ask(put(`k${count}`, value));
  for (const id of group.replicas) group.world.crash(`b${id}`);
  const seen = measure(group);
  for (const id of group.replicas) group.world.start(`b${id}`);
  assertEquals(group.ask(get("k39"), 1000), found(value));
  group.runUntil(() => group.converged(), 100, "agreement");
  assert(seen.sent < 20_000, `${seen.sent} characters`);
});

slow.test("a replica that has missed a view and a long log writes it in parts, also across a crash", () => {
  const group = groupOf();
  group.ask(put("a", "1"));
  group.world.crash("br2");
  for (let count = 0; count < 60; count++) group.ask(put(`k${count}`, value));
  group.world.restart("br0");
  group.ask(put("a", "2"));
  const seen = measure(group);
  group.world.start("br2");
  group.runUntil(() => group.replica("r2").durable.staged?.length > 10, 1000, "staged entries");
  assertEquals([group.replica("r2").durable.lastNormal, group.opNumber("r2") < 3], [0, true]);
  group.world.restart("br2");
  group.runUntil(() => group.converged(), 1000, "agreement");
  group.checkAgreement();
  assertEquals(group.replica("r2").durable.staged, undefined);
  assert(
    seen.record > lengths.part && seen.record < 2.1 * lengths.part,
    `${seen.record} characters`,
  );
});

Deno.test("a long log is executed over several steps", () => {
  const agent = replica("r1");
  const command = { kind: "apply", operation: { kind: "put", key: "k", value } };
  for (let after = 0; after < 20; after++) {
    const entry = { client: "c", session: 1, request: after + 1, view: 0, command };
    agent.deliver("r0", says.prepare([entry], { after }));
  }
  agent.deliver("r0", says.commit(20, { commit: 20 }));
  assertEquals([stateOf(agent).commit, agent.nextTimerMs], [6, 0]);
  agent.advance(1);
  assertEquals(stateOf(agent).commit, 20);
});
