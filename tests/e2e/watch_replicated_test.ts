// `ovid box GRID --watch` with the service that `ovid new service` writes: three replicas behind a gateway.

import { assertEquals, assertNotMatch } from "@std/assert";
import { eventually } from "../eventually.ts";
import { onFreePorts, projectPath, Running, Workspace } from "./support.ts";

Deno.test("--watch restarts replicas with their data, and keeps them running through mistakes", async () => {
  using workspace = new Workspace();
  for (const { name, isFile } of Deno.readDirSync(projectPath("examples/service"))) {
    if (isFile) Deno.copyFileSync(projectPath("examples/service", name), workspace.file(name));
  }
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, onFreePorts(Deno.readTextFileSync(grid)));
  const { port } = JSON.parse(Deno.readTextFileSync(grid)).agents.web.attrs;
  await using boxes = new Running(["box", grid, "--new", "--watch"]);
  const logged = (words, count = 1) =>
    eventually(words, () => (boxes.stdout + boxes.stderr).split(words).length > count, 120_000);
  function edit(name, from, to) {
    const text = Deno.readTextFileSync(workspace.file(name));
    Deno.writeTextFileSync(workspace.file(name), text.replace(from, to));
  }
  const headers = { "content-type": "application/json" };
  async function add(amount) {
    const request = { method: "POST", headers, body: JSON.stringify({ customer: "ann", amount }) };
    const { total, code } = await (await fetch(`http://127.0.0.1:${port}/meter/add`, request))
      .json();
    return total ?? code;
  }
  await logged(" up, seed", 4);
  assertEquals([await add(2), await add(2000)], [2, "invalid"]);

  edit("agent.ts", "max(1000)", "max(5000");
  await logged("the grid goes on as it was");
  assertEquals(await add(1), 3);
  edit("agent.ts", "max(5000", "max(5000)");
  await logged(" up, seed", 8);
  assertEquals(await add(2000), 2003);

  edit(
    "agent.ts",
    /activities: \{(.*)onResult: \{/s,
    "activities: { mail: { input: z.null(), output: z.null() },$1onResult: { mail() {},",
  );
  await logged("starts again with your next edit", 3);
  await logged(" up, seed", 9);
  edit("activities.ts", "export default {", "export default { mail: async () => null,");
  await logged(" up, seed", 13);
  assertEquals(await add(1), 2004);
  assertNotMatch(boxes.stderr, /cannot reload/);
  boxes.kill("SIGINT");
  assertEquals((await boxes.end()).code, 130);
});
