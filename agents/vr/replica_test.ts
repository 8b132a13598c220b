import { assert, assertEquals, assertThrows } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";
import { defineMachine } from "../machine/machine.ts";
import { makeVrClient, vrClientRules } from "../group/client/client.ts";
import { lengths } from "../../core/data/lengths.ts";
import { replicasMax, waitingMax } from "../group/protocol.ts";
import { makeVrReplica, vrReplica } from "../built_in_replicas.ts";
import { groupOf, SimulatedGroup } from "../../tests/rigs/vr_group.ts";
import { z } from "zod";

const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true, leaseMs: 0 };

/** One replica of three; the test plays the others. */
function replica(id = "r0", more: { readonly [name: string]: Json } = {}) {
  const peers = ["r0", "r1", "r2", "r3", "c", "d"];
  const agent = rig(makeVrReplica(), { id, attrs: { ...attrs, ...more }, peers });
  agent.take();
  return agent;
}

const stamp = { epoch: 0, view: 0 };
const put = (value: string) => ({ kind: "apply", operation: { kind: "put", key: "a", value } });
const request = (number: number, command: Json = put(`${number}`)) => ({
  type: "request",
  client: "c",
  session: 1,
  request: number,
  command,
});
const opening = { type: "request", client: "c", session: 0, request: 1, command: { kind: "open" } };
const entry = (view: number, number: number) => {
  const { type: _, ...rest } = request(number);
  return { ...rest, view };
};

type Replica = ReturnType<typeof replica>;

function sentTo(agent: Replica, to: string, type: string): AnyMessage[] {
  return agent.sent.filter((sent) => sent.to === to && sent.message.type === type)
    .map(({ message }) => message);
}

function acknowledge(agent: Replica, op: number): void {
  agent.deliver("r1", { type: "prepareOk", ...stamp, op });
}

/** Opens a session for `c`. */
function open(agent: Replica): void {
  agent.deliver("c", opening);
  acknowledge(agent, 1);
  agent.take();
}

Deno.test("vr_replica: three replicas execute what two clients ask", () => {
  const group = new SimulatedGroup({ replicas: 3, clients: 2, operations: 20, seed: 3n });
  group.world.start();
  group.runUntil(() => group.done === 2, 20_000, "all operations");
  group.runUntil(() => group.converged(), 5_000, "convergence");
  group.checkCounter();
  group.checkAgreement();
  assertEquals(group.calls.filter(({ outcome }) => outcome?.kind === "applied").length, 40);
});

Deno.test("vr_replica: the primary answers when a quorum holds the operation, and not before", () => {
  const agent = replica();
  open(agent);
  agent.deliver("c", request(1));
  assertEquals(sentTo(agent, "r2", "prepare"), [
    { type: "prepare", ...stamp, after: 1, entries: [entry(0, 1)], commit: 1 },
  ]);
  // An old acknowledgement does not count, and neither does one from outside the group.
  acknowledge(agent, 1);
  agent.deliver("r3", { type: "prepareOk", ...stamp, op: 2 });
  assertEquals(sentTo(agent, "c", "reply"), []);
  acknowledge(agent, 2);
  const outcome = { kind: "applied", result: { kind: "stored" } };
  const reply = { type: "reply", client: "c", session: 1, request: 1, ...stamp, outcome };
  assertEquals(sentTo(agent, "c", "reply"), [reply]);
  // The second acknowledgement changes nothing; the request, sent again, is answered from the table.
  agent.deliver("r2", { type: "prepareOk", ...stamp, op: 2 });
  agent.deliver("c", request(1));
  assertEquals(sentTo(agent, "c", "reply"), [reply, reply]);
  assertEquals(sentTo(agent, "r2", "prepare").length, 1);
});

Deno.test("vr_replica: a request that is under way is prepared once, and answered without a detour", () => {
  const agent = replica();
  open(agent);
  agent.deliver("c", request(1));
  // The backup r2 forwards the client's request.
  agent.deliver("r2", request(1));
  assertEquals(sentTo(agent, "r1", "prepare").length, 1);
  acknowledge(agent, 2);
  assertEquals(sentTo(agent, "c", "reply").length, 1);
  assertEquals(sentTo(agent, "r2", "reply").length, 0);
});

Deno.test("vr_replica: a backup sends clients to the primary, and says who belongs to the group", () => {
  const agent = replica("r1");
  const group = {
    type: "group",
    ...stamp,
    primary: "r0",
    replicas: attrs.replicas.map((id) => ({ agent: id, incarnation: 0 })),
    incarnation: 0,
  };
  agent.deliver("c", request(1));
  agent.deliver("d", { type: "locate" });
  assertEquals(agent.sent, [{ to: "c", message: group }, { to: "d", message: group }]);
});

