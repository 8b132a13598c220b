import { assert, assertEquals, assertThrows } from "@std/assert";
import {
  asked,
  five,
  openings,
  opOf,
  type Replica,
  replica,
  request,
  said,
  says,
  stateOf,
} from "../../tests/rigs/vr_replica.ts";

const { startViewChange, doViewChange, startView, preVoted } = says;
/** So that a replica waits for its primary, whatever happens. */
const patient = { viewChangeMs: 60_000 };

Deno.test("onStartViewChange() counts votes for its own view, and of members alone", () => {
  const agent = replica("r4", { replicas: five });
  agent.deliver("r0", startViewChange(1));
  assertEquals(
    said(agent, "view"),
    ["r0", "r1", "r2", "r3"].map((to) => `${to} startViewChange 1`),
  );
  agent.deliver("r2", startViewChange(3));
  agent.deliver("r1", startViewChange(1));
  agent.deliver("d", startViewChange(3));
  assertEquals(said(agent).filter((text) => text.includes("do")), []);
  agent.deliver("r0", startViewChange(3));
  assertEquals(said(agent, "view"), ["r3 doViewChange 3"]);
});

Deno.test("onStartViewChange() asks for votes again and again, and sends its own", () => {
  const agent = replica("r2", patient);
  agent.deliver("r1", startViewChange(1));
  agent.take();
  for (let round = 0; round < 3; round++) {
    agent.advance(40);
    assertEquals(said(agent), ["r0 startViewChange", "r1 startViewChange", "r1 doViewChange"]);
  }
});

Deno.test("onStartViewChange() does not vote for a view that has begun", () => {
  const agent = replica("r2");
  agent.deliver("r1", startView(1));
  agent.take();
  for (const from of ["r0", "r1"]) agent.deliver(from, startViewChange(1));
  assertEquals(said(agent), []);
  agent.restart();
  agent.take();
  agent.deliver("r0", startViewChange(1));
  assertEquals([said(agent), stateOf(agent).status], [[], "recovering"]);
});

Deno.test("onDoViewChange() begins the view with the votes of a quorum, and tells those that come late", () => {
  const agent = replica("r0");
  agent.deliver("d", doViewChange(6));
  agent.deliver("r1", doViewChange(4));
  assertEquals([said(agent), stateOf(agent).view], [[], 0]);
  agent.deliver("r1", doViewChange(3));
  const toBoth = (type: string) => ["r1", "r2"].map((to) => `${to} ${type} 3`);
  assertEquals(said(agent, "view"), [...toBoth("startViewChange"), ...toBoth("startView")]);
  for (const late of [startViewChange(3), doViewChange(3)]) {
    agent.deliver("r2", late);
    assertEquals(said(agent, "view"), ["r2 startView 3"]);
  }
});

Deno.test("onDoViewChange() waits for the votes of a quorum", () => {
  const agent = replica("r0", { replicas: five });
  const statuses = ["r1", "r2"].map((from) => {
    agent.deliver(from, doViewChange(5));
    return stateOf(agent).status;
  });
  assertEquals(statuses, ["viewChange", "normal"]);
});

Deno.test("onDoViewChange() takes no vote that breaks a promise", () => {
  const agent = replica("r1", { leaseMs: 200 });
  agent.deliver("r2", doViewChange(1));
  assertEquals([said(agent), stateOf(agent).view], [[], 0]);
});

Deno.test("onDoViewChange() does not begin a view in a replica that recovers", () => {
  const agent = replica("r1", patient);
  agent.deliver("r0", startViewChange(1));
  agent.restart();
  agent.take();
  agent.deliver("r2", doViewChange(1));
  assertEquals([said(agent), stateOf(agent).status], [[], "recovering"]);
});

