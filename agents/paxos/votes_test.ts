// What a member writes, asks and answers, message by message. The test plays the others.

import { assertEquals } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import {
  ballot,
  entry,
  leader,
  type Member,
  member,
  opening,
  own,
  p1b,
  p2a,
  p2b,
  put,
  request,
  sentTo,
} from "../../tests/rigs/paxos_member.ts";
import { checkpointLength } from "../group/protocol.ts";
import { bottom } from "./ballot.ts";

/** The records since the last call: `decided` for `{ kind: "decided", to: 1 }`. */
const written = (agent: Member) =>
  agent.take().appended.map((record) => Reflect.get(Object(record), "kind"));

/** Who was asked since the last call. */
const asked = (agent: Member, type: string) =>
  agent.take().sent.filter(({ message }) => message.type === type).map(({ to }) => to);

const p1a = (round: number, leader: string, after = 0) => (
  { type: "p1a", epoch: 0, ballot: ballot(round, leader), after }
);
const ping = (decided: number, round = 1, leader = "r0") => (
  { type: "ping", epoch: 0, ballot: ballot(round, leader), decided }
);
const pong = (of: Json) => ({ type: "pong", epoch: 0, ballot: of, decided: 0 });
const decisions = { type: "decisions", epoch: 0, window: 16 };

/** Answers each of these requests of `c`, after the one that has opened its session. */
function decide(agent: Member, ...numbers: number[]): void {
  for (const number of numbers) {
    agent.deliver("c", request(number));
    agent.deliver("r1", p2b(number + 1));
  }
}

Deno.test("paxos_member: an acceptor reports what it has accepted after a slot, in order and in parts", () => {
  const value = (slot: number) => [entry(slot, put("x".repeat(300)))];
  const length = JSON.stringify({ slot: 1, ballot: ballot(1, "r0"), value: value(1) }).length + 1;
  const reports = (partLength: number, ...after: number[]) => {
    const agent = member("r1", { partLength });
    for (const slot of [3, 1, 2]) agent.deliver("r0", p2a(slot, 1, "r0", value(slot)));
    for (const slot of after) agent.deliver("r2", p1a(2, "r2", slot));
    return sentTo(agent, "r2", "p1b").map(({ pvalues, until, more }) => [
      (pvalues as { slot: number }[]).map(({ slot }) => slot),
      until,
      more,
    ]);
  };
  assertEquals(reports(2 * length, 0, 2), [[[1, 2], 2, true], [[3], 3, false]]);
  assertEquals(reports(2 * length - 1, 0), [[[1], 1, true]]);
  // A value that is longer than a part is sent all the same.
  assertEquals(reports(100, 0), [[[1], 1, true]]);
});

Deno.test("paxos_member: an acceptor writes each value and each promise once", () => {
  const agent = member("r1");
  const twice = (from: string, message: AnyMessage) => {
    agent.deliver(from, message);
    agent.deliver(from, message);
    return written(agent);
  };
  assertEquals(twice("r0", p2a(1, 1, "r0", [opening])), ["accept"]);
  assertEquals(twice("r0", ping(1)), ["decided"]);
  assertEquals(twice("r2", p1a(2, "r2")), ["promise"]);
  // A slot that is decided here needs no value. The answer still implies a promise.
  agent.deliver("r2", p2a(1, 3, "r2", [opening]));
  assertEquals(sentTo(agent, "r2", "p2b").map(({ ballot }) => ballot), [ballot(3, "r2")]);
  assertEquals(written(agent), ["promise"]);
});

Deno.test("paxos_member: decisions are on disk before any later value or promise, and with each ping", () => {
  const agent = leader();
  agent.deliver("c", request(1));
  assertEquals(written(agent), ["decided", "accept"]);
  agent.deliver("r1", p2b(2));
  assertEquals(written(agent), []);
  agent.advance(24);
  assertEquals(asked(agent, "ping"), []);
  agent.advance(1);
  assertEquals(sentTo(agent, "r2", "ping"), [ping(2)]);
  assertEquals(written(agent), ["decided"]);
  agent.advance(25);
  assertEquals(asked(agent, "ping"), ["r1", "r2"]);
  decide(agent, 2);
  agent.take();
  agent.deliver("r2", p1a(2, "r2", 3));
  assertEquals(written(agent), ["decided", "promise"]);
  agent.advance(25);
  assertEquals(asked(agent, "ping"), [], "it leads no more");
  const scout = member();
  scout.advance(100);
  assertEquals(asked(scout, "ping"), [], "it does not lead yet");
});

