// An agent moves with its data between real boxes, while clients count.

import { assertEquals } from "@std/assert";
import { dataFolder } from "../../../admin/folders.ts";
import type { BoxId } from "../../../core/id.ts";
import { eventually } from "../../eventually.ts";
import { counterType as type, runTrial, Site } from "../shared/apply_support.ts";
import { freePorts } from "../shared/support.ts";

Deno.test("an agent goes to another box, to three, and back to one, while boxes are killed", async () => {
  await runTrial({
    boxes: 3,
    megabytes: 0.5,
    thinkMs: 20,
    grids: ([a, b, c]) => [
      { counter: { type, box: a } },
      {
        agents: { counter: { type, box: b } },
        kills: [{ who: 1, after: "[2/" }, { who: 0, after: "[2/" }],
      },
      { agents: { counter: { type, boxes: [a, b, c] } }, kills: [{ who: 1, after: "[3/" }] },
      { agents: { counter: { type, box: c } }, kills: [{ who: 2, after: "[3/" }] },
    ],
  });
});

Deno.test("an agent and its gateway move, though a new replica loses its disk meanwhile", async () => {
  await using site = new Site(3);
  const [[a, b, c], [port]] = [site.boxes, freePorts(1)];
  const web = { type: "gateway", attrs: { port, expose: ["counter"] } };
  const from = site.write("from", { counter: { type, box: a }, web: { ...web, box: a } });
  const to = site.write("to", { counter: { type, boxes: [a, b, c] }, web: { ...web, box: b } });
  async function add(name: string): Promise<number> {
    const headers = {
      "idempotency-key": name,
      "content-type": "application/json",
      connection: "close",
    };
    const request = { method: "POST", headers, body: '{"key":"k"}' };
    const answer = await fetch(`http://127.0.0.1:${port}/counter/add`, request);
    return (await answer.json()).total;
  }
  await site.start(from, [a]);
  await site.start(to, [b, c], "--join");
  assertEquals([await add("one"), await add("two")], [1, 2]);

  const apply = site.run("apply", from, to, "--yes");
  await eventually("the copy begins", () => site.running.get(c)?.stderr.includes("copy the data"));
  await site.kill(c);
  Deno.removeSync(dataFolder(to, c as BoxId), { recursive: true });
  await site.start(to, [c]);
  assertEquals((await apply.end()).code, 0, site.logs);
  assertEquals((await site.ovid("status", to, "--wait", "60000")).code, 0, site.logs);
  await site.kill(a);
  assertEquals([await add("one"), await add("three")], [1, 3], site.logs);
});

Deno.test("a gateway leaves a box that is lost", async () => {
  await using site = new Site(3);
  const [[a, b, c], [port]] = [site.boxes, freePorts(1)];
  const web = { type: "gateway", attrs: { port, expose: ["counter"] } };
  const counter = { type, boxes: [a, b] };
  const from = site.write("from", { counter, web: { ...web, box: c } });
  const to = site.write("to", { counter, web: { ...web, box: a } });
  await site.start(from, [a, b, c], "--new");
  await site.kill(c);
  assertEquals((await site.ovid("apply", from, to, "--yes")).code, 0, site.logs);
  const answer = await fetch(`http://127.0.0.1:${port}/counter/get`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: '{"key":"k"}',
  });
  assertEquals((await answer.json()).total, 0);
});
