import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";
import { lengths } from "../../core/data/lengths.ts";
import { keptLengthMax } from "../group/protocol.ts";
import {
  countMail,
  found,
  get,
  groupOf,
  type GroupOptions,
  put,
  type SimulatedGroup,
} from "../../tests/rigs/vr_group.ts";
import { vrReplica } from "../built_in_replicas.ts";
import { slow } from "../../tests/rigs/slow.ts";

const large = "v".repeat(60_000);

function putLarge(group: SimulatedGroup, count: number): void {
  for (let number = 0; number < count; number++) group.ask(put(`k${number}`, large + number));
}

Deno.test("onNewState() puts a long log together from parts that fit into a message", () => {
  const group = groupOf();
  group.world.crash("br2");
  putLarge(group, 10);
  const mail = countMail(group);
  group.world.start("br2");
  group.runUntil(() => group.converged(), 5000, "r2 to catch up");
  const parts = mail.get("newState") ?? 0;
  assert(parts >= 10 * large.length / lengths.part, `${parts} parts`);
  assertEquals(group.notes.get("vr.checkpoint_installed"), undefined);
  group.checkAgreement();
});

Deno.test("onNewState() puts a checkpoint together from parts, where the log does not reach back", () => {
  const group = groupOf({ attrs: { checkpointOperations: 2, keepOperations: 0 } });
  group.world.crash("br2");
  putLarge(group, 10);
  const mail = countMail(group);
  group.world.start("br2");
  group.runUntil(() => group.converged(), 5000, "r2 to catch up");
  const parts = mail.get("newState") ?? 0;
  assert(parts >= 10 * large.length / lengths.part, `${parts} parts`);
  assertEquals(group.notes.get("vr.checkpoint_installed"), 1);
  group.checkAgreement();
  // r2 takes part fully now: the group answers with r2 restarted and r0 down.
  group.world.restart("br2");
  group.world.crash("br0");
  assertEquals(group.ask(get("k7")), found(`${large}7`));
});

Deno.test("onNewState() goes on with the checkpoint it has begun, though newer ones are made meanwhile", () => {
  const attrs = { checkpointOperations: 2, keepOperations: 20 };
  const group = groupOf({ attrs, clients: 2, operations: 100, thinkMs: 0, machine: "kv" });
  group.world.crash("br2");
  putLarge(group, 10);
  group.runUntil(() => (group.replica("r0")?.durable.base ?? 0) > 0, 5000, "a cut log");
  group.world.start("br2");
  group.runUntil(() => group.notes.get("vr.checkpoint_installed") === 1, 5000, "the checkpoint");
  group.runUntil(() => group.done === 2 && group.converged(), 5000, "all operations");
  group.checkAgreement();
});

/** Records the parts of checkpoints that reach `agent`. */
function partsTo(group: SimulatedGroup, agent: string): { op: number; from: string }[] {
  const parts: { op: number; from: string }[] = [];
  group.world.observe((event) => {
    if (event.kind !== "mail" || event.fate !== "delivered" || event.envelope.to !== agent) return;
    const { from, message } = event.envelope;
    if (message.type === "newState" && "part" in message) {
      parts.push({ op: (message.part as { op: number }).op, from });
    }
  });
  return parts;
}

/** A group whose r0 is behind by a checkpoint of many parts, while clients write without a pause. */
function groupUnderLoad(options: Partial<GroupOptions> = {}): SimulatedGroup {
  const group = groupOf({
    network: { latency: { minUs: 5000, maxUs: 5000 } },
    attrs: { checkpointOperations: 5, keepOperations: 5 },
    clients: 16,
    operations: 100_000,
    thinkMs: 0,
    reads: [0],
    checks: false,
    ...options,
  });
  group.ask(put("a", "1"));
  group.world.crash("br0");
  putLarge(group, 100);
  return group;
}