Deno.test("startView() sends each replica what it lacks, and commits what any of them has committed", () => {
  const agent = replica("r1");
  agent.deliver("r0", says.prepare(openings(3), { commit: 1 }));
  agent.take();
  const missing = openings(3).slice(1);
  agent.deliver(
    "r2",
    doViewChange(1, { op: 2, commit: 2, after: 1, entries: missing.slice(0, 1) }),
  );
  const begun = agent.take().sent.filter(({ message }) => message.type === "startView");
  assertEquals(begun.map(({ to, message: { after, op, entries } }) => [to, after, op, entries]), [
    ["r0", 1, 3, missing],
    ["r2", 1, 3, missing],
  ]);
  assertEquals(stateOf(agent).commit, 2);
  agent.deliver("r2", startViewChange(1));
  assertEquals(agent.take().sent[0]?.message.after, 2);
});

Deno.test("startView() sends each replica the log after what it has committed", () => {
  const agent = replica("r1");
  agent.deliver("r0", says.prepare(openings(3), { commit: 2 }));
  agent.take();
  agent.deliver("r2", doViewChange(1));
  const begun = agent.take().sent.filter(({ message }) => message.type === "startView");
  assertEquals(begun.map(({ to, message }) => `${to} after ${message.after}`), [
    "r0 after 2",
    "r2 after 0",
  ]);
});

Deno.test("a new primary adds what follows its own log only if both logs are of the same view", () => {
  const begin = (lastNormal: number) => {
    const agent = replica("r1", patient);
    agent.deliver("r0", says.prepare(openings(3), { commit: 1 }));
    agent.take();
    const log = { lastNormal, op: 4, after: 3, entries: openings(1, lastNormal, 4) };
    agent.deliver("r2", doViewChange(4, log));
    return [stateOf(agent).status, opOf(agent), ...asked(agent)];
  };
  assertEquals(begin(0), ["normal", 4]);
  assertEquals(begin(2), ["viewChange", 3, "r2 view 4 after 1"]);
});

Deno.test("the log of a new view replaces what was not committed, and nothing before the checkpoint", () => {
  const agent = replica("r2", { checkpointOperations: 2, keepOperations: 0 });
  agent.deliver("r0", says.prepare(openings(5), { commit: 3 }));
  agent.take();
  const entries = [...openings(3), ...openings(1, 1, 9)];
  agent.deliver("r1", startView(1, { op: 4, entries }));
  assertEquals(said(agent, "op"), ["r1 prepareOk 4"]);
  agent.deliver("r0", startViewChange(3));
  const vote = agent.take().sent.find(({ message }) => message.type === "doViewChange")?.message;
  const clients = (vote?.entries as { client: string }[]).map(({ client }) => client);
  assertEquals([vote?.after, clients], [3, ["c9"]]);
});

Deno.test("a vote carries the end of the log with 20 committed operations, as far as that is short", () => {
  const voteOf = (count: number, partLength: number, commit = count - 1) => {
    const agent = replica("r2", { partLength });
    agent.deliver("r0", says.prepare(openings(count), { commit }));
    agent.take();
    agent.deliver("r1", startViewChange(1));
    const vote = agent.take().sent.at(-1)?.message;
    return [vote?.after, Array.isArray(vote?.entries) && vote.entries.length];
  };
  assertEquals(voteOf(251, 60_000), [230, 21]);
  assertEquals(voteOf(6, 300), [2, 4]);
  assertEquals(voteOf(2000, 200_000, 0), [1790, 210]);
});

Deno.test("a new primary fetches the log from the replica that has it, and from no other", () => {
  const agent = replica("r1", patient);
  const latest = doViewChange(1, { op: 3 });
  for (let count = 0; count < 2; count++) agent.deliver("r2", latest);
  assertEquals(asked(agent), ["r2 view 1 after 0"]);
  agent.advance(400);
  assertEquals(new Set(asked(agent)), new Set(["r2 view 1 after 0"]));
  const state = says.newState({ view: 1, op: 3, entries: openings(3) });
  agent.deliver("r0", state);
  assertEquals(stateOf(agent).status, "viewChange");
  agent.deliver("r2", state);
  assertEquals(said(agent, "view", "op"), ["r0 startView 1 3", "r2 startView 1 3"]);
});

