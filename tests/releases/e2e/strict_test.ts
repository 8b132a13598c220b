// A running service of 0.3.0 gains `strict` by a rolling deploy, while clients of 0.3.0 use it.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { ovid } from "../../e2e/support.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { eventually } from "../../eventually.ts";

const release = "0.3.0";
const holders = ["state", "question", "alarm", "activity"];

function addStrict(file: string): void {
  const text = Deno.readTextFileSync(file).replace('unknownFields: "drop"', "strict: true");
  Deno.writeTextFileSync(file, text.replace(", { durable: true }", ""));
}

Deno.test({
  name: `a service of ${release} gains strict, with its data, pending work and old clients`,
  ignore: !hasCommit(release),
  async fn() {
    const sources = await sourcesOf(release);
    await using grid = new MixedGrid(sources, "strict", (boxes) => ({
      shop: { type: "./shop.ts", activities: "./activities.ts", boxes },
      flow: { type: "./flow.ts", boxes },
    }));
    const { boxes, project } = grid;
    const run = (command: string, ...args: string[]) =>
      ovid([command, "grid.json", ...args], { cwd: project.path });
    await grid.start(boxes, "old");
    const { AgentClient } = await import(toFileUrl(join(sources, "client/mod.ts")).href);
    await using shop = new AgentClient({ agent: "shop", boxes, deadlineMs: 300_000 });
    await using flow = new AgentClient({ agent: "flow", boxes, deadlineMs: 60_000 });
    const count = async (type: string, key: string, options = {}) =>
      (await shop.ask({ type, key }, options)).count;

    assertEquals(await count("add", "total", { idempotencyKey: "first" }), 1);
    const waits = holders.map((on) => shop.ask({ type: "wait", key: on, on }).catch(String));
    await flow.ask({ type: "start", key: "kept", input: "state" });
    await flow.ask({ type: "start", key: "forgotten", input: "nothing" });
    const keys = [...holders, "asked", "kept"];
    for (const key of [...keys, "forgotten"]) {
      await eventually(`${key} waits`, async () => await count("get", key) === 1);
    }

    for (const name of ["shop.ts", "flow.ts"]) addStrict(project.file(name));
    for (const [index, box] of boxes.entries()) {
      await grid.stop([box], "SIGTERM");
      assertEquals(await count("add", "total"), index + 2);
      await grid.start([box], "new");
    }
    assertEquals(await count("add", "total", { idempotencyKey: "first" }), 1);
    const mistake = () => shop.ask({ type: "wait", key: "total", on: "nothing" });
    await assertRejects(mistake, Error, "Cannot leave wait with no way to an answer");
    assertEquals(await count("get", "total"), 4);

    // Only the request that the release has abandoned is reported.
    let reported: { id: string; key: string }[] = [];
    await eventually("a report", async () => {
      reported = JSON.parse((await run("work", "shop", "--failing", "wait", "--json")).stdout).work;
      return reported.length > 0;
    });
    assertEquals(reported.map(({ key }) => key), ["forgotten"]);
    assertMatch(grid.logs, /shop request.abandoned \{"type":"wait","key":"forgotten"/);

    Deno.writeTextFileSync(project.file("released"), "");
    for (const key of keys) await count("release", key);
    assertEquals(await Promise.all(waits), holders.map(() => ({ type: "count", count: 1 })));
    assertEquals((await flow.ask({ type: "result", key: "kept" })).output, 1);

    const { code, stdout, stderr } = await run("status", "--strict");
    assertMatch(stdout + stderr, /request wait +forgotten[^]*shop has 1 failing work item/);
    assertEquals(code, 1);
    assertEquals((await run("work", "shop", "cancel", reported[0]?.id ?? "")).code, 0);
    const { error } = await flow.ask({ type: "result", key: "forgotten" });
    assertMatch(error, /an operator has cancelled it/);
  },
});
