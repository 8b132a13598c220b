import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { agentId } from "../../core/id.ts";
import { validate } from "../../core/schema/schema.ts";
import { type Rig, rig } from "../../sim/rig/rig.ts";
import { ownedLease, pauseMsMax } from "./proposer.ts";
import { leaseNode } from "./node.ts";
import type { LeaseBallot } from "./protocol.ts";
import {
  accepted,
  ballotOf,
  foreign,
  held,
  isOwner,
  leaseOf,
  nodeOf,
  noted,
  open,
  own,
  prepare,
  propose,
  refused,
  times,
} from "../../tests/rigs/lease_node.ts";

Deno.test("lease_node: owns the lease once a majority is open and has accepted, counted from the asking", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.advance(5);
  node.deliver("n3", open(ballot));
  node.advance(5);
  assert(!isOwner(node));
  node.take();
  // Another acceptor may be open too late.
  node.deliver("n2", open(ballot));
  assertEquals(node.sent, []);
  node.deliver("n3", accepted(ballot));
  assert(isOwner(node));
  const until = times.maxLeaseMs + times.leaseMs;
  assertEquals(leaseOf(node).proposer.owned, { ballot, until, wallUntil: until });
  node.suspend(times.leaseMs);
  assert(!isOwner(node), "its machine was suspended");
});

Deno.test("lease_node: owns nothing by refusals, and goes on while a majority may still accept", () => {
  for (const first of [held, refused]) {
    const node = nodeOf();
    node.line("acquire");
    const ballot = ballotOf(node);
    node.deliver("n2", first(ballot, 50));
    node.deliver("n3", open(ballot));
    node.deliver("n3", accepted(ballot, false, 70));
    assert(!isOwner(node));
    assertEquals(leaseOf(node).proposer.attempt?.ballot, ballot);
    // What made n2 refuse may be over.
    node.deliver("n2", accepted(ballot));
    assert(isOwner(node));
  }
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n3", open(ballot));
  for (const from of ["n2", "n3"]) node.deliver(from, accepted(ballot, false, 70));
  node.advance(2 * times.retryMs);
  assertEquals(ballotOf(node).number, 71);
});

Deno.test("lease_node: releases what some acceptors may have accepted, unless it owns the lease", () => {
  const released = (node: Rig) => {
    const ballot = ballotOf(node);
    node.deliver("n2", open(ballot));
    node.take();
    node.advance(times.roundMs);
    return node.sent.filter(({ message }) => message.type === "released").map(({ to }) => to);
  };
  const node = nodeOf();
  node.line("acquire");
  assertEquals(released(node), ["n2", "n3"]);
  assertEquals(leaseOf(node).proposer.thwarted, 0, "silence is no rival");
  const owner = nodeOf();
  own(owner);
  owner.advance(times.renewMs);
  assertEquals(released(owner), []);
});

Deno.test("lease_node: counts less by what clocks may be wrong", () => {
  const attrs = { nodes: ["n1", "n2", "n3"], ...times, clockDriftPpm: 100_000, wants: false };
  const node = nodeOf(3, { attrs });
  own(node);
  assertEquals(leaseOf(node).proposer.owned?.until, times.maxLeaseMs + 81);
});

Deno.test("lease_node: two answers of one acceptor are one", () => {
  const node = nodeOf(5);
  node.line("acquire");
  const ballot = ballotOf(node);
  for (let time = 0; time < 3; time++) node.deliver("n2", open(ballot));
  assertEquals(leaseOf(node).proposer.attempt?.phase, "prepare");
  node.deliver("n3", open(ballot));
  for (let time = 0; time < 3; time++) node.deliver("n2", accepted(ballot));
  assert(!isOwner(node));
  node.deliver("n3", accepted(ballot));
  assert(isOwner(node));
});

