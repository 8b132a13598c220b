// One link of a group is cut for good. The leader must reach a majority, and must not be replaced again.

import { assert, assertEquals } from "@std/assert";
import {
  type GroupOptions,
  put as paxosPut,
  SimulatedGroup as PaxosGroup,
} from "../../tests/rigs/paxos_group.ts";
import { groupOf, put, stored } from "../../tests/rigs/vr_group.ts";
import { slow } from "../../tests/rigs/slow.ts";

function pairsOf(replicas: number): [string, string][] {
  const ids = Array.from({ length: replicas }, (_, index) => `br${index}`);
  return ids.flatMap((a, index) => ids.slice(index + 1).map((b): [string, string] => [a, b]));
}

const groups = {
  vr: () => groupOf({ replicas: 3 }),
  paxos: () => new PaxosGroup({ members: 3 }),
};

for (const replicas of [3, 4, 5]) {
  Deno.test(`vr: with any link of ${replicas} replicas cut, one primary stays, and all keep up`, () => {
    for (const [a, b] of pairsOf(replicas)) {
      const group = groupOf({ replicas });
      group.ask(put("a", "1"));
      group.world.cut(a, b);
      group.runFor(1000);
      const primary = group.primary();
      for (let number = 0; number < 20; number++) {
        assertEquals(group.ask(put("a", `${number}`), 50), stored);
        group.runFor(100);
      }
      assertEquals(group.primary(), primary, `${a} ${b}`);
      group.runUntil(() => group.converged(), 1000, "all replicas to catch up");
    }
  });

  slow.test(`paxos: with any link of ${replicas} members cut, one leader stays, and all keep up`, () => {
    for (const [a, b] of pairsOf(replicas)) {
      const group = new PaxosGroup({ members: replicas });
      group.ask(paxosPut("a", "1"));
      group.world.cut(a, b);
      group.runFor(1000);
      const leader = group.leader();
      for (let number = 0; number < 20; number++) {
        assertEquals(group.ask(paxosPut("a", `${number}`), 50), stored);
        group.runFor(100);
      }
      assertEquals(group.leader(), leader, `${a} ${b}`);
      group.agree();
    }
  });

  const quorum = Math.floor(replicas / 2) + 1;
  if (quorum < 3) continue;

  Deno.test(`vr: of ${replicas} replicas a bare quorum finds the one primary that reaches all of it`, () => {
    for (const [a, b] of pairsOf(quorum)) {
      const group = groupOf({ replicas });
      group.ask(put("a", "1"));
      group.world.cut(a, b);
      for (let down = quorum; down < replicas; down++) group.world.crash(`br${down}`);
      assertEquals(group.ask(put("a", "2"), 3000), stored);
    }
  });

  Deno.test(`paxos: of ${replicas} members a bare quorum finds the one leader that reaches all of it`, () => {
    for (const [a, b] of pairsOf(quorum)) {
      const group = new PaxosGroup({ members: replicas });
      group.ask(paxosPut("a", "1"));
      group.world.cut(a, b);
      for (let down = quorum; down < replicas; down++) group.world.crash(`br${down}`);
      assertEquals(group.ask(paxosPut("a", "2"), 3000), stored);
    }
  });
}

Deno.test("paxos: two leaders that do not hear each other duel where one member is enough to miss one", () => {
  const scoutsOf = (options: GroupOptions) => {
    const group = new PaxosGroup(options);
    group.ask(paxosPut("a", "1"));
    group.world.cut("br0", "br1");
    group.runFor(5000);
    return group.notes.get("paxos.scout") ?? 0;
  };
  const attrs = { leaseMs: 0 };
  assertEquals(scoutsOf({ attrs }), 1);
  assert(scoutsOf({ attrs, rules: { isMissed: () => true } }) > 5);
});

const ways: readonly [from: string, to: string, oneWay: boolean][] = [
  ["badmin", "br0", false],
  ["badmin", "br0", true],
  ["br0", "badmin", true],
];

for (const [protocol, make] of Object.entries(groups)) {
  Deno.test(`${protocol}: a client that has lost the leader's link is served through another replica`, () => {
    for (const [from, to, oneWay] of ways) {
      const group = make();
      group.ask(put("a", "1"));
      group.world.cut(from, to, { oneWay });
      assertEquals(group.ask(put("a", "2"), 1000), stored);
      const puts = (withinMs: number) => {
        for (let number = 0; number < 20; number++) {
          assertEquals(group.ask(put("a", `${number}`), withinMs), stored);
          group.runFor(20);
        }
      };
      // Less than a retry takes.
      puts(20);
      group.world.heal(from, to, { oneWay });
      puts(20);
    }
  });
}
