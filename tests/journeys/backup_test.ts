// A grid that is backed up under load, and goes on elsewhere with the copy.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { GobbyClient } from "../../client/gobby.ts";
import { Client } from "../soak/kills.ts";
import { eventually } from "../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../e2e/shared/support.ts";

const counters = ["single", "counter"];

/** Writes a grid on free ports: a counter on one box, one on three or two, and Gobby. */
function writeGrid(grid: string, size = 3): string[] {
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const type = "./my_counter.ts";
  const agents = {
    single: { type, box: boxes[1] },
    counter: { type, boxes: boxes.slice(0, size) },
    locks: { type: "gobby", boxes },
  };
  Deno.writeTextFileSync(grid, JSON.stringify({ agents }));
  return boxes;
}

const gobbyOn = (boxes: readonly string[]) =>
  new GobbyClient({
    servers: Object.fromEntries(boxes.map((box, index) => [`locks/s${index + 1}`, box])),
    deadlineMs: 120_000,
  });

/** Adds 1 to a counter, and returns the total. */
async function add(client: Client, counter: string, id: number): Promise<number> {
  const answer = await client.ask(counter, { type: "add", id, amount: 1 }, (it) => it.id === id);
  return Number(answer.total);
}

Deno.test("a backup under load, restored on other boxes, has everything acknowledged before", async () => {
  using workspace = new Workspace().copy("examples", "own_agent");
  const cwd = workspace.path;
  const [old, moved, backup] = ["old.json", "moved.json", "backup"].map((name) =>
    workspace.file(name)
  ) as [string, string, string];
  const totals = new Map(counters.map((counter) => [counter, 0]));
  let before = new Map<string, number>();
  let token = 0;
  {
    const boxes = writeGrid(old);
    await using _grid = new Running(["box", old, "--new"], { cwd });
    await using gobby = gobbyOn(boxes);
    await gobby.put("colour", "blue");
    // Held during the backup.
    await using _lock = await gobby.lock("job");
    let isOver = false;
    const counting = counters.map(async (counter) => {
      // A client on the counter's own box, since mail for an agent on one box is taken there alone.
      await using client = new Client(boxes.slice(1, 2));
      for (let id = 1; !isOver; id++) totals.set(counter, await add(client, counter, id));
    });
    await eventually("both count", () => [...totals.values()].every((total) => total > 100));
    before = new Map(totals);
    const copied = await ovid(["backup", old, backup], { cwd });
    assertEquals([copied.stderr, copied.code], ["", 0]);
    await eventually(
      "they go on",
      () =>
        counters.every((counter) => (totals.get(counter) ?? 0) > (before.get(counter) ?? 0) + 100),
    );
    isOver = true;
    await Promise.all(counting);
    await gobby.put("colour", "red");
    token = (await gobby.lock("other")).token;
  }
  const boxes = writeGrid(moved, 2);
  const restored = await ovid(["restore", moved, backup], { cwd });
  assertEquals([restored.stderr, restored.code], ["", 0]);
  await using _grid = new Running(["box", moved], { cwd });
  await using client = new Client(boxes.slice(1, 2));
  for (const [index, counter] of counters.entries()) {
    // Each has its own number, since the one before may answer a repeated request once more.
    const total = await add(client, counter, index + 1);
    const [least = 0, most = 0] = [before.get(counter), totals.get(counter)];
    assert(total > least && total <= most, `${counter}: ${least} < ${total} <= ${most}`);
  }
  await using gobby = gobbyOn(boxes);
  assertEquals((await gobby.get("colour"))?.value, "blue");
  await using lock = await gobby.lock("job");
  assert(lock.token > token, `token ${lock.token} after ${token}`);
  const again = await ovid(["restore", moved, backup], { cwd });
  assertEquals(again.code, 2);
  assertStringIncludes(again.stderr, "it has data in ");
});
