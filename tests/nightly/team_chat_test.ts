// The simulation of examples/team_chat passes, and catches a canary for each of its invariants.

import { assertEquals, assertMatch } from "@std/assert";
import { ovid, projectPath } from "../e2e/shared/support.ts";
import { simulateExample } from "./simulate_example.ts";

Deno.test("the simulation of the team chat passes", async () => {
  const { code, printed } = await simulateExample("team_chat", 20);
  assertEquals(code, 0, printed);
});

Deno.test("the chat's five groups serve again after a cold start on two boxes", async () => {
  const grid = projectPath("examples/team_chat/grid.json");
  const { code, stdout } = await ovid(["sim", grid, "931891", "--counts"]);
  assertEquals(code, 0, stdout);
  assertMatch(stdout, /fault\.coldStart/);
});

const canaries = [{
  what: "a user who joins a channel of another workspace",
  changes: [
    ["user.ts", "!isOwn || ", ""],
    ["channel.ts", "workspaceOf(user) !== workspaceOf(channel) || ", ""],
  ],
  says: /\w+\/\w+ is in \w+\/\w+/,
}, {
  what: "a ticket that was declined",
  changes: [["assistant.ts", "decision?.approve ?", "decision ?"]],
  says: /files a ticket without an approval/,
}, {
  what: "an erasure that leaves a reaction",
  changes: [["channel.ts", "deleted(old) : { ...old, reactions }", "deleted(old) : old"], [
    "erasure.ts",
    "rows.length > 0",
    "rows.length > 99",
  ]],
  says: /the message \d+ of \S+ has sim\/leaver/,
}, {
  what: "an erasure that leaves the runs that have read a message",
  changes: [["erasure.ts", "in: joined", "in: []"]],
  says: /the run \S+ has read sim\/leaver/,
}] as const;

for (const { what, changes, says } of canaries) {
  Deno.test(`the simulation of the team chat finds ${what}`, async () => {
    const { printed } = await simulateExample("team_chat", 100, changes);
    assertMatch(printed, says);
  });
}
