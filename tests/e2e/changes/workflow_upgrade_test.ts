// Changed code of a workflow is found before it is deployed: by a rehearsal, and by `ovid check --data`.

import { assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const codeOf = (version: number, isSwapped: string) =>
  `import { defineWorkflow } from "ovid"; import { z } from "zod";
const activity = { input: z.null(), output: z.null() };
export default defineWorkflow({
  type: "trip", version: ${version}, input: z.null(), output: z.null(),
  activities: { book: activity, pay: activity },
  signals: { confirm: z.object({}) },
  *run(flow) {
    for (const name of ${isSwapped} ? ["pay", "book"] : ["book", "pay"]) yield* flow.run(name, null);
    yield* flow.signal("confirm");
    return null;
  },
});`;

const [first, guarded] = [codeOf(1, "false"), codeOf(2, "flow.version >= 2")];
const swapped = [codeOf(1, "true"), codeOf(2, "true")];

function write(workspace: Workspace, name: string, code: string, place: object, others = {}): void {
  const trips = { type: `./${name}.js`, activities: "./acts.js", ...place };
  Deno.writeTextFileSync(
    workspace.file(`${name}.json`),
    JSON.stringify({ agents: { trips, ...others } }),
  );
  Deno.writeTextFileSync(workspace.file(`${name}.js`), code);
  Deno.writeTextFileSync(
    workspace.file("acts.js"),
    "export default { book: () => null, pay: () => null };",
  );
}

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];

for (const place of [{ box: boxes[0] }, { boxes }]) {
  Deno.test(`a rehearsal finds two swapped steps unless flow.version guards them, with ${Object.keys(place)}`, async () => {
    using workspace = new Workspace();
    write(workspace, "old", first, place);
    for (const next of [...swapped, guarded]) {
      write(workspace, "new", next, place);
      const flags = ["--from", "old.json", "--runs", "5", "--until-failure", "--jobs", "1"];
      const { code, stdout, stderr } = await ovid(["sim", "new.json", "1", ...flags], {
        cwd: workspace.path,
      });
      assertEquals(code, next === guarded ? 0 : 10, stdout + stderr);
      if (next !== guarded) {
        assertMatch(
          stdout,
          /another path at step 1 \(run book\).*flow\.version.*step 1: run book/s,
        );
      }
    }
  });
}

Deno.test("ovid check --data names the open runs that swapped steps would stop, and a box warns of them", async () => {
  using workspace = new Workspace();
  const [port, http] = freePorts(2);
  const [cwd, box] = [workspace.path, `127.0.0.1:${port}`];
  const web = { type: "gateway", box, attrs: { port: http, expose: ["trips"] } };
  const install = (code: string) => write(workspace, "g", code, { box }, { web });
  const start = () => new Running(["box", "g.json", box, "--supervised"], { cwd });
  await using client = new AgentClient({ agent: "trips", boxes: [box], deadlineMs: 60_000 });
  install(first);
  {
    await using running = start();
    await running.up();
    await client.ask({ type: "start", key: "open", input: null });
    await client.ask({ type: "start", key: "over", input: null });
    await client.ask({ type: "confirm", key: "over" });
    await client.ask({ type: "start", key: "over", input: null, wait: true });
    const offered = await (await fetch(`http://127.0.0.1:${http}/openapi.json`)).text();
    assertMatch(offered, /\/trips\/confirm/);
    assertNotMatch(offered, /trips\/workflow\./);
    const post = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: '{"key":"open"}',
    };
    const refused = await fetch(`http://127.0.0.1:${http}/trips/workflow.cancel`, post);
    assertEquals(refused.status, 404, await refused.text());
  }
  for (const next of [guarded, ...swapped]) {
    install(next);
    const { code, stdout } = await ovid(["check", "g.json", "--data", ".ovid/g"], { cwd });
    assertEquals(code, next === guarded ? 0 : 3, stdout);
    if (next !== guarded) {
      assertMatch(stdout, /1 of 2 entities.*\n {2}"open": .*step 1 \(run book\)/);
    }
  }
  await using running = start();
  assertEquals((await client.ask({ type: "confirm", key: "open" })).status, "stuck");
  await eventually("a warning", () => /workflow\.stuck.*"open".*mended/.test(running.stderr));
  const { stdout } = await ovid(["entity", "g.json", "trips", "open"], { cwd });
  assertMatch(stdout, /\n1 +run book .* stuck .*another path/s);
});