Deno.test("vr_replica: a backup acknowledges what it holds, and only what follows without a gap", () => {
  const agent = replica("r1");
  const prepare = { type: "prepare", ...stamp, after: 0, entries: [entry(0, 1)], commit: 0 };
  agent.deliver("r0", prepare);
  agent.deliver("r0", prepare);
  agent.deliver("r2", { ...prepare, after: 1 });
  const ok = { type: "prepareOk", ...stamp, op: 1 };
  assertEquals(agent.sent, [{ to: "r0", message: ok }, { to: "r0", message: ok }]);
  assertEquals(agent.take().appended, [{ kind: "log", entries: [entry(0, 1)] }]);
  agent.deliver("r0", { ...prepare, after: 2, entries: [entry(0, 3)] });
  assertEquals(sentTo(agent, "r0", "getState"), [
    { type: "getState", ...stamp, want: "view", lastNormal: 0, after: 1 },
  ]);
  assertEquals(sentTo(agent, "r0", "prepareOk"), [ok]);
  agent.deliver("r0", {
    type: "newState",
    ...stamp,
    want: "view",
    lastNormal: 0,
    after: 1,
    entries: [entry(0, 2), entry(0, 3)],
    op: 3,
    commit: 2,
  });
  assertEquals(sentTo(agent, "r0", "prepareOk").at(-1), { ...ok, op: 3 });
});

Deno.test("vr_replica: state that comes late, or for another place, does no harm", () => {
  const agent = replica("r1");
  const state = { type: "newState", ...stamp, want: "view", lastNormal: 0, op: 2, commit: 0 };
  agent.deliver("r0", { ...state, after: 0, entries: [entry(0, 1), entry(0, 2)] });
  assertEquals(agent.appended, []);
  agent.deliver("r0", { type: "commit", ...stamp, op: 2, commit: 0 });
  agent.deliver("r0", { ...state, after: 1, entries: [entry(0, 2)] });
  const all = { after: 0, entries: [entry(0, 1), entry(0, 2)] };
  agent.deliver("r0", { ...state, ...all, view: 3 });
  agent.deliver("r0", { ...state, ...all, lastNormal: 3 });
  assertEquals(agent.appended, []);
  agent.deliver("r0", { ...state, after: 0, entries: [entry(0, 1), entry(0, 2)] });
  agent.deliver("r0", { ...state, after: 0, entries: [entry(0, 1), entry(0, 2)] });
  assertEquals(agent.appended, [{ kind: "log", entries: [entry(0, 1), entry(0, 2)] }]);
});

Deno.test("vr_replica: a checkpoint that one has begun to send is forgotten when another sends the log", () => {
  const agent = replica("r1");
  agent.deliver("r0", { type: "commit", ...stamp, op: 2, commit: 2 });
  const state = { type: "newState", ...stamp, want: "view", lastNormal: 0, op: 2, commit: 2 };
  const part = { op: 2, offset: 0, length: 900, text: "{" };
  agent.deliver("r0", { ...state, after: 2, entries: [], part });
  const offsets = () => sentTo(agent, "r0", "getState").map(({ part }) => part);
  assertEquals(offsets().slice(1), [1, 2, 3, 4].map((offset) => ({ op: 2, offset })));
  // A part with another length belongs to another text, and a repeated part is of no use.
  const other = { ...part, offset: 1, length: 800 };
  agent.deliver("r0", { ...state, after: 2, entries: [], part: other });
  agent.deliver("r0", { ...state, after: 2, entries: [], part });
  assertEquals(offsets().length, 5);
  agent.deliver("r2", { ...state, after: 0, entries: [entry(0, 1), entry(0, 2)] });
  assertEquals(agent.appended.at(-1), { kind: "log", entries: [entry(0, 1), entry(0, 2)] });
  assertEquals(agent.state.commit, 2);
});

Deno.test("vr_replica: a vote for the view that it is catching up with is no surprise", () => {
  const agent = replica("r2");
  agent.deliver("r1", { type: "commit", epoch: 0, view: 1, op: 4, commit: 4 });
  assertEquals(sentTo(agent, "r1", "getState").length, 1);
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 1 });
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 1 });
  assertEquals(agent.state.status, "viewChange");
  assert(agent.state.transfer !== undefined);
});

