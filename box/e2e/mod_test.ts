// Real boxes that are run through `ovid/grid` alone.

import { assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { AgentClient } from "ovid/client";
import {
  backupGrid,
  type LoadedGrid,
  loadGrid,
  restoreGrid,
  revokeKeys,
  startBox,
  writeKeys,
} from "ovid/grid";
import { z } from "zod";
import { freePorts } from "../../tests/ports.ts";
import { assertCode, onBoxes, temporary } from "../../tests/rigs/embedded.ts";

async function startAll(loaded: LoadedGrid, isNew = false) {
  await using boxes = new AsyncDisposableStack();
  await Promise.all(
    loaded.grid.boxes.map(async (box) => boxes.use(await startBox(loaded, box, { isNew }))),
  );
  return boxes.move();
}

async function add({ grid: { boxes } }: LoadedGrid, name: string) {
  await using client = new AgentClient({ agent: "members", boxes, deadlineMs: 60_000 });
  return (await client.ask({ type: "join", name })).names;
}

Deno.test("ovid/grid starts a replicated agent, backs it up, and restores it on other boxes", async () => {
  using folder = temporary();
  const backup = folder.file("monday");
  const before = await onBoxes(folder.file("before.json"), 3);
  {
    await using _boxes = await startAll(before, true);
    assertEquals(await add(before, "red"), ["red"]);
    await backupGrid(before, backup);
    assertEquals(await add(before, "green"), ["red", "green"]);
    await assertCode("folder.exists", () => backupGrid(before, backup));
    await assertCode("folder.exists", () => restoreGrid(before, backup));
  }
  const after = await onBoxes(folder.file("after.json"), 3);
  const { newGroups, warnings } = await restoreGrid(after, backup);
  assertEquals([newGroups, warnings], [[], []]);
  await using _boxes = await startAll(after);
  assertEquals(await add(after, "blue"), ["red", "blue"]);
});

Deno.test("writeKeys() writes what a box and a backup need, until it is revoked", async () => {
  using folder = temporary();
  const security = { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" };
  const loaded = await onBoxes(folder.file("grid.json"), 1, { security });
  const [box] = loaded.grid.boxes;
  await assertCode("keys.unreadable", () => startBox(loaded, box));
  await assertCode("option.invalid", () => writeKeys(loaded, { days: 0 }));
  await assertCode("option.invalid", () => writeKeys(loaded, { may: "read" }));
  assertEquals(await writeKeys(loaded), { written: [box, "client"], kept: [], problems: [] });
  assertEquals(await writeKeys(loaded), { written: [], kept: [box, "client"], problems: [] });
  await using _running = await startBox(loaded, box);
  await backupGrid(loaded, folder.file("monday"));
  await revokeKeys(loaded, "client");
  await assertCode(
    "keys.unreadable",
    () => backupGrid(loaded, folder.file("tuesday"), { identity: "client" }),
  );
});

Deno.test("loadGrid() and startBox() take activities as code, also for an agent with boxes", async () => {
  using folder = temporary();
  const doubler = defineAgent({
    type: "doubler",
    protocol: {},
    activities: { double: { input: z.int(), output: z.int() } },
    start: (_state, ctx) => void ctx.run("double", 21),
    on: {},
    onResult: { double: (_state, result) => done.resolve(result) },
  });
  let done = Promise.withResolvers<unknown>();
  const [box = ""] = freePorts(1).map((port) => `127.0.0.1:${port}`);
  const options = { definitions: [doubler], content: { kim: { type: "doubler", boxes: [box] } } };
  const activities = { kim: { double: (number: number) => number * 2 } };
  const bare = await loadGrid(folder.file("grid.json"), options);
  await assertCode("grid.invalid", () => startBox(bare, box, { isNew: true }));
  assertEquals(folder.names(), []);
  const whole = await loadGrid(folder.file("grid.json"), { ...options, activities });
  for (const [grid, more] of [[bare, { activities, isNew: true }], [whole, {}]] as const) {
    done = Promise.withResolvers();
    await using _running = await startBox(grid, box, more);
    assertEquals(await done.promise, { ok: true, value: 42 });
  }
});
