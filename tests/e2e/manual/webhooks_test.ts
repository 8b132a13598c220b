// The recipe of signed webhooks, in the simulator and on three real boxes.

import { createHmac } from "node:crypto";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { ovid, Running, Workspace } from "../shared/support.ts";

const recipe = ["examples", "recipes", "webhooks"];

Deno.test("examples/recipes/webhooks passes its simulation, unless it trusts their order", async () => {
  using workspace = new Workspace().copyAsIs(...recipe);
  const search = (runs, ...more) =>
    ovid(["sim", workspace.file("grid.json"), "1", "--runs", `${runs}`, "--jobs", "1", ...more]);
  const right = await search(searchSize(10, 100));
  assertEquals(right.code, 0, right.stdout);
  const upgrade = await search(3, "--from", workspace.file("grid.json"));
  assertEquals(upgrade.code, 0, upgrade.stdout + upgrade.stderr);
  const file = workspace.file("invoice.ts");
  Deno.writeTextFileSync(file, Deno.readTextFileSync(file).replace("sequence > ", "sequence !== "));
  assertStringIncludes(
    (await search(100, "--until-failure")).stdout,
    "was collected, but is failed",
  );
});

Deno.test("examples/recipes/webhooks stores signed events in any order, and refuses others", async () => {
  using workspace = new Workspace().copy(...recipe);
  const grid = workspace.file("grid.json");
  let asked;
  await using provider = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      asked = await request.json();
      return new Response();
    },
  );
  const env = {
    PROVIDER_URL: `http://127.0.0.1:${provider.addr.port}`,
    WEBHOOK_SECRET: "a secret of this test",
  };
  const { boxes } = JSON.parse(Deno.readTextFileSync(grid)).agents.invoices;
  await using _boxes = new Running(["box", grid, "--new"], { env });
  await using server = Running.program(workspace.file("server.ts"), ["0"], { env });
  await using invoices = new AgentClient({ agent: "invoices", boxes, deadlineMs: 120_000 });
  await invoices.ask({ type: "issue", invoice: "i1", cents: 5 });
  assertEquals(await eventually("the provider is asked", () => asked), { invoice: "i1", cents: 5 });
  const port = await eventually("it listens", () => /:(\d+)\//.exec(server.stdout)?.[1]);
  async function post(sequence, status, secret = env.WEBHOOK_SECRET) {
    const body = JSON.stringify({ invoice: "i1", sequence, status });
    const headers = { "X-Signature": createHmac("sha256", secret).update(body).digest("hex") };
    const response = await fetch(`http://127.0.0.1:${port}/webhook`, {
      method: "POST",
      headers,
      body,
    });
    await response.text();
    return [response.status, (await invoices.ask({ type: "get", invoice: "i1" })).status];
  }
  assertEquals(await post(2, "paid", "another secret"), [401, "open"]);
  assertEquals(await post(2, "lost"), [400, "open"]);
  assertEquals(await post(2, "paid"), [200, "paid"]);
  assertEquals(await post(1, "failed"), [200, "paid"]);
});