slow.test("state transfer ends under load, with one checkpoint and the primary that there was", () => {
  const group = groupUnderLoad();
  const view = group.replica("r1")?.view;
  const parts = partsTo(group, "r0");
  group.world.start("br0");
  const op = group.opNumber("r1");
  group.runUntil(() => group.replica("r0")?.status === "normal", 5000, "r0 to take part");
  const isClose = () => group.opNumber("r1") - group.opNumber("r0") < 5;
  group.runUntil(isClose, 1000, "r0 to catch up");
  assertEquals(new Set(parts.map(({ op }) => op)).size, 1);
  assertEquals(group.replica("r1")?.view, view);
  // Without the transfer, r1 would have truncated its log several times meanwhile.
  assert(group.opNumber("r1") - op > 20, `${group.opNumber("r1") - op} operations`);
  group.runFor(500);
  assertEquals(group.replica("r1")?.view, view);
});

slow.test("state transfer goes on after a crash of the replica that fetches, and of the one that sends", () => {
  const group = groupUnderLoad({ clients: 0 });
  const parts = partsTo(group, "r0");
  group.world.start("br0");
  group.runUntil(() => parts.length >= 5, 1000, "some parts");
  group.world.restart("br0");
  group.runUntil(() => parts.length >= 8, 1000, "more parts");
  // The primary crashes. The other replica has the same checkpoint, since there were no operations since.
  group.world.crash("br1");
  group.runUntil(() => group.replica("r0")?.status === "normal", 5000, "r0 to take part");
  assertEquals(new Set(parts.map(({ from }) => from)).size, 2);
  assertEquals(new Set(parts.map(({ op }) => op)).size, 1);
  const needed = Math.ceil(100 * large.length / lengths.part);
  // Parts that were under way at a crash arrived twice or never.
  assert(parts.length >= needed && parts.length <= needed + 8, `${parts.length} of ${needed}`);
  assertEquals(group.ask(get("k99")), found(`${large}99`));
});

slow.test("checkpoint() keeps no more characters than it should, however few operations they are", () => {
  const group = groupOf();
  putLarge(group, 200);
  const { log, checkpoint } = group.replica("r0")?.durable ?? { log: [] };
  assert((checkpoint?.op ?? 0) > 100);
  const length = JSON.stringify(log).length;
  assert(length < 2.1 * keptLengthMax, `${length} characters`);
  assert(length > 0.9 * keptLengthMax, `${length} characters`);
});

Deno.test("tryStart() fetches the log of the view where the votes carried too little of it", () => {
  const group = groupOf();
  group.ask(put("a", "1"));
  // r1 will be the next primary, and lacks more than a vote can carry.
  group.world.cut("br0", "br1");
  group.world.cut("br2", "br1");
  putLarge(group, 10);
  group.runFor(60);
  group.world.crash("br0");
  group.world.heal();
  const mail = countMail(group);
  assertEquals(group.ask(get("k9")), found(`${large}9`));
  assert((mail.get("newState") ?? 0) >= 3);
  group.runUntil(() => group.notes.get("vr.view_change.completed") !== undefined, 1000, "a view");
});

Deno.test("checkpoint() keeps the log within its limits", () => {
  const attrs = { checkpointOperations: 5, keepOperations: 3 };
  const group = groupOf({ attrs, clients: 3, operations: 40 });
  group.runUntil(() => group.done === 3, 20_000, "all operations");
  group.runUntil(() => group.converged(), 1000, "convergence");
  for (const id of group.replicas) {
    const { log, checkpoint, base } = group.replica(id)?.durable ?? { log: [] };
    // Before each checkpoint, the log has up to 5 more entries than the 3 that are kept.
    assert(log.length <= 5 + 3, `${log.length} entries`);
    assertEquals(base, (checkpoint?.op ?? 0) - 3);
  }
  group.checkAgreement();
});

// The next view may need the vote of a replica that has just joined the group, and lacks this log.
Deno.test("onGetState() sends the log of the last view, also after a vote for a later one", () => {
  const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true, leaseMs: 0 };
  const agent = rig(vrReplica, { id: "r1", attrs, peers: ["r0", "r2"] });
  agent.deliver("r0", { type: "startViewChange", epoch: 0, view: 1 });
  agent.take();
  const asked = { type: "getState", epoch: 0, want: "view", after: 0 } as const;
  agent.deliver("r2", { ...asked, view: 0, lastNormal: 0 });
  const [answer] = agent.take().sent;
  assertEquals([answer?.message.type, answer?.message["view"]], ["newState", 0]);
  // No view 2 has begun here, so there is no log of it.
  agent.deliver("r2", { ...asked, view: 2, lastNormal: 2 });
  assertEquals(agent.take().sent, []);
});

