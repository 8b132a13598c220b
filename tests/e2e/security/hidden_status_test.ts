// A status has keys and errors only for a client that proves the grid's secret.

import { assertEquals, assertMatch, assertNotMatch, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const mail = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "mail",
  protocol: { put: z.object({ key: z.string() }), done: z.object({}) },
  requests: { put: "done" },
  keyedBy: "key",
  durable: z.object({ isSet: z.boolean().default(false) }),
  timers: ["wake"],
  on: {
    put(_, __, ctx) {
      ctx.update({ isSet: true });
      ctx.setAlarm("wake", ctx.wallNow);
      ctx.answer({ type: "done" });
    },
  },
  onTimer: { wake() { throw new Error("private error"); } },
});`;

Deno.test("ovid status shows keys and errors to the grid's owner alone", async () => {
  using owner = new Workspace();
  using other = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const type = "./mail.ts";
  for (const workspace of [owner, other]) {
    const agents = {
      one: { type, box },
      many: { type, boxes: [box], shard: { by: "key", into: 2 } },
    };
    Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(agents));
    Deno.writeTextFileSync(workspace.file("mail.ts"), mail);
  }
  const status = (workspace: Workspace, ...flags: string[]) =>
    ovid(["status", workspace.file("grid.json"), ...flags]);
  await using _box = new Running(["box", owner.file("grid.json"), "--new"]);
  for (const agent of ["one", "many"]) {
    await using client = new AgentClient({ agent, boxes: [box], deadlineMs: 60_000 });
    await client.ask({ type: "put", key: `private-${agent}` });
  }
  let whole = "";
  await eventually("the owner sees both errors", async () => {
    whole = (await status(owner)).stdout;
    return ["one", "many"].every((agent) =>
      new RegExp(`private-${agent} .*private error`).test(whole)
    );
  }, 60_000);
  assertNotMatch(whole, /hidden/);

  const { stdout } = await status(other);
  assertMatch(stdout, /^one +alarm wake +\(hidden\) .*\(hidden\)$/m);
  assertStringIncludes(stdout, "warning: many has 1 failing work item");
  assertStringIncludes(stdout, "they need the grid's secret");
  assertEquals((await status(other, box, "--ready")).code, 0);
  // The secret of another grid is as good as none.
  Deno.mkdirSync(other.file(".ovid/grid"), { recursive: true });
  Deno.writeTextFileSync(other.file(".ovid/grid/secret"), "0".repeat(64));
  const json = (await status(other, "--json")).stdout;
  assertEquals(JSON.parse(json).hasHidden, true);
  assertNotMatch(stdout + json, /private[- ]/);
});
