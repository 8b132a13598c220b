import { assert, assertEquals } from "@std/assert";
import { lengths } from "../../../core/data/lengths.ts";
import {
  type Client,
  client,
  get,
  group,
  invoke,
  noMessage,
  opened,
  replicas,
  reply,
  requests,
  results,
} from "../../../tests/rigs/group_client.ts";
import { vrClient } from "./client.ts";
import { callsMax } from "./client_state.ts";

Deno.test("vr_client asks all replicas at once for what is urgent", () => {
  const agent = client();
  assertEquals(agent.nextTimerMs, undefined);
  agent.deliver("t", { type: "invoke", id: 1, command: get, urgent: true });
  const opening = requests(agent);
  assertEquals(opening.map(({ to }) => to), replicas);
  reply(agent, opening[0]?.message, { kind: "opened", session: 7 });
  assertEquals(requests(agent).map(({ to }) => to), replicas);
});

Deno.test("vr_client opens a session before its first request, and numbers those that follow", () => {
  const agent = client();
  invoke(agent, 1);
  const [opening] = requests(agent);
  const { request = null } = opening?.message ?? noMessage;
  assertEquals(opening, {
    to: "r0",
    message: { type: "request", client: "c", session: 0, request, command: { kind: "open" } },
  });
  reply(agent, opening?.message, { kind: "opened", session: 7 });
  const [first] = requests(agent);
  assertEquals(first?.message, {
    type: "request",
    client: "c",
    session: 7,
    request: 1,
    command: get,
  });
  reply(agent, first?.message, { kind: "applied", result: "x" });
  assertEquals(agent.take().sent, [
    { to: "t", message: { type: "result", id: 1, outcome: { kind: "applied", result: "x" } } },
  ]);
  invoke(agent, 2);
  assertEquals(requests(agent)[0]?.message.request, 2);
});

Deno.test("vr_client awaits one answer at a time, and keeps the order of those who ask", () => {
  const agent = opened();
  for (const [index, from] of ["t", "u", "t"].entries()) invoke(agent, index, get, from);
  const asked: string[] = [];
  for (let number = 0; number < 3; number++) {
    const sent = requests(agent);
    assertEquals(sent.length, 1);
    reply(agent, sent[0]?.message, { kind: "applied", result: null });
    asked.push(
      ...agent.sent.filter(({ message }) => message.type === "result").map(({ to }) => to),
    );
  }
  assertEquals(asked, ["t", "u", "t"]);
});

Deno.test("vr_client takes no other reply for the one that it awaits", () => {
  const agent = opened();
  invoke(agent, 2);
  const [sent] = requests(agent);
  const done = { kind: "applied", result: null };
  for (const other of [{ client: "d" }, { session: 6 }, { request: 1 }, { request: 3 }]) {
    reply(agent, sent && { ...sent.message, ...other }, done);
  }
  assertEquals(agent.sent, []);
  reply(agent, sent?.message, done);
  assertEquals(results(agent), [done]);
});

Deno.test("vr_client ignores a session that it requested before a restart", () => {
  const agent = client();
  invoke(agent, 1);
  const [before] = requests(agent);
  agent.restart();
  agent.take();
  invoke(agent, 1);
  const [opening] = requests(agent);
  assertEquals(opening?.message.request, 1 + Number(before?.message.request));
  reply(agent, before?.message, { kind: "opened", session: 7 });
  assertEquals(agent.sent, []);
  reply(agent, opening?.message, { kind: "opened", session: 8 });
  assertEquals(requests(agent)[0]?.message.session, 8);
});

Deno.test("vr_client asks all replicas when there is no answer, ever more slowly", () => {
  const agent = opened({ retryMs: 100, retryMsMax: 300 });
  invoke(agent, 2);
  assertEquals(requests(agent).map(({ to }) => to), ["r0"]);
  const waits: number[] = [];
  for (let retry = 0; retry < 5; retry++) {
    const waitMs = agent.nextTimerMs ?? 0;
    waits.push(waitMs);
    agent.advance(waitMs);
    assertEquals(requests(agent).map(({ to }) => to), replicas);
  }
  for (const [index, least] of [100, 150, 225, 300, 300].entries()) {
    const waitMs = waits[index] ?? 0;
    assert(waitMs >= least && waitMs <= 1.5 * least, `${waits}`);
  }
});

