import { assertEquals, assertThrows } from "@std/assert";
import type { VrEntry } from "../../../agents/vr/protocol.ts";
import { counter } from "../../../agents/machine/counter.ts";
import { newDurable, newVolatile } from "../../../agents/vr/state.ts";
import { ScriptedWorld, violated } from "../../../tests/rigs/scripted_world.ts";
import { findExecutedTwice, VrWatch } from "./judge.ts";
import { VrLogs } from "./logs.ts";

const open: VrEntry = { client: "c", session: 0, request: 1, view: 0, command: { kind: "open" } };

function add(request: number, session = 1, view = 0): VrEntry {
  const command = { kind: "apply", operation: { kind: "add", amount: 1 } } as const;
  return { client: "c", session, request, view, command };
}

Deno.test("findExecutedTwice() finds nothing in a log that holds each request once", () => {
  assertEquals(findExecutedTwice([open, add(1), add(2)], { total: 2 }, counter), undefined);
});

Deno.test("findExecutedTwice() tells a request that is in the log twice from one that was executed twice", () => {
  const log = [open, add(1), add(2), add(1, 1, 3), add(2, 1, 3)];
  assertEquals(findExecutedTwice(log, { total: 2 }, counter), undefined);
  assertEquals(
    findExecutedTwice(log, { total: 4 }, counter),
    "request 1 of c in session 1 was executed twice, as 1 and 3 of all",
  );
});

Deno.test("findExecutedTwice() allows what is refused as often as it comes", () => {
  assertEquals(findExecutedTwice([add(1, 7), add(1, 7)], { total: 0 }, counter), undefined);
});

/** A replica of three, whose log ends with op 4. */
function replica(epoch: number, view: number, more = {}) {
  const founded = newDurable("counter", {}, ["r0", "r1", "r2"]);
  const durable = { ...founded, incarnation: 0, epoch, epochOp: 4, base: 4 };
  return { ...newVolatile(), view, durable: { ...durable, view, lastNormal: view }, ...more };
}

Deno.test("VrWatch notices a primary that counts on a backup in a higher view of an earlier epoch", () => {
  const countsOn = (r1: object) => {
    const r0 = replica(2, 0, { status: "normal", acknowledged: new Map([["r1", 4]]) });
    const world = new ScriptedWorld({ r0, r1 });
    new VrWatch({ world, count() {}, violated }, world.boxes).judgeAll();
  };
  countsOn(replica(2, 0));
  countsOn(replica(2, 5));
  assertThrows(() => countsOn(replica(1, 5)), Error, "r0 counts on op 4 in the log of r1");
});

Deno.test("VrLogs does not take a primary's view of an earlier epoch for later than the votes", () => {
  const begins = (viewOp: number) => {
    const logs = new VrLogs(violated);
    logs.judgeLog("r1", replica(1, 5));
    logs.voted("r2", { epoch: 2, view: 1, lastNormal: 0, op: 6 });
    const primary = replica(2, 1, { viewOp });
    logs.judgeLog("r1", primary);
    logs.leads("r1", primary);
  };
  begins(6);
  assertThrows(() => begins(4), Error, "not the latest of a quorum's");
});

/** A watch of r0, whose peers are down. */
function watching(r0: object) {
  const states = { r0, r1: undefined, r2: undefined };
  const world = new ScriptedWorld(states);
  new VrWatch({ world, count() {}, violated }, world.boxes);
  world.report("r0", "start");
  /** r0 gets into another state, and appends one record. */
  function become(state: object) {
    states.r0 = state;
    world.report("r0", "append");
  }
  return { world, become };
}

/** A replica in the view of `entry`, which is its op 5. */
function logging(entry: VrEntry, more = {}) {
  const state = replica(2, entry.view, more);
  state.durable.log = [entry];
  return state;
}

/**
 * Two states contradict each other. With a crash between them, that is a violation only if the
 * first was synced.
 */
function assertCrashUndoes(first: object, second: object, violation: string) {
  const crashes = (isSynced: boolean) => {
    const { world, become } = watching(replica(2, 0));
    become(first);
    if (isSynced) world.report("r0", "sync", { records: 1 });
    world.report("r0", "crash");
    become(second);
    world.report("r0", "sync", { records: 1 });
  };
  crashes(false);
  assertThrows(() => crashes(true), Error, violation);
}

Deno.test("VrWatch lets a crash undo what a group of one has not synced", () => {
  const alone = (entry: VrEntry) => {
    const state = logging(entry, { commit: 5 });
    state.durable.replicas = state.durable.replicas.slice(0, 1);
    return state;
  };
  assertCrashUndoes(alone(add(1)), alone(add(2)), "as op 5, which was");
});

Deno.test("VrWatch lets a crash undo a commit that has not left its box", () => {
  const committed = (entry: VrEntry) => logging(entry, { commit: 5 });
  assertCrashUndoes(committed(add(1)), committed(add(2, 1, 1)), "as op 5, which was");
});

Deno.test("VrWatch lets a view that was not on disk begin again with another log", () => {
  assertCrashUndoes(logging(add(1, 1, 3)), logging(add(2, 1, 3)), "and others have request 1");
});

Deno.test("VrWatch remembers a view that a replica has left before its disk had it", () => {
  const { world, become } = watching(replica(2, 0));
  const envelope = { from: "r0", to: "r1", message: { type: "prepare", epoch: 2, view: 3 } };
  const prepare = () => world.report("r1", "mail", { to: "r1", envelope, sentAtUs: 0 });
  become(replica(2, 3));
  become(replica(2, 4));
  assertThrows(prepare, Error, "which was not on its disk yet");
  world.report("r0", "sync", { records: 2 });
  prepare();
});

Deno.test("VrWatch counts a replica that ends in the step in which it begins an epoch", () => {
  const { world } = watching(replica(2, 0));
  const note = (agent: string, event: string) =>
    world.report(agent, "note", { note: { event, detail: { epoch: 2 } } });
  note("r1", "vr.normal");
  assertThrows(() => note("r0", "vr.replaced"), Error, "only 1 of 3 replicas have begun");
  note("r2", "vr.normal");
  note("r0", "vr.replaced");
});

Deno.test("VrLogs does not take a restart in the first view for the beginning of that view", () => {
  const logs = new VrLogs(violated);
  logs.leads("r0", logging(add(1), { viewOp: 5 }));
  const backup = replica(2, 0);
  logs.compare("r1", backup);
  backup.durable.base = 3;
  assertThrows(() => logs.compare("r1", backup), Error, "which began with op 4");
});
