// Tests that no lock outlives the call that asked for it, and that no call gives up another call's lock.

import { assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import type { Rig } from "../../../sim/rig/rig.ts";
import {
  acquire,
  ask,
  client,
  done,
  type Fields,
  get,
  nameOf,
  nothing,
  reply,
  requested,
  seated,
  sent,
  session,
  waiting,
  withSession,
} from "../../../tests/gobby/client_rig.ts";
import { waitsMax } from "./state.ts";

/** An acquire for a session other than the client's own, as the gateway sends it for HTTP clients. */
const foreign = { ...acquire, session: 77 };

/** The answers since the last look: whether a failure is certain, null for what did not fail. */
function outcomes(agent: Rig): Json[][] {
  return sent(agent, "answer").map(({ message }) => [
    Number(message["id"]),
    Object(message["outcome"]).certain ?? null,
  ]);
}

/** Asks for a lock by request 1, and gives the number of that attempt. */
function askForeign(agent: Rig, operation: Fields, more: Fields = {}): number {
  ask(agent, 1, operation, more);
  seated(agent);
  return Number(requested(agent)[0]?.["attempt"]);
}

const isMaster = { type: "master", mine: true, term: 2, master: "s1" };

Deno.test("gobby_client withdraws an acquire whose answer was lost, however long the outage", () => {
  const agent = client();
  const attempt = askForeign(agent, foreign, { deadlineMs: 800 });
  agent.advance(800);
  assertEquals(outcomes(agent), [[1, false]]);
  agent.advance(3_600_000);
  agent.take();
  agent.deliver("s1", isMaster);
  assertEquals(requested(agent), [{ kind: "withdraw", session: 77, key: "l", attempt }]);
  reply(agent, 2, done({ kind: "released", revision: 13 }));
  agent.advance(3_600_000);
  assertEquals(requested(agent), []);
});

Deno.test("gobby_client withdraws a wait that was given up, in one message", () => {
  const agent = waiting({ deadlineMs: 400 });
  agent.take();
  agent.advance(400);
  const [failure, request, ...others] = sent(agent, "answer", "request")
    .map(({ message }) => message);
  assertEquals([Object(failure?.["outcome"]).certain, others], [false, []]);
  const { kind, session: of, key } = Object(request?.["operation"]);
  assertEquals([kind, of, key], ["withdraw", 5, "l"]);
});

Deno.test("gobby_client withdraws what is cancelled before it asks for anything else", () => {
  const agent = withSession();
  ask(agent, 2, acquire, { session: true });
  ask(agent, 3, get);
  ask(agent, 4, get);
  const attempt = requested(agent)[0]?.["attempt"];
  agent.deliver("v", { type: "cancel", id: 3 });
  assertEquals(outcomes(agent), []);
  agent.deliver("u", { type: "cancel", id: 3 });
  assertEquals(outcomes(agent), [[3, true]]);
  agent.deliver("u", { type: "cancel", id: 2 });
  const [failure, request] = sent(agent, "answer", "request").map(({ message }) => message);
  assertEquals([failure?.["id"], Object(failure?.["outcome"]).certain], [2, false]);
  assertEquals(request?.["operation"], { kind: "withdraw", session: 5, key: "l", attempt });
  reply(agent, Number(request?.["request"]), done({ kind: "waitCancelled", revision: 9 }));
  assertEquals(requested(agent), [get]);
  // A read that is under way continues, and so do requests of other users.
  agent.deliver("u", { type: "cancel", id: 4 });
  agent.deliver("v", { type: "cancel", id: 4 });
  assertEquals(outcomes(agent), []);
});

Deno.test("gobby_client goes on with a release that failed for its asker", () => {
  const agent = client();
  const release = { kind: "release", key: "l", token: 12 };
  ask(agent, 1, release, { deadlineMs: 800 });
  ask(agent, 2, release, { deadlineMs: 800 });
  seated(agent);
  agent.advance(800);
  // Neither failure is certain: the second release was not sent yet, but it will be.
  assertEquals(outcomes(agent), [[1, false], [2, false]]);
  agent.advance(60_000);
  agent.take();
  agent.deliver("s1", isMaster);
  assertEquals(requested(agent), [release]);
  reply(agent, 1, done({ kind: "released", revision: 13 }));
  assertEquals(requested(agent), [release]);
});

Deno.test("gobby_client asks again for a lock, or to release it, when the servers have forgotten it", () => {
  const agent = client();
  const attempt = askForeign(agent, foreign);
  reply(agent, 1, { kind: "expired" });
  assertEquals(sent(agent, "answer", "open").map(({ message }) => message.type), ["open"]);
  seated(agent);
  assertEquals(requested(agent), [{ ...foreign, attempt }]);
  reply(agent, 2, done({ kind: "acquired", token: 12 }));
  const release = { kind: "release", key: "l", token: 12 };
  ask(agent, 2, release);
  reply(agent, 3, { kind: "expired" });
  seated(agent);
  assertEquals(requested(agent), [release, release]);
  // A put might be carried out twice.
  reply(agent, 4, done({ kind: "released", revision: 13 }));
  ask(agent, 3, { kind: "put", key: "a", value: "1" });
  agent.take();
  reply(agent, 5, { kind: "expired" });
  assertEquals(outcomes(agent), [[3, false]]);
});

Deno.test("gobby_client withdraws a lock that it may have got before the servers forgot it", () => {
  const agent = client();
  const attempt = askForeign(agent, foreign, { deadlineMs: 800 });
  reply(agent, 1, { kind: "expired" });
  agent.advance(800);
  assertEquals(outcomes(agent), [[1, false]]);
  agent.deliver("s1", isMaster);
  seated(agent);
  assertEquals(requested(agent), [{ kind: "withdraw", session: 77, key: "l", attempt }]);
});

Deno.test("gobby_client asks for its seat again before a write if it has long written nothing", () => {
  const agent = client();
  const put = { kind: "put", key: "a", value: "1" };
  ask(agent, 1, put);
  seated(agent);
  reply(agent, 1, done({ kind: "stored", revision: 2, version: 1 }));
  agent.advance(60_000);
  agent.take();
  ask(agent, 2, get);
  assertEquals(requested(agent), [get]);
  reply(agent, 2, done(nothing));
  ask(agent, 3, put);
  assertEquals(sent(agent, "open", "request").map(({ message }) => message.type), ["open"]);
  seated(agent);
  assertEquals(requested(agent), [put]);
});

Deno.test("gobby_client gives its place in the queue back if it awaits too many locks", () => {
  const agent = client();
  for (let id = 1; id <= waitsMax + 1; id++) {
    ask(agent, id, { ...foreign, key: `l${id}` });
    if (id === 1) seated(agent);
    assertEquals(outcomes(agent), []);
    reply(agent, id, done({ kind: "waiting", ticket: 100 + id, ahead: 0 }));
  }
  const [failure, request] = sent(agent, "answer", "request").map(({ message }) => message);
  assertEquals([failure?.["id"], Object(failure?.["outcome"]).certain], [waitsMax + 1, false]);
  const { kind, key } = Object(request?.["operation"]);
  assertEquals([kind, key], ["withdraw", `l${waitsMax + 1}`]);
});

/** Sends a message from the master to the client's own watch. */
function toWatch(agent: Rig, type: string, watch: number, more: Fields): void {
  agent.deliver("s1", { type, client: nameOf(agent), watch, term: 1, ...more });
}

Deno.test("gobby_client keeps its place in a queue over a compaction, and asks about it once", () => {
  const agent = client();
  const hourMs = 3_600_000;
  const operation = { ...foreign, waitMs: hourMs };
  const attempt = askForeign(agent, operation);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  agent.take();
  toWatch(agent, "followEnded", 1, { end: { why: "compacted", oldest: 40 } });
  assertEquals(sent(agent, "follow", "request").map(({ message }) => message["next"]), [null]);
  // Only now can no event be missed between the answer and the watch.
  toWatch(agent, "following", 2, { next: 50 });
  assertEquals(requested(agent), [{ ...operation, waitMs: 0, attempt }]);
  reply(agent, 2, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  agent.advance(hourMs);
  assertEquals(sent(agent, "answer", "request"), []);
  const granted = { kind: "lockGranted", key: "l", session: 77, mode: "exclusive", ticket: 7 };
  const events = [{ ...granted, revision: 60, token: 60 }];
  toWatch(agent, "news", 2, { from: 50, next: 61, events });
  assertEquals(outcomes(agent), [[1, null]]);
});

Deno.test("gobby_client ends a wait after its time, which a new master would begin again", () => {
  const agent = client();
  askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  ask(agent, 2, { ...foreign, key: "m" });
  reply(agent, 2, done({ kind: "waiting", ticket: 8, ahead: 1 }));
  const ended = { kind: "waitEnded", key: "m", session: 77, ticket: 8, how: "cancelled" };
  toWatch(agent, "news", 1, { from: 8, next: 10, events: [{ ...ended, revision: 9 }] });
  agent.take();
  // The master that has begun the wait ends it by itself.
  agent.advance(foreign.waitMs);
  assertEquals(requested(agent), []);
  agent.advance(100);
  assertEquals(requested(agent), [{ kind: "cancelWait", key: "l", ticket: 7 }]);
});

Deno.test("gobby_client hears of a lock that it got while its watch was compacted", () => {
  const agent = client();
  askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  toWatch(agent, "followEnded", 1, { end: { why: "compacted", oldest: 40 } });
  toWatch(agent, "following", 2, { next: 50 });
  agent.take();
  reply(agent, 2, done({ kind: "acquired", token: 30 }));
  const [answer] = sent(agent, "answer");
  assertEquals(answer?.message["outcome"], {
    kind: "done",
    result: { kind: "acquired", token: 30 },
  });
});

Deno.test("gobby_client gives its place in the queue back if it cannot watch for the lock", () => {
  const agent = client();
  const attempt = askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  agent.take();
  toWatch(agent, "followEnded", 1, { end: { why: "limit", limit: "watches" } });
  const [failure, request] = sent(agent, "answer", "request").map(({ message }) => message);
  assertEquals(Object(failure?.["outcome"]).why, "the limit watches is reached");
  assertEquals(request?.["operation"], { kind: "withdraw", session: 77, key: "l", attempt });
});

Deno.test("gobby_client watches once for all locks that a session awaits", () => {
  const agent = client();
  askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  ask(agent, 2, { ...foreign, key: "m" });
  reply(agent, 2, done({ kind: "waiting", ticket: 9, ahead: 1 }));
  assertEquals(sent(agent, "follow").map(({ message }) => message["next"]), [8]);
  toWatch(agent, "following", 1, { next: 20 });
  ask(agent, 3, { ...foreign, key: "n" });
  reply(agent, 3, done({ kind: "waiting", ticket: 19, ahead: 1 }));
  assertEquals(sent(agent, "follow"), []);
  // Events between this ticket and its answer may have been delivered already.
  ask(agent, 4, { ...foreign, key: "o" });
  reply(agent, 4, done({ kind: "waiting", ticket: 15, ahead: 1 }));
  assertEquals(sent(agent, "follow").map(({ message }) => message["next"]), [16]);
});

Deno.test("gobby_client watches for the locks of each session by itself", () => {
  const agent = client();
  const attempt = askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  ask(agent, 2, { ...foreign, session: 88 });
  reply(agent, 2, done({ kind: "waiting", ticket: 9, ahead: 1 }));
  const follow = { type: "follow", client: nameOf(agent), oneShot: false, again: true };
  const locksOf = (session: number) => ({ kind: "session", session, only: "locks" });
  assertEquals(sent(agent, "follow").map(({ message }) => message), [
    { ...follow, watch: 1, target: locksOf(77), next: 8 },
    { ...follow, watch: 2, target: locksOf(88), next: 10 },
  ]);
  toWatch(agent, "followEnded", 1, { end: { why: "compacted", oldest: 40 } });
  toWatch(agent, "following", 3, { next: 50 });
  assertEquals(requested(agent), [{ ...foreign, waitMs: 0, attempt }]);
  reply(agent, 3, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  assertEquals(sent(agent, "answer", "request"), []);
  agent.deliver("u", { type: "cancel", id: 1 });
  const [unfollow, answer] = sent(agent, "unfollow", "answer").map(({ message }) => message);
  assertEquals([unfollow?.["watch"], answer?.["id"]], [3, 1]);
});

Deno.test("gobby_client gives up one wait, and goes on with its other work", () => {
  const agent = waiting();
  ask(agent, 3, { ...acquire, key: "m" }, { session: true });
  reply(agent, 4, done({ kind: "waiting", ticket: 9, ahead: 0 }));
  // The number of this request is that of a ticket.
  ask(agent, 7, { ...acquire, key: "n" }, { session: true });
  reply(agent, 5, done({ kind: "acquired", token: 12 }));
  assertEquals(outcomes(agent), [[7, null]]);
  ask(agent, 4, get);
  agent.deliver("u", { type: "cancel", id: 2 });
  assertEquals(outcomes(agent), [[2, false]]);
  reply(agent, 6, done(nothing));
  const [answer, withdraw] = sent(agent, "answer", "request").map(({ message }) => message);
  assertEquals([answer?.["id"], Object(withdraw?.["operation"]).kind], [4, "withdraw"]);
});

Deno.test("gobby_client does not ask about a lock that is no longer wanted", () => {
  const agent = client();
  askForeign(agent, foreign);
  reply(agent, 1, done({ kind: "waiting", ticket: 7, ahead: 1 }));
  ask(agent, 2, get);
  toWatch(agent, "followEnded", 1, { end: { why: "compacted", oldest: 40 } });
  toWatch(agent, "following", 2, { next: 50 });
  agent.deliver("u", { type: "cancel", id: 1 });
  agent.take();
  reply(agent, 2, done(nothing));
  assertEquals(requested(agent).map(({ kind }) => kind), ["withdraw"]);
  // Otherwise it would get a lock that no user knows of.
  reply(agent, 3, done({ kind: "waitCancelled", revision: 51 }));
  assertEquals(requested(agent), []);
});

Deno.test("gobby_client fails only what hangs on the session that it has lost", () => {
  const agent = waiting();
  ask(agent, 3, foreign);
  reply(agent, 4, done({ kind: "waiting", ticket: 9, ahead: 0 }));
  agent.take();
  agent.advance(3000);
  assertEquals(outcomes(agent), [[2, false]]);
});

Deno.test("gobby_client opens no session that is not needed any more", () => {
  const agent = client();
  ask(agent, 1, acquire, { session: true });
  agent.deliver("u", { type: "cancel", id: 1 });
  ask(agent, 2, { kind: "closeSession" }, { session: true });
  ask(agent, 3, get);
  seated(agent);
  assertEquals(requested(agent), [get]);
  // A session that is being opened when its user cancels is closed.
  reply(agent, 1, done(session));
  ask(agent, 4, acquire, { session: true });
  ask(agent, 5, { kind: "closeSession" }, { session: true });
  agent.deliver("u", { type: "cancel", id: 4 });
  reply(agent, 2, done(session));
  assertEquals(requested(agent).map(({ kind }) => kind), ["openSession", "closeSession"]);
});