Deno.test("lease_node: renews its lease, and without answers owns it no longer than it lasts", () => {
  const node = nodeOf();
  const first = own(node);
  node.advance(times.renewMs - 1);
  assertEquals(leaseOf(node).proposer.attempt, undefined);
  node.advance(1);
  const second = ballotOf(node);
  // Each of the others may have raised the ballot meanwhile.
  assertEquals(second.number, first.number + 3);
  node.deliver("n2", open(second));
  node.deliver("n2", accepted(second));
  assertEquals(leaseOf(node).proposer.owned?.until, 110 + times.renewMs + times.leaseMs);
  node.take();
  node.advance(times.leaseMs - 1);
  assert(isOwner(node));
  node.advance(1);
  assertEquals(node.notes.map(({ event }) => event), ["lease.expired"]);
  assert(!isOwner(node));
});

Deno.test("lease_node: an attempt that took longer than the lease gives nothing", () => {
  const attrs = { nodes: ["n1", "n2", "n3"], ...times, leaseMs: 10, wants: false };
  const node = nodeOf(3, { attrs });
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", open(ballot));
  node.advance(10);
  node.take();
  node.deliver("n2", accepted(ballot));
  assertEquals(node.notes, []);
  assert(!isOwner(node));
});

Deno.test("lease_node: notes the end of its lease when it ends, and renews three times per lease by default", () => {
  const { renewMs: _, ...others } = times;
  const attrs = { nodes: ["n1", "n2", "n3"], ...others, roundMs: 500, clockDriftPpm: 0 };
  assert(ballotOf(nodeOf(3, { attrs })).number > 0, "it wants the lease by default");
  const node = nodeOf(3, { attrs: { ...attrs, wants: false } });
  own(node);
  const begin = node.now;
  node.take();
  node.advance(times.leaseMs - 1);
  assertEquals(node.notes, []);
  assertEquals(leaseOf(node).proposer.attempt?.askedAt, begin + 34);
  node.advance(1);
  assertEquals(node.notes.map(({ event }) => event), ["lease.expired"]);
});

Deno.test("lease_node: renews its lease even if its own acceptor holds that of another", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", propose(foreign(900)));
  node.deliver("n2", open(ballot));
  for (const from of ["n2", "n3"]) node.deliver(from, accepted(ballot));
  assert(isOwner(node));
  node.advance(times.renewMs);
  assert(ballotOf(node).number > 900);
});

Deno.test("lease_node: lets a rival finish that has just asked", () => {
  const waits = (ms: number) => {
    const node = nodeOf();
    node.deliver("n2", prepare(foreign(41)));
    node.advance(ms);
    node.line("acquire");
    return leaseOf(node).proposer.attempt === undefined ? node.nextTimerMs ?? 0 : 0;
  };
  assert(waits(0) >= times.retryMs && waits(0) < 2 * times.retryMs);
  assert(waits(4) >= 1);
  assertEquals(waits(5), 0);
});

Deno.test("lease_node: gives up an attempt without a lease to release", () => {
  const node = nodeOf();
  node.take();
  node.line("release");
  assertEquals(node.sent, []);
  node.line("acquire");
  const ballot = ballotOf(node);
  node.take();
  node.line("release");
  assertEquals(node.sent.map(({ message }) => message), [
    { type: "released", ballot },
    { type: "released", ballot },
  ]);
  assertEquals(node.notes, []);
});

Deno.test("lease_node: asks again when another's lease has ended, in its turn", () => {
  const node = nodeOf(3, {
    attrs: { nodes: ["n2", "n1", "n3"], ...times, clockDriftPpm: 0, wants: false },
  });
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", held(ballot, 60));
  node.deliver("n3", held(ballot, 50));
  assertEquals(leaseOf(node).proposer.attempt, undefined);
  assertEquals(node.nextTimerMs, 50 + times.retryMs);
});

Deno.test("lease_node: after a lease, the node after its owner may try first, and its owner last", () => {
  for (const [owner, turns] of [["n3", 0], ["n2", 1]] as const) {
    const node = nodeOf();
    node.deliver(owner, propose({ number: 1, node: agentId(owner), life: 7 }));
    node.line("acquire");
    assertEquals(node.nextTimerMs, 100 + turns * times.retryMs);
  }
});

