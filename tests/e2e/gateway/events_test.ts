// Events on real boxes: thousands of streams, a sandbox, and Node.

import { assertEquals } from "@std/assert";
import { eventsOf, inTurn, Site } from "../../rigs/topics/site.ts";
import { eventually } from "../../eventually.ts";
import { bundleClient, runOnNode } from "../shared/node_support.ts";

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
