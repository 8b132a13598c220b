// Values of 4 MiB need no new format: 0.3.0 replicates them, reads them, and replays their runs.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { agentsAt, largeTexts, startRuns } from "../../e2e/large_values.ts";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { MixedGrid } from "../mixed_grid.ts";

Deno.test({
  name: "boxes of 0.3.0 catch up on large values, and continue their runs",
  ignore: !hasCommit("0.3.0"),
  async fn() {
    const sources = await sourcesOf("0.3.0");
    await using grid = new MixedGrid(sources, "large_values", (boxes) => agentsAt({ boxes }));
    const { boxes, boxes: [a, b, c] } = grid;
    // With the old box as a member, the workflow's group keeps a format that 0.3.0 reads.
    await grid.start([c], "old");
    await grid.start([a, b], "new");
    await grid.stop([c], "SIGKILL");
    await using runs = new AgentClient({ agent: "runs", boxes, deadlineMs: 60_000 });
    await using texts = new AgentClient({ agent: "texts", boxes, deadlineMs: 60_000 });
    await startRuns(runs, texts);

    await grid.start([c], "old");
    await grid.stop([a], "SIGKILL");
    // This write needs the vote of the old box.
    await texts.ask({ type: "put", key: "small", text: "x" });
    await grid.stop([b], "SIGTERM");
    await grid.start([a, b], "old");
    for (const [key, text] of largeTexts) {
      assertEquals((await texts.ask({ type: "measure", key })).length, text.length);
      const prefix = text.slice(0, 8);
      await runs.ask({ type: "end", key, prefix });
      assertEquals((await runs.ask({ type: "result", key })).output, prefix);
    }
  },
});
