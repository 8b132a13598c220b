import { assertEquals } from "@std/assert";
import {
  asked,
  five,
  founders,
  openings,
  type Replica,
  replica,
  said,
  says,
  stateOf,
} from "../../tests/rigs/vr_replica.ts";

const { startView, startEpoch, startViewChange } = says;
const patient = { viewChangeMs: 60_000 };

/** Starts a replica again, which then hears the views that others are in. */
function recover(agent: Replica, views: { readonly [from: string]: number }): string[] {
  agent.restart();
  agent.take();
  for (const [from, view] of Object.entries(views)) {
    agent.deliver(from, { type: "recoveryResponse", epoch: 0, view, nonce: 2 });
  }
  const { status, view } = stateOf(agent);
  return [`${status} ${view}`, ...said(agent, "view")];
}

Deno.test("a replica that recovers asks until a quorum has answered", () => {
  const agent = replica("r4", { ...patient, replicas: five });
  assertEquals(recover(agent, { r0: 0, d: 0 }), ["recovering 0"]);
  agent.advance(80);
  assertEquals(
    new Set(said(agent)),
    new Set(["r0", "r1", "r2", "r3"].map((to) => `${to} recovery`)),
  );
  agent.deliver("r1", { type: "recoveryResponse", epoch: 0, view: 0, nonce: 2 });
  assertEquals(stateOf(agent).status, "normal");
});

Deno.test("a replica that has recovered joins the latest view, and gets its log from the primary", () => {
  const agent = replica("r4", { replicas: five });
  assertEquals(recover(agent, { r0: 1, r1: 2 }), ["viewChange 2", "r2 getState 2"]);
});

Deno.test("a primary that has recovered leaves its view, also if the others have not heard of it yet", () => {
  for (const view of [0, 1]) {
    const agent = replica("r1");
    agent.deliver("r2", says.doViewChange(1));
    assertEquals(stateOf(agent).status, "normal");
    const messages = ["r0 startViewChange 2", "r2 startViewChange 2"];
    assertEquals(recover(agent, { r0: view }), ["viewChange 2", ...messages]);
  }
});

Deno.test("a replica that has recovered goes on in the view whose log it has", () => {
  const agent = replica("r2");
  agent.deliver("r1", startView(1));
  assertEquals(recover(agent, { r0: 0 }), ["normal 1"]);
  agent.deliver("r1", { type: "recoveryResponse", epoch: 0, view: 3, nonce: 2 });
  assertEquals(said(agent), [], "an answer that comes late says nothing");
});

Deno.test("a replica that has recovered votes again for a view that has not begun", () => {
  const agent = replica("r2");
  agent.deliver("r1", startViewChange(4));
  const messages = ["r0 startViewChange 4", "r1 startViewChange 4"];
  assertEquals(recover(agent, { r0: 3 }), ["viewChange 4", ...messages]);
});

Deno.test("a replica that recovers while no view goes on asks whether others miss the primary too", () => {
  const agent = replica("r1");
  agent.restart();
  agent.advance(180);
  assertEquals(said(agent).includes("r2 preVote"), true);
});

Deno.test("onRecovery() tells members the view, as long as it goes on", () => {
  const agent = replica("r0");
  const answer = (from: string) => {
    agent.take();
    agent.deliver(from, { type: "recovery", epoch: 0, view: 0, nonce: 7 });
    return said(agent, "view", "nonce");
  };
  assertEquals([answer("r1"), answer("d")], [["r1 recoveryResponse 0 7"], []]);
  agent.deliver("r1", startViewChange(1));
  assertEquals(answer("r1"), []);
});

Deno.test("a replica that has started keeps the promises that it may have forgotten", () => {
  const agent = replica("r1", { ...patient, leaseMs: 200 });
  agent.advance(1000);
  agent.restart();
  agent.advance(199);
  for (const from of ["r0", "r2"]) agent.deliver(from, startViewChange(2));
  assertEquals(stateOf(agent).view, 0);
  agent.advance(1);
  agent.deliver("r2", startViewChange(2));
  assertEquals(stateOf(agent).view, 2);
  // Its vote is on disk, and it may have promised something since.
  agent.restart();
  const statuses = [199, 1].map((ms) => {
    agent.advance(ms);
    agent.deliver("r2", startViewChange(2));
    return stateOf(agent).status;
  });
  assertEquals(statuses, ["recovering", "viewChange"]);
});

Deno.test("a replica that starts without the log of the epoch before fetches it", () => {
  // r2 is in the new group; or it is not, and the new group may need its log.
  for (const next of [["r0", "r1", "r2"], ["r0", "r1", "r3"]]) {
    const agent = replica("r2", patient);
    agent.deliver("r0", startEpoch(1, next));
    const { status } = stateOf(agent);
    assertEquals(status, next.includes("r2") ? "transitioning" : "replaced");
    assertEquals(asked(agent), ["r0 epoch 0 after 0"]);
    agent.restart();
    assertEquals([stateOf(agent).status, asked(agent)], [status, ["r0 epoch 0 after 0"]]);
  }
});

Deno.test("a spare waits, whatever the members say to each other", () => {
  const agent = replica("r3");
  assertEquals(stateOf(agent).status, "spare");
  agent.deliver("r0", says.prepare([]));
  agent.deliver("r0", startViewChange(1));
  agent.deliver("r0", startEpoch(1, founders));
  agent.advance(1000);
  assertEquals([said(agent), stateOf(agent).durable.epoch], [[], 1]);
  agent.restart();
  agent.advance(1000);
  assertEquals(said(agent), []);
});

Deno.test("a replica that begins with an empty disk is a new one each time", () => {
  const incarnations = [1n, 2n].map((seed) => {
    const agent = replica("r0", { bootstrap: false }, seed);
    return stateOf(agent).durable.incarnation;
  });
  assertEquals(new Set(incarnations).size, 2);
});

Deno.test("a replica that recovers neither fetches nor commits what a pre-vote tells it of", () => {
  const agent = replica("r2", patient);
  agent.deliver("r0", says.prepare(openings(1)));
  recover(agent, {});
  agent.deliver("r1", says.preVoted(false, { op: 2, commit: 1 }));
  assertEquals([said(agent), stateOf(agent).commit], [[], 0]);
});