Deno.test("lease_node: tries again after a refusal, without waiting for silent nodes", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", refused(ballot, 41));
  node.advance(times.retryMs);
  assertNotEquals(leaseOf(node).proposer.attempt?.ballot, ballot);
});

Deno.test("lease_node: its first ballot is higher than those that it has received", () => {
  const node = nodeOf();
  node.deliver("n3", propose({ number: 1, node: agentId("n3"), life: 7 }));
  node.deliver("n2", prepare(foreign(41)));
  node.advance(times.leaseMs);
  node.line("acquire");
  assertEquals(ballotOf(node).number, 42);
});

Deno.test("lease_node: its next ballot is higher than the one it lost to", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", refused(ballot, 41));
  node.deliver("n3", refused(ballot, 17));
  assertEquals(node.notes.at(-1)?.event, "lease.preempted");
  node.advance(2 * times.retryMs);
  assertEquals(ballotOf(node).number, 42);
});

Deno.test("lease_node: retries as soon as a rival's lease ends", () => {
  const node = nodeOf();
  node.line("acquire");
  // After many refusals the node would pause for up to sixteen times retryMs.
  for (let round = 1; round <= 8; round++) {
    while (leaseOf(node).proposer.attempt === undefined) node.advance(1);
    for (const rival of ["n2", "n3"]) node.deliver(rival, refused(ballotOf(node), 100));
    if (leaseOf(node).proposer.attempt !== undefined) continue;
    const pauseMs = node.nextTimerMs ?? 0;
    assert(pauseMs <= times.retryMs * 2 ** Math.min(round, 4), `${pauseMs} ms in round ${round}`);
    // It waits on, whatever it is told.
    node.line("acquire");
    node.deliver("n3", { type: "released", ballot: { ...foreign(1), node: agentId("n3") } });
    assertEquals(node.nextTimerMs ?? 0, pauseMs);
  }
  assertEquals(leaseOf(node).proposer.thwarted, 8);
  node.deliver("n2", prepare(foreign(900)));
  node.deliver("n2", propose(foreign(900)));
  assertEquals(leaseOf(node).proposer.thwarted, 0);
  node.deliver("n2", { type: "released", ballot: foreign(900) });
  // After a lease of n2, n1 has the second turn.
  node.advance(times.retryMs - 1);
  assertEquals(leaseOf(node).proposer.attempt, undefined);
  node.advance(1);
  assertEquals(ballotOf(node).number > 900, true);
});

Deno.test("lease_node: gives the lease up, tells the acceptors, and takes no late answer for it", () => {
  const node = nodeOf();
  own(node);
  node.advance(times.renewMs);
  const ballot = ballotOf(node);
  node.take();
  node.line("release");
  const { sent, notes } = node.take();
  assertEquals(sent.map(({ to, message }) => [to, message.type, message.ballot]), [
    ["n2", "released", ballot],
    ["n3", "released", ballot],
  ]);
  assertEquals(notes.map(({ event }) => event), ["lease.released"]);
  node.deliver("n2", open(ballot));
  node.deliver("n2", accepted(ballot));
  assert(!isOwner(node));
  assertEquals(leaseOf(node).acceptor.accepted, undefined);
  assertEquals(node.nextTimerMs, undefined);
});

Deno.test("lease_node: an owner whose box stops votes on until another owns the lease, or a round has passed", () => {
  for (const isFollowed of [true, false]) {
    const node = nodeOf();
    own(node);
    node.stop();
    assertEquals([node.stopped, node.nextTimerMs], [false, times.roundMs]);
    if (isFollowed) node.deliver("n2", propose(foreign(1000)));
    else node.advance(times.roundMs);
    assert(node.stopped);
  }
  const owner = nodeOf();
  own(owner);
  owner.stop();
  owner.take();
  owner.deliver("asker", { type: "acquire" });
  assertEquals(owner.sent, []);
  const other = nodeOf();
  other.stop();
  assert(other.stopped, "it has nothing to wait for");
});

