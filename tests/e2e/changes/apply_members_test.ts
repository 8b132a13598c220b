// `ovid apply` gives a replicated agent and Gobby other boxes, on real boxes.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { dataFolder, gridFolder } from "../../../admin/folders.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import type { BoxId } from "../../../core/id.ts";
import { connectToGobby } from "./apply_gobby.ts";
import { counterType as type, deadlineMs, runTrial, Site } from "../shared/apply_support.ts";

Deno.test("a group grows, and shrinks without a lost box, under load and kills", async () => {
  await runTrial({
    boxes: 5,
    thinkMs: 40,
    grids([a = "", b = "", c = "", d = "", e = ""]) {
      const on = (...boxes: string[]) => ({ counter: { type, boxes, consensus: "paxos" } });
      return [
        on(a, b, c),
        { agents: on(a, b, c, d, e), kills: [{ who: 3, after: "[2/" }] },
        { agents: on(c, d, e), lost: [0], kills: [{ who: 2, after: "[3/" }] },
      ];
    },
  });
});

Deno.test("Gobby replaces a lost box, and its sessions keep their locks", async () => {
  await runTrial({
    boxes: 4,
    thinkMs: 40,
    connect: connectToGobby,
    grids([a = "", b = "", c = "", d = ""]) {
      const on = (...boxes: string[]) => ({ locks: { type: "gobby", boxes } });
      return [on(a, b, c), { agents: on(d, b, c), lost: [0] }];
    },
  });
});

Deno.test("after a box is replaced, the group lives by its new file, though that box returns", async () => {
  await using site = new Site(4);
  const [a = "", b = "", c = "", d = ""] = site.boxes;
  const old = site.write("old", { counter: { type, boxes: [a, b, c] } });
  const next = site.write("next", { counter: { type, boxes: [a, b, d] } });
  let total = 0;
  async function count(...boxes: string[]): Promise<void> {
    await using client = new AgentClient({ agent: "counter", boxes, deadlineMs });
    assertEquals((await client.ask({ type: "add", key: "k" })).total, ++total);
  }
  async function run(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await site.ovid(...args);
    assertEquals(code, 0, stdout + stderr + site.logs);
    return stdout;
  }
  const requireWhole = async () =>
    assertStringIncludes(await run("status", next, "--wait", "60000"), "3 of 3 replicas");
  const killAll = () => Promise.all(site.boxes.map((box) => site.kill(box)));

  await site.start(old, [a, b, c], "--new");
  await count(a);
  await site.kill(c);
  await site.start(next, [d], "--join");
  await run("apply", old, next, "--yes");
  await count(d);

  await killAll();
  Deno.removeSync(dataFolder(next, a as BoxId), { recursive: true });
  await Promise.all([site.start(next, [a, b, d]), site.start(old, [c])]);
  await requireWhole();
  await site.kill(b);
  await count(a);
  await site.start(next, [b]);

  await run("backup", next, "saved");
  await killAll();
  Deno.renameSync(gridFolder(next), site.workspace.file("aside"));
  await run("restore", next, "saved");
  await site.start(next, [a, b, d]);
  await count(b);

  await site.start(old, [c], "--join");
  await run("apply", next, old, "--yes");
  await Promise.all([site.kill(a), site.kill(d)]);
  await count(c);
});
