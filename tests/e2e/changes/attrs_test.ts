// Other attrs do not rewrite what real boxes have stored.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/agent_client.ts";
import { deadlineMs, Site } from "../shared/apply_support.ts";

const tillSource = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "till",
  keyedBy: "name",
  attrs: z.object({ opening: z.int() }),
  protocol: {
    add: z.object({ name: z.string(), cents: z.int() }),
    sum: z.object({ cents: z.int() }),
  },
  requests: { add: "sum" },
  record: z.int(),
  durable: ({ opening }) => ({ cents: opening }),
  apply: (durable, cents) => void (durable.cents += cents),
  on: {
    add({ durable }, { cents }, ctx) {
      ctx.append(cents);
      ctx.answer({ type: "sum", cents: durable.cents });
    },
  },
});
`;

Deno.test("balances outlast other attrs in an edited file, a change and a restore", async () => {
  await using site = new Site(1);
  const { boxes, boxes: [box = ""] } = site;
  for (const file of ["till.ts", "confined.ts"]) {
    Deno.writeTextFileSync(site.workspace.file(file), tillSource);
  }
  const write = (name: string, opening: number) => {
    const till = { type: "./till.ts", attrs: { opening } };
    return site.write(name, {
      single: { ...till, box },
      confined: { ...till, type: "./confined.ts", box, sandbox: true },
      sharded: { ...till, boxes: [box], shard: { by: "name", into: 2 } },
    });
  };
  const expect = async (name: string, cents: number, sum: number) => {
    for (const agent of ["single", "confined", "sharded"]) {
      const client = new AgentClient({ agent, boxes, deadlineMs });
      const answer = await client.ask({ type: "add", name, cents }).finally(() => client.close());
      assertEquals(answer.cents, sum, `${name} at ${agent}\n${site.logs}`);
    }
  };
  const run = async (...args: string[]) => {
    const { code, stderr } = await site.ovid(...args);
    assertEquals(code, 0, stderr);
  };

  const grid = write("grid", 1000);
  await site.start(grid, boxes, "--new");
  await expect("ann", -300, 700);

  await site.kill(box);
  await site.start(write("grid", 100), boxes);
  await expect("ann", 0, 700);
  await expect("bob", 1, 101);

  const next = write("next", 10);
  await run("apply", grid, next, "--yes");
  await expect("cid", 1, 11);
  await run("backup", next, "monday");

  await site.kill(box);
  const restored = write("restored", 0);
  await run("restore", restored, "monday");
  await site.start(restored, boxes);
  for (const [name, sum] of Object.entries({ ann: 700, bob: 101, cid: 11, dan: 0 })) {
    await expect(name, 0, sum);
  }
});