Deno.test("paxos_member: an acceptor grants its lease to one leader at a time, and renews it", () => {
  const agent = member("r1", { leaseMs: 100 });
  const lease = { start: 1, sentAt: 0 };
  const isGranted = (round: number, leader: string) => {
    agent.take();
    agent.deliver(leader, { ...ping(0, round, leader), lease });
    return sentTo(agent, leader, "pong").map((answer) => "lease" in answer);
  };
  assertEquals(isGranted(1, "r0"), [true]);
  agent.advance(60);
  assertEquals([isGranted(1, "r0"), isGranted(2, "r2")], [[true], [false]]);
  // The first leader was replaced, even if it does not know that yet.
  assertEquals(isGranted(1, "r0"), [false]);
  agent.advance(99);
  assertEquals(isGranted(2, "r2"), [false]);
  agent.advance(1);
  assertEquals(isGranted(2, "r2"), [true]);
});

Deno.test("paxos_member: a leader stays while it hears a quorum, in whatever ballot", () => {
  const lasts = (from?: string, answer: AnyMessage = pong(bottom)) => {
    const agent = leader();
    for (let ms = 0; ms < 1000; ms += 20) {
      if (from !== undefined) agent.deliver(from, answer);
      agent.advance(20);
    }
    return agent.state.leader !== undefined;
  };
  assertEquals([lasts("r1"), lasts("r1", p2b(1))], [true, true]);
  assertEquals([lasts("r3"), lasts("r3", p2b(1)), lasts()], [false, false, false]);

  const agent = leader();
  agent.deliver("r1", pong(ballot(2, "r2")));
  assertEquals(agent.state.leader, undefined);
  // The wait begins when it leads, not when it begins to ask for promises.
  const late = member();
  late.advance(100);
  late.deliver("r1", p1b());
  late.advance(119);
  assertEquals(late.state.leader !== undefined, true);
});

Deno.test("paxos_member: a leader that gives way or hears no other member waits before it tries to lead again", () => {
  const agent = leader();
  for (let ms = 0; ms < 1000; ms += 20) {
    agent.deliver("r1", pong(own.ballot));
    agent.advance(20);
  }
  assertEquals(sentTo(agent, "r1", "handOver"), [], "all know the first configuration");
  agent.deliver("r1", pong(ballot(2, "r2")));
  agent.advance(239);
  assertEquals(asked(agent, "preVote"), []);
  agent.advance(121);
  assertEquals(asked(agent, "preVote").length > 0, true);
  const alone = leader();
  while (alone.now < 1000 && alone.state.leader !== undefined) alone.advance(1);
  assertEquals(alone.state.backOffMs, 240);
  alone.advance(239);
  assertEquals(asked(alone, "preVote"), []);
  alone.advance(121);
  assertEquals(asked(alone, "preVote").length > 0, true);
});

Deno.test("paxos_member: a client's command that a replaced leader did not get decided is taken again", () => {
  const agent = leader();
  agent.deliver("c", request(1));
  const before = ballot(2, "r2");
  agent.deliver("r1", pong(before));
  agent.advance(1000);
  for (const from of ["r1", "r2"]) {
    const granted = { type: "preVoted", epoch: 0, ballot: ballot(7, "r2"), granted: true };
    agent.deliver(from, { ...granted, silentMs: 1000, decided: 1 });
  }
  const next = ballot(8, "r0");
  assertEquals(agent.state.ballot, next, "later than any that it has heard of");
  const promise = p1b({ ballot: next, asked: next, decided: 1, after: 1, until: 1 });
  agent.take();
  agent.deliver("r1", promise);
  // What this member has accepted itself may have been chosen.
  assertEquals(sentTo(agent, "r1", "p2a").map(({ slot, value }) => [slot, value]), [
    [2, [entry(1)]],
  ]);
  agent.deliver("r1", { ...p2b(2), ballot: next, asked: next });
  agent.deliver("c", request(1));
  assertEquals(sentTo(agent, "c", "reply").length, 1);
});

