// An agent without `keyedBy` leaves the format of the last release, on real boxes.

import { assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { olderBuild } from "./older.ts";
import { ovidCommand } from "./support.ts";
import { ThreeBoxes } from "./three_boxes.ts";

const unpack = olderBuild("8cd9f530");

const diary = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "diary",
  protocol: { write: z.object({ length: z.int() }), has: z.object({ length: z.int() }) },
  requests: { write: "has" },
  record: z.string(),
  durable: () => ({ length: 0 }),
  apply: (durable, text) => void (durable.length += text.length),
  on: {
    write({ durable }, { length }, ctx) {
      ctx.append("x".repeat(length));
      ctx.answer({ type: "has", length: durable.length });
    },
  },
});`;

Deno.test({
  name: "long steps are taken once the last box has left 8cd9f530, which then refuses the data",
  ignore: unpack === undefined,
  async fn() {
    using stack = new DisposableStack();
    const folder = stack.adopt(
      Deno.makeTempDirSync(),
      (path) => Deno.removeSync(path, { recursive: true }),
    );
    await using boxes = new ThreeBoxes(join(folder, "grid.json"));
    const { grid, addresses } = boxes;
    const sources = join(folder, "sources");
    Deno.mkdirSync(sources);
    await unpack?.(sources);
    Deno.writeTextFileSync(join(folder, "diary.ts"), diary);
    Deno.writeTextFileSync(
      grid,
      JSON.stringify({ agents: { diary: { type: "./diary.ts", boxes: addresses } } }),
    );
    const write = (length: number) =>
      boxes.ovid("send", grid, "diary", JSON.stringify({ type: "write", length }));
    const release = boxes.build = (args) => ovidCommand(args, sources);
    for (const box of addresses) boxes.start(box, "--new");
    await boxes.whole();
    boxes.build = ovidCommand;
    for (const box of addresses) {
      await assertRejects(() => write(300_000), Error, "Cannot append");
      await write(1);
      await boxes.stop(box, "SIGTERM");
      boxes.start(box);
      await boxes.whole();
    }
    await write(1);
    assertStringIncludes(await write(3_000_000), "3000004");
    await boxes.stop(addresses[0], "SIGTERM");
    boxes.build = release;
    const old = boxes.run("box", grid, addresses[0]);
    await old.end();
    assertMatch(old.stderr, /does not take operation \{"kind":"format","format":5\}/);
  },
});
