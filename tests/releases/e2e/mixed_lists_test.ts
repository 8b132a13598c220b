// Lists of today's clients and workflows, while boxes of the previous release have the entities.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { AgentClient, OperationError } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

const advice = "upgrade all of its boxes";

Deno.test({
  name: `a box of ${latestRelease} answers a list, and refuses the options that it would ignore`,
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
    Deno.copyFileSync(grid.project.file("listing_report.ts"), grid.project.file("report.ts"));
    await grid.start(today, "new");
    await using reports = new AgentClient({ agent: "reports", boxes: today, deadlineMs: 60_000 });

    // Only the old boxes can lead, so the last client reaches old shards through a proxy of today.
    for (const [agent, boxes] of [["single", old], ["sharded", old], ["sharded", today]] as const) {
      await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
      for (const key of "abcd") await client.ask({ type: "put", key, cents: 5 });
      assertEquals(await client.count({ search: "" }), 4);
      const calls = [
        () => client.list({ search: "printer" }),
        () => client.list({ fields: [] }),
        () => client.count({ search: "printer" }),
        () => client.sum("cents"),
      ];
      for (const call of calls) await assertRejects(call, OperationError, advice);
      await assertRejects(() => client.count({ where: { cents: { not: 5 } } }), Error, '"not"');
    }

    for (const agent of ["single", "sharded"]) {
      const resultOf = async (isSum: boolean) => {
        const key = `${agent} ${isSum}`;
        await reports.ask({ type: "start", key, input: { agent, isSum } });
        return reports.ask({ type: "result", key });
      };
      assertEquals((await resultOf(false)).output, 4);
      assertStringIncludes(String((await resultOf(true)).error), advice);
    }
  },
});
