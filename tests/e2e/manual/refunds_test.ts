// The recipe that fans out over a list, on real boxes.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { LimitedProvider } from "../../rigs/limited_provider.ts";
import { ovid, Running, Workspace } from "../shared/support.ts";

Deno.test("examples/recipes/refunds pays back all pages of a list, although one ticket fails", async () => {
  using workspace = new Workspace().copy("examples", "recipes", "refunds");
  const grid = workspace.file("grid.json");
  await using provider = new LimitedProvider(25);
  provider.failing.add("t0");
  const { boxes } = JSON.parse(Deno.readTextFileSync(grid)).agents.tickets;
  const env = { PROVIDER_URL: provider.url };
  await using _boxes = new Running(["box", grid, "--new"], { env });
  await using tickets = new AgentClient({ agent: "tickets", boxes, deadlineMs: 120_000 });
  await using refunds = new AgentClient({ agent: "refunds", boxes, deadlineMs: 120_000 });
  await Promise.all(
    [...Array(210).fill("gala"), "matinee"].map((concert, at) =>
      tickets.ask({ type: "sell", ticket: `t${at}`, concert, cents: 900 })
    ),
  );
  const input = { concert: "gala" };
  const run = await refunds.ask({ type: "start", key: "gala", input, wait: true });
  assertEquals(run.status, "done");
  await eventually("all other tickets are paid back", () => provider.refunds.size === 209);
  provider.failing.clear();
  const countOf = (status) => tickets.count({ where: { status } });
  await eventually("all tickets know it", async () => await countOf("refunded") === 210);
  assertEquals(await countOf("sold"), 1);
  assert(provider.refunds.values().every(({ size }) => size === 1));
});

Deno.test("ovid work names the rate that work waits for in all shards, and check refuses a wrong one", async () => {
  using workspace = new Workspace().copy("examples", "recipes", "refunds");
  const [grid, code] = [workspace.file("grid.json"), workspace.file("ticket.ts")];
  const setRate = (rate) =>
    Deno.writeTextFileSync(
      code,
      Deno.readTextFileSync(code).replace(/perSecond: [^,}]+/, `perSecond: ${rate}`),
    );
  const entry = JSON.parse(Deno.readTextFileSync(grid)).agents.tickets;
  const shard = { by: "ticket", into: 2 };
  Deno.writeTextFileSync(grid, JSON.stringify({ tickets: { ...entry, shard } }));
  setRate("0");
  const refused = await ovid(["check", grid]);
  assert(refused.code !== 0);
  assertMatch(
    refused.stdout + refused.stderr,
    /payBack\.perSecond is 0, expected a number above 0/,
  );

  setRate("1 / 3600");
  await using provider = new LimitedProvider(25);
  await using _boxes = new Running(["box", grid, "--new"], { env: { PROVIDER_URL: provider.url } });
  const { boxes } = entry;
  await using tickets = new AgentClient({ agent: "tickets", boxes, deadlineMs: 120_000 });
  for (let number = 0; number < 20; number++) {
    await tickets.ask({ type: "sell", ticket: `t${number}`, concert: "gala", cents: 900 });
    await tickets.ask({ type: "refund", ticket: `t${number}` });
  }
  await eventually(
    "each shard has made one refund",
    async () => await tickets.count({ where: { status: "refunded" } }) === 2,
  );
  assertMatch(
    (await ovid(["work", grid, "tickets"])).stdout,
    /^Activity payBack has 18 waiting for its limit, perSecond: 0.000278$/m,
  );
});
