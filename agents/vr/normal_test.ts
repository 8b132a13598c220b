import { assertEquals } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import {
  asked,
  five,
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
import { makeVrReplica } from "../built_in_replicas.ts";

const { prepare, prepareOk, commit, startView, doViewChange } = says;
const patient = { viewChangeMs: 60_000 };

/** The clients whose entries each PREPARE for r1 had, since the last look. */
function prepared(agent: Replica): string[] {
  return agent.take().sent.filter(({ to, message }) => to === "r1" && message.type === "prepare")
    .map(({ message }) =>
      (message.entries as { client: string }[]).map(({ client }) => client).join(" ")
    );
}

Deno.test("onPrepare() takes nothing from an earlier view, or before it knows the view", () => {
  const agent = replica("r2");
  agent.deliver("r1", startView(1));
  agent.take();
  agent.deliver("r0", prepare(openings(1)));
  assertEquals([agent.sent, agent.appended], [[], []]);
  agent.restart();
  agent.take();
  agent.deliver("r1", prepare(openings(1, 1), { view: 1 }));
  agent.deliver("r1", commit(1, { view: 1 }));
  assertEquals([agent.sent, agent.appended], [[], []]);
});

Deno.test("onPrepareOk() counts for the view of the primary alone, and each backup once", () => {
  const backup = replica("r1");
  backup.deliver("r2", prepareOk(9));
  assertEquals(backup.stopped, false);

  const agent = replica("r0", { replicas: five });
  agent.deliver("r1", doViewChange(5));
  agent.deliver("r2", doViewChange(5));
  agent.deliver("c", request("c"));
  agent.deliver("r1", prepareOk(1));
  agent.deliver("r2", prepareOk(1, { view: 5 }));
  // An acknowledgement may overtake an earlier one.
  agent.deliver("r2", prepareOk(0, { view: 5 }));
  assertEquals(stateOf(agent).commit, 0);
  agent.deliver("r1", prepareOk(1, { view: 5 }));
  assertEquals(stateOf(agent).commit, 1);
});

Deno.test("a primary shows that it is alive until it has left its view, and a backup never does", () => {
  const agent = replica("r0", patient);
  agent.deliver("c", request("c"));
  agent.deliver("r1", prepareOk(1));
  assertEquals(agent.nextTimerMs, 25, "nothing else is to be done");
  agent.take();
  agent.advance(50);
  assertEquals(said(agent), ["r1 commit", "r2 commit", "r1 commit", "r2 commit"]);
  agent.deliver("r1", says.startViewChange(1));
  agent.deliver("r1", startView(1, { op: 1, entries: openings(1) }));
  agent.take();
  agent.advance(50);
  assertEquals(said(agent), []);
});

Deno.test("checkpoint() comes after as many operations as the attrs say", () => {
  const agent = replica("r1", { checkpointOperations: 3, keepOperations: 1 });
  const all = openings(8);
  const bases = all.map((entry, index) => {
    agent.deliver("r0", prepare([entry], { after: index, commit: index + 1 }));
    return stateOf(agent).durable.base;
  });
  assertEquals(bases, [0, 0, 2, 2, 2, 5, 5, 5]);
  assertEquals(stateOf(agent).supply.lengths.length, 3);
});

Deno.test("a primary accepts nothing after a reconfiguration until the next epoch", () => {
  for (const prepares of [1, 10]) {
    const agent = replica("r0", { batch: { prepares } });
    agent.deliver("c", request("c"));
    agent.deliver("r1", prepareOk(1));
    agent.deliver("c", request("c1"));
    const change = { ...request("c", 1, reconfigure(["r0", "r1", "r3"])), session: 1 };
    agent.deliver("c", change);
    agent.deliver("c", request("c2"));
    assertEquals(prepared(agent), prepares === 1 ? ["c", "c1"] : ["c", "c1", "c"]);
    agent.deliver("r1", prepareOk(2));
    agent.advance(0);
    if (prepares === 1) assertEquals(prepared(agent), ["c"]);
    agent.deliver("r1", prepareOk(3));
    assertEquals([prepared(agent), stateOf(agent).durable.epoch], [[], 1]);
    agent.advance(0);
    assertEquals(prepared(agent), ["c2"]);
  }
});

Deno.test("takeBatch() takes as many requests as the attrs allow, and as one message carries", () => {
  const batches = (more: { readonly [name: string]: Json }, value = "") => {
    const agent = replica("r0", more);
    const clients = ["c", "client2", "client3", "client4"];
    for (const client of clients) {
      const command = { kind: "apply", operation: { kind: "put", key: "a", value } };
      agent.deliver("c", { ...request(client, 1, command), session: 1 });
    }
    const sizes: string[] = [];
    for (let round = 0; round < clients.length; round++) {
      agent.advance(0);
      sizes.push(...prepared(agent));
      agent.deliver("r1", prepareOk(opOf(agent)));
    }
    return sizes;
  };
  assertEquals(batches({ batch: { operations: 2 } }), ["c", "client2 client3", "client4"]);
  // The command has 66 characters, the client 7, and all else at most 100.
  const length = JSON.stringify({
    kind: "apply",
    operation: { kind: "put", key: "a", value: "" },
  }).length;
  const two = 2 * (length + 7 + 100);
  assertEquals(batches({ partLength: two }), ["c", "client2 client3", "client4"]);
  assertEquals(batches({ partLength: two - 1 }), ["c", "client2", "client3", "client4"]);
  assertEquals(batches({ partLength: 100 }, "v".repeat(200)).length, 4);
});

Deno.test("a backup that lacks a part of the log asks for it once", () => {
  const agent = replica("r1", patient);
  agent.deliver("r0", commit(0));
  assertEquals(asked(agent), []);
  for (const op of [2, 3]) agent.deliver("r0", commit(op));
  assertEquals(asked(agent), ["r0 view 0 after 0"]);
});

Deno.test("a replica that has voted for a view asks for its log when it hears that the view has begun", () => {
  for (const message of [commit(0, { view: 1 }), says.preVoted(false, { view: 1 })]) {
    const agent = replica("r2");
    agent.deliver("r0", says.startViewChange(1));
    agent.take();
    agent.deliver("r1", message);
    assertEquals([agent.appended, said(agent)], [[], ["r1 getState"]]);
    // If the view ends meanwhile, this replica misses its primary like the others.
    agent.advance(360);
    assertEquals(said(agent).includes("r0 preVote"), true);
  }
});

Deno.test("PREPARE alone may leave before the disk is synced, and clients may only ask", () => {
  const { early, fromClients } = makeVrReplica();
  assertEquals(early, ["prepare"]);
  assertEquals(fromClients, ["request", "locate", "look", "getState"]);
});

Deno.test("another request of a client does not change where the primary sends the answer to the first", () => {
  const agent = replica("r0");
  agent.deliver("r1", request("c"));
  for (const other of [{ request: 2 }, { session: 1 }]) {
    agent.deliver("c", { ...request("c"), ...other });
  }
  agent.take();
  agent.deliver("r2", says.prepareOk(1));
  assertEquals(said(agent), ["r1 reply"]);
});

Deno.test("without leases, even the only replica of a group logs its reads", () => {
  const agent = replica("r0", { replicas: ["r0"], leaseMs: 0 });
  agent.deliver("c", request("c"));
  const get = { kind: "apply", operation: { kind: "get", key: "a" } };
  agent.deliver("c", { ...request("c", 1, get), session: 1 });
  assertEquals(opOf(agent), 2);
});

Deno.test("commitTo() executes in one step no more than a message of partLength carries", () => {
  const agent = replica("r1", { ...patient, partLength: 100 });
  agent.deliver("r0", prepare(openings(8), { commit: 8 }));
  assertEquals(stateOf(agent).commit, 2);
  agent.advance(1);
  assertEquals(stateOf(agent).commit, 8);
});

Deno.test("commitTo() makes no checkpoint before the log of a new view is executed", () => {
  const agent = replica("r2", { ...patient, partLength: 100, checkpointOperations: 1 });
  agent.deliver("r1", says.startView(1, { op: 8, entries: openings(8), commit: 8 }));
  assertEquals([stateOf(agent).commit, stateOf(agent).durable.checkpoint.op], [2, 0]);
  agent.advance(1);
  assertEquals([stateOf(agent).commit, stateOf(agent).durable.checkpoint.op], [8, 8]);
});
