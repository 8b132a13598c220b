// What a replica does for its clients and for the agents of its box, whichever protocol it follows.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { agentId } from "../../core/id.ts";
import { rig } from "../../sim/rig/rig.ts";
import { defineMachine } from "../machine/machine.ts";
import {
  founders,
  openings,
  opOf,
  reconfigure,
  type Replica,
  replica,
  request,
  said,
  says,
  stateOf,
} from "../../tests/rigs/vr_replica.ts";
import { makeVrReplica, vrReplica } from "../built_in_replicas.ts";
import { waitingMax } from "./protocol.ts";

const patient = { viewChangeMs: 60_000 };
const put = { kind: "apply", operation: { kind: "put", key: "a", value: "1" } };
const get = { kind: "apply", operation: { kind: "get", key: "a" } };
const of = (client: string, session: number, number: number, command: Json = put) => (
  { ...request(client, number, command), session }
);

/** The primary r0, which has a session for `c`, and has executed its first put. */
function primary(more = {}): Replica {
  const agent = replica("r0", { ...patient, ...more });
  agent.deliver("c", request("c"));
  agent.deliver("r1", says.prepareOk(1));
  agent.deliver("c", of("c", 1, 1));
  agent.deliver("r1", says.prepareOk(2));
  agent.take();
  return agent;
}

const system = { peers: { isClosed: () => true } };

Deno.test("status() names the leader as long as it is heard, and tells a replica that is behind", () => {
  const statusOf = (agent: Replica) => {
    const ctx = { now: agent.now, self: agentId(agent.id), attrs: { viewChangeMs: 100 }, system };
    const status = vrReplica.status?.(agent.state, ctx) ?? {};
    return [status.leader, status.ready, status.member];
  };
  assertEquals(statusOf(replica("r3")), [undefined, undefined, false]);
  const agent = replica("r1", { viewChangeMs: 100 });
  assertEquals(statusOf(agent), ["r0", true, undefined]);
  agent.deliver("r0", says.commit(3));
  assertEquals(statusOf(agent), ["r0", false, undefined]);
  const { patienceMs } = stateOf(agent);
  agent.advance(patienceMs - 0.5);
  assertEquals(statusOf(agent), ["r0", false, undefined]);
  agent.advance(0.5);
  assertEquals(statusOf(agent), [null, true, undefined]);
  const leader = replica("r0", { viewChangeMs: 100 });
  leader.advance(stateOf(leader).patienceMs - 0.1);
  assertEquals(statusOf(leader), ["r0", true, undefined]);
});

Deno.test("status() names no leader during a view change", () => {
  const agent = replica("r1", patient);
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 2 });
  const status = vrReplica.status?.(agent.state, {
    now: agent.now,
    self: agentId(agent.id),
    attrs: patient,
    system,
  });
  assertEquals([status?.view, status?.leader, status?.["ovid.awaits"]], [2, null, "a leader"]);
});

Deno.test("an agent that follows a replica is told when it leads, and when it no longer does", () => {
  const agent = replica("r0", patient);
  const told = () => said(agent, "leads").filter((text) => text.startsWith("d "));
  agent.deliver("d", { type: "follow" });
  assertEquals(told(), ["d leading true"]);
  agent.deliver("r1", says.prepareOk(0));
  assertEquals(told(), []);
  // It leads view 3, whose log is not committed yet.
  agent.deliver("r1", says.doViewChange(3, { op: 1, entries: openings(1) }));
  assertEquals([stateOf(agent).status, told()], ["normal", ["d leading false"]]);
  agent.deliver("r1", says.prepareOk(1, { view: 3 }));
  assertEquals(told(), ["d leading true"]);
  const backup = replica("r1");
  backup.deliver("d", { type: "follow" });
  assertEquals(said(backup, "leads"), ["d leading false"]);
});

Deno.test("onLook() reads the own copy, and carries out nothing", () => {
  const agent = primary();
  const look = (operation: Json) => {
    agent.deliver("d", { type: "look", id: 7, operation });
    return agent.take().sent.map(({ message: { id, result } }) => [id, result]);
  };
  assertEquals(look(get.operation), [[7, { kind: "value", value: "1" }]]);
  assertEquals([look(put.operation), look({ kind: "dance", key: "a" })], [[[7, null]], [[
    7,
    null,
  ]]]);
});

Deno.test("relayReply() hands a reply of the group to its client", () => {
  const agent = replica("r1");
  const outcome = { kind: "expired" };
  const reply = (client: string) => (
    { type: "reply", client, session: 1, request: 1, epoch: 0, view: 0, outcome }
  );
  agent.deliver("d", reply("c"));
  agent.deliver("r0", reply("no token"));
  assertEquals(said(agent), []);
  agent.deliver("r0", reply("c"));
  assertEquals(said(agent), ["c reply"]);
});

Deno.test("a client that reaches the leader is answered by it, though another replica has asked first", () => {
  const agent = primary();
  for (const from of ["r2", "c"]) agent.deliver(from, of("c", 1, 2));
  agent.deliver("r1", says.prepareOk(3));
  assertEquals(said(agent).at(-1), "c reply");
});