Deno.test("onStartView() takes the log of a view from its primary, unless it has voted for a later one", () => {
  const agent = replica("r2");
  const log = { op: 2, entries: openings(2), commit: 1 };
  agent.deliver("r0", startView(1, log));
  assertEquals(said(agent), []);
  agent.deliver("r1", startView(1, log));
  assertEquals(said(agent, "view", "op"), ["r1 prepareOk 1 2"]);
  assertEquals(stateOf(agent).commit, 1);
  agent.deliver("r0", startViewChange(4));
  agent.take();
  agent.deliver("r0", startView(3, log));
  assertEquals([said(agent), stateOf(agent).view], [[], 4]);
  // One message could not carry all of this log.
  agent.deliver("r1", startView(4, { ...log, op: 5 }));
  assertEquals(asked(agent), ["r1 view 4 after 1"]);
});

Deno.test("onStartView() asks for what lies between its log and that of the view", () => {
  const agent = replica("r2");
  agent.deliver("r1", startView(1, { op: 3, after: 2, entries: openings(1, 1) }));
  assertEquals(asked(agent), ["r1 view 1 after 0"]);
});

Deno.test("a new primary begins with its own log, however long it is", () => {
  const agent = replica("r1", { partLength: 300 });
  agent.deliver("r0", says.prepare(openings(6)));
  agent.deliver("r2", doViewChange(1));
  assertEquals([stateOf(agent).status, opOf(agent)], ["normal", 6]);
});

Deno.test("onStartView() ends a replica that would lose what is committed", () => {
  const agent = replica("r2");
  agent.deliver("r0", says.prepare(openings(2), { commit: 2 }));
  const lost = "operation 2 is committed, and the log of view 1 ends at 1";
  const short = startView(1, { op: 1, entries: openings(1) });
  assertThrows(() => agent.deliver("r1", short), Error, lost);
  assert(agent.stopped);
});

Deno.test("a replica waits a random time for its primary, and longer only while no view lasts", () => {
  const waits = [1n, 2n, 3n, 4n, 5n].map((seed) => stateOf(replica("r1", {}, seed)).patienceMs);
  assert(waits.every((ms) => ms >= 120 && ms < 180) && new Set(waits).size > 2, `${waits}`);
  const agent = replica("r2");
  agent.deliver("r1", startViewChange(1));
  agent.deliver("r1", startView(1));
  agent.advance(360);
  assertEquals(stateOf(agent).attempts, 1, "the primary was not heard again");
  agent.deliver("r1", says.commit(0, { view: 1 }));
  agent.advance(360);
  agent.deliver("r1", says.commit(0, { view: 1 }));
  agent.take();
  agent.advance(179);
  assertEquals(stateOf(agent).attempts, 0);
  assertEquals(said(agent), [], "this primary was slow before");
  agent.advance(400);
  assertEquals(said(agent).includes("r1 preVote"), true);
});

Deno.test("a replica that hears of its primary through another one waits from then on", () => {
  const agent = impatient();
  agent.deliver("r2", preVoted(false, { silentMs: 20 }));
  assertEquals(agent.nextTimerMs, stateOf(agent).patienceMs - 20);
});

/** r1 asks for votes to replace a silent primary. */
function impatient(more = {}): Replica {
  const agent = replica("r1", more);
  // 120 ms, and up to half as much at random.
  agent.advance(119);
  for (let ms = 0; ms < 61 && agent.sent.length === 0; ms++) agent.advance(1);
  assert(said(agent).some((text) => text.includes("preVote")));
  return agent;
}

Deno.test("onPreVote() agrees if it misses the primary as well, or has none", () => {
  const answer = (agent: Replica) => {
    agent.take();
    agent.deliver("r0", { type: "preVote", epoch: 0, view: 0 });
    return said(agent, "granted", "silentMs");
  };
  const agent = replica("r2");
  agent.advance(119);
  assertEquals(answer(agent), ["r0 preVoted false 119"]);
  agent.advance(1);
  assertEquals(answer(agent), ["r0 preVoted true 120"]);
  agent.deliver("r1", startViewChange(1));
  assertEquals(answer(agent), ["r0 preVoted true 0"]);
});

