// Changes of real boxes that meet a damaged store, or that a restore takes back.

import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../../admin/folders.ts";
import { AgentClient, GobbyClient, GroupClient } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";
import { assertOutcome, counterType, deadlineMs, siteTest } from "../shared/apply_support.ts";

/** Changes one bit of a text in the store of a stopped box. */
function damage(grid: string, box: string, text: string): void {
  const folder = join(dataFolder(grid, box), "journal");
  const [store] = Array.from(Deno.readDirSync(folder)).filter(({ name }) =>
    name.endsWith(".sqlite")
  );
  const bytes = Deno.readFileSync(join(folder, store.name));
  const at = new TextDecoder("latin1").decode(bytes).indexOf(text);
  assert(at >= 0, `the store has ${text}`);
  bytes[at] ^= 1;
  Deno.writeFileSync(join(folder, store.name), bytes);
}

siteTest(
  "a move of lost rows is refused, and is made once they are dropped",
  2,
  async (site, a, b) => {
    const on = (box: string) => site.write("grid", { counter: { type: counterType, box } });
    const grid = on(a);
    await site.start(grid, [a]);
    await using client = new AgentClient({ agent: "counter", boxes: [a], deadlineMs });
    for (const key of ["ann", "bob"]) {
      await client.ask({
        type: "fill",
        key,
        text: `text of ${key}`,
      });
    }
    assertOutcome(await site.ovid("compact", grid), 0);
    await site.kill(a);
    damage(grid, a, "text of bob");
    await site.start(grid, [a]);
    await eventually("the salvage", () => site.logs.includes("store.lost"));

    const refused = await site.ovid("apply", on(b), "--yes");
    assertOutcome(refused, 1, "no box can supply the data of counter", '"entity bob"');
    const [remedy = ""] = /--drop-lost \w+/.exec(refused.stderr) ?? [];
    await site.kill(a);
    await site.start(grid, [a], ...remedy.split(" "));
    await site.start(grid, [b], "--join");
    assertOutcome(await site.ovid("apply", grid, "--yes"), 0);
    assertEquals((await client.ask({ type: "get", key: "ann" })).text, "text of ann");
  },
);

siteTest(
  "running clients find a grid that is restored to the time before a change",
  2,
  async (site, a, b) => {
    const on = (box: string, into: number) =>
      site.write("grid", {
        counter: { type: counterType, boxes: [box], shard: { by: "key", into } },
        locks: { type: "gobby", boxes: [box] },
      });
    const grid = on(a, 2);
    await site.start(grid, [a], "--new");
    await using client = new AgentClient({ agent: "counter", boxes: [a], deadlineMs });
    await using gobby = new GobbyClient({ servers: { "locks/s1": a }, deadlineMs });
    const count = async () => [
      (await client.ask({ type: "add", key: "ann" })).total,
      (await gobby.put("ann", "")).version,
    ];
    assertEquals(await count(), [1, 1]);
    assertOutcome(await site.ovid("backup", grid, "copy"), 0);
    await site.start(on(b, 3), [b], "--join");
    assertOutcome(await site.ovid("apply", grid, "--yes"), 0);
    await site.kill(a);
    assertEquals(await count(), [2, 2]);
    const events = client.subscribe({ key: "ann" });
    await events.started();

    await site.kill(b);
    Deno.removeSync(site.workspace.file(".ovid"), { recursive: true });
    assertOutcome(await site.ovid("restore", on(a, 2), "copy"), 0);
    await site.start(grid, [a]);
    // A shard has one feed for all topics, so the first subscription is renewed once another one has started.
    await client.subscribe().started();
    assertEquals((await gobby.get("ann"))?.version, 1);
    assertEquals(await count(), [2, 2]);
    const types = new Set<string>();
    for await (const { type } of events) if (types.add(type).has("counted")) break;
    assertEquals([...types], ["ovid.missed", "counted"]);
  },
);

siteTest("a GroupClient follows its group back to an earlier epoch", 1, async (site, box) => {
  const replica = { type: "vr_replica", box, attrs: { replicas: ["r1"], machine: "kv" } };
  const grid = site.write("grid", { r1: replica });
  await site.start(grid, [box], "--new");
  await using client = new GroupClient({ replicas: { r1: box }, deadlineMs });
  assertEquals(await client.reconfigure(["r1"]), 1);
  assertOutcome(await site.ovid("backup", grid, "copy"), 0);
  assertEquals([await client.reconfigure(["r1"]), await client.reconfigure(["r1"])], [2, 3]);
  await site.kill(box);
  Deno.removeSync(site.workspace.file(".ovid"), { recursive: true });
  assertOutcome(await site.ovid("restore", grid, "copy"), 0);
  await site.start(grid, [box]);
  assertEquals((await client.members()).epoch, 1);
  assertEquals(await client.reconfigure(["r1"]), 2);
});