Deno.test("lease_node: each life has ballots of its own, and owns nothing of the one before", () => {
  const node = nodeOf();
  const before = own(node);
  node.restart();
  assert(!isOwner(node));
  node.line("acquire");
  const after = ballotOf(node);
  assertNotEquals(after.life, before.life);
  node.deliver("n2", open(before));
  node.deliver("n2", accepted(before));
  assertEquals(leaseOf(node).proposer.attempt?.open, []);
});

Deno.test("lease_node: tells who asks it who owns the lease, and whether it is sure", () => {
  const node = nodeOf();
  const ask = () => {
    node.take();
    node.deliver("asker", { type: "locate" });
    return node.take().sent.find(({ to }) => to === "asker")?.message;
  };
  assertEquals(ask(), { type: "owner", owner: null, leftMs: 0, sure: false });
  node.deliver("n2", propose(foreign(1)));
  node.advance(30);
  assertEquals(ask(), { type: "owner", owner: "n2", leftMs: 70, sure: false });
  node.advance(70);
  node.deliver("asker", { type: "acquire" });
  const ballot = ballotOf(node);
  node.deliver("n2", open(ballot));
  node.deliver("n2", accepted(ballot));
  assertEquals(ask(), { type: "owner", owner: "n1", leftMs: 100, sure: true });
  node.deliver("asker", { type: "release" });
  assertEquals(ask(), { type: "owner", owner: null, leftMs: 0, sure: false });
});

Deno.test("lease_node: says what it can be told, and refuses attrs that contradict each other", () => {
  const node = nodeOf();
  node.line("");
  assertEquals(node.printed, []);
  node.line("what");
  node.line(" Owner ");
  node.eof();
  assertEquals(node.printed, ["expected ACQUIRE, RELEASE or OWNER", "no owner"]);
  const attrs = { nodes: ["n1"], leaseMs: 200, maxLeaseMs: 100 };
  assertEquals(validate(leaseNode.attrs, attrs).ok, false);
  assertEquals(validate(leaseNode.attrs, { ...attrs, maxLeaseMs: 200 }).ok, true);
  assertThrows(() => rig(leaseNode, { id: "n1", attrs: { nodes: ["n1", "n1"] } }), TypeError);
});

Deno.test("ownedLease() is over when either clock says so", () => {
  const node = nodeOf();
  own(node);
  const { until, wallUntil } = leaseOf(node).proposer.owned ?? { until: 0, wallUntil: 0 };
  const isOwned = (now: number, wallNow: number) =>
    ownedLease(leaseOf(node), { now, wallNow }) !== undefined;
  assertEquals(isOwned(until - 1, wallUntil - 1), true);
  assertEquals(isOwned(until, wallUntil - 1), false);
  assertEquals(isOwned(until - 1, wallUntil), false);
  // Setting the wall clock back does not prolong the lease.
  assertEquals(isOwned(until, 0), false);
});

Deno.test("lease_node: gives up as soon as a majority has rejected its proposal", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.deliver("n2", open(ballot));
  node.take();
  for (const from of ["n2", "n3"]) node.deliver(from, accepted(ballot, false, 9));
  assertEquals(noted(node).slice(0, 1), ["lease.preempted"]);
});

Deno.test("lease_node: is not preempted by a lease that others hold, and has nothing to release then", () => {
  const node = nodeOf();
  node.line("acquire");
  const ballot = ballotOf(node);
  node.take();
  for (const from of ["n2", "n3"]) node.deliver(from, held(ballot, 50));
  const { notes, sent } = node.take();
  assertEquals([notes, sent, leaseOf(node).proposer.attempt], [[], [], undefined]);
});