Deno.test("onPreVoted() stands for primary as soon as a quorum misses it", () => {
  const agent = impatient();
  agent.deliver("r2", preVoted(true));
  assertEquals(said(agent, "view"), ["r0 startViewChange 1", "r2 startViewChange 1"]);
  const late = impatient();
  late.deliver("r0", says.commit(0));
  late.take();
  late.deliver("r2", preVoted(true));
  assertEquals(said(late), [], "the primary was heard meanwhile");
});

Deno.test("onPreVoted() forgets who missed the primary the last time", () => {
  const agent = impatient({ replicas: five });
  agent.deliver("r2", preVoted(true));
  agent.advance(40);
  agent.take();
  agent.deliver("r3", preVoted(true));
  assertEquals(said(agent), []);
  agent.deliver("r2", preVoted(true));
  assertEquals(said(agent).length, 4);
});

Deno.test("onPreVoted() means nothing to a primary", () => {
  const agent = replica("r0");
  for (let ms = 0; ms < 400; ms += 20) {
    agent.advance(20);
    agent.deliver("r1", says.prepareOk(0));
  }
  agent.deliver("r1", preVoted(true));
  assertEquals([stateOf(agent).status, stateOf(agent).view], ["normal", 0]);
});

Deno.test("onPreVoted() shows what this replica has missed", () => {
  const agent = replica("r1", patient);
  agent.deliver("r0", says.prepare(openings(1)));
  agent.take();
  agent.deliver("r2", preVoted(false, { op: 2, commit: 1 }));
  assertEquals([asked(agent), stateOf(agent).commit], [["r2 view 0 after 1"], 1]);
  agent.deliver("r0", preVoted(false, { view: 2, op: 2 }));
  assertEquals(asked(agent), ["r0 view 2 after 1"]);
  agent.deliver("r2", startView(2, { op: 1, after: 1 }));
  agent.take();
  agent.deliver("r0", preVoted(false, { op: 9 }));
  assertEquals(asked(agent), [], "its view is over");
  agent.restart();
  agent.take();
  agent.deliver("r0", preVoted(false, { view: 2, op: 9 }));
  assertEquals(asked(agent), [], "it does not know yet whether its view goes on");
});

Deno.test("a replica whose view does not begin stands for the next one of its own, and waits longer", () => {
  const agent = replica("r0");
  agent.deliver("r1", startViewChange(3));
  const waited = (ms: number) => {
    agent.take();
    agent.advance(ms);
    return said(agent).some((text) => text.includes("preVote"));
  };
  assertEquals([waited(239), waited(121)], [false, true]);
  agent.deliver("r1", preVoted(true, { view: 3 }));
  assertEquals(stateOf(agent).view, 6);
  assertEquals([waited(479), waited(241)], [false, true]);
  // Its primary is heard, but its log is still on the way.
  agent.deliver("r1", says.commit(9, { view: 7 }));
  agent.advance(400);
  agent.deliver("r1", says.commit(9, { view: 7 }));
  agent.advance(400);
  assertEquals(stateOf(agent).attempts, 2);
});

Deno.test("onLead() moves the primary, if need be by asking the one that holds the lease", () => {
  const heard = (id: string, from: string, more = {}) => {
    const agent = replica(id, { ...patient, ...more });
    agent.deliver(from, { type: "lead" });
    return said(agent, "view");
  };
  assertEquals(heard("r1", "d", { leaseMs: 200 }), ["r0 lead"]);
  assertEquals(heard("r1", "d"), ["r0 startViewChange 1", "r2 startViewChange 1"]);
  assertEquals(heard("r0", "r2"), ["r1 startViewChange 2", "r2 startViewChange 2"]);
  assertEquals([heard("r0", "d"), heard("r1", "r2")], [[], []]);
  const busy = replica("r1", patient);
  const told = [1, 2].map(() => {
    busy.deliver("d", { type: "lead" });
    return said(busy).length;
  });
  assertEquals(told, [2, 0], "it votes already");
  const behind = replica("r1");
  behind.deliver("r0", says.commit(3));
  behind.take();
  behind.deliver("d", { type: "lead" });
  assertEquals(said(behind), []);
});