const founders = ["r0", "r1", "r2"];
const membersOf = (agents: readonly string[]) => agents.map((agent) => ({ agent, incarnation: 0 }));

/** What a replica of three asks for, once it has learned of an epoch in which it is the last one. */
function learner() {
  const attrs = { replicas: founders, machine: "kv", bootstrap: true, leaseMs: 0, resendMs: 40 };
  const agent = rig(vrReplica, { id: "r3", attrs, peers: founders });
  const [replicas, old] = [["r0", "r1", "r3"], founders].map(membersOf);
  agent.deliver("r0", { type: "startEpoch", epoch: 1, op: 5, view: 0, replicas, old });
  const asked = () =>
    agent.take().sent.filter(({ message }) => message.type === "getState")
      .map(({ message }) => `${message.want} ${message.view}`);
  const log = { lastNormal: 1, after: 0, entries: [], op: 9, commit: 9 };
  const laterLog = { type: "newState", epoch: 1, view: 1, want: "view", ...log };
  return { agent, asked, laterLog };
}

Deno.test("a replica that is new in an epoch takes the log of a later view, as long as that view lasts", () => {
  const { agent, asked, laterLog } = learner();
  assertEquals(asked(), ["epoch 0"]);
  agent.deliver("r1", laterLog);
  assertEquals(asked(), ["view 1"]);
  agent.deliver("r1", { type: "commit", epoch: 1, view: 1, op: 9, commit: 9 });
  assertEquals(asked(), []);
  agent.deliver("r0", { type: "commit", epoch: 1, view: 3, op: 9, commit: 9 });
  assertEquals(asked(), ["epoch 0"]);
});

Deno.test("a replica that is new in an epoch does not wait for ever for the log of a view that is over", () => {
  const { agent, asked, laterLog } = learner();
  agent.deliver("r1", laterLog);
  asked();
  const wants: string[] = [];
  for (let ms = 0; ms < 400; ms += 40) {
    agent.advance(40);
    wants.push(...asked());
  }
  assertEquals(wants.indexOf("epoch 0"), 8);
});

Deno.test("onGetState() sends the log of its view to a replica that is new in the epoch, if no other is left", () => {
  const attrs = { replicas: founders, machine: "kv", bootstrap: true, leaseMs: 0 };
  const agent = rig(vrReplica, {
    id: "r1",
    attrs: { ...attrs, checkpointOperations: 1, keepOperations: 0 },
    peers: ["r0", "r2", "r3"],
  });
  const entry = (request: number, command: Json, session = 1) => (
    { client: "c", session, request, view: 0, command }
  );
  const replicas = membersOf(["r0", "r1", "r3"]);
  const reconfigure = entry(1, { kind: "reconfigure", epoch: 0, replicas });
  const first = [entry(1, { kind: "open" }, 0), reconfigure];
  const prepare = { type: "prepare", view: 0 };
  agent.deliver("r0", { ...prepare, epoch: 0, after: 0, entries: first, commit: 2 });
  const later = [entry(2, { kind: "checkEpoch" })];
  agent.deliver("r0", { ...prepare, epoch: 1, after: 2, entries: later, commit: 3 });
  const answer = () => {
    agent.take();
    const wanted = { want: "epoch", lastNormal: 0, after: 0 };
    agent.deliver("r3", { type: "getState", epoch: 1, view: 0, ...wanted });
    return agent.take().sent.map(({ message }) => [message.want, message.view, message.op]);
  };
  assertEquals(answer(), [["view", 0, 3]]);
  agent.deliver("r3", { type: "startViewChange", epoch: 1, view: 2 });
  assertEquals(answer(), [["view", 0, 3]]);
  // A replica that has restarted does not know whether this log is still that of a view.
  agent.restart();
  assertEquals(answer(), []);
});

