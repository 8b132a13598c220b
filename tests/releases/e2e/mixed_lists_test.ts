// Lists of today's clients and workflows, while boxes of the previous release have the entities.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

Deno.test({
  name: `a box of ${latestRelease} answers the lists, counts and sums of today`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    await using grid = new MixedGrid(await sourcesOf(latestRelease), "lists", (boxes) => ({
      single: { type: "./ticket.ts", box: boxes[0] },
      sharded: { type: "./ticket.ts", boxes, shard: { by: "key", into: 2 } },
      reports: { type: "./report.ts", box: boxes[2] },
    }));
    const [old, today] = [grid.boxes.slice(0, 2), grid.boxes.slice(2)];
    await grid.start(grid.boxes, "old");
    await grid.stop(today, "SIGKILL");
    await grid.start(today, "new");
    await using reports = new AgentClient({ agent: "reports", boxes: today, deadlineMs: 60_000 });

    // Only the old boxes can lead, so the last client reaches old shards through a proxy of today.
    for (const [agent, boxes] of [["single", old], ["sharded", old], ["sharded", today]] as const) {
      await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
      for (const key of "abcd") await client.ask({ type: "put", key, cents: 5 });
      assertEquals((await client.list({ fields: [] })).entities.length, 4);
      assertEquals(await client.count({ where: { cents: { not: 5 } } }), 0);
      assertEquals(await client.sum("cents"), 20);
    }

    for (const agent of ["single", "sharded"]) {
      const resultOf = async (isSum: boolean) => {
        const key = `${agent} ${isSum}`;
        await reports.ask({ type: "start", key, input: { agent, isSum } });
        return reports.ask({ type: "result", key });
      };
      assertEquals((await resultOf(false)).output, 4);
      assertEquals((await resultOf(true)).output, 20);
    }
  },
});
