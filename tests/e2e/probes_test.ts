// The probes that a real box answers at the port of its metrics.

import { assertEquals } from "@std/assert";
import { eventually } from "../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "./support.ts";

function get(port: number, path: string): Promise<string> {
  return fetch(`http://127.0.0.1:${port}${path}`)
    .then(async (response) => `${response.status} ${await response.text()}`, () => "no answer");
}

const answers = (port: number, path: string, text: string) =>
  eventually(`${path} answers ${text}`, async () => await get(port, path) === text, 60_000);

Deno.test("/ready agrees with ovid status --ready, and /live does not depend on it", async () => {
  using workspace = new Workspace();
  const [metrics = 0, ...ports] = freePorts(4);
  const boxes = ports.map((port) => `127.0.0.1:${port}`);
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, JSON.stringify({ locks: { type: "gobby", boxes } }));
  const [first = "", ...others] = boxes;
  const status = async () => (await ovid(["status", grid, first, "--ready"])).code;
  await using running = new AsyncDisposableStack();
  running.use(new Running(["box", grid, first, `--metrics=${metrics}`, "--secret"]));
  // Alone, it waits only for boxes that are down.
  await answers(metrics, "/ready", "200 ready\n");
  assertEquals(await status(), 0);
  // Without --new, the group never begins.
  for (const box of others) running.use(new Running(["box", grid, box]));
  await answers(metrics, "/ready", "503 not ready\n");
  assertEquals([await status(), await get(metrics, "/live")], [1, "200 live\n"]);
});

Deno.test("the pod of a box that has left passes its probes, and stops on SIGTERM", async () => {
  const [port = 0] = freePorts(1);
  await using idle = new Running(["box", "--idle", `--metrics=${port}`]);
  await answers(port, "/ready", "200 ");
  idle.kill("SIGTERM");
  assertEquals((await idle.end()).code, 143);
});
