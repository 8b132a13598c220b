// The judge of Paxos in states that few seeds reach, such as equal ballots of different epochs.

import { assertEquals, assertThrows } from "@std/assert";
import { newDurable, newVolatile } from "../../../agents/paxos/state.ts";
import { ballot, p1b, p2b } from "../../../tests/rigs/paxos_member.ts";
import { ScriptedWorld, violated } from "../../../tests/rigs/scripted_world.ts";
import { PaxosDisks } from "./disks.ts";
import { PaxosReports, PaxosWatch } from "./judge.ts";

/** r0 asks for promises to its first ballot in epoch 2. */
function scouting() {
  const durable = newDurable("kv", {}, ["r0", "r1", "r2"], 4);
  const { application } = durable.checkpoint;
  application.configuration = { ...application.configuration, epoch: 2, start: 5 };
  const scout = { answered: new Set(), reported: new Map(), pvalues: new Map() };
  const leader = { ballot: ballot(1, "r0"), scout, commanders: new Map(), next: 0, adoptedTop: 0 };
  const world = new ScriptedWorld({ r0: { ...newVolatile(), durable, application, leader } });
  // r1 has no state here, but a disk.
  world.boxes.set("r1", "r1");
  new PaxosWatch({ world, count() {}, violated }, world.boxes);
  function write(record: object) {
    world.report("r1", "append", { append: { agent: "r1", record: JSON.stringify(record) } });
    world.report("r1", "sync", { records: 1 });
  }
  /** r1 keeps its promise on disk, and answers. `handle` is what r0 makes of that. */
  function answer(message, handle: () => void) {
    write({ kind: "promise", epoch: message.epoch, ballot: message.ballot });
    const envelope = { from: "r1", to: "r0", message };
    world.report("r0", "mail", { to: "r0", envelope, sentAtUs: 0, fate: "delivered" });
    handle();
    world.report("r0", "wake");
  }
  return { world, durable, leader, scout, write, answer };
}

Deno.test("PaxosWatch expects a scout to keep the values that were reported in its own epoch alone", () => {
  const { scout, answer } = scouting();
  scout.reported.set("r1", 7);
  const report = { until: 3, pvalues: [{ slot: 3, ballot: ballot(1, "r0"), value: [] }] };
  answer(p1b({ ...report, epoch: 1 }), () => {});
  assertThrows(() => answer(p1b({ ...report, epoch: 2 }), () => {}), Error, "r0 keeps the value");
});

Deno.test("PaxosWatch notices a scout that counts a promise of another epoch", () => {
  const counts = (epoch: number) => {
    const { scout, answer } = scouting();
    answer(p1b({ epoch }), () => scout.answered.add("r1"));
  };
  counts(2);
  assertThrows(() => counts(1), Error, "r0 counts r1, which has answered in epoch 1");
});

Deno.test("PaxosWatch notices a scout that counts the refusal of its present ballot", () => {
  const { scout, answer } = scouting();
  const refusal = p1b({ epoch: 2, ballot: ballot(2, "r2") });
  assertThrows(() => answer(refusal, () => scout.answered.add("r1")), Error, "has refused");
});

Deno.test("PaxosWatch notices a commander that counts an acceptance of another epoch", () => {
  const counts = (epoch: number) => {
    const { leader, write, answer } = scouting();
    const commander = { answered: new Set() };
    leader.commanders.set(5, commander);
    write({ kind: "snapshot", slot: 5 });
    answer({ ...p2b(5), epoch }, () => commander.answered.add("r1"));
  };
  counts(2);
  assertThrows(() => counts(1), Error, "r0 counts r1, which has answered in epoch 1");
});

Deno.test("PaxosWatch lets a ballot be adopted again only if a crash has undone its promise", () => {
  const adoptsTwice = (epoch: number, round: number) => {
    const { world, durable } = scouting();
    const note = { event: "paxos.leads", detail: { epoch: 2, round: 2 } };
    world.report("r0", "note", { note });
    durable.promise = { epoch, ballot: ballot(round, "r0") };
    world.report("r0", "start");
    world.report("r0", "note", { note });
  };
  adoptsTwice(2, 1);
  adoptsTwice(1, 9);
  assertThrows(() => adoptsTwice(2, 2), Error, "adopted a second time");
  assertThrows(() => adoptsTwice(3, 1), Error, "adopted a second time");
});

Deno.test("PaxosDisks lets ballots begin anew in each epoch, and notices a vote in an earlier one", () => {
  const disks = new PaxosDisks(() => {}, violated);
  const promise = (epoch: number, round: number) => {
    disks.appended("r1", { kind: "promise", epoch, ballot: ballot(round, "r0") });
    disks.synced("r1", 1);
  };
  promise(1, 5);
  promise(2, 1);
  assertThrows(() => promise(1, 6), Error, "r1 votes in epoch 1, and has voted in epoch 2");
});

Deno.test("PaxosReports does not take the refusal of an earlier ballot for a report", () => {
  const leadsAfter = (asked: object) => {
    const reports = new PaxosReports(() => {}, violated);
    reports.heard(p1b({ epoch: 2, asked, decided: 9 }));
    reports.judge("r0", scouting().world.stateOf("r0"), new Map());
  };
  leadsAfter(ballot(0, "r0"));
  assertThrows(() => leadsAfter(ballot(1, "r0")), Error, "has forgotten what led to 9");
});

Deno.test("PaxosDisks knows what a member has accepted, also before the sync", () => {
  const disks = new PaxosDisks(() => {}, violated);
  disks.appended("r0", { kind: "accept", slot: 5, ballot: ballot(1, "r1"), value: [] });
  assertEquals(disks.acceptedBy("r0").get(5)?.ballot, ballot(1, "r1"));
});

/**
 * r1 breaks its promise to r0, which is elected. `r0` and `r2` have further fields of their
 * leaders.
 */
function breakPromise({ r0, r2 }: { r0?: object; r2?: object }) {
  const member = (promisedTo: string, fields?: object) => {
    const { world, leader } = scouting();
    const elected = fields &&
      { ...leader, ballot: ballot(1, promisedTo), scout: undefined, ...fields };
    return { ...world.stateOf("r0"), leader: elected, promisedTo, promisedUntil: 100 };
  };
  const states = { r0: member("r0", r0 ?? {}), r1: member("r0"), r2: member("r2", r2) };
  const world = new ScriptedWorld(states);
  new PaxosWatch({ world, count() {}, violated }, world.boxes);
  for (const agent of world.boxes.keys()) world.report(agent, "wake");
  states.r1.promisedTo = "r2";
  world.report("r1", "wake");
}

Deno.test("PaxosWatch guards a lease only once its leader has executed what it has adopted", () => {
  breakPromise({ r0: { adoptedTop: 9 } });
  assertThrows(() => breakPromise({}), Error, "r1 votes against r0");
});

Deno.test("PaxosWatch takes a leader for replaced as soon as the next one is elected", () => {
  breakPromise({ r2: { adoptedTop: 9 } });
  assertThrows(() => breakPromise({ r2: { scout: {} } }), Error, "r1 votes against r0");
});
