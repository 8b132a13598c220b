import { assertEquals } from "@std/assert";
import { warningsOf } from "./warnings.ts";

Deno.test("warningsOf() counts the unindexed entities of an agent, and not those of its replicas", () => {
  const statuses = [
    { agent: "users", says: { entities: 9, unindexed: 2 } },
    { agent: "users/r1of3", says: { position: 7, unindexed: 2 } },
  ];
  const answers = [{ box: "b", status: { box: "b", awaits: [], links: [], statuses } }];
  const warnings = warningsOf(answers, { agents: new Map() }, (...words) => words.join(" "));
  assertEquals(warnings.map(({ text }) => text), [
    "users cannot index 2 of its entities: deploy corrected code; see why with entities users --failing",
  ]);
});
