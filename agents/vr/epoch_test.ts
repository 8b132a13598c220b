// How one replica passes from an epoch to the next, message by message; reconfiguration_test.ts has whole groups.

import { assertEquals } from "@std/assert";
import {
  asked,
  founders,
  membersOf,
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

const { prepare, prepareOk, startEpoch, startViewChange } = says;
const patient = { viewChangeMs: 60_000 };
const started = (epoch = 1) => ({ type: "epochStarted", epoch });

/** Ends the epoch of a primary, which r1 acknowledges. */
function change(agent: Replica, next: readonly string[], epoch = 0): void {
  agent.take();
  const command = reconfigure(next, epoch);
  agent.deliver("c", { ...request("c", epoch + 1, command), session: 1 });
  agent.advance(0);
  agent.deliver("r1", prepareOk(opOf(agent), { epoch }));
}

/** The primary r0, which has a session for `c`. */
function primary(): Replica {
  const agent = replica("r0", patient);
  agent.deliver("c", request("c"));
  agent.deliver("r1", prepareOk(1));
  return agent;
}

Deno.test("enterEpoch() tells all replicas, old and new, and lets the new primary's disk know first", () => {
  const agent = primary();
  const command = reconfigure(["r0", "r1", "r3"]);
  agent.deliver("c", { ...request("c", 1, command), session: 1 });
  agent.deliver("d", request("d"));
  agent.take();
  agent.deliver("r1", prepareOk(2));
  assertEquals(said(agent), [
    "c reply",
    "r1 startEpoch",
    "r3 startEpoch",
    "r2 startEpoch",
    "r2 epochStarted",
  ]);
  agent.advance(0);
  assertEquals([said(agent), opOf(agent)], [["r1 prepare", "r3 prepare"], 3]);
  // A member stays, even when a quorum has begun the epoch.
  for (const from of ["r1", "r3"]) agent.deliver(from, started());
  assertEquals(stateOf(agent).status, "normal");
});

Deno.test("a primary that is replaced serves the new group until a quorum of it has begun", () => {
  const agent = primary();
  change(agent, ["r1", "r2", "r3"]);
  const told = () => {
    agent.take();
    agent.advance(40);
    return said(agent);
  };
  const all = ["r1", "r2", "r3"].map((to) => `${to} startEpoch`);
  assertEquals([told(), told()], [all, all]);
  agent.deliver("r1", { type: "preVote", epoch: 1, view: 0 });
  assertEquals(said(agent), [], "it has no vote any more");
  for (const from of ["r1", "r1", "d", "r0"]) agent.deliver(from, started());
  assertEquals(told(), all.slice(1));
  agent.deliver("r3", started());
  assertEquals([stateOf(agent).status, told()], ["spare", []]);
});

Deno.test("a replaced replica does not count who has begun an earlier epoch", () => {
  const agent = primary();
  change(agent, ["r0", "r1", "r2", "r3"]);
  for (const from of ["r1", "r2", "r3"]) agent.deliver(from, started());
  agent.deliver("r2", prepareOk(opOf(agent), { epoch: 1 }));
  change(agent, ["r1", "r2", "r3"], 1);
  agent.deliver("r2", prepareOk(opOf(agent), { epoch: 1 }));
  agent.deliver("r1", started(2));
  assertEquals(stateOf(agent).status, "replaced");
});

Deno.test("a replica whose primary lasts informs the others of the epoch", () => {
  const agent = replica("r1");
  const end = { ...openings(1)[0], request: 2, command: reconfigure(["r0", "r1", "r3"]) };
  agent.deliver("r0", prepare([...openings(1), { ...end, session: 1 }], { commit: 2 }));
  agent.take();
  for (let ms = 0; ms < 200; ms += 20) {
    agent.deliver("r0", says.commit(2, { epoch: 1 }));
    agent.advance(20);
  }
  assertEquals(said(agent).filter((text) => text.startsWith("r3")), ["r3 startEpoch"]);
});

Deno.test("a replica that is new in an epoch does not stop at the end of earlier ones", () => {
  const next = ["r0", "r1", "r3"];
  const agent = replica("r3", patient);
  agent.deliver("r0", startEpoch(2, next, { op: 3 }));
  const ends = [0, 1].map((epoch) => (
    { client: "c1", session: 1, request: 1 + epoch, view: 0, command: reconfigure(next, epoch) }
  ));
  const entries = [...openings(1), ...ends];
  agent.deliver("r0", says.newState({ epoch: 2, want: "epoch", op: 3, commit: 3, entries }));
  const { status, commit, durable } = stateOf(agent);
  assertEquals([status, commit, durable.epoch], ["normal", 3, 2]);
  assertEquals(said(agent), ["r0 getState", "r2 epochStarted"]);
});

Deno.test("a replaced replica goes on serving the new group after a restart", () => {
  const agent = primary();
  change(agent, ["r1", "r2", "r3"]);
  agent.restart();
  agent.take();
  agent.advance(40);
  assertEquals(said(agent), ["r1 startEpoch", "r2 startEpoch", "r3 startEpoch"]);
});

/** r1 with these entries of epoch 0, which r0 has not said to be committed. */
function backup(entries = openings(3)): Replica {
  const agent = replica("r1", patient);
  agent.deliver("r0", prepare(entries));
  agent.take();
  return agent;
}

Deno.test("onStartEpoch() executes the log if it has the end of the epoch, and fetches it if not", () => {
  const [first] = openings(1);
  const end = { client: "c", session: 1, request: 1, view: 0, command: reconfigure(founders) };
  const complete = backup([{ ...first, client: "c" }, end] as ReturnType<typeof openings>);
  complete.deliver("r0", startEpoch(1, founders));
  assertEquals([stateOf(complete).status, stateOf(complete).commit], ["normal", 2]);
  // The entry at that place is of another view, of an earlier epoch, or of no epoch that is known here.
  for (const [epoch, view] of [[1, 1], [2, 0]] as const) {
    const agent = backup();
    agent.deliver("r2", startViewChange(3));
    agent.take();
    agent.deliver("r0", startEpoch(epoch, founders, { view }));
    assertEquals(asked(agent), ["r0 epoch 0 after 0"]);
    assertEquals([stateOf(agent).status, stateOf(agent).view], ["transitioning", 0]);
    if (epoch === 2) continue;
    agent.deliver("r0", startEpoch(2, founders, { op: 3 }));
    assertEquals([asked(agent), stateOf(agent).durable.epoch], [["r0 epoch 0 after 0"], 2]);
  }
});

Deno.test("onStartEpoch() says that the epoch has begun here, or that there is a later one", () => {
  const agent = primary();
  change(agent, ["r0", "r1", "r3"]);
  agent.take();
  const answer = (asked: Replica, epoch: number) => {
    asked.deliver("r2", startEpoch(epoch, ["r0", "r1", "r3"]));
    return said(asked, "epoch");
  };
  assertEquals([answer(agent, 0), answer(agent, 1)], [["r2 startEpoch 1"], ["r2 epochStarted 1"]]);
  const replaced = primary();
  change(replaced, ["r1", "r2", "r3"]);
  const behind = backup();
  behind.deliver("r0", startEpoch(1, founders, { view: 1 }));
  for (const other of [replaced, behind]) {
    other.take();
    assertEquals(answer(other, 1), []);
  }
});

Deno.test("a replica that has lost its disk does not say that it has begun the epoch", () => {
  const agent = replica("r1", { ...patient, bootstrap: false });
  for (const _ of [1, 2]) agent.deliver("r0", startEpoch(1, founders));
  assertEquals(said(agent), []);
});

Deno.test("a replica that lacks operations of the epoch before takes no part in this one", () => {
  const agent = backup();
  agent.deliver("r0", startEpoch(1, ["r0", "r1", "r3"], { view: 1 }));
  agent.take();
  agent.deliver("r0", startViewChange(1, 1));
  agent.deliver("r0", prepare(openings(1), { epoch: 1, after: 3 }));
  agent.deliver("r0", says.startView(3, { epoch: 1, op: 4, after: 3 }));
  agent.deliver("r0", {
    type: "getState",
    epoch: 1,
    view: 0,
    want: "epoch",
    lastNormal: 0,
    after: 0,
  });
  assertEquals([said(agent), agent.appended, stateOf(agent).view], [[], [], 0]);
});

Deno.test("a replaced replica that lacked the log helps the new group as soon as it has it", () => {
  const agent = backup([]);
  agent.deliver("r0", startEpoch(1, ["r0", "r2", "r3"]));
  assertEquals(asked(agent), ["r0 epoch 0 after 0"]);
  const state = says.newState({ epoch: 1, op: 2, commit: 2, entries: openings(2) });
  // It needs no log of a later view.
  agent.deliver("r0", { ...state, view: 1, lastNormal: 1 });
  assertEquals(said(agent), []);
  agent.deliver("r0", { ...state, want: "epoch" });
  assertEquals([stateOf(agent).status, opOf(agent)], ["replaced", 2]);
  agent.take();
  agent.advance(40);
  assertEquals(said(agent), ["r0 startEpoch", "r2 startEpoch", "r3 startEpoch"]);
});

Deno.test("mail of a later epoch makes a replica ask for that epoch, and mail of an earlier one is told of it", () => {
  const agent = replica("r1", patient);
  agent.deliver("r0", prepare(openings(1), { epoch: 1 }));
  assertEquals([said(agent, "want"), opOf(agent)], [["r0 getState epoch"], 0]);
  agent.deliver("r0", startEpoch(1, founders, { old: membersOf(founders) }));
  agent.take();
  agent.deliver("r2", prepareOk(0));
  assertEquals(said(agent), ["r2 startEpoch"]);
});
