import { assertEquals } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { agentId } from "../../core/id.ts";
import { rig } from "../../sim/rig/rig.ts";
import {
  ballot,
  type Member,
  member,
  opening,
  p1b,
  p2a,
  p2b,
  sentTo,
} from "../../tests/rigs/paxos_member.ts";
import { bottom } from "./ballot.ts";
import { paxosMember } from "../built_in_replicas.ts";

const leading = { round: 1, leader: "r0" };
const own = { epoch: 0, ballot: leading };

/** What a member of r0, r1 and r2 asks r2 to promise when it is told to lead, after `from` has sent it `heard`. */
function sentWhenToldToLead(id: string, from: string, ...heard: AnyMessage[]): AnyMessage[] {
  const attrs = { replicas: ["r0", "r1", "r2"], machine: "kv", bootstrap: true };
  const agent = rig(paxosMember, { id, attrs, peers: ["r0", "r1", "r2", "r3", "d"] });
  for (const message of heard) agent.deliver(from, message);
  agent.take();
  agent.deliver("d", { type: "lead" });
  const { sent } = agent.take();
  agent.deliver("d", { type: "lead" });
  assertEquals(agent.take().sent, [], "it is not begun again");
  return sent.filter(({ to, message }) => to === "r2" && message.type === "p1a")
    .map(({ message }) => message);
}

Deno.test("paxos_member: begins a later ballot when it is told to lead", () => {
  const ping = { type: "ping", ...own, decided: 0 };
  assertEquals(sentWhenToldToLead("r1", "r0", ping), [
    { type: "p1a", epoch: 0, ballot: { round: 2, leader: "r1" }, after: 0 },
  ]);
});

Deno.test("paxos_member: does not lead while it is behind", () => {
  assertEquals(sentWhenToldToLead("r1", "r0", { type: "ping", ...own, decided: 5 }), []);
});

Deno.test("paxos_member: a leader, or a member outside the configuration, ignores a request to lead", () => {
  const promise = { asked: leading, decided: 0, after: 0, until: 0, more: false, pvalues: [] };
  assertEquals(sentWhenToldToLead("r0", "r1", { type: "p1b", ...own, ...promise }), []);
  assertEquals(sentWhenToldToLead("r3", "r0"), []);
});

Deno.test("paxos_member: promises its own ballot as soon as the lease that it has granted is over", () => {
  // It repeats its own questions too late to lead by them.
  const agent = member("r1", { leaseMs: 100, resendMs: 10_000 });
  agent.deliver("r0", { ...p2a(1, 1, "r0", [opening]), lease: { start: 1, sentAt: 0 } });
  agent.deliver("d", { type: "lead" });
  const asked = ballot(2, "r1");
  const proposed = [99, 1].map((ms) => {
    agent.advance(ms);
    agent.deliver("r2", p1b({ ballot: asked, asked }));
    return sentTo(agent, "r2", "p2a").map(({ slot }) => slot);
  });
  assertEquals(proposed, [[], [1]]);
});

Deno.test("paxos_member: a request waits while a member tries to lead, and before there is any leader", () => {
  const first = member();
  first.deliver("c", { type: "request", ...opening });
  first.deliver("r1", p1b());
  assertEquals(sentTo(first, "r1", "p2a"), [p2a(1, 1, "r0", [opening])]);
  assertEquals(sentTo(first, "c", "group"), []);
  const second = member("r1");
  second.deliver("c", { type: "request", ...opening });
  assertEquals(second.sent, []);
  second.deliver("r0", { type: "ping", ...own, decided: 0 });
  assertEquals(sentTo(second, "c", "group").map(({ primary }) => primary), ["r0"]);
});

Deno.test("paxos_member: tells its follower that it leads once it has executed what it took over", () => {
  const agent = member();
  const told = () => agent.take().sent.filter(({ to }) => to === "d").map(({ message }) => message);
  agent.deliver("d", { type: "follow" });
  assertEquals(told(), [{ type: "leading", leads: false }]);
  const pvalues = [{ slot: 1, ballot: bottom, value: [opening] }];
  agent.deliver("r1", p1b({ until: 1, pvalues }));
  assertEquals(told(), []);
  agent.deliver("r1", p2b(1));
  assertEquals(told(), [{ type: "leading", leads: true }]);
});

Deno.test("paxos_member: a leader whose box stops ends when another one leads, and sends clients there", () => {
  const agent = member();
  agent.deliver("r1", p1b());
  agent.deliver("c", { type: "request", ...opening });
  agent.take();
  agent.stop();
  assertEquals(agent.take().sent, [{ to: "r1", message: { type: "lead" } }]);
  const next = { epoch: 0, ballot: ballot(2, "r1") };
  agent.deliver("r1", { type: "p1a", ...next, after: 0 });
  assertEquals([agent.stopped, sentTo(agent, "c", "group")], [false, []]);
  agent.deliver("r1", { type: "ping", ...next, decided: 0 });
  assertEquals(agent.stopped, true);
  assertEquals(sentTo(agent, "c", "group").map(({ primary }) => primary), ["r1"]);
});

Deno.test("paxos_member: a leader whose box stops gives its successor a whole wait to take over", () => {
  const agent = member();
  agent.deliver("r1", p1b());
  agent.advance(100);
  agent.stop();
  const stopped = [119, 61].map((ms) => {
    agent.advance(ms);
    return agent.stopped;
  });
  assertEquals(stopped, [false, true]);
});

Deno.test("status() says that a member is not ready while it lacks what its leader has decided", () => {
  const statusOf = (agent: Member) => {
    const ctx = {
      now: agent.now,
      self: agentId(agent.id),
      attrs: { viewChangeMs: 120 },
      system: { peers: { isClosed: () => true } },
    };
    const { leader, ready } = paxosMember.status?.(agent.state, ctx) ?? {};
    return [leader, ready];
  };
  const agent = member("r1");
  agent.deliver("r0", { type: "ping", ...own, decided: 0 });
  assertEquals(statusOf(agent), ["r0", true]);
  agent.deliver("r0", { type: "ping", ...own, decided: 2 });
  assertEquals(statusOf(agent), ["r0", false]);
  const first = member();
  first.deliver("r1", p1b({ decided: 2 }));
  assertEquals(
    statusOf(first),
    [null, true],
    "a member that tries to lead is no leader yet",
  );
});

Deno.test("paxos_member: no p2a can leave before the member's own late promise is on disk", () => {
  const agent = member("r1", { leaseMs: 100 });
  agent.deliver("r0", { ...p2a(1, 1, "r0", [opening]), lease: { start: 1, sentAt: 0 } });
  agent.deliver("d", { type: "lead" });
  agent.take();
  // The old leader's answer ends its lease, so the member promises and proposes in one step.
  const later = ballot(2, "r1");
  agent.deliver("r0", p1b({ ballot: later, asked: later }));
  const { appended, sent } = agent.take();
  assertEquals(appended.map(({ kind }) => kind), ["promise", "accept"]);
  assertEquals(sent.slice(0, 3).map(({ message }) => message.type), ["ping", "ping", "p2a"]);
});
