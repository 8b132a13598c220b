// A copy of a grid that runs with --port-offset must take none of the real grid's ports.

import { assertEquals, assertRejects } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { counterType, siteTest } from "../shared/apply_support.ts";
import { freePorts } from "../shared/support.ts";

siteTest("--port-offset moves both kinds of gateway, and the metrics", 1, async (site) => {
  const offset = 4;
  const moved = freePorts(2 * offset).slice(offset);
  const [own, web, gobby, metrics] = moved.map((port) => port - offset);
  const box = `127.0.0.1:${own}`;
  const grid = site.write("grid", {
    counter: { type: counterType, box },
    locks: { type: "gobby", boxes: [box] },
    client: { type: "gobby_client", box, attrs: { servers: ["locks/s1"] } },
    web: { type: "gateway", box, attrs: { port: web, expose: ["counter"] } },
    gobby: {
      type: "gobby_gateway",
      box,
      attrs: { port: gobby, client: "client", token: "0123456789abcdef" },
    },
  });
  await site.start(grid, [box], "--new", `--port-offset=${offset}`, `--metrics=${metrics}`);
  const connect = async (port: number) => (await Deno.connect({ port })).close();
  for (const port of moved) {
    await eventually(`${port} is open`, () => connect(port).then(() => true, () => false));
    await assertRejects(() => connect(port - offset), Deno.errors.ConnectionRefused);
  }
  const body = '{"key":"a"}';
  const init = { method: "POST", body, headers: { "content-type": "application/json" } };
  const answer = await fetch(`http://127.0.0.1:${moved[1]}/counter/add`, init);
  assertEquals((await answer.json()).total, 1);
});
