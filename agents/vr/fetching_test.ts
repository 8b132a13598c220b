// How one replica gets what it lacks, message by message, and what it gives others; state_transfer_test.ts has whole
// groups.

import { assert, assertEquals } from "@std/assert";
import { agentId } from "../../core/id.ts";
import {
  asked,
  type Fields,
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

const { commit, newState, prepare, startEpoch, startView, startViewChange } = says;
const patient = { viewChangeMs: 60_000 };

/** The first characters of a checkpoint that has 900. */
const part = (op: number, more: Fields = {}) => (
  { after: op, part: { op, offset: 0, length: 900, text: "x".repeat(100), ...more } }
);

/** The parts that a replica has asked for since the last look. */
function parts(agent: Replica): string[] {
  return agent.take().sent.flatMap(({ to, message }) => {
    const { op, offset } = Object(message.part);
    return op === undefined ? [] : [`${to} ${op} from ${offset}, after ${message.after}`];
  });
}

/** r1, whose log ends after op-number `own`, and has heard that the one of r0 ends after 9. */
function behind(own = 0): Replica {
  const agent = replica("r1", patient);
  agent.deliver("r0", prepare(openings(own)));
  agent.take();
  agent.deliver("r0", commit(9));
  return agent;
}

Deno.test("a replica asks all others in turn for the log, and goes on after what it has got", () => {
  const agent = behind(2);
  assertEquals(asked(agent), ["r0 view 0 after 2"]);
  agent.deliver("r2", newState({ want: "epoch", op: 9, entries: openings(9) }));
  agent.deliver("r2", newState({ op: 9 }));
  assertEquals([asked(agent), opOf(agent), stateOf(agent).transfer?.silent], [[], 2, 0]);
  agent.advance(2000);
  const later = asked(agent);
  assertEquals([...new Set(later)].sort(), ["r0 view 0 after 2", "r2 view 0 after 2"]);
  assert(later.length > 40);
  agent.deliver("r2", newState({ op: 9, after: 2, entries: openings(3) }));
  assertEquals(asked(agent), ["r2 view 0 after 5"]);
});

Deno.test("a replica that is far behind writes its log after every two answers, and asks on", () => {
  const agent = behind();
  const entries = openings(9);
  const ends = entries.map((entry, after) => {
    assertEquals(asked(agent), [`r0 view 0 after ${after}`]);
    agent.deliver("r0", newState({ op: 9, after, entries: [entry] }));
    return opOf(agent);
  });
  assertEquals([ends, asked(agent)], [[0, 2, 2, 4, 4, 6, 6, 8, 9], []]);
});

Deno.test("useless answers do not keep a replica waiting for its primary", () => {
  const agent = behind(2);
  agent.advance(50);
  agent.deliver("r2", newState({ op: 9 }));
  assertEquals(stateOf(agent).heardAt, 0);
  agent.deliver("r2", newState({ op: 9, after: 2, entries: openings(1) }));
  assertEquals(stateOf(agent).heardAt, 50);
});

Deno.test("a replica fetches a checkpoint and the log at the same time, and waits longer for more parts", () => {
  const agent = behind(2);
  agent.take();
  for (const op of [1, 2]) agent.deliver("r0", newState({ op: 9, ...part(op) }));
  assertEquals([agent.appended, agent.sent], [[], []], "it has these operations");
  agent.deliver("r0", newState({ op: 9, ...part(8) }));
  assertEquals(parts(agent), [100, 200, 300, 400].map((offset) => `r0 8 from ${offset}, after 0`));
  assertEquals(agent.nextTimerMs, 160);
  agent.deliver("r2", newState({ op: 9, entries: openings(4) }));
  agent.take();
  agent.deliver("r0", newState({ op: 9, ...part(8, { offset: 100 }) }));
  assertEquals(new Set(parts(agent).map((text) => text.split(", ")[1])), new Set(["after 4"]));
  agent.deliver("r2", newState({ op: 9, after: 4, entries: openings(5) }));
  assertEquals([opOf(agent), stateOf(agent).transfer], [9, undefined]);
  const other = behind(2);
  other.deliver("r0", newState({ op: 9, ...part(3) }));
  other.deliver("r2", newState({ op: 9, entries: openings(4) }));
  assertEquals(other.nextTimerMs, 40, "the checkpoint is of no use any more");
});

Deno.test("a replica that joins a view does so with the whole log, though it has begun to fetch a checkpoint", () => {
  const agent = replica("r2", patient);
  for (const _ of [1, 2]) agent.deliver("r1", commit(9, { view: 1 }));
  assertEquals(asked(agent), ["r1 view 1 after 0"]);
  agent.deliver("r0", commit(9, { view: 3 }));
  assertEquals(asked(agent), ["r0 view 3 after 0"]);
  const state = { view: 3, lastNormal: 3, op: 9 };
  agent.deliver("r0", newState({ ...state, ...part(20) }));
  agent.take();
  agent.deliver("r1", newState({ ...state, entries: openings(9, 3) }));
  assertEquals([stateOf(agent).status, opOf(agent)], ["normal", 9]);
  assertEquals(said(agent, "op"), ["r0 prepareOk 9"]);
});

Deno.test("a replica that was restarted goes on with the parts of a checkpoint that it has", () => {
  for (const [length, question] of [[100, "r0 after 8"], [900, "r2 after 0"]] as const) {
    const agent = behind();
    agent.deliver("r2", newState({ op: 9, ...part(8, { length }) }));
    agent.restart();
    agent.deliver("r0", { type: "recoveryResponse", epoch: 0, view: 0, nonce: 2 });
    agent.take();
    agent.deliver("r0", commit(9));
    const [first] = agent.take().sent;
    assertEquals(`${first?.to} after ${first?.message.after}`, question);
  }
});

Deno.test("what has arrived by PREPARE meanwhile is not taken from a checkpoint again", () => {
  for (const count of [2, 3, 9]) {
    const agent = behind();
    agent.deliver("r0", newState({ op: 9, ...part(2, { length: 100 }) }));
    agent.deliver("r0", prepare(openings(count)));
    agent.take();
    agent.deliver("r0", newState({ op: 9, after: 2, entries: openings(7, 0, 3) }));
    const entries = openings(9 - count, 0, count + 1);
    assertEquals(agent.appended, count === 9 ? [] : [{ kind: "log", entries }]);
  }
});

const next = ["r0", "r1", "r3"];

/** r3, which is new in epoch 1 and lacks everything before. */
function learner(): Replica {
  const agent = replica("r3", patient);
  agent.deliver("r0", startEpoch(1, next, { op: 5 }));
  assertEquals(asked(agent), ["r0 epoch 0 after 0"]);
  return agent;
}

Deno.test("a replica that is new in an epoch begins it with the log that the epoch before has committed", () => {
  const agent = learner();
  agent.deliver("r0", prepare(openings(1), { epoch: 1 }));
  agent.deliver("r1", commit(9, { epoch: 1, view: 1 }));
  assertEquals([agent.sent, agent.appended], [[], []]);
  const state = { epoch: 1, view: 5, want: "epoch", op: 5, commit: 5 };
  agent.deliver("r1", newState({ ...state, entries: openings(2) }));
  assertEquals(asked(agent), ["r1 epoch 0 after 2"]);
  agent.advance(1000);
  const others = ["r0", "r1", "r2"];
  assertEquals(new Set(asked(agent)), new Set(others.map((to) => `${to} epoch 0 after 2`)));
  agent.deliver("r2", newState({ ...state, after: 2, entries: openings(3, 0, 3) }));
  assertEquals([stateOf(agent).status, stateOf(agent).commit], ["normal", 5]);
  assertEquals(said(agent), ["r2 epochStarted"]);
});

Deno.test("a replica that is new in an epoch can begin with the log of a later view", () => {
  const agent = learner();
  const state = { epoch: 1, view: 1, op: 9, commit: 9 };
  agent.deliver("r1", newState({ ...state, view: 2, lastNormal: 1 }));
  assertEquals(asked(agent), []);
  agent.deliver("r1", newState({ ...state, lastNormal: 1 }));
  assertEquals(asked(agent), ["r1 view 1 after 0"]);
  agent.deliver("r1", newState({ ...state, lastNormal: 1, entries: openings(9) }));
  assertEquals([stateOf(agent).status, stateOf(agent).view], ["normal", 1]);
  assertEquals(said(agent), ["r2 epochStarted", "r1 prepareOk"]);
});

Deno.test("a replica that is new in an epoch asks for its beginning again if no member has the later log", () => {
  const agent = learner();
  agent.deliver("r1", newState({ epoch: 1, view: 1, lastNormal: 1, op: 9 }));
  agent.advance(200);
  const questions = ["r0", "r1"].map((to) => `${to} view 1 after 0`);
  assertEquals(new Set(asked(agent)), new Set(questions));
  agent.advance(400);
  assertEquals(asked(agent).at(-1)?.slice(3), "epoch 0 after 0");
});

Deno.test("a checkpoint from after the start of an epoch is not what the epoch begins with", () => {
  const agent = learner();
  agent.deliver("r0", newState({ epoch: 1, want: "epoch", op: 5, ...part(5) }));
  assertEquals(parts(agent)[0], "r0 5 from 100, after 0");
  const later = learner();
  for (const more of [{}, part(6)]) {
    later.deliver("r1", newState({ epoch: 1, view: 1, lastNormal: 1, op: 9, ...more }));
  }
  assertEquals(parts(later)[0], "r1 6 from 100, after 0");
  later.deliver("r1", commit(9, { epoch: 1, view: 1 }));
  assertEquals(later.sent, []);
  later.deliver("r0", commit(9, { epoch: 1, view: 3 }));
  assertEquals([later.sent.length, parts(later)], [1, []]);
});

Deno.test("a checkpoint that no replica has any more is given up for another one", () => {
  const agent = learner();
  const state = { epoch: 1, view: 1, lastNormal: 1, op: 9 };
  for (const more of [{}, part(6)]) agent.deliver("r1", newState({ ...state, ...more }));
  // r1 is gone, and r0 has a later checkpoint.
  for (let ms = 0; ms < 5000 && stateOf(agent).durable.fetched?.op === 6; ms += 20) {
    const questions = agent.take().sent.filter(({ to }) => to === "r0");
    for (const _ of questions) agent.deliver("r0", newState({ ...state, ...part(8) }));
    agent.advance(20);
  }
  assertEquals(stateOf(agent).durable.fetched?.op, 8);
});

/** The log that a replica answers with: whose it is, after which op-number it begins, and how long it is. */
function answer(agent: Replica, question: Fields): string | undefined {
  agent.take();
  agent.deliver("r0", { type: "getState", epoch: 0, after: 0, ...question });
  const message = agent.take().sent[0]?.message;
  if (message === undefined) return undefined;
  const { want, view, after, entries } = message;
  return `${want} ${view} after ${after}: ${Object(entries).length}`;
}

Deno.test("onGetState() sends the log of the view that is asked for, as long as that view may need it", () => {
  const agent = replica("r2", patient);
  agent.deliver("r1", startView(1, { op: 2, entries: openings(2) }));
  const answers = (...logs: readonly (readonly [view: number, lastNormal: number])[]) =>
    logs.map(([view, lastNormal]) => answer(agent, { want: "view", view, lastNormal }));
  const none = undefined;
  const log = (view: number) => `view ${view} after 0: 2`;
  assertEquals(answers([1, 1], [2, 1], [0, 0], [1, 0]), [log(1), none, none, none]);
  agent.deliver("r1", startViewChange(4));
  assertEquals(answers([4, 1], [1, 1], [2, 1], [4, 4]), [log(4), log(1), none, none]);
  agent.restart();
  assertEquals(answers([4, 1], [1, 1]), [none, none]);
});

/** r1 in epoch 1, which began with two operations, after a third one. */
function inNextEpoch(checkpointOperations: number, keepOperations: number): Replica {
  const agent = replica("r1", { ...patient, checkpointOperations, keepOperations });
  const change = { client: "c1", session: 1, request: 1, view: 0, command: reconfigure(next) };
  agent.deliver("r0", prepare([...openings(1), change], { commit: 2 }));
  agent.deliver("r0", prepare(openings(1, 0, 2), { epoch: 1, after: 2, commit: 3 }));
  return agent;
}

Deno.test("onGetState() sends what an epoch began with, or the log of the view if that is gone", () => {
  const question = { epoch: 1, view: 0, want: "epoch", lastNormal: 0 };
  const agent = inNextEpoch(3, 2);
  assertEquals(answer(agent, { ...question, after: 1 }), "epoch 0 after 1: 1");
  assertEquals(answer(agent, question), "view 0 after 3: 0");
  assertEquals(answer(inNextEpoch(2, 0), question), "epoch 0 after 2: 0");
  agent.deliver("r0", startViewChange(2, 1));
  assertEquals(answer(agent, question), "view 0 after 3: 0");
  agent.restart();
  assertEquals(answer(agent, question), undefined);
});

Deno.test("onGetState() sends the entries after those that the checkpoint has replaced", () => {
  const agent = replica("r1", { checkpointOperations: 4, keepOperations: 2 });
  agent.deliver("r0", prepare(openings(5), { commit: 4 }));
  assertEquals(stateOf(agent).durable.base, 2);
  assertEquals(
    answer(agent, { want: "view", view: 0, lastNormal: 0, after: 3 }),
    "view 0 after 3: 2",
  );
});

Deno.test("a replica goes on from a fetched checkpoint as if it had executed everything itself", () => {
  for (const view of [0, 3]) {
    const more = { ...patient, checkpointOperations: 1, keepOperations: 0, partLength: 100 };
    const [primary, late] = [replica("r0", more), replica("r1", patient)];
    const execute = (message: ReturnType<typeof request>, place: Fields = {}) => {
      primary.deliver("c", message);
      primary.deliver("r2", says.prepareOk(opOf(primary), place));
    };
    for (const client of ["c", "d"]) execute(request(client));
    const first = openings(1).map((entry) => ({ ...entry, client: "c" }));
    late.deliver("r0", prepare(first, { commit: 1 }));
    if (view > 0) primary.deliver("r2", says.doViewChange(view, { op: 2, commit: 2, after: 2 }));
    const talk = () => {
      primary.advance(25);
      for (let round = 0; round < 20; round++) {
        const toLate = primary.take().sent.filter(({ to }) => to === "r1");
        for (const { message } of toLate) late.deliver("r0", message);
        const toPrimary = late.take().sent.filter(({ to }) => to === "r0");
        for (const { message } of toPrimary) primary.deliver("r1", message);
      }
    };
    primary.take();
    late.take();
    talk();
    assertEquals(stateOf(late).application, stateOf(primary).application);
    assertEquals([stateOf(late).commit, stateOf(late).supply.lengths], [2, []]);
    execute({ ...request("c", 1, { kind: "checkEpoch" }), session: 1 }, { view });
    talk();
    assertEquals(stateOf(late).application, stateOf(primary).application);
    assertEquals([stateOf(late).commit, stateOf(late).view], [3, view]);
  }
});

Deno.test("a replica that fetches a checkpoint takes the log after it, too", () => {
  const more = { ...patient, checkpointOperations: 2, keepOperations: 0 };
  const [primary, late] = [replica("r0", more), replica("r1", patient)];
  for (const client of ["c", "d", "e"]) {
    primary.deliver("c", request(client));
    primary.deliver("r2", says.prepareOk(opOf(primary)));
  }
  late.deliver("r0", commit(3, { commit: 3 }));
  for (let round = 0; round < 3; round++) {
    primary.take();
    for (const { message } of late.take().sent) primary.deliver("r1", message);
    const answers = primary.take().sent.filter(({ message }) => message.type === "newState");
    for (const { message } of answers) late.deliver("r0", message);
  }
  assertEquals([stateOf(late).durable.base, stateOf(late).commit], [2, 3]);
});

Deno.test("status() says that a replica is not ready while it fetches what it lacks", () => {
  const isReady = (agent: Replica) =>
    makeVrReplica().status?.(agent.state, {
      now: agent.now,
      self: agentId(agent.id),
      attrs: patient,
      system: { peers: { isClosed: () => true } },
    }).ready;
  assertEquals([isReady(replica("r1")), isReady(behind())], [true, false]);
});

Deno.test("a replica keeps a checkpoint for others only as long as they ask for it", () => {
  const agent = replica("r1", { checkpointOperations: 2, keepOperations: 0, partLength: 100 });
  agent.deliver("r0", prepare(openings(2), { commit: 2 }));
  answer(agent, { want: "view", view: 0, lastNormal: 0 });
  const offered = () => stateOf(agent).supply.offer?.op;
  assertEquals(offered(), 2);
  agent.advance(11_000);
  assertEquals(offered(), undefined);
});

Deno.test("a replica that joins a view keeps its old log until all of the new one is here", () => {
  const agent = replica("r2", patient);
  agent.deliver("r0", prepare(openings(6)));
  agent.deliver("r1", commit(9, { view: 1 }));
  const seen = openings(9, 1).map((entry, after) => {
    agent.deliver("r1", newState({ view: 1, lastNormal: 1, op: 9, after, entries: [entry] }));
    return `${stateOf(agent).status} ${opOf(agent)}`;
  });
  assertEquals(seen, [...Array(8).fill("viewChange 6"), "normal 9"]);
});

Deno.test("a replica that fetches the entry that replaces it acknowledges nothing in the next epoch", () => {
  const agent = replica("r2", patient);
  agent.deliver("r0", commit(2));
  agent.take();
  const change = { client: "c1", session: 1, request: 1, view: 0, command: reconfigure(next) };
  agent.deliver("r0", newState({ op: 2, commit: 2, entries: [...openings(1), change] }));
  assertEquals(said(agent), next.map((to) => `${to} startEpoch`));
});
