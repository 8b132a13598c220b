// An exhaustive search that takes too long for the unit tests.

import { assertEquals, assertGreater } from "@std/assert";
import { paxosSubject } from "../../sim/scenarios/paxos/explore.ts";
import { explore } from "../rigs/explore.ts";

Deno.test("explore() goes through all of paxos with a second leader, and finds nothing", () => {
  const { complete, violation, states } = explore(paxosSubject);
  assertEquals([complete, violation], [true, undefined]);
  // Far fewer would mean that something never happens.
  assertGreater(states, 300_000);
});
