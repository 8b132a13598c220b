// An agent that gets `boxes`: its data move from one box to three, and its expanded grid runs.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../../admin/folders.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

Deno.test("an agent with data moves from one box to three, and takes them along", async () => {
  using workspace = new Workspace().copy("examples", "survivor");
  const grid = workspace.file("moved.json");
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const [box = ""] = boxes;
  const live = (place: object) =>
    Deno.writeTextFileSync(grid, JSON.stringify({ counter: { type: "./counter.ts", ...place } }));
  const add = async (amount: number, ...args: string[]) => {
    await using running = new Running(["box", grid, ...args]);
    await running.up();
    const message = `{"type":"add","amount":${amount}}`;
    return (await ovid(["send", grid, "counter", message, "--timeout", "60000"])).stdout;
  };
  live({ box });
  assertEquals(await add(5), 'add.done {"value":5}\n');
  live({ boxes });
  {
    await using kept = new Running(["box", grid, box]);
    await kept.up();
    assertStringIncludes(kept.stderr, "would leave the data of counter");
  }
  // The data of a release do not say which version they have run.
  const record = join(dataFolder(grid, box), "journal", "grid");
  Deno.renameSync(record, `${grid}.record`);
  const lacking = await ovid(["box", grid, box]);
  assertStringIncludes(lacking.stderr, 'Add its old "box" beside "boxes", and it takes them along');
  Deno.renameSync(`${grid}.record`, record);
  live({ box, boxes });
  assertStringIncludes((await ovid(["box", grid, box])).stderr, "mostly on new boxes");
  assertEquals(await add(2), 'add.done {"value":7}\n');
  assertEquals(await add(1), 'add.done {"value":8}\n');
});

Deno.test("ovid check --expand prints a grid that runs as it is; a sandbox is refused", async () => {
  using workspace = new Workspace().copy("examples", "survivor");
  const grid = workspace.file("grid.json");
  const expanded = await ovid(["check", "--expand", grid]);
  assertEquals(expanded.code, 0, expanded.stderr);
  const plain = workspace.file("plain.json");
  Deno.writeTextFileSync(plain, expanded.stdout);
  const [written, printed] = [await ovid(["check", grid]), await ovid(["check", plain])];
  assertEquals([printed.code, printed.stdout], [0, written.stdout]);
  const [box = ""] = JSON.parse(Deno.readTextFileSync(grid)).agents.counter.boxes;
  const confined = await ovid(["box", grid, box, "--sandbox", "--new"]);
  assertEquals(confined.code, 3);
  assertStringIncludes(confined.stderr, "agents of type ./counter.ts live on several boxes");
});