Deno.test("vr_client follows replicas that know a later view or epoch, and ignores the others", () => {
  const agent = opened();
  invoke(agent, 2);
  agent.take();
  agent.deliver("r1", group(2, "r2"));
  assertEquals(requests(agent).map(({ to }) => to), ["r2"]);
  agent.deliver("r0", group(1, "r1"));
  agent.deliver("r0", group(2, "r2"));
  assertEquals(requests(agent), []);
  agent.deliver("r2", group(0, "r3", ["r3"], 1));
  assertEquals(requests(agent).map(({ to }) => to), ["r3"]);
  agent.deliver("r2", group(9, "r0"));
  assertEquals(requests(agent), []);
});

Deno.test("vr_client asks who the group is when a reply comes from a later epoch", () => {
  const agent = opened();
  invoke(agent, 2);
  const [sent] = requests(agent);
  const { client, session, request } = sent?.message ?? noMessage;
  const outcome = { kind: "applied", result: null };
  agent.deliver("r3", { type: "reply", client, session, request, epoch: 1, view: 0, outcome });
  assertEquals(agent.take().sent.map(({ message }) => message.type), ["locate", "result"]);
});

Deno.test("vr_client says whether a failed operation may have happened", () => {
  const agent = client({ deadlineMs: 1000 });
  invoke(agent, 1);
  agent.advance(999);
  assertEquals(results(agent), []);
  agent.advance(1);
  // The client has only asked for a session so far.
  const why = "no answer within 1000 ms";
  assertEquals(results(agent), [{ kind: "failed", certain: true, why }]);

  const busy = opened({ deadlineMs: 1000 });
  invoke(busy, 2);
  busy.advance(1000);
  assertEquals(results(busy), [{ kind: "failed", certain: false, why }]);
  invoke(busy, 3);
  const [sent] = requests(busy);
  // The number of the failed request is not used again, since that request may still be executed.
  assertEquals(sent?.message.request, 3);
  reply(busy, sent?.message, { kind: "refused", why: "it is Sunday" });
  assertEquals(results(busy), [{ kind: "failed", certain: true, why: "it is Sunday" }]);
});

Deno.test("vr_client: calls that wait behind others fail as soon as their own time is over", () => {
  const agent = opened({ deadlineMs: 1000 });
  for (const id of [1, 2, 3]) invoke(agent, id);
  agent.advance(500);
  invoke(agent, 4);
  agent.advance(500);
  const certain = () => results(agent).map((outcome) => Object(outcome).certain);
  // Only the first one was sent.
  assertEquals(certain(), [false, true, true]);
  agent.advance(500);
  assertEquals(certain(), [false]);
});

Deno.test("vr_client drops a cancelled call, unless it was sent", () => {
  const agent = opened();
  for (const id of [2, 3, 4]) invoke(agent, id);
  invoke(agent, 5, { kind: "members" });
  const [sent] = requests(agent);
  for (const id of [3, 2, 5, 6]) agent.deliver("t", { type: "cancel", id });
  const why = "the call was cancelled";
  const dropped = { kind: "failed", certain: true, why };
  assertEquals(results(agent), [dropped, dropped]);
  reply(agent, sent?.message, { kind: "applied", result: null });
  reply(agent, requests(agent)[0]?.message, { kind: "applied", result: null });
  assertEquals(requests(agent), []);
  const unsent = client();
  for (const id of [1, 2]) invoke(unsent, id);
  unsent.deliver("u", { type: "cancel", id: 1 });
  assertEquals(results(unsent), []);
  unsent.deliver("t", { type: "cancel", id: 2 });
  assertEquals([results(unsent), requests(unsent)], [[dropped], []]);
  unsent.deliver("t", { type: "cancel", id: 1 });
  assertEquals(results(unsent), [dropped]);
});

