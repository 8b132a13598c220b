// Real boxes of today beside those of releases before the previous one.

import { assertEquals, assertRejects } from "@std/assert";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { ovidCommand, Workspace } from "../../e2e/support.ts";
import { RealBoxes } from "../../e2e/real_boxes.ts";
import { eventually } from "../../eventually.ts";

const diary = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "diary",
  protocol: { write: z.object({ length: z.int() }), has: z.object({ length: z.int() }) },
  record: z.string(),
  durable: () => ({ length: 0 }),
  apply: (durable, text) => void (durable.length += text.length),
  on: {
    write({ durable }, { length }, ctx) {
      ctx.append("x".repeat(length));
      ctx.reply({ type: "has", length: durable.length });
    },
  },
});`;

/** Passes a write on to the agent `single`, and the reply back. */
const relay = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "relay",
  protocol: { write: z.object({ length: z.int() }), has: z.object({ length: z.int() }) },
  state: () => ({ caller: "" }),
  on: {
    write(state, message, ctx) {
      state.caller = ctx.from;
      ctx.sendTo("single", message);
    },
    has: ({ caller }, message, ctx) => ctx.sendTo(caller, message),
  },
});`;

for (const [release, consensus] of [["3777d019", "vr"], ["8cd9f530", "paxos"]] as const) {
  Deno.test(`a box shares mail but no group with ${release}, and all boxes upgrade together`, {
    ignore: !hasCommit(release),
  }, async () => {
    const sources = await sourcesOf(release);
    using project = new Workspace();
    await using boxes = new RealBoxes({ grid: project.file("grid.json"), boxes: 3 });
    const { grid, addresses, addresses: [first, second] } = boxes;
    const agents = {
      diary: { type: "./diary.ts", boxes: addresses, consensus },
      relay: { type: "./relay.ts", box: first },
      single: { type: "./diary.ts", box: second },
    };
    Deno.writeTextFileSync(project.file("diary.ts"), diary);
    Deno.writeTextFileSync(project.file("relay.ts"), relay);
    Deno.writeTextFileSync(grid, JSON.stringify({ agents }));
    const write = (agent: string, length: number) =>
      boxes.fine(
        "send",
        grid,
        agent,
        JSON.stringify({ type: "write", length }),
        "--timeout",
        "60000",
      );
    boxes.build = (args) => ovidCommand(args, sources);
    for (const box of addresses) boxes.startBox(box, "--new");
    boxes.build = ovidCommand;
    await boxes.whole();
    assertEquals(await write("diary", 1), 'has {"length":1}\n');

    await boxes.stop(first, "SIGTERM");
    const upgraded = boxes.startBox(first);
    const refusal = `refuses to share a group with ${second}`;
    await eventually("the box logs its refusal", () => upgraded.stderr.includes(refusal));
    // A refusal lasts as long as its link, which a starved box loses and makes again.
    await eventually("the status shows the refusal", async () => {
      const status = boxes.run("status", grid);
      assertEquals((await status.end()).code, 1);
      return status.stdout.includes(`${first} ${refusal}`);
    });
    assertEquals((await boxes.run("status", grid, first, "--ready").end()).code, 1);
    assertEquals(await write("relay", 7), 'has {"length":7}\n');
    const next = project.file("next.json");
    Deno.writeTextFileSync(next, JSON.stringify({ agents: { ...agents, more: agents.single } }));
    await assertRejects(() => boxes.fine("apply", grid, next), Error, "from before 0.1.0");

    await boxes.stopAll("SIGKILL");
    for (const box of addresses) boxes.startBox(box);
    await boxes.whole();
    assertEquals(await write("diary", 3_000_000), 'has {"length":3000001}\n');
  });
}