Deno.test("vr_replica: nothing of an earlier view is taken", () => {
  const agent = replica("r2");
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 1 });
  agent.take();
  agent.deliver("r0", { type: "prepare", ...stamp, after: 0, entries: [entry(0, 1)], commit: 0 });
  agent.deliver("r0", { type: "commit", ...stamp, op: 1, commit: 1 });
  assertEquals([agent.sent, agent.appended], [[], []]);
});

Deno.test("vr_replica: a vote for an earlier view does not count for this one", () => {
  const agent = replica();
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 3 });
  const vote = { type: "doViewChange", lastNormal: 0, op: 0, commit: 0, after: 0, entries: [] };
  agent.deliver("r2", { ...vote, epoch: 0, view: 0 });
  assertEquals(sentTo(agent, "r1", "startView"), []);
  agent.deliver("r2", { ...vote, epoch: 0, view: 3 });
  assertEquals(sentTo(agent, "r1", "startView").length, 1);
});

Deno.test("vr_replica: a late STARTVIEW does not take back what was acknowledged since", () => {
  const agent = replica("r2");
  const view = { epoch: 0, view: 1 };
  const begin = { type: "startView", ...view, op: 1, commit: 0, after: 0, entries: [entry(0, 1)] };
  agent.deliver("r1", begin);
  agent.deliver("r1", { type: "prepare", ...view, after: 1, entries: [entry(1, 2)], commit: 0 });
  assertEquals(sentTo(agent, "r1", "prepareOk").at(-1)?.["op"], 2);
  agent.take();
  agent.deliver("r1", begin);
  assertEquals(agent.appended, []);
  // After a restart it does not know whether the view goes on, but its log is still that of the view.
  agent.restart();
  agent.take();
  agent.deliver("r1", begin);
  assertEquals([agent.state.status, agent.appended], ["recovering", []]);
});

const read = { kind: "apply", operation: { kind: "get", key: "a" } };

/** The primary of view 0, with a session open for `c`, once it has no promise to keep: at 200 ms. */
function primaryWithLeases(): Replica {
  const agent = replica("r0", { leaseMs: 200 });
  open(agent);
  // After a start it helps no other primary for as long as a lease.
  for (let ms = 0; ms < 200; ms += 20) {
    agent.advance(20);
    acknowledge(agent, 1);
  }
  agent.take();
  return agent;
}

/** Makes a replica the primary of view 3, with the log of r1's vote. */
function leadAgain(agent: Replica, log: { readonly op: number; readonly entries: Json }): void {
  const view = { epoch: 0, view: 3 };
  agent.deliver("r1", { type: "startViewChange", ...view });
  agent.deliver("r1", {
    type: "doViewChange",
    ...view,
    lastNormal: 0,
    commit: 1,
    after: 1,
    ...log,
  });
  agent.take();
}

Deno.test("vr_replica: a primary counts on no lease of an earlier view", () => {
  const agent = primaryWithLeases();
  const lease = { start: 1, sentAt: 200 };
  agent.deliver("r1", { type: "prepareOk", ...stamp, op: 1, lease });
  agent.deliver("c", request(1, read));
  assertEquals([sentTo(agent, "c", "reply").length, sentTo(agent, "r1", "prepare")], [1, []]);
  leadAgain(agent, { op: 1, entries: [] });
  agent.deliver("c", request(2, read));
  assertEquals([sentTo(agent, "c", "reply"), sentTo(agent, "r1", "prepare").length], [[], 1]);
});

Deno.test("vr_replica: a new primary answers reads only when the log that it began with is committed", () => {
  const agent = primaryWithLeases();
  const { type: _, ...begin } = opening;
  leadAgain(agent, { op: 2, entries: [{ ...begin, client: "d", view: 0 }] });
  const lease = { start: 1, sentAt: 200 };
  agent.deliver("r1", { type: "prepareOk", epoch: 0, view: 3, op: 1, lease });
  agent.deliver("c", request(2, read));
  assertEquals(sentTo(agent, "c", "reply"), []);
});

Deno.test("vr_replica: a backup with a promise to the primary votes only if the primary does", () => {
  const agent = replica("r1", { leaseMs: 200 });
  agent.advance(200);
  const lease = { start: 1, sentAt: 0 };
  agent.deliver("r0", { type: "commit", ...stamp, op: 0, commit: 0, lease });
  agent.deliver("r2", { type: "startViewChange", epoch: 0, view: 2 });
  assertEquals([agent.state.view, sentTo(agent, "r2", "doViewChange")], [0, []]);
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 2 });
  assertEquals([agent.state.view, sentTo(agent, "r2", "doViewChange").length], [2, 1]);
});

