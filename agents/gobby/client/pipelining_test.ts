import { assertEquals } from "@std/assert";
import {
  acquire,
  ask,
  client,
  done,
  get,
  nothing,
  reply,
  seated,
  sent,
  withSession,
} from "../../../tests/gobby/client_rig.ts";

const put = (value) => ({ kind: "put", key: "a", value: String(value) });
const stored = { kind: "stored", revision: 2, version: 1 };

/** A client whose first request has these operations, with ids from 0. */
function asking(operations, fields = {}, agent = client()) {
  const asks = operations.map((operation, id) => ({ id, operation, ...fields[id] }));
  agent.deliver("u", { type: "askAll", asks });
  seated(agent);
  return agent;
}

/** What the client has said since the last look. */
function said(agent) {
  return sent(agent, "request", "answer").map(({ message }) => {
    const { type, id, outcome, request, operation, more = [] } = message;
    if (type === "answer") return `${id} ${outcome.result?.kind ?? `failed ${outcome.certain}`}`;
    return `#${request} ${[operation, ...more].map((each) => each.value ?? each.kind).join(" ")}`;
  });
}

Deno.test("concurrent asks share a request, and each has its own result", () => {
  const agent = asking([put(0), { kind: "nonsense" }, put(2), get, put(4)]);
  assertEquals(said(agent), ["1 failed true", "#1 0 2 get 4"]);
  ask(agent, 5, put(5));
  ask(agent, 6, put(6));
  const refused = { kind: "refused", why: "writtenTwice", key: "a" };
  reply(agent, 1, { ...done(stored), more: [refused, { kind: "tooLong", length: 9 }, stored] });
  assertEquals(said(agent), ["0 stored", "2 refused", "3 failed false", "4 stored", "#2 5 6"]);
});

Deno.test("an operation that no master takes from a client fails alone", () => {
  const agent = asking([{ kind: "expireKey", key: "a", modifyRevision: 1 }, put(1), put(2)]);
  assertEquals(said(agent), ["0 failed true", "#1 1 2"]);
});

Deno.test("no write follows a first read in a request, which the group would not remember", () => {
  const agent = asking([get, get, put(2), get]);
  assertEquals(said(agent), ["#1 get get"]);
  reply(agent, 1, { ...done(nothing), more: [nothing] });
  assertEquals(said(agent).at(-1), "#2 2 get");
});

Deno.test("what a master leaves undone goes into the next request, which then is short", () => {
  const agent = asking([0, 1, 2, 3, 4, 5, 6, 7].map(put));
  said(agent);
  reply(agent, 1, done(stored));
  assertEquals(said(agent), ["0 stored", "#2 1 2"]);
  reply(agent, 2, { ...done(stored), more: [stored] });
  assertEquals(said(agent).at(-1), "#3 3 4 5 6");
});

Deno.test("a deadline fails one call of a request, which is repeated unchanged", () => {
  const agent = asking([put(0), put(1), put(2)], { 1: { deadlineMs: 20 } });
  ask(agent, 3, put(3), { deadlineMs: 30 });
  said(agent);
  agent.advance(150);
  assertEquals(said(agent), ["1 failed false", "3 failed true", "#1 0 1 2"]);
  reply(agent, 1, done(stored));
  assertEquals(said(agent), ["0 stored", "#2 2"]);
});

Deno.test("a request has at most 256 operations, and as many characters as a master takes", () => {
  const countOf = (operations) =>
    1 + (sent(asking(operations), "request")[0].message.more?.length ?? 0);
  assertEquals(countOf(Array(300).fill(get)), 256);
  assertEquals(countOf(Array(9).fill(put("x".repeat(50_000)))), 3);
  assertEquals(countOf([put("x".repeat(90_000)), get]), 2);
  assertEquals(countOf([put("x".repeat(200_000)), get]), 1);
  assertEquals(countOf([put(0), put("x".repeat(500_000))]), 1);
});

Deno.test("a wait for a lock holds up no neighbour, and a cancelled acquire is withdrawn before the next", () => {
  const own = { session: true };
  const other = { ...acquire, key: "m" };
  const agent = asking([acquire, other, put(2), other], { 0: own, 1: own, 3: own }, withSession());
  assertEquals(said(agent), ["#3 acquire acquire 2"]);
  agent.deliver("u", { type: "cancel", id: 1 });
  const waiting = { kind: "waiting", ticket: 7, ahead: 0 };
  reply(agent, 3, { ...done(waiting), more: [{ kind: "acquired", token: 8 }, stored] });
  assertEquals(said(agent), ["1 failed false", "2 stored", "#4 withdraw acquire"]);
});

Deno.test("a client that was forgotten repeats only what may happen twice", () => {
  const release = { kind: "release", key: "l", token: 3 };
  const agent = asking([put(0), release, put(2)]);
  said(agent);
  reply(agent, 1, { kind: "expired" });
  seated(agent);
  assertEquals(said(agent), ["0 failed false", "2 failed false", "#2 release"]);
});