/** r1, which lacks the log; the test plays the others. */
function latecomer() {
  const attrs = { replicas: founders, machine: "kv", bootstrap: true, leaseMs: 0 };
  const agent = rig(vrReplica, { id: "r1", attrs, peers: ["r0", "r2"] });
  agent.take();
  return agent;
}

Deno.test("tryStart() asks the replica with the latest log for what its vote did not carry", () => {
  const agent = latecomer();
  const view = { epoch: 0, view: 1 };
  agent.deliver("r2", { type: "startViewChange", ...view });
  agent.take();
  const log = { lastNormal: 0, op: 3, commit: 0, after: 0, entries: [] };
  agent.deliver("r2", { type: "doViewChange", ...view, ...log });
  const question = { type: "getState", ...view, want: "view", lastNormal: 0, after: 0 };
  assertEquals(agent.take().sent, [{ to: "r2", message: question }]);
});

Deno.test("tryStart() continues its own log only by a vote from the same view", () => {
  const entry = (client: string, view: number) => (
    { client, session: 0, request: 1, view, command: { kind: "open" } }
  );
  for (const lastNormal of [0, 2]) {
    const agent = latecomer();
    const own = { after: 0, entries: [entry("c", 0)], commit: 0 };
    agent.deliver("r0", { type: "prepare", epoch: 0, view: 0, ...own });
    agent.deliver("r2", { type: "startViewChange", epoch: 0, view: 4 });
    agent.take();
    const log = { lastNormal, op: 2, commit: 0, after: 1, entries: [entry("d", lastNormal)] };
    agent.deliver("r2", { type: "doViewChange", epoch: 0, view: 4, ...log });
    assertEquals(agent.state.status, lastNormal === 0 ? "normal" : "viewChange");
  }
});

Deno.test("a log after an older checkpoint is of no use once parts of a newer one arrive", () => {
  const agent = latecomer();
  const stamp = { epoch: 0, view: 0 };
  agent.deliver("r0", { type: "commit", ...stamp, op: 9, commit: 9 });
  const state = { type: "newState", ...stamp, want: "view", lastNormal: 0, op: 9, commit: 9 };
  const part = (op: number, length: number) => (
    { after: op, entries: [], part: { op, offset: 0, length, text: "x" } }
  );
  const askedAfter = () =>
    agent.take().sent.filter(({ message }) => message.type === "getState")
      .map(({ message }) => message.after);
  agent.deliver("r0", { ...state, ...part(8, 1) });
  assertEquals(askedAfter(), [0, 8]);
  agent.deliver("r0", { ...state, ...part(20, 9) });
  assertEquals(new Set(askedAfter()), new Set([0]));
  const last = { client: "c", session: 1, request: 1, view: 0, command: { kind: "checkEpoch" } };
  agent.deliver("r2", { ...state, after: 8, entries: [last] });
  assertEquals(agent.take().appended, []);
});

Deno.test("a checkpoint of its own makes the parts of an earlier one useless, and not those of a later one", () => {
  for (const [op, left] of [[2, undefined], [3, undefined], [20, 20]]) {
    const attrs = { replicas: founders, machine: "kv", bootstrap: true, checkpointOperations: 3 };
    const agent = rig(vrReplica, {
      id: "r1",
      attrs: { ...attrs, leaseMs: 0 },
      peers: ["r0", "r2"],
    });
    const stamp = { epoch: 0, view: 0 };
    agent.deliver("r0", { type: "commit", ...stamp, op: 3, commit: 0 });
    const part = { op, offset: 0, length: 9, text: "x" };
    const state = { want: "view", lastNormal: 0, op: 3, commit: 0, after: 2, entries: [], part };
    agent.deliver("r0", { type: "newState", ...stamp, ...state });
    const fetched = () => Reflect.get(Object(agent.state.durable), "fetched")?.op;
    assertEquals(fetched(), op);
    const entries = ["c", "d", "e"].map((client) => (
      { client, session: 0, request: 1, view: 0, command: { kind: "open" } }
    ));
    agent.deliver("r0", { type: "prepare", ...stamp, after: 0, entries, commit: 3 });
    assertEquals(fetched(), left);
  }
});