Deno.test("vr_replica: a backup votes for another primary when its promise is over, and not before", () => {
  const agent = replica("r1", { leaseMs: 200, viewChangeMs: 10_000 });
  agent.advance(200);
  const lease = { start: 1, sentAt: 0 };
  agent.deliver("r0", { type: "commit", ...stamp, op: 0, commit: 0, lease });
  agent.advance(199);
  agent.deliver("r2", { type: "startViewChange", epoch: 0, view: 2 });
  assertEquals(agent.state.view, 0);
  agent.advance(1);
  agent.deliver("r2", { type: "startViewChange", epoch: 0, view: 2 });
  assertEquals(agent.state.view, 2);
});

Deno.test("vr_replica: votes again after a restart, if the view has not begun", () => {
  const agent = replica("r2");
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 1 });
  agent.restart();
  agent.take();
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 1 });
  assertEquals([agent.state.status, sentTo(agent, "r1", "doViewChange").length], ["viewChange", 1]);
});

Deno.test("vr_replica: a vote is on disk before anybody hears of it, and survives", () => {
  const agent = replica("r2");
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 4 });
  assertEquals(agent.take().appended, [{ kind: "view", view: 4 }]);
  agent.restart();
  assertEquals(sentTo(agent, "r0", "recovery"), [
    { type: "recovery", epoch: 0, view: 4, nonce: 2 },
  ]);
  // The others have not heard of view 4 yet. The replica does not go back to their view.
  agent.deliver("r0", { type: "recoveryResponse", epoch: 0, view: 3, nonce: 1 });
  assertEquals(agent.state.status, "recovering");
  agent.deliver("r0", { type: "recoveryResponse", epoch: 0, view: 3, nonce: 2 });
  assertEquals([agent.state.status, agent.state.view], ["viewChange", 4]);
});

Deno.test("vr_replica: a vote carries the log, the commit-number, and the latest view that was normal", () => {
  const agent = replica("r2");
  agent.deliver("r0", {
    type: "prepare",
    ...stamp,
    after: 0,
    entries: [entry(0, 1), entry(0, 2)],
    commit: 1,
  });
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 1 });
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 2 });
  agent.deliver("r1", { type: "startViewChange", epoch: 0, view: 4 });
  assertEquals(
    sentTo(agent, "r1", "doViewChange"),
    [1, 4].map((view) => ({
      type: "doViewChange",
      epoch: 0,
      view,
      lastNormal: 0,
      op: 2,
      commit: 1,
      after: 0,
      entries: [entry(0, 1), entry(0, 2)],
      viewstamps: [{ view: 0, op: 2 }],
    })),
  );
});

Deno.test("vr_replica: an acknowledgement of what the primary does not have ends it", () => {
  const agent = replica();
  assertThrows(
    () => acknowledge(agent, 1),
    Error,
    "r1 holds operation 1 of view 0, and its primary only 0",
  );
  assert(agent.stopped);
});

Deno.test("vr_replica: what no replica would carry out is refused at once, and certainly not done", () => {
  const agent = replica();
  open(agent);
  const outcomeOf = (command: Json) => {
    agent.take();
    agent.deliver("c", request(1, command));
    return sentTo(agent, "c", "reply")[0]?.outcome;
  };
  assertEquals(outcomeOf({ kind: "apply", operation: { kind: "add", amount: 1 } }), {
    kind: "refused",
    why: "the operation is not one of the machine kv",
  });
  const member = { agent: "r1", incarnation: 0 };
  assertEquals(outcomeOf({ kind: "reconfigure", epoch: 0, replicas: [member, member] }), {
    kind: "refused",
    why: "a replica is named twice",
  });
  assertEquals(sentTo(agent, "r1", "prepare"), []);
});

Deno.test("vr_replica: limits the length of an operation", () => {
  const machine = defineMachine({
    name: "sink",
    doc: "Takes any text.",
    operation: z.string(),
    result: z.null(),
    initial: () => ({}),
    apply: () => null,
    isRead: () => false,
  });
  const definition = makeVrReplica({ machines: new Map([[machine.name, machine]]) });
  const options = { replicas: ["r0"], machine: "sink", bootstrap: true };
  const agent = rig(definition, { id: "r0", attrs: options, peers: ["c"] });
  agent.deliver("c", opening);
  agent.take();
  const frame = JSON.stringify({ kind: "apply", operation: "" }).length;
  const outcomes = [0, 1].map((more) => {
    const operation = "x".repeat(lengths.operation - frame + more);
    agent.deliver("c", request(1 + more, { kind: "apply", operation }));
    return agent.take().sent.at(-1)?.message.outcome;
  });
  assertEquals(outcomes, [{ kind: "applied", result: null }, {
    kind: "refused",
    why: `the operation has ${
      lengths.operation + 1
    } characters, expected at most ${lengths.operation}`,
  }]);
});