Deno.test("paxos_member: a leader reads alone while acceptors grant their leases, also by pongs", () => {
  const agent = leader({ leaseMs: 10_000 });
  const read = () => {
    agent.take();
    agent.deliver("c", request(2, { kind: "apply", operation: { kind: "get", key: "a" } }));
    return sentTo(agent, "c", "reply").length;
  };
  const lease = { start: 1, sentAt: 0 };
  agent.deliver("r1", { ...pong(ballot(0, "r1")), lease });
  agent.deliver("r3", { ...pong(own.ballot), lease });
  agent.deliver("r3", { ...p2b(1), lease });
  assertEquals(read(), 0);
  agent.deliver("r1", { ...pong(own.ballot), lease });
  assertEquals(read(), 1);
});

Deno.test("paxos_member: a leader accepts its own values, or waits until it can", () => {
  const agent = member("r1", { replicas: ["r0", "r1", "r2", "r3", "r4"], leaseMs: 10_000 });
  agent.deliver("r0", { ...p2a(1, 1, "r0", [opening]), lease: { start: 1, sentAt: 0 } });
  agent.deliver("d", { type: "lead" });
  const mine = ballot(2, "r1");
  assertEquals(agent.state.ballot, mine, "the present leader gives its lease up");
  const leads = () => agent.notes.some(({ event }) => event === "paxos.leads");
  const promise = p1b({ ballot: mine, asked: mine });
  for (const from of ["r2", "r3", "r4"]) agent.deliver(from, promise);
  assertEquals(leads(), false);
  agent.deliver("r0", promise);
  assertEquals(leads(), true);
});

Deno.test("paxos_member: a member does not stand against a leader of which it knows only the lease", () => {
  const agent = member("r1", { leaseMs: 10_000 });
  agent.deliver("r0", { ...p2a(1, 1, "r0", [opening]), lease: { start: 1, sentAt: 0 } });
  agent.deliver("r2", p1a(2, "r2"));
  agent.deliver("d", { type: "lead" });
  assertEquals(agent.state.ballot, ballot(2, "r2"));
  agent.advance(10_000);
  agent.take();
  agent.deliver("d", { type: "lead" });
  assertEquals(agent.state.ballot, ballot(3, "r1"));
});

Deno.test("paxos_member: the only member of a group leads after each start, and answers at once", () => {
  const agent = member("r0", { replicas: ["r0"] });
  agent.restart();
  assertEquals(agent.notes.filter(({ event }) => event === "paxos.leads").length, 2);
  agent.deliver("c", { type: "request", ...opening });
  assertEquals(sentTo(agent, "c", "reply").map(({ outcome }) => outcome), [
    { kind: "opened", session: 1 },
  ]);
});

Deno.test("paxos_member: silent acceptors are asked again, and only those", () => {
  const agent = member("r0", { replicas: ["r0", "r1", "r2", "r3"] });
  agent.deliver("r1", p1b());
  agent.take();
  agent.advance(39);
  assertEquals(asked(agent, "p1a"), []);
  agent.advance(1);
  assertEquals(asked(agent, "p1a"), ["r2", "r3"]);
  agent.deliver("r2", p1b());
  agent.advance(20);
  agent.take();
  agent.deliver("c", { type: "request", ...opening });
  assertEquals(asked(agent, "p2a"), ["r1", "r2", "r3"]);
  agent.deliver("r1", p2b(1));
  agent.advance(39);
  assertEquals(asked(agent, "p2a"), []);
  agent.advance(40);
  assertEquals(asked(agent, "p2a"), ["r2", "r3"]);
  agent.deliver("r2", p2b(1));
  agent.advance(80);
  assertEquals(asked(agent, "p2a"), []);
});

Deno.test("paxos_member: a value that is chosen is not sent again, though one before it is not", () => {
  const agent = leader({ batch: { operations: 1, prepares: 2 } });
  for (const client of ["c1", "c2"]) agent.deliver("c", { ...request(1), client });
  agent.deliver("r1", p2b(3));
  agent.take();
  agent.advance(80);
  assertEquals(new Set(sentTo(agent, "r2", "p2a").map(({ slot }) => slot)), new Set([2]));
});

