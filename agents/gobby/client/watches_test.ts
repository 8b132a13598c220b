// How a client keeps its watches in step with the master, and finds another master if it has only watches.

import { assert, assertEquals } from "@std/assert";
import type { Rig } from "../../../sim/rig/rig.ts";
import { client, type Fields, nameOf, sent, servers } from "../../../tests/gobby/client_rig.ts";

const isMaster = { type: "master", mine: true, term: 1, master: "s1" };

function watch(agent: Rig, id: number, more: Fields = {}): void {
  agent.deliver("u", { type: "watch", id, target: { kind: "all" }, ...more });
}

function toWatch(agent: Rig, type: string, watch: number, more: Fields): void {
  agent.deliver("s1", { type, client: nameOf(agent), watch, term: 1, ...more });
}

/** Lets its next timer fire, and gives the time until then and what it sent. */
function next(agent: Rig): { ms: number; sent: string[] } {
  const ms = agent.nextTimerMs ?? Infinity;
  agent.take();
  agent.advance(ms);
  return { ms, sent: agent.take().sent.map(({ to, message }) => `${to} ${message.type}`) };
}

const looks = servers.map((server) => `${server} checkMaster`);

Deno.test("gobby_client says how far a watch is, and asks the master to confirm where it begins or resumes", () => {
  const agent = client();
  watch(agent, 1, { from: 2 });
  const event = { kind: "sessionEnded", session: 1, how: "closed", revision: 4 };
  toWatch(agent, "news", 1, { from: 2, next: 5, events: [event] });
  agent.deliver("s2", { ...isMaster, master: "s2" });
  const follows = sent(agent, "follow").map(({ to, message }) => [
    to,
    message["next"],
    message["again"],
  ]);
  assertEquals(follows, [["s1", 2, true], ["s1", 5, false], ["s2", 5, true]]);
});

Deno.test("gobby_client confirms its first watch in time, however many others begin", () => {
  const agent = client({ refreshMs: 1000 });
  watch(agent, 1, { from: 2 });
  agent.take();
  for (let id = 2; id <= 11; id++) {
    agent.advance(100);
    watch(agent, id);
    toWatch(agent, "following", id, { next: 5 });
  }
  const numbers = sent(agent, "follow").map(({ message }) => message["watch"]);
  assertEquals(numbers.filter((number) => number === 1), [1]);
});

Deno.test("gobby_client with only a watch keeps looking for a master until there is one", () => {
  const agent = client({ refreshMs: 1000, retryMsMax: 200 });
  watch(agent, 1, { from: 2 });
  agent.deliver("s1", { ...isMaster, mine: false, master: null });
  const pauses = Array.from({ length: 6 }, () => {
    const { ms, sent } = next(agent);
    assertEquals(sent, looks);
    return ms;
  });
  // Perhaps only a message was lost, so it soon looks a second time.
  assertEquals(pauses[1], 200);
  pauses.splice(1, 1);
  assert(pauses.every((ms) => ms >= 500 && ms <= 1000), `${pauses}`);
  agent.deliver("s1", isMaster);
  assertEquals(sent(agent, "follow").length, 1);
  toWatch(agent, "following", 1, { next: 2 });
  // A master that answers is asked less often.
  for (let time = 0; time < 3; time++) {
    const { ms, sent } = next(agent);
    assert(ms >= 500 && ms <= 1000, `${ms}`);
    assertEquals(sent, ["s1 follow"]);
    toWatch(agent, "following", 1, { next: 2 });
  }
});

Deno.test("gobby_client ends only the watch of the user that asks for it", () => {
  const agent = client();
  watch(agent, 1);
  agent.deliver("v", { type: "unwatch", id: 1 });
  assertEquals(sent(agent, "unfollow"), []);
  agent.deliver("u", { type: "unwatch", id: 1 });
  assertEquals(sent(agent, "unfollow").length, 1);
  // The answer of the master was on its way.
  toWatch(agent, "following", 1, { next: 2 });
  assertEquals(sent(agent, "watching"), []);
});

Deno.test("gobby_client tells how far a watch is when it has passed revisions without events", () => {
  const agent = client();
  watch(agent, 3, { from: 2 });
  for (const next of [2, 5, 5, 4, 5, 6]) toWatch(agent, "following", 1, { next });
  assertEquals(sent(agent, "watching").map(({ message }) => message["from"]), [2, 5, 6]);
});