Deno.test("vr_replica: an answer does not wait for the log of the next PREPARE", () => {
  const agent = replica();
  for (const client of ["c", "d", "e"]) agent.deliver("c", { ...opening, client });
  assertEquals(sentTo(agent, "r1", "prepare").map(({ after }) => after), [0]);
  agent.take();
  acknowledge(agent, 1);
  assertEquals(sentTo(agent, "c", "reply").length, 1);
  assertEquals(agent.appended, []);
  agent.advance(0);
  assertEquals(agent.appended.length, 1);
  const [prepare] = sentTo(agent, "r1", "prepare");
  assertEquals([prepare?.after, prepare?.commit], [1, 1]);
  acknowledge(agent, 3);
  assertEquals(sentTo(agent, "c", "reply").length, 3);
});

Deno.test("vr_replica: limits how many clients have requests under way", () => {
  const agent = replica("r0", { batch: { operations: 1, prepares: 1 } });
  const count = () => (agent.state.pending as ReadonlyMap<string, unknown>).size;
  for (let number = 0; number < waitingMax; number++) {
    agent.deliver("c", { ...opening, client: `c${number}` });
  }
  assertEquals(count(), waitingMax);
  agent.take();
  agent.deliver("c", { ...opening, client: "late" });
  assertEquals(count(), waitingMax);
  assertEquals(agent.notes.map(({ event }) => event), ["vr.overloaded"]);
  acknowledge(agent, 1);
  agent.deliver("c", { ...opening, client: "late" });
  assertEquals(count(), waitingMax);
});

Deno.test("vr_replica: does not execute a request of an unknown session", () => {
  const agent = replica();
  agent.deliver("c", request(1));
  acknowledge(agent, 1);
  assertEquals(sentTo(agent, "c", "reply")[0]?.outcome, { kind: "expired" });
});

Deno.test("vr_replica: refuses invalid attrs, and says why", () => {
  assertThrows(
    () => rig(vrReplica, { attrs: { ...attrs, machine: "kw" } }),
    TypeError,
    "expected one of counter, gobby_service, kv",
  );
  assertThrows(
    () => rig(vrReplica, { attrs: { ...attrs, replicas: ["a", "a"] } }),
    TypeError,
    "expected each replica once",
  );
  assertThrows(
    () => rig(vrReplica, { attrs: { ...attrs, replicas: [] } }),
    TypeError,
    "attrs.replicas",
  );
});

Deno.test("vr_replica: limits the size of a group", () => {
  const make = (size: number) => {
    const replicas = Array.from({ length: size }, (_, index) => `r${index}`);
    return rig(vrReplica, { id: "r0", attrs: { ...attrs, replicas }, peers: replicas });
  };
  assertEquals(make(replicasMax).state.status, "normal");
  assertThrows(() => make(replicasMax + 1), TypeError, "attrs.replicas");
});

Deno.test("vr_replica: replies that are mixed up mislead a client that looks at their number alone", () => {
  const tell = (options: Parameters<typeof groupOf>[0]) => {
    const group = groupOf({
      machine: "counter",
      clients: 4,
      operations: 20,
      thinkMs: 0,
      reads: [0],
      ...options,
    });
    group.runFor(2000);
    group.checkCounter();
    assertEquals(group.done, 4);
  };
  const byNumber = makeVrClient({
    ...vrClientRules,
    isAnswer: (reply, { request }) => reply.request === request,
  });
  const rules = { replyKey: ({ request }: { readonly request: number }) => String(request) };
  tell({});
  assertThrows(() => tell({ rules, client: byNumber }), Error);
});

Deno.test("SimulatedGroup: a replica that commits something else is found out", () => {
  const group = new SimulatedGroup({ replicas: 1, clients: 1, operations: 3, seed: 1n });
  group.world.start();
  group.runUntil(() => group.done === 1, 10_000, "the operations");
  assertThrows(
    () => {
      group.committed[2] = "{}";
      group.world.restart("br0");
      group.runFor(100);
    },
    Error,
    "as operation 2, another had {}",
  );
});