Deno.test("paxos_member: a scout begins a later ballot only if its quorum knows decisions that it cannot get", () => {
  const rounds = (decided?: number) => {
    const agent = member();
    if (decided !== undefined) agent.deliver("r1", p1b({ decided }));
    agent.advance(180);
    const found = new Set(sentTo(agent, "r1", "p1a").map(({ ballot }) => Object(ballot).round));
    return [[...found], agent.state.backOffMs];
  };
  assertEquals([rounds(), rounds(2)], [[[1], 120], [[1, 2], 240]]);
  const late = member();
  late.advance(500);
  late.deliver("r1", p1b({ decided: 2 }));
  late.advance(180);
  assertEquals(late.state.ballot, ballot(2, "r0"));
});

Deno.test("paxos_member: a member says when it last heard the leader, and whether it misses it", () => {
  const agent = member("r1");
  agent.advance(100);
  agent.deliver("r0", ping(0));
  const answers = [30, 89, 1].map((ms) => {
    agent.advance(ms);
    agent.take();
    agent.deliver("r2", { type: "preVote", epoch: 0, ballot: bottom });
    const [answer] = sentTo(agent, "r2", "preVoted");
    return [answer?.["silentMs"], answer?.["granted"], answer?.["decided"]];
  });
  assertEquals(answers, [[30, false, 0], [119, false, 0], [120, true, 0]]);
});

Deno.test("paxos_member: a member that misses a leader whom another one hears goes on waiting, and learns", () => {
  const agent = member("r1");
  while (agent.now < 1000 && asked(agent, "preVote").length === 0) agent.advance(1);
  const answer = { type: "preVoted", ...own, granted: false, silentMs: 0, decided: 2 };
  agent.deliver("r2", answer);
  assertEquals(asked(agent, "learn"), ["r2"]);
  agent.advance(119);
  assertEquals(asked(agent, "preVote"), []);
  agent.advance(61);
  assertEquals(asked(agent, "preVote").slice(0, 2), ["r0", "r2"]);
});

Deno.test("paxos_member: a leader that was replaced makes no client wait", () => {
  const agent = member("r1");
  agent.deliver("r2", p1a(2, "r2"));
  for (let ms = 0; ms < 300; ms += 20) {
    agent.deliver("r0", ping(0));
    agent.advance(20);
  }
  assertEquals(asked(agent, "preVote").length > 0, true);
});

Deno.test("paxos_member: late consent of others does not make a leader begin anew", () => {
  const agent = leader();
  for (let ms = 0; ms < 400; ms += 20) {
    agent.deliver("r1", pong(own.ballot));
    agent.advance(20);
  }
  const granted = { type: "preVoted", epoch: 0, ballot: bottom, granted: true, silentMs: 200 };
  for (const from of ["r1", "r2"]) agent.deliver(from, { ...granted, decided: 0 });
  assertEquals(agent.state.ballot, own.ballot);
});

Deno.test("paxos_member: a command that a leader has taken over gets no second slot", () => {
  const agent = member();
  const pvalues = [{ slot: 1, ballot: ballot(1, "r2"), value: [opening] }];
  agent.deliver("r1", p1b({ until: 1, pvalues }));
  agent.deliver("c", { type: "request", ...opening });
  assertEquals(sentTo(agent, "r1", "p2a").map(({ slot }) => slot), [1]);
  agent.deliver("r1", p2b(1));
  assertEquals(sentTo(agent, "r1", "p2a").map(({ slot }) => slot), [1]);
});

Deno.test("paxos_member: anyone who is behind gets the decisions that it lacks", () => {
  const values = (after: number, more = {}) => {
    const agent = leader(more);
    decide(agent, 1, 2, 3, 4);
    agent.deliver("r2", { type: "learn", epoch: 0, after });
    const [answer] = sentTo(agent, "r2", "decisions");
    return [answer?.["decided"], answer?.["after"], answer?.["values"]];
  };
  assertEquals(values(2), [5, 2, [[entry(2)], [entry(3)], [entry(4)]]]);
  assertEquals(values(5), [5, 5, []]);
  const truncated = { checkpointOperations: 2, keepOperations: 1 };
  assertEquals(values(3, truncated), [5, 3, [[entry(3)], [entry(4)]]]);
});