Deno.test("onLead() leaves a primary alone that still executes the log of its view", () => {
  const entered = () => {
    const agent = replica("r2");
    agent.deliver("r1", startView(1, { op: 4, entries: openings(4), commit: 1 }));
    return agent;
  };
  const stands = (agent: Replica) => {
    agent.take();
    agent.deliver("d", { type: "lead" });
    return said(agent).some((text) => text.includes("startViewChange"));
  };
  const agent = entered();
  assertEquals(stands(agent), false);
  agent.deliver("r1", says.commit(4, { view: 1, commit: 4 }));
  assertEquals(stands(agent), true);
  const cutOff = entered();
  cutOff.advance(5000);
  assertEquals(stands(cutOff), true, "a primary that has fallen silent gets no more time");
});

Deno.test("a replica that may not vote yet stops renewing its promise for a while", () => {
  const agent = replica("r1", { ...patient, leaseMs: 200 });
  const lease = { start: 1, sentAt: 0 };
  const promises = () => {
    agent.take();
    agent.deliver("r0", says.commit(0, { lease }));
    return agent.sent.some(({ message }) => message.lease !== undefined);
  };
  assert(promises());
  agent.deliver("r2", startViewChange(2));
  assertEquals(promises(), false);
  agent.advance(279);
  assertEquals(promises(), false);
  agent.advance(1);
  assert(promises());
});

Deno.test("a new primary prepares what it was asked for meanwhile, once its log is committed", () => {
  const agent = replica("r1");
  agent.deliver("r0", says.prepare(openings(1)));
  agent.deliver("r2", startViewChange(1));
  agent.deliver("c", request("c"));
  agent.deliver("r2", doViewChange(1, { op: 1, entries: openings(1) }));
  const prepared = () => said(agent).filter((text) => text.endsWith(" prepare"));
  assertEquals(prepared(), []);
  agent.deliver("r2", says.prepareOk(1, { view: 1 }));
  agent.advance(0);
  assertEquals([prepared(), opOf(agent)], [["r0 prepare", "r2 prepare"], 2]);
});

Deno.test("a request that a view change has dropped is prepared when its client sends it again", () => {
  const agent = replica("r0");
  agent.deliver("c", request("c"));
  agent.deliver("r1", startView(1));
  agent.deliver("r1", doViewChange(3));
  agent.take();
  agent.deliver("c", request("c"));
  assertEquals(said(agent), ["r1 prepare", "r2 prepare"]);
});

Deno.test("a primary that hears no quorum votes for the next view", () => {
  const agent = replica("r0");
  agent.advance(719);
  assertEquals(stateOf(agent).view, 0);
  agent.advance(361);
  assertEquals(said(agent, "view").slice(-2), ["r1 startViewChange 1", "r2 startViewChange 1"]);
});

Deno.test("a new primary says that it leads once its log is committed", () => {
  const agent = replica("r1");
  agent.deliver("r0", says.prepare(openings(1)));
  agent.deliver("d", { type: "follow" });
  agent.deliver("r2", doViewChange(1));
  const told = () => said(agent, "leads").filter((text) => text.startsWith("d"));
  assertEquals(told(), ["d leading false"]);
  agent.deliver("r2", says.prepareOk(1, { view: 1 }));
  assertEquals(told(), ["d leading true"]);
});

Deno.test("a primary whose box stops ends when another one leads", () => {
  const agent = replica("r0");
  agent.stop();
  assertEquals(said(agent, "view"), ["r1 startViewChange 1", "r2 startViewChange 1"]);
  assertEquals(agent.stopped, false);
  agent.deliver("r1", startView(1));
  assertEquals(agent.stopped, true);
});
