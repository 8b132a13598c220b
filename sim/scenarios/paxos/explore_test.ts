import { assertEquals, assertGreater, assertStringIncludes } from "@std/assert";
import { makePaxosMember } from "../../../agents/built_in_replicas.ts";
import type { PaxosRules } from "../../../agents/paxos/rules.ts";
import { explore } from "../../../tests/rigs/explore.ts";
import { withAgents } from "../../../tests/rigs/with_agents.ts";
import { impatientPaxos, paxosSubject as subject } from "./explore.ts";
import { slow, verySlow } from "../../../tests/rigs/slow.ts";

function broken(rules: Partial<PaxosRules>) {
  return withAgents(subject, makePaxosMember({ rules: { ...impatientPaxos, ...rules } }));
}

Deno.test("explore() goes through all of paxos in which no timer fires, and finds nothing", () => {
  const { complete, violation, states } = explore(subject, { timers: 0 });
  assertEquals([complete, violation], [true, undefined]);
  assertGreater(states, 300);
});

slow.test("explore() tells the shortest stories of broken rules of paxos", () => {
  const stories: readonly [Partial<PaxosRules>, steps: number, what: string][] = [
    [{ pollSize: ({ asked }) => asked.size }, 1, "r1 takes slot 1 for decided"],
    [{ promiseRecord: () => undefined }, 0, "which its disk does not know"],
    [{ mayAccept: () => true }, 7, "who leads has promised its own ballot"],
    [{ isPreempted: (own, heard) => own.round !== heard.round }, 2, "faults"],
  ];
  for (const [rules, steps, what] of stories) {
    const { violation } = explore(broken(rules));
    assertEquals(violation?.steps, steps, violation?.what);
    assertStringIncludes(violation?.what ?? "", what);
  }
});

verySlow.test("explore() finds a leader of paxos that does not wait for what is decided", () => {
  const { violation } = explore(broken({ mayLead: () => true }));
  assertStringIncludes(violation?.what ?? "", "chooses []");
});