Deno.test("paxos_member: a member learns on until it has all that it has heard of", () => {
  const agent = member("r1");
  agent.deliver("r0", ping(0));
  agent.deliver("r0", ping(2));
  agent.deliver("r0", ping(3));
  agent.deliver("r0", ping(2));
  assertEquals(asked(agent, "learn"), ["r0"]);
  const values = [[opening], [entry(1)], [entry(2)], [entry(3)]];
  agent.deliver("r0", { ...decisions, decided: 3, after: 0, values: values.slice(0, 2) });
  assertEquals(sentTo(agent, "r0", "learn"), [{ type: "learn", epoch: 0, after: 2 }]);
  agent.take();
  // One that it has already is skipped.
  agent.deliver("r0", { ...decisions, decided: 4, after: 1, values: values.slice(1) });
  assertEquals([agent.state.decided, asked(agent, "learn")], [4, []]);
  agent.deliver("r0", { ...decisions, decided: 4, after: 1, values: values.slice(1) });
  agent.deliver("r0", ping(5));
  agent.deliver("r0", { ...decisions, decided: 6, after: 1, values: values.slice(1) });
  assertEquals(agent.appended, [], "nothing is new");
  agent.deliver("r0", { ...decisions, decided: 6, after: 4, values: [[entry(4)]] });
  assertEquals(sentTo(agent, "r0", "learn").map(({ after }) => after), [4, 5]);
});

Deno.test("paxos_member: a member that lacks nothing asks for nothing", () => {
  const agent = member("r1");
  agent.deliver("r0", p2a(1, 1, "r0", [opening]));
  agent.deliver("r0", ping(1));
  agent.take();
  agent.deliver("r2", { type: "preVoted", ...own, granted: false, silentMs: 0, decided: 1 });
  agent.advance(119);
  assertEquals(agent.sent, []);
});

Deno.test("paxos_member: a member asks for decisions again when the answer is late, and not before", () => {
  const agent = member("r1");
  agent.deliver("r0", ping(1));
  agent.advance(20);
  agent.deliver("r0", { ...decisions, decided: 1, after: 0, values: [[opening]] });
  agent.deliver("r0", ping(2));
  assertEquals(asked(agent, "learn"), ["r0", "r0"]);
  agent.advance(39);
  assertEquals(asked(agent, "learn"), []);
  agent.advance(21);
  assertEquals(asked(agent, "learn"), ["r0"]);
});

/** The first of 900 parts of a snapshot. */
const firstPart = { slot: 2, offset: 0, length: 900, text: "{" };

Deno.test("paxos_member: a member asks others for a snapshot when its sender has nothing new for long", () => {
  const agent = member("r1");
  agent.deliver("r0", ping(2));
  const offer = { ...decisions, decided: 2, after: 2, values: [] };
  agent.deliver("r0", { ...offer, part: firstPart });
  agent.take();
  // It waits for four parts at once, and so four times as long as for one answer.
  agent.advance(159);
  assertEquals(asked(agent, "learn"), []);
  agent.advance(1);
  assertEquals(sentTo(agent, "r0", "learn").map(({ part }) => part), [
    { slot: 2, offset: 1 },
    { slot: 2, offset: 2 },
    { slot: 2, offset: 3 },
    { slot: 2, offset: 4 },
  ]);
  const askedNext = () => {
    agent.take();
    agent.advance(160);
    return asked(agent, "learn")[0];
  };
  const next = [1, 2, 3, 4].map(() => {
    agent.deliver("r0", { ...offer, part: firstPart });
    return askedNext();
  });
  assertEquals(next, ["r0", "r0", "r0", "r2"]);
  agent.deliver("r0", { ...offer, part: { ...firstPart, offset: 1 } });
  // That answer came after many timeouts, so the member now waits 16 times as long.
  const later = Array.from({ length: 48 }, askedNext);
  assertEquals([later.indexOf("r0"), later.filter(Boolean)], [15, ["r0", "r0", "r0"]]);
});

