// Events on real boxes: thousands of streams, a sandbox, Node, and a box that knows no events.

import { assertEquals, assertRejects } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { eventsOf, inTurn, Site } from "../rigs/topics/site.ts";
import { eventually } from "../eventually.ts";
import { bundleClient, runOnNode } from "./node_support.ts";
import { hasCommit, sourcesOf } from "./older.ts";
import { freePorts, ovidCommand, Running, Workspace } from "./support.ts";

const said = (key: string, count: number) => ({ type: "said", key, count, text: "" });

for (const keyCount of [1, 5000]) {
  Deno.test(`with 5,000 streams on ${keyCount} keys, requests are answered and all get their event`, async () => {
    await using site = new Site(1);
    await site.up();
    const keys = Array.from({ length: 5000 }, (_, at) => `k${at % keyCount}`);
    const readers = await site.read(keys);
    assertEquals(await site.post("say", { key: "other" }), 1);
    await inTurn([...new Set(keys)], 32, (key) => site.post("say", { key }));
    assertEquals(await site.post("get", { key: "k0" }), 1);
    await eventually(
      "all have an event",
      () => readers.every((reader) => eventsOf(reader).length > 0),
    );
    assertEquals(readers.map(eventsOf), keys.map((key) => [said(key, 1)]));
  });
}

Deno.test("an agent in a sandbox publishes to a stream, and to a client on Node", async () => {
  await using site = new Site(1, { sandbox: true });
  await Promise.all([site.up(), bundleClient(site.workspace)]);
  const readers = await site.read(["a"]);
  const { stdout, stderr } = await runOnNode(
    site.workspace,
    `import { AgentClient } from "./client.mjs";
    const client = new AgentClient({ agent: "topics", boxes: ${JSON.stringify(site.addresses)} });
    const events = client.subscribe({ key: "a", deadlineMs: 60000 });
    await events.started();
    for (const key of "aba") await client.ask({ type: "say", key });
    for await (const event of events) {
      console.log(event.count);
      if (event.count === 2) break;
    }
    await client.close();`,
  );
  assertEquals([stdout, stderr], ["1\n2\n", ""]);
  await eventually("the stream has both", () => readers.flatMap(eventsOf).length === 2);
  assertEquals(readers.flatMap(eventsOf), [said("a", 1), said("a", 2)]);
});

const release = "3777d019";

Deno.test("a subscription to a box of a release without events fails, and says so", {
  ignore: !hasCommit(release),
}, async () => {
  using workspace = new Workspace();
  const [grid, box] = [workspace.file("old.json"), `127.0.0.1:${freePorts(1)}`];
  Deno.writeTextFileSync(grid, JSON.stringify({ it: { type: "dummy", box } }));
  const { args: line } = ovidCommand(["box", grid, box], await sourcesOf(release));
  await using running = new Running([], { cwd: workspace.path, line });
  await running.up();
  await using client = new AgentClient({ agent: "it", boxes: [box], deadlineMs: 600_000 });
  await assertRejects(() => client.subscribe().next(), Error, "a version of Ovid without events");
});