Deno.test("what was executed is answered without the log, and what is older not at all", () => {
  const agent = primary();
  agent.deliver("c", request("c"));
  agent.deliver("c", of("c", 1, 1));
  assertEquals(said(agent), ["c reply", "c reply"]);
  agent.deliver("c", of("c", 1, 2));
  agent.deliver("r1", says.prepareOk(3));
  agent.take();
  agent.deliver("c", of("c", 1, 1));
  assertEquals([said(agent), opOf(agent)], [[], 3]);
});

Deno.test("an operation is refused if it is nested so deep that a replica could not keep it", () => {
  const machine = defineMachine({
    ...{ name: "last", doc: "Keeps the last operation.", result: z.json(), isRead: () => false },
    operation: z.json(),
    initial: () => ({ last: null as Json }),
    apply: (state, operation) => state.last = operation as Json,
  });
  const outcomeOf = (depth: number) => {
    const agent = rig(makeVrReplica({ machines: new Map([["last", machine]]) }), {
      ...{ id: "r0", peers: ["c"] },
      attrs: { replicas: ["r0"], machine: "last", bootstrap: true, checkpointOperations: 1 },
    });
    agent.deliver("c", request("c"));
    const operation = JSON.parse("[".repeat(depth) + "]".repeat(depth));
    agent.deliver("c", of("c", 1, 1, { kind: "apply", operation }));
    return Object(agent.take().sent.at(-1)?.message["outcome"]).kind;
  };
  const outcomes = [238, 239, 250, 251, 252, 253, 254].map(outcomeOf);
  assertEquals(outcomes, ["applied", ...Array(6).fill("refused")]);
});

Deno.test("only so many requests wait for a leader", () => {
  const agent = replica("r1", patient);
  agent.deliver("r2", says.startViewChange(2));
  const { held } = stateOf(agent);
  for (let count = 1; count < waitingMax; count++) {
    const message = request(`c${count}`) as Parameters<typeof held.set>[1]["message"];
    held.set(message.client, { from: agentId("c"), message });
  }
  for (const client of ["last", "late"]) agent.deliver("c", request(client));
  assertEquals([held.size, held.has("last")], [waitingMax, true]);
});

Deno.test("a leader reads alone only while its lease counts by both clocks, and in this life", () => {
  const agent = primary({ leaseMs: 200 });
  const reads = (start: number, more = {}) => {
    agent.take();
    const lease = { start, sentAt: agent.now, ...more };
    agent.deliver("r1", says.prepareOk(2, { lease }));
    agent.deliver("c", of("c", 1, 2, get));
    return said(agent).includes("c reply");
  };
  assertEquals(reads(2), false);
  const other = primary({ leaseMs: 200 });
  const lease = { start: 1, sentAt: 0, sentAtWall: 0 };
  other.deliver("r1", says.prepareOk(2, { lease }));
  // 196 ms, since clocks may be wrong by one percent.
  const readsAfter = (ms: number) => {
    other.suspend(ms);
    other.take();
    other.deliver("c", of("c", 1, 2, get));
    return said(other).includes("c reply");
  };
  assertEquals([readsAfter(195), readsAfter(1)], [true, false]);
});

Deno.test("a replica promises nothing where leases are turned off", () => {
  const answer = (leaseMs: number, lease?: { start: number; sentAt: number }) => {
    const agent = replica("r1", { ...patient, leaseMs });
    agent.advance(1000);
    agent.deliver("r0", says.commit(0, lease === undefined ? {} : { lease }));
    const isPromised = agent.take().sent[0]?.message.lease !== undefined;
    agent.deliver("r2", says.startViewChange(2));
    return [isPromised, stateOf(agent).view];
  };
  const lease = { start: 1, sentAt: 0 };
  assertEquals([answer(200, lease), answer(0, lease), answer(200)], [[true, 0], [false, 2], [
    false,
    2,
  ]]);
});

Deno.test("a leader that stops or steps down hands over to the next member that was heard lately", () => {
  const successor = (silent?: string, stops = true) => {
    const agent = replica("r1", { viewChangeMs: 100 });
    agent.deliver("r2", says.doViewChange(1));
    for (let ms = 0; ms < 120; ms += 20) {
      agent.advance(20);
      for (const from of ["r0", "r2"]) {
        if (from !== silent) agent.deliver(from, says.prepareOk(0, { view: 1 }));
      }
    }
    if (stops) agent.stop();
    else agent.deliver("d", { type: "stepDown" });
    return founders[stateOf(agent).view % 3];
  };
  assertEquals([successor(), successor("r2"), successor("r2", false)], ["r2", "r0", "r0"]);
});

Deno.test("a leader that has handed over tells its clients who leads, and ends", () => {
  const agent = primary({ batch: { prepares: 9 } });
  agent.deliver("c", of("c", 1, 2));
  agent.deliver("r2", request("another"));
  agent.stop();
  agent.take();
  assertEquals(agent.stopped, false);
  agent.deliver("r1", says.startView(1, { op: 2, after: 2 }));
  assertEquals([said(agent), agent.stopped], [["r1 prepareOk", "c group"], true]);
});

Deno.test("a leader that has handed over ends, too, if the group goes on without it", () => {
  const agent = primary();
  agent.deliver("c", { ...request("c", 2, reconfigure(["r1", "r2", "r3"])), session: 1 });
  agent.stop();
  agent.deliver("r1", says.startEpoch(1, ["r1", "r2", "r3"], { op: 3 }));
  assertEquals(agent.stopped, true);
});
