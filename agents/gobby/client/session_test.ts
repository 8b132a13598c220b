// The client's own session: who hears of it, how it is kept alive without a master, and how it stays apart from the
// sessions that the client opens and closes for its users.

import { assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { type Rig, rig } from "../../../sim/rig/rig.ts";
import {
  acquire,
  ask,
  client,
  done,
  type Fields,
  get,
  nothing,
  reply,
  requested,
  seated,
  sent,
  servers,
  session,
  withSession,
} from "../../../tests/gobby/client_rig.ts";
import { gobbyRules } from "../rules.ts";
import { gobbyClient } from "./client.ts";
import { usersMax } from "./state.ts";

const isMaster = { type: "master", mine: true, term: 1, master: "s1" };
const refusal = { kind: "refused", why: "limit", limit: "sessions", found: 2, allowed: 1 };
const getSession = { kind: "getSession" };

/** What users were told since the last look: the numbers of answered requests, and the states of the session. */
const told = (agent: Rig): Json[][] =>
  sent(agent, "answer", "session").map(({ to, message }) => [
    to,
    message["id"] ?? message["state"] ?? null,
  ]);

/** Who was sent messages of a type since the last look. */
const to = (agent: Rig, type: string) => sent(agent, type).map(({ to }) => to);

function keptAlive(agent: Rig, keepAlive: Fields | undefined): void {
  agent.deliver("s1", { ...keepAlive, type: "keptAlive", term: 1, ended: false });
}

Deno.test("gobby_client does not use a session that it has opened for a user", () => {
  const agent = client();
  const open = { kind: "openSession", client: "web", ttlMs: 3000 };
  agent.deliver("v", { type: "attend" });
  ask(agent, 1, open);
  ask(agent, 2, open);
  ask(agent, 3, acquire, { session: true });
  seated(agent);
  // A user's session is refused. The client may still open one for itself.
  reply(agent, 1, done(refusal));
  assertEquals(told(agent), [["u", 1]]);
  reply(agent, 2, done({ ...session, session: 77 }));
  const [answer, request, ...others] = sent(agent, "answer", "session", "request");
  assertEquals([answer?.message["id"], others], [2, []]);
  assertEquals(request?.message["operation"], { kind: "openSession", client: "c", ttlMs: 3000 });
});

Deno.test("gobby_client keeps its session when a user closes another one, or cannot close it", () => {
  const agent = withSession();
  ask(agent, 2, { kind: "closeSession", session: 77 });
  reply(agent, 3, done({ kind: "sessionEnded", revision: 6 }));
  ask(agent, 3, { kind: "closeSession" }, { session: true });
  reply(agent, 4, done(refusal));
  assertEquals(told(agent), [["u", 2], ["u", 3]]);
});

Deno.test("gobby_client opens its session at the start, however long that takes, and tells of it once", () => {
  const agent = client({ opensSession: true });
  agent.deliver("v", { type: "attend" });
  agent.advance(60_000);
  agent.deliver("s1", isMaster);
  agent.take();
  seated(agent);
  assertEquals(requested(agent).map(({ kind }) => kind), ["openSession"]);
  reply(agent, 1, done(session));
  reply(agent, 2, done(session));
  assertEquals(told(agent), [["v", "safe"]]);
});

Deno.test("gobby_client fails only what needs a session if it gets none", () => {
  const agent = client();
  ask(agent, 1, acquire, { session: true });
  ask(agent, 2, get);
  seated(agent);
  agent.deliver("u", { type: "cancel", id: 1 });
  assertEquals(told(agent), [["u", 1]]);
  reply(agent, 1, done(refusal));
  assertEquals(requested(agent), [get]);
  reply(agent, 2, done(nothing));
  assertEquals(told(agent), [["u", 2]]);
});

Deno.test("gobby_client opens a session although an earlier release has failed", () => {
  const agent = client();
  ask(agent, 1, { kind: "release", key: "l", token: 12 }, { deadlineMs: 50 });
  ask(agent, 2, acquire, { session: true });
  seated(agent);
  agent.advance(50);
  assertEquals(told(agent), [["u", 1]]);
  reply(agent, 1, { kind: "refused", why: "no" });
  const [request, ...others] = sent(agent, "answer", "request").map(({ message }) => message);
  assertEquals([Object(request?.["operation"]).kind, others], ["openSession", []]);
});

Deno.test("gobby_client goes on with a read when its session is lost", () => {
  const agent = withSession();
  ask(agent, 2, get);
  agent.suspend(3000);
  ask(agent, 3, get);
  assertEquals(told(agent), [["u", "lost"]]);
  reply(agent, 3, done(nothing));
  assertEquals(told(agent), [["u", 2]]);
});

Deno.test("gobby_client does not call a session safe that ended while its machine was suspended", () => {
  const agent = withSession();
  agent.suspend(3000);
  agent.deliver("v", { type: "attend" });
  assertEquals(told(agent), [["u", "lost"]]);
});

Deno.test("gobbyRules.leftMs() gives a session no more time because the wall clock was set back", () => {
  assertEquals(gobbyRules.leftMs({ now: 100, wallNow: 100 }, { now: 40, wallNow: 10 }), 60);
});

Deno.test("gobby_client tells a limited number of users of its session, and none that does not use it", () => {
  const users = Array.from({ length: usersMax + 1 }, (_, index) => `user${index}`);
  const agent = rig(gobbyClient, {
    id: "c",
    attrs: { servers },
    peers: [...servers, ...users, "reader", "late"],
  });
  agent.deliver("s1", isMaster);
  agent.deliver("reader", { type: "ask", id: 1, operation: get });
  for (const user of users) agent.deliver(user, { type: "attend" });
  agent.deliver("late", { type: "ask", id: 1, operation: getSession, session: true });
  seated(agent);
  reply(agent, 1, done(nothing));
  agent.take();
  reply(agent, 2, done(session));
  assertEquals(to(agent, "session"), users.slice(0, usersMax));
});

Deno.test("gobby_client sends nothing and sets no timer once its session is over", () => {
  const closed = withSession();
  ask(closed, 2, { kind: "closeSession" }, { session: true });
  reply(closed, 3, done({ kind: "sessionEnded", revision: 6 }));
  assertEquals(closed.nextTimerMs, undefined);
  const lost = client();
  ask(lost, 1, getSession, { session: true });
  seated(lost);
  lost.advance(50);
  reply(lost, 1, done(session));
  reply(lost, 2, done(session));
  lost.take();
  // It notices the loss when a keep-alive is due.
  lost.suspend(3000);
  lost.advance(950);
  assertEquals(lost.take().sent.map(({ message }) => message["state"]), ["lost"]);
  assertEquals(lost.nextTimerMs, undefined);
});

Deno.test("gobby_client keeps its next session alive although the last one got no answer", () => {
  const agent = withSession();
  agent.advance(1000);
  agent.suspend(2000);
  ask(agent, 2, getSession, { session: true });
  reply(agent, 3, done({ ...session, session: 6 }));
  reply(agent, 4, done({ ...session, session: 6 }));
  agent.take();
  agent.advance(1000);
  assertEquals(agent.take().sent.map(({ to, message }) => [to, message.type, message["session"]]), [
    ["s1", "keepAlive", 6],
  ]);
});

Deno.test("gobby_client looks for a master to keep its session alive, and asks it once", () => {
  const agent = withSession({ retryMsMax: 400 });
  agent.deliver("s1", { ...isMaster, mine: false, master: null });
  agent.take();
  agent.advance(999);
  assertEquals(to(agent, "checkMaster"), []);
  for (const ms of [1, 400, 400]) {
    agent.advance(ms);
    assertEquals(to(agent, "checkMaster"), servers);
  }
  const silent = withSession({ retryMsMax: 5000 });
  silent.advance(1000);
  assertEquals(to(silent, "keepAlive"), ["s1"]);
  // Now the session is in doubt as well, which is no reason to look twice.
  silent.advance(1000);
  assertEquals(to(silent, "checkMaster"), servers);
  silent.deliver("s1", isMaster);
  const [again] = sent(silent, "keepAlive");
  keptAlive(silent, again?.message);
  assertEquals(silent.take().sent.map(({ message }) => message["state"]), ["safe"]);
});

Deno.test("gobby_client remembers its last 16 keep-alives, and ignores the answers to others", () => {
  const agent = withSession();
  /** The first keep-alive to so many new masters. */
  const greeting = (...masters: string[]) => {
    agent.advance(100);
    for (const master of masters) agent.deliver(master, isMaster);
    return sent(agent, "keepAlive")[0]?.message;
  };
  const forgotten = greeting("s2");
  const oldest = greeting(...Array(8).fill(["s1", "s2"]).flat());
  keptAlive(agent, forgotten);
  keptAlive(agent, oldest);
  // The session counts from the oldest one that is remembered, which was sent at 200.
  agent.advance(1999);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), [["u", "jeopardy"]]);
});