Deno.test("lease_node: nodes that wait for the same rival do not all ask at the same moment", () => {
  const waits = new Set<number | undefined>();
  for (let seed = 1n; seed <= 40n; seed++) {
    const node = nodeOf(3, { seed });
    node.deliver("n2", prepare(foreign(1)));
    node.line("acquire");
    waits.add(node.nextTimerMs);
  }
  assertEquals([...waits].sort(), [5, 6, 7, 8, 9]);
});

Deno.test("lease_node: takes its own request for no rival's", () => {
  const node = nodeOf();
  node.line("acquire");
  const first = ballotOf(node);
  node.line("release");
  node.line("acquire");
  assertNotEquals(ballotOf(node), first);
});

Deno.test("lease_node: a late message finds the lease expired, before the timer does", () => {
  const node = nodeOf();
  own(node);
  node.suspend(times.leaseMs);
  node.take();
  node.line("release");
  assertEquals(noted(node), ["lease.expired"]);
});

Deno.test("lease_node: its status says whether it owns the lease", () => {
  const node = nodeOf();
  const status = () => leaseNode.status?.(node.state, { now: node.now, wallNow: 0 } as never);
  assertEquals(status(), { owns: false });
  own(node);
  assertEquals(status(), { owns: true });
});

Deno.test("lease_node: no pause after a refusal is longer than pauseMsMax(), and some are nearly as long", () => {
  const node = nodeOf();
  node.line("acquire");
  let longest = 0;
  for (let round = 1; round <= 30; round++) {
    while (leaseOf(node).proposer.attempt === undefined) node.advance(1);
    for (const rival of ["n2", "n3"]) node.deliver(rival, refused(ballotOf(node), 100));
    longest = Math.max(longest, node.nextTimerMs ?? 0);
  }
  const most = pauseMsMax(times.retryMs);
  assert(longest > most / 2 && longest <= most, `${longest} of ${most} ms`);
});

Deno.test("lease_node: an owner does not renew earlier because a rival gives up", () => {
  const node = nodeOf();
  own(node);
  node.deliver("n2", { type: "released", ballot: foreign(1) });
  assertEquals(node.nextTimerMs, times.renewMs);
});

Deno.test("lease_node: a node that has just given up its attempt still lets a rival finish", () => {
  const node = nodeOf();
  node.line("acquire");
  node.deliver("n2", prepare(foreign(9)));
  for (const line of ["release", "acquire"]) node.line(line);
  assertEquals(leaseOf(node).proposer.attempt, undefined);
});

/** A node whose first attempt has timed out before n2's answer, which took 30 ms. */
function distantNode(): Rig {
  const node = nodeOf();
  node.line("acquire");
  const first = ballotOf(node);
  node.advance(30);
  assertNotEquals(ballotOf(node), first);
  node.deliver("n2", open(first));
  return node;
}

Deno.test("lease_node: gets and keeps a lease that lasts little more than three round trips", () => {
  const node = distantNode();
  const answerLate = (answer: (ballot: LeaseBallot) => AnyMessage) => {
    while (leaseOf(node).proposer.attempt === undefined) node.advance(1);
    const ballot = ballotOf(node);
    node.advance((leaseOf(node).proposer.attempt?.sentAt ?? 0) + 30 - node.now);
    node.deliver("n2", answer(ballot));
  };
  for (const answer of [open, accepted, accepted, accepted]) answerLate(answer);
  assertEquals(noted(node), ["lease.accepted", "lease.acquired", "lease.renewed", "lease.renewed"]);
});

Deno.test("lease_node: forgets a long round trip after one lease, and old requests too", () => {
  const node = distantNode();
  // The timer of the last attempt within that lease has to fire first.
  node.advance(times.leaseMs + 45);
  for (let ms = 0; ms < 1000; ms++) {
    node.advance(1);
    assert((node.nextTimerMs ?? Infinity) <= times.roundMs);
  }
  assertEquals(leaseOf(node).proposer.requests.length, 16);
});
