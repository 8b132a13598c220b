import { assertEquals, assertGreater, assertStringIncludes } from "@std/assert";
import { makeLeaseNode } from "../../../agents/lease/node.ts";
import { type LeaseRules, leaseRules } from "../../../agents/lease/rules.ts";
import { explore } from "../../../tests/rigs/explore.ts";
import { withAgents } from "../../../tests/rigs/with_agents.ts";
import type { BoxState } from "../../explore/state.ts";
import { choicesOf } from "../../explore/grid_state.ts";
import { leaseSubject as subject } from "./explore.ts";
import { boxId } from "../../world/plain_grid.ts";
import { slow, verySlow } from "../../../tests/rigs/slow.ts";

function broken(rules: Partial<LeaseRules>) {
  return withAgents(subject, makeLeaseNode({ ...leaseRules, ...rules }));
}

verySlow.test("explore() goes through all of lease, with a timer or with a crash, and finds nothing", () => {
  const timer = explore(subject, { timers: 1, crashes: 0 });
  const crash = explore(subject, { timers: 0, crashes: 1 });
  assertEquals([timer.complete, timer.violation], [true, undefined]);
  assertEquals([crash.complete, crash.violation], [true, undefined]);
  // Far fewer would mean that something never happens.
  assertGreater(timer.states, 30_000);
  assertGreater(crash.states, 10_000);
});

slow.test("explore() reaches an owner in lease, and a second one after the first", () => {
  const owners = new Set<string>();
  const watched: typeof subject = {
    ...subject,
    judge(seen, step, violated) {
      const next = subject.judge(seen, step, violated);
      for (const agent of Object.keys(next)) owners.add(agent);
      return next;
    },
  };
  explore(watched, { timers: 1, crashes: 0 });
  assertEquals([...owners].sort(), ["n1", "n2"]);
});

slow.test("explore() finds an acceptor of a lease that votes as soon as it has started", () => {
  const { violation } = explore(broken({ firstVoteAt: (startedAt) => startedAt }), { timers: 0 });
  assertStringIncludes(violation?.what ?? "", "owns the lease while");
  assertEquals(violation?.story.some((line) => line.includes("crashes")), true);
});

slow.test("explore() finds an owner of a lease that takes slow and fast clocks for right", () => {
  const bounds = { timers: 1, crashes: 0 };
  const { violation } = explore(broken({ countedMs: (leaseMs) => leaseMs }), bounds);
  assertEquals(violation?.what, "n2 owns the lease while n1 does");
});

Deno.test("choicesOf(): in a time of all boxes only those timers may fire that are due first", () => {
  const box = (dueUs: number | undefined): BoxState => ({
    ...{ id: 0, box: boxId("b"), agents: new Map(), up: true, life: 1, now: 0, durable: "" },
    ...{ images: new Map(), wakeAt: dueUs === undefined ? undefined : dueUs / 1000, dueUs },
  });
  const timers = (us: number, ...dues: (number | undefined)[]) => {
    const whole = { us, boxes: () => dues.map(box), inFlight: () => 0, left: () => 1 };
    return choicesOf(whole, []).map((choice) => "box" in choice ? choice.box : -1);
  };
  assertEquals(timers(0, 3000, 2000, undefined, 2000), [1, 3]);
  // Both timers are overdue, so either may fire next.
  assertEquals(timers(5000, 3000, 2000, 6000), [0, 1]);
});
