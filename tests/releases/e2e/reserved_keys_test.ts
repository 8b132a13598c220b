// Release 0.7.0 has no rows, and stores entities under the keys that rows now use.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { headKeyOf } from "../../../core/contract/owned_keys.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { RealBoxes } from "../../e2e/shared/real_boxes.ts";
import { ovidCommand } from "../../e2e/shared/support.ts";

const release = "0.7.0";

const counterWith = (rows: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "counter",
  keyedBy: "key",
  protocol: { add: z.object({ key: z.string() }), is: z.object({ count: z.int() }) },
  requests: { add: "is" },
  durable: z.object({ count: z.int().default(0) }), ${rows}
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.answer({ type: "is", count: durable.count });
    },
  },
});`;

Deno.test({
  name: `entities that ${release} has stored under the prefix of rows open whole`,
  ignore: !hasCommit(release),
  async fn() {
    await using grid = new RealBoxes({ boxes: 1 });
    const [box] = grid.addresses;
    grid.writeFile("counter.ts", counterWith(""));
    grid.writeFile("grid.json", { agents: { counters: { type: "./counter.ts", box } } });
    const [flushed, journaled] = [headKeyOf("a"), headKeyOf("b")];
    const add = (key: string) =>
      grid.fine("send", "grid.json", "counters", JSON.stringify({ type: "add", key }));
    const sources = await sourcesOf(release);
    grid.build = (args) => ovidCommand(args, sources);
    for (const [key, signal] of [[flushed, "SIGTERM"], [journaled, "SIGKILL"]]) {
      await grid.startBox(box).up();
      await add(key);
      await grid.stop(box, signal);
    }

    grid.build = ovidCommand;
    await grid.startBox(box).up();
    for (const key of [flushed, journaled]) assertStringIncludes(await add(key), '{"count":2}');
    await grid.fine("backup", "grid.json", "copy");
    await grid.stop(box, "SIGTERM");
    await grid.fine("check", "grid.json", "--data", "copy");
    const lines = await grid.fine("dump", "grid.json", "counters", "--data", "copy");
    assertEquals(
      lines.trim().split("\n").map((line) => JSON.parse(line)),
      [flushed, journaled].map((key) => ({ key, state: { count: 2 } })),
    );

    grid.writeFile("counter.ts", counterWith("rows: { notes: { schema: z.object({}) } },"));
    const refused = grid.run("box", "grid.json", box);
    await refused.end();
    assertStringIncludes(refused.stderr, 'it has the entity "\\u007fr\\u007f5a "');
  },
});
