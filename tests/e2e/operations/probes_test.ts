// The probes that a real box answers at the port of its metrics.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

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
  const start = (box: string, ...flags: string[]) =>
    new Running(["box", grid, box, "--secret", ...flags]);
  {
    // A new grid waits for all its boxes.
    await using _box = start(first, `--metrics=${metrics}`);
    await answers(metrics, "/live", "200 live\n");
    assertEquals([await get(metrics, "/ready"), await status()], ["503 not ready\n", 1]);
  }
  await using _box = start(first, `--metrics=${metrics}`, "--new");
  {
    await using peers = new AsyncDisposableStack();
    for (const box of others) peers.use(start(box, "--new"));
    assertEquals((await ovid(["status", grid, "--wait=60000"])).code, 0);
    await answers(metrics, "/ready", "200 ready\n");
  }
  // The box now waits only for boxes that are down, and must let them start.
  await eventually("the box lacks its peers", async () => {
    const { code, stdout } = await ovid(["status", grid, first, "--ready"]);
    return code === 0 && !stdout.includes("is ready");
  }, 60_000);
  await answers(metrics, "/ready", "200 ready\n");
});

Deno.test("the pod of a box that has left passes its probes, and stops on SIGTERM", async () => {
  const [port = 0] = freePorts(1);
  await using idle = new Running(["box", "--idle", `--metrics=${port}`]);
  await answers(port, "/ready", "200 ready\n");
  idle.kill("SIGTERM");
  assertEquals((await idle.end()).code, 143);
});