Deno.test("vr_client drops a cancelled change of the group, unless it was sent", () => {
  const agent = opened();
  const change = { kind: "reconfigure", replicas: ["r1"] };
  const dropped = { kind: "failed", certain: true, why: "the call was cancelled" };
  const cancel = (id: number) => {
    agent.take();
    agent.deliver("t", { type: "cancel", id });
    return results(agent);
  };
  // Two that still look for replicas, of which the second is dropped first.
  for (const id of [2, 3, 4]) invoke(agent, id, { kind: "reconfigure", replicas: ["r3"] });
  assertEquals([cancel(3), cancel(9), cancel(2)], [[dropped], [], [dropped]]);
  assertEquals(cancel(4), [dropped]);
  // One that waits for its turn behind another call.
  invoke(agent, 5);
  const [first] = requests(agent);
  invoke(agent, 6, change);
  agent.deliver("r1", group(0, "r0"));
  assertEquals(cancel(6), [dropped]);
  reply(agent, first?.message, { kind: "applied", result: 5 });
  assertEquals(results(agent), [{ kind: "applied", result: 5 }]);
  // One that was sent.
  invoke(agent, 7, change);
  agent.deliver("r1", group(0, "r0"));
  const [sent] = requests(agent);
  assertEquals(cancel(7), []);
  reply(agent, sent?.message, { kind: "epoch", epoch: 1 });
  assertEquals(results(agent), [{ kind: "epoch", epoch: 1 }]);
  invoke(agent, 8, { kind: "members" });
  assertEquals(agent.take().sent.length, 3);
});

Deno.test("vr_client opens a new session when the group has forgotten the old one", () => {
  const agent = opened();
  invoke(agent, 2);
  reply(agent, requests(agent)[0]?.message, { kind: "expired" });
  const why = "the session was forgotten by the group";
  assertEquals(results(agent), [{ kind: "failed", certain: false, why }]);
  invoke(agent, 3);
  assertEquals(requests(agent)[0]?.message.command, { kind: "open" });
});

Deno.test("vr_client asks for its session again after a minute, and numbers its requests as before", () => {
  const agent = opened();
  agent.advance(59_999);
  invoke(agent, 2);
  reply(agent, requests(agent)[0]?.message, { kind: "applied", result: null });
  agent.take();
  agent.advance(1);
  invoke(agent, 3);
  const [opening] = requests(agent);
  assertEquals(opening?.message.command, { kind: "open" });
  reply(agent, opening?.message, { kind: "opened", session: 7 });
  assertEquals(requests(agent)[0]?.message.request, 3);
});

Deno.test("vr_client that has lost its disk becomes a later life than the group knows", () => {
  const agent = client();
  invoke(agent, 1);
  reply(agent, requests(agent)[0]?.message, { kind: "outlived", incarnation: 41 });
  assertEquals(agent.appended, [{ incarnation: 42 }]);
  assertEquals(requests(agent)[0]?.message.request, 42);
});

/** A client beside r1, and the group as r1 knows it, whose disk now has this incarnation. */
function besideReplica(incarnation: number, members = replicas): Client {
  const agent = client({ replica: "r1" });
  agent.advance(1);
  assertEquals(agent.take().sent.map(({ to, message }) => [to, message.type]), [["r1", "locate"]]);
  agent.deliver("r1", { ...group(2, "r2", members), incarnation });
  return agent;
}

Deno.test("vr_client lets the group take in the replica on its box that has lost its disk", () => {
  const agent = besideReplica(9);
  const status = () => vrClient.status?.(agent.state, undefined);
  assertEquals(status(), { ready: false, "ovid.awaits": "its replica to be a member" });
  reply(agent, requests(agent)[0]?.message, { kind: "opened", session: 7 }, 2);
  const renewed = [["r2", 0], ["r0", 0], ["r1", 9]].map(([agent, incarnation]) => (
    { agent, incarnation }
  ));
  const asked = requests(agent);
  // The present leader goes on to lead, and the replica that must fetch everything comes last.
  const command = { kind: "reconfigure", epoch: 0, replicas: renewed };
  assertEquals(asked.map(({ message }) => message.command), replicas.map(() => command));
  reply(agent, asked[0]?.message, { kind: "epoch", epoch: 1 }, 2);
  agent.advance(500);
  agent.deliver("r1", { ...group(0, "r2"), epoch: 1, replicas: renewed, incarnation: 9 });
  agent.take();
  agent.advance(10_000);
  assertEquals(agent.take().sent, []);
  assertEquals(status(), {});
});

Deno.test("vr_client lets the group take in a replica whose disk is back, after an empty one stood in", () => {
  for (const teller of ["r1", "r2"]) {
    const agent = besideReplica(0);
    const status = () => vrClient.status?.(agent.state, undefined);
    const inEpoch = (epoch: number, own: number) => ({
      ...group(0, "r2"),
      epoch,
      replicas: ["r2", "r0", "r1"].map((agent) => ({
        agent,
        incarnation: agent === "r1" ? own : 0,
      })),
      incarnation: 0,
    });
    agent.deliver(teller, inEpoch(1, 9));
    for (const answer of [inEpoch(1, 9), inEpoch(2, 0)]) {
      assertEquals(status()?.ready, false);
      agent.advance(500);
      assert(agent.take().sent.some(({ to, message }) => to === "r1" && message.type === "locate"));
      agent.deliver("r1", answer);
    }
    assertEquals(agent.state.calls[0]?.command.replicas.at(-1), { agent: "r1", incarnation: 0 });
    assertEquals(status()?.ready, undefined);
  }
});

