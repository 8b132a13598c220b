// Gobby on three boxes, through its library and through its command.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { GobbyBoxes } from "../e2e/shared/gobby_support.ts";

Deno.test("GobbyClient puts, swaps and watches on real boxes, over a kill -9 of the master", async () => {
  await using boxes = new GobbyBoxes().startAll();
  await using gobby = boxes.client({ deadlineMs: 120_000 });
  const { revision } = await gobby.put("a", "1");
  using watch = gobby.watch({ kind: "key", key: "a" }, { from: 1 });
  assertEquals(await gobby.cas("a", revision - 1, "2"), undefined);
  assertEquals((await gobby.cas("a", revision, "2"))?.version, 2);
  const { master } = await gobby.status();
  await boxes.kill(master);
  await gobby.put("a", "3");
  assertEquals((await gobby.get("a"))?.value, "3");
  assert((await gobby.status()).master !== master, "another server is the master");
  const values: string[] = [];
  for await (const event of watch) {
    if (event.kind === "keyStored" && values.push(event.entry.value) === 3) break;
  }
  assertEquals(values, ["1", "2", "3"]);
});

Deno.test("ovid gobby puts, gets, swaps, lists, watches, saves and restores", async () => {
  await using boxes = new GobbyBoxes().startAll();
  const run = (args: string[], stdin = "") => boxes.gobby([...args, "--timeout", "120000"], stdin);
  const put = await run(["put", "colour", "blue"]);
  assertEquals(put.code, 0, put.stderr);
  assertEquals(put.stdout, "stored\n");
  assertEquals((await run(["get", "colour"])).stdout, "blue\n");
  const entry = JSON.parse((await run(["get", "colour", "--json"])).stdout);
  const revision: number = entry.modifyRevision;
  const stale = await run(["cas", "colour", `${revision + 1}`, "red"]);
  assertEquals([stale.stdout, stale.code], ["the key has another revision\n", 1]);
  assertEquals(entry.value, "blue");

  const talk = await run(
    [],
    `put "with space" 'it''s' \nrange ''\nget nothing\nsing\nstatus\n`,
  );
  assertEquals(talk.code, 1);
  assertStringIncludes(talk.stdout, `colour blue  (revision ${revision})\n"with space" its  (`);
  assertMatch(talk.stdout, /no such key\nstore +\S+\nmaster +locks\/s/);
  assertStringIncludes(talk.stderr, "Unknown command sing");
  const watched = await run(["watch", "colour", "--from", "1", "--count", "1", "--json"]);
  assertEquals(JSON.parse(watched.stdout).entry.value, "blue");

  const file = boxes.workspace.file("keys.jsonl");
  assertStringIncludes((await run(["snapshot", file])).stdout, "2 keys as of revision ");
  assertEquals((await run(["delete", "colour"])).stdout, "deleted\n");
  const refused = await run(["restore", file]);
  assertEquals(refused.code, 1);
  assertStringIncludes(refused.stderr, "the store has 1 keys; --force puts");
  const restored = await run(["restore", file, "--force"]);
  assertEquals(restored.stdout, "2 keys put, 0 of sessions left out\n");
  assertEquals((await run(["get", "colour"])).stdout, "blue\n");
});