Deno.test("paxos_member: a member drops the parts of a snapshot when it gets the decisions themselves", () => {
  const agent = member("r1");
  agent.deliver("r0", ping(3));
  const answer = { ...decisions, decided: 3 };
  agent.deliver("r0", { ...answer, after: 2, values: [], part: firstPart });
  agent.take();
  agent.deliver("r2", { ...answer, after: 0, values: [[opening], [entry(1)]] });
  const question = { to: "r2", message: { type: "learn", epoch: 0, after: 2 } };
  assertEquals(agent.take().sent, [question]);
  // A snapshot of what it has is of no use, though it is still behind.
  agent.deliver("r0", { ...answer, after: 2, values: [], part: firstPart });
  assertEquals([agent.sent, agent.appended], [[], []]);
  agent.advance(40);
  assertEquals(asked(agent, "learn"), ["r0"]);
});

Deno.test("paxos_member: a replaced leader writes its own decisions before those that it learns", () => {
  const agent = leader();
  decide(agent, 1);
  agent.deliver("r1", pong(ballot(2, "r2")));
  agent.deliver("r1", { type: "handOver", epoch: 0, decided: 3 });
  agent.take();
  agent.deliver("r1", { ...decisions, decided: 3, after: 2, values: [[entry(2)]] });
  assertEquals(agent.appended, [
    { kind: "decided", to: 2 },
    { kind: "learned", values: [[entry(2)]] },
  ]);
});

Deno.test("paxos_member: a leader learns nothing from others", () => {
  const agent = leader();
  agent.deliver("c", request(1));
  agent.take();
  const values = [[entry(2)]];
  agent.deliver("r1", { type: "decisions", epoch: 0, window: 16, decided: 2, after: 1, values });
  agent.deliver("r1", { type: "handOver", epoch: 0, decided: 9 });
  assertEquals([agent.state.decided, asked(agent, "learn")], [1, []]);
});

Deno.test("paxos_member: a checkpoint counts the operations of each slot that it keeps", () => {
  const agent = leader({ checkpointOperations: 7, keepOperations: 5 });
  const ask = (client: string) => agent.deliver("c", { ...request(1), client });
  // The slots from the second on have one, two, one, and two operations.
  ask("c1");
  for (let slot = 2; slot < 6; slot++) {
    if (slot < 5) ask(`a${slot}`);
    if (slot % 2 === 0) ask(`b${slot}`);
    agent.deliver("r1", p2b(slot));
  }
  assertEquals(agent.appended.at(-1), { kind: "checkpoint", slot: 5, keep: 5 });
});

Deno.test("paxos_member: a checkpoint keeps no more than there is", () => {
  const agent = leader({ checkpointOperations: 3 });
  decide(agent, 1, 2);
  assertEquals(agent.appended.at(-1), { kind: "checkpoint", slot: 3, keep: 3 });
  agent.deliver("c", { type: "locate" });
  assertEquals(agent.notes.map(({ event }) => event), ["paxos.checkpoint"]);
});

Deno.test("paxos_member: a checkpoint keeps as many operations before it as it should, whole slots", () => {
  const agent = leader({ checkpointOperations: 4, keepOperations: 2 });
  const checkpoints: Json[] = [];
  for (let number = 1; number <= 8; number++) {
    decide(agent, number);
    for (const record of agent.take().appended) {
      if (Reflect.get(Object(record), "kind") === "checkpoint") checkpoints.push(record);
    }
  }
  assertEquals(checkpoints, [
    { kind: "checkpoint", slot: 4, keep: 2 },
    { kind: "checkpoint", slot: 8, keep: 2 },
  ]);
  assertEquals(Reflect.get(Object(agent.state.durable), "base"), 6);
});

Deno.test("paxos_member: long operations make a checkpoint due, however few they are", () => {
  const agent = leader();
  const value = "x".repeat(10_000);
  const due = Math.ceil(checkpointLength / JSON.stringify([entry(100, put(value))]).length);
  const checkpoints = Array.from({ length: due }, (_, index) => {
    agent.deliver("c", request(index + 1, put(value)));
    agent.deliver("r1", p2b(index + 2));
    return written(agent).includes("checkpoint");
  });
  assertEquals(checkpoints.indexOf(true), due - 1);
});

Deno.test("paxos_member: a slot that is to be skipped gets an empty value, and the command the next one", () => {
  const agent = leader({ batch: { prepares: 2 } });
  Object(agent.state.skipped).add(2);
  agent.deliver("c", request(1));
  assertEquals(sentTo(agent, "r1", "p2a").map(({ slot, value }) => [slot, value]), [
    [2, []],
    [3, [entry(1)]],
  ]);
});