Deno.test("vr_client leaves the group as it is if its replica has its disk, or was removed", () => {
  for (const agent of [besideReplica(0), besideReplica(9, ["r0", "r2"])]) {
    agent.advance(10_000);
    assertEquals(agent.take().sent, []);
  }
});

Deno.test("vr_client lets so many calls wait, and refuses the next", () => {
  for (const kind of ["members", "checkEpoch"]) {
    const agent = client({ replica: "r1" });
    for (let id = 1; id < callsMax; id++) invoke(agent, id);
    invoke(agent, 0, { kind });
    assertEquals(results(agent), []);
    // Its replica has lost its disk. If there is no room, that must wait.
    agent.deliver("r1", { ...group(0, "r0"), incarnation: 9 });
    invoke(agent, callsMax);
    const why = `${callsMax} calls are waiting`;
    assertEquals(results(agent), [{ kind: "failed", certain: true, why }]);
  }
});

Deno.test("vr_client finds out the incarnations of the replicas that a group is to have", () => {
  const agent = opened();
  invoke(agent, 2, { kind: "reconfigure", replicas: ["r1", "r3"] });
  assertEquals(agent.take().sent.map(({ to, message }) => [to, message.type]), [
    ["r1", "locate"],
    ["r3", "locate"],
    ["r0", "locate"],
    ["r2", "locate"],
  ]);
  agent.deliver("r3", { ...group(0, "r0", replicas, 0), incarnation: 99 });
  assertEquals(requests(agent), []);
  agent.deliver("r1", group(2, "r3", replicas, 4));
  assertEquals(requests(agent), [{
    to: "r2",
    message: {
      type: "request",
      client: "c",
      session: 7,
      request: 2,
      command: {
        kind: "reconfigure",
        epoch: 4,
        replicas: [{ agent: "r1", incarnation: 0 }, { agent: "r3", incarnation: 99 }],
      },
    },
  }]);
});

Deno.test("vr_client names a replica that is down as what the group takes it for, and a stranger not at all", () => {
  const agent = opened({ deadlineMs: 4000 });
  invoke(agent, 2, { kind: "reconfigure", replicas: ["r1", "r2"] });
  agent.deliver("r1", group(0, "r0"));
  agent.advance(1900);
  assertEquals(requests(agent), []);
  agent.advance(300);
  const command = { kind: "reconfigure", epoch: 0, replicas: group(0, "").replicas.slice(1) };
  assertEquals(requests(agent)[0]?.message.command, command);

  const other = opened({ deadlineMs: 4000 });
  invoke(other, 2, { kind: "reconfigure", replicas: ["r1", "r3"] });
  other.deliver("r1", group(0, "r0"));
  other.advance(4000);
  const why = "no answer within 4000 ms";
  assertEquals(results(other), [{ kind: "failed", certain: true, why }]);
});

Deno.test("vr_client changes the group of a given epoch, and of no later one", () => {
  const agent = opened();
  const call = { kind: "reconfigure", replicas: ["r1"], epoch: 3 };
  invoke(agent, 2, call);
  agent.deliver("r1", group(0, "r0", replicas, 3));
  assertEquals(requests(agent)[0]?.message.command, {
    kind: "reconfigure",
    epoch: 3,
    replicas: [{ agent: "r1", incarnation: 0 }],
  });

  const late = opened();
  invoke(late, 2, call);
  late.deliver("r1", group(0, "r0", replicas, 4));
  const why = "the epoch is 4, and the reconfiguration is for epoch 3";
  assertEquals(results(late), [{ kind: "failed", certain: true, why }]);
});

