// Release 0.7.0 stored other words for a text, and had no limit on their number.

import { assertEquals, assertRejects } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { ovidCommand, Running } from "../../e2e/shared/support.ts";
import { MixedGrid } from "../mixed_grid.ts";

const release = "0.7.0";

/** More than a store indexes at once for a list. */
const size = 4200;

Deno.test({
  name: `searches answer throughout a rolling upgrade from ${release}, and then find more`,
  ignore: !hasCommit(release),
  async fn() {
    await using grid = new MixedGrid(await sourcesOf(release), "lists", (boxes) => ({
      notes: { type: "./note.ts", boxes },
    }));
    const compact = async (sources?: string) => {
      const { command, args: line } = ovidCommand(["compact", "grid.json"], sources);
      await using running = new Running([], { cwd: grid.project.path, command, line });
      assertEquals((await running.end()).code, 0, running.stderr + grid.logs);
    };
    await grid.start(grid.boxes, "old");
    await using notes = new AgentClient({ agent: "notes", boxes: grid.boxes, deadlineMs: 120_000 });
    const add = (key: string, text: string) => notes.ask({ type: "add", key, text });
    const countsOf = (searches) => Promise.all(searches.map((search) => notes.count({ search })));
    for (let from = 0; from < size; from += 200) {
      await Promise.all(
        Array.from({ length: 200 }, (_, at) => add(`${from + at}`, "O'Brien №7 کتاب ケース 🎉")),
      );
    }
    await add("log", Array.from({ length: 110_000 }, (_, at) => `w${at}`).join(" "));
    await compact(grid.release);

    for (const box of grid.boxes) {
      await grid.stop([box], "SIGTERM");
      await grid.start([box], "new");
      assertEquals(await countsOf(["o'brien", "کتاب", "ケー", "w109999"]), [size, size, size, 1]);
    }
    // A compaction waits for the index.
    await compact();
    assertEquals(await countsOf(["obrien", "7", "كتاب", "🎉", "?"]), [size, size, size, size, 0]);
    assertEquals(await notes.sum("price"), Math.sumPrecise(Array(size + 1).fill(19.99)));
    await add("log", "w7");
    await assertRejects(() => add("log", "more"), Error, "more than 100000 different words");
    assertEquals(await countsOf(["w109999", "more"]), [1, 0]);
  },
});