Deno.test("vr_client tells who belongs to the group when all have answered, or when it is time", () => {
  const agent = client({ retryMsMax: 500 });
  invoke(agent, 1, { kind: "members" });
  assertEquals(agent.take().sent.map(({ to, message }) => [to, message.type]), [
    ...replicas.map((to) => [to, "locate"]),
  ]);
  agent.deliver("r0", group(1, "r1"));
  agent.deliver("r2", { ...group(4, "r3", ["r0", "r2", "r3"], 2), incarnation: 7 });
  agent.deliver("u", group(9, "u", ["u"], 1));
  assertEquals(results(agent), []);
  // r3 belongs to the group too, and r1 may still answer.
  agent.deliver("r3", group(4, "r3", ["r0", "r2", "r3"], 2));
  assertEquals(results(agent), []);
  agent.advance(1100);
  const member = (agent: string, incarnation = 0) => ({ agent, incarnation });
  assertEquals(results(agent), [{
    kind: "members",
    epoch: 2,
    primary: "r2",
    members: [member("r0"), member("r2"), member("r3")],
    present: [member("r0"), member("r2", 7), member("r3")],
  }]);

  const silent = client({ deadlineMs: 4000 });
  invoke(silent, 1, { kind: "members" });
  silent.advance(3900);
  assertEquals(results(silent), []);
  silent.advance(100);
  const why = "no answer within 4000 ms";
  assertEquals(results(silent), [{ kind: "failed", certain: true, why }]);
});

Deno.test("vr_client carries out calls while it looks for replicas that are down", () => {
  const agent = opened();
  invoke(agent, 2, { kind: "reconfigure", replicas: ["absent"] });
  invoke(agent, 3, { kind: "members" });
  agent.take();
  for (const id of [4, 5]) {
    invoke(agent, id);
    reply(agent, requests(agent)[0]?.message, { kind: "applied", result: id });
    assertEquals(results(agent), [{ kind: "applied", result: id }]);
  }
});

Deno.test("vr_client goes through the replica that has answered, until the primary itself does", () => {
  const agent = opened();
  const sent = () => agent.take().sent.map(({ to, message }) => `${to} ${message.type}`);
  const ask = (id: number, from: string) => {
    invoke(agent, id);
    const [request] = agent.sent.filter(({ message }) => message.type === "request");
    const { client, session, request: number, forward } = request?.message ?? noMessage;
    const texts = sent();
    const outcome = { kind: "applied", result: null };
    const answer = { client, session, request: number, epoch: 0, view: 0, outcome };
    agent.deliver(from, { type: "reply", ...answer });
    agent.take();
    return [forward, ...texts];
  };
  assertEquals(ask(2, "r1"), [undefined, "r0 request"]);
  assertEquals(ask(3, "r1"), [true, "r0 locate", "r1 request"]);
  agent.deliver("r2", group(0, "r0"));
  assertEquals(ask(4, "r1"), [true, "r0 locate", "r1 request"]);
  agent.deliver("r0", group(0, "r0"));
  assertEquals(ask(5, "r0"), [undefined, "r0 request"]);
});

Deno.test("vr_client asks another replica after each call that had no answer, however short its deadline", () => {
  const agent = opened({ deadlineMs: 100, retryMs: 90 });
  const asked = Array.from({ length: 4 }, (_, index) => {
    invoke(agent, index + 2);
    const requests = agent.take().sent.filter(({ message }) => message.type === "request");
    agent.advance(101);
    agent.take();
    return requests.map(({ to, message }) => [to, message.forward]);
  });
  assertEquals(asked, [[["r0", undefined]], [["r1", true]], [["r2", true]], [["r1", true]]]);
});

Deno.test("vr_client refuses an operation that is too large for its way, and says that it did not happen", () => {
  const nested = (depth: number) => JSON.parse("[".repeat(depth) + "]".repeat(depth));
  const certain = ["x".repeat(lengths.operation), nested(239), nested(238)].map(
    (operation) => {
      const agent = opened({ retryMs: 100 });
      invoke(agent, 2, { kind: "apply", operation });
      agent.advance(150);
      return results(agent).map((outcome) => Object(outcome).certain);
    },
  );
  assertEquals(certain, [[true], [true], []]);
});

Deno.test("vr_client asks about the group for one call after another, each time anew", () => {
  const agent = client({ retryMs: 100 });
  invoke(agent, 1, { kind: "members" });
  const answers = () => results(agent).length;
  for (const id of replicas) {
    assertEquals(answers(), 0);
    agent.deliver(id, group(0, "r0"));
    if (id === "r0") invoke(agent, 2, { kind: "members" });
  }
  assertEquals(answers(), 1);
  agent.advance(850);
  agent.deliver("r0", group(0, "r0"));
  assertEquals(answers(), 0);
  // After a tenth of the time limit, the replicas that have answered are enough.
  agent.advance(149);
  assertEquals(answers(), 0);
  agent.advance(1);
  assertEquals(answers(), 1);
  agent.advance(20_000);
  assertEquals(agent.take().sent, []);
  invoke(agent, 3, { kind: "members" });
  agent.advance(1500);
  assertEquals(answers(), 0, "no replica has answered yet");
  for (const id of replicas) agent.deliver(id, group(0, "r0"));
  assertEquals(answers(), 1);
  agent.advance(20_000);
  assertEquals(agent.take().sent, []);
});

Deno.test("vr_client presumes after half the time limit that a silent replica has kept its disk", () => {
  const agent = opened({ retryMs: 100, deadlineMs: 4000 });
  invoke(agent, 2, { kind: "reconfigure", replicas: ["r1", "r2"] });
  agent.deliver("r1", group(0, "r0"));
  agent.advance(1999);
  assertEquals(requests(agent), []);
  agent.advance(1);
  assertEquals(requests(agent).length, 1);
});

Deno.test("vr_client does not know whether a change of the group has happened once it was sent", () => {
  const late = opened({ deadlineMs: 1000 });
  const change = { kind: "reconfigure", replicas: ["r1"], epoch: 0 };
  invoke(late, 2, change);
  late.deliver("r1", group(0, "r0"));
  // Some change has happened, perhaps this one.
  late.deliver("r2", group(0, "r1", ["r1"], 1));
  assertEquals(results(late), []);
  late.advance(1000);
  assertEquals(results(late).map((outcome) => Object(outcome).certain), [false]);
});

Deno.test("vr_client asks until its replica has answered, and for one change at a time", () => {
  const agent = client({ replica: "r1" });
  const asked = () => agent.take().sent.map(({ to, message }) => `${to} ${message.type}`);
  agent.advance(0);
  assertEquals(asked(), ["r1 locate"]);
  agent.advance(500);
  assertEquals(asked(), ["r1 locate"]);
  invoke(agent, 7, { kind: "members" });
  invoke(agent, 8);
  for (const _ of [1, 2]) agent.deliver("r1", { ...group(0, "r0"), incarnation: 9 });
  const [opening] = requests(agent);
  reply(agent, opening?.message, { kind: "opened", session: 7 });
  reply(agent, requests(agent)[0]?.message, { kind: "applied", result: null });
  const [change] = requests(agent);
  reply(agent, change?.message, { kind: "epoch", epoch: 1 });
  assertEquals(agent.notes.filter(({ event }) => event.startsWith("mail")), []);
  // The inquiry still waits for the other replicas, and nothing else is to be done.
  assertEquals([agent.take().sent, (agent.state.calls as []).length], [[], 0]);
});

Deno.test("vr_client lets a new replica join once more than half of the group knows its box", () => {
  const members = ["r0", "r1", "r2", "u"];
  const agent = client({ replica: "r3", joins: true });
  const know = (from: string) =>
    agent.deliver(from, { ...group(0, "r0", members), incarnation: from === "r3" ? 9 : 0 });
  for (const from of ["r3", "r0", "r1", "r3"]) know(from);
  assertEquals(requests(agent), []);
  know("r2");
  assertEquals(requests(agent), []);
  know("r3");
  const [opening] = requests(agent);
  reply(agent, opening?.message, { kind: "opened", session: 7 });
  const { command } = requests(agent)[0]?.message ?? noMessage;
  const replicas = [...members, "r3"].map((agent) => (
    { agent, incarnation: agent === "r3" ? 9 : 0 }
  ));
  assertEquals(command, { kind: "reconfigure", epoch: 0, replicas });
});

Deno.test("vr_client leaves no timer running after a call or an inquiry", () => {
  const agent = client({ replicas: ["r0"] });
  const last = () => [agent.sent.at(-1)?.message.type, agent.nextTimerMs];
  invoke(agent, 1);
  reply(agent, agent.sent.at(-1)?.message, { kind: "opened", session: 7 });
  reply(agent, agent.sent.at(-1)?.message, { kind: "applied", result: null });
  assertEquals(last(), ["result", undefined]);
  invoke(agent, 2, { kind: "members" });
  agent.deliver("r0", group(0, "r0", ["r0"]));
  assertEquals(last(), ["result", undefined]);
});
