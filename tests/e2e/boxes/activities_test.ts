// Answers, alarms and activities on real boxes: through kills, backups, moves and reloads.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { ovid } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const order = `import { defineAgent } from "ovid"; import { z } from "zod";
const order = z.string();
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    place: z.object({ order, at: z.number() }), get: z.object({ order }), state: z.object({ log: z.array(z.string()) }),
  },
  requests: { place: "state" },
  queries: { get: "state" },
  activities: { charge: { input: z.int(), output: z.string(), attempts: Infinity, retryMs: 20, retryMsMax: 50 } },
  timers: ["due"],
  record: z.string(),
  durable: () => ({ log: [] }),
  apply: (durable, line) => void durable.log.push(line),
  on: {
    place({ durable }, { at }, ctx) {
      ctx.append(ctx.run("charge", 5));
      ctx.setAlarm("due", at);
      ctx.answer({ type: "state", log: durable.log });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "state", log: durable.log }),
  },
  onResult: { charge: (_, { value }, ctx) => (ctx.append(value), ctx.setAlarm("due", ctx.wallNow, "soon")) },
  onTimer: { due: (_, ctx, key) => ctx.append(key ?? "due") },
});`;

const bank = `import { existsSync } from "node:fs"; import { NonRetryableError } from "ovid";
export default {
  charge(cents, { idempotencyKey, key }) {
    if (cents !== 5) throw new NonRetryableError("wrong input");
    setTimeout(() => { throw new Error("a stray"); });
    if (!existsSync(new URL("open", import.meta.url))) throw new Error("the bank is closed");
    return key + " paid by " + idempotencyKey;
  },
};`;

class Shop extends RealBoxes {
  readonly first = this.addresses[0] ?? "";

  constructor() {
    super();
    this.writeFile("order.ts", order);
    this.writeFile("bank.ts", bank);
    this.place({ box: this.first });
  }

  place(where: object) {
    const orders = { type: "./order.ts", activities: "./bank.ts", ...where };
    this.writeFile("grid.json", JSON.stringify({ orders }));
  }

  async ask(message: { type: string; at?: number }, idempotencyKey?: string) {
    await using client = new AgentClient({
      agent: "orders",
      boxes: [this.first],
      deadlineMs: 60_000,
    });
    const options = idempotencyKey === undefined ? {} : { idempotencyKey };
    return (await client.ask({ ...message, order: "o1" }, options)).log as string[];
  }

  /** Waits until the order's log has so many lines. */
  log = (length: number) =>
    eventually(`${length} lines`, async () => {
      const log = await this.ask({ type: "get" });
      return log.length >= length && log;
    });
}

const farAhead = Date.UTC(2100, 0);

Deno.test("an answer, an alarm and an activity survive kill -9, a move to boxes, and a restore on fewer", async () => {
  await using shop = new Shop();
  const { grid, first, addresses: boxes } = shop;
  const place = () => shop.ask({ type: "place", at: farAhead }, "once");
  const assertPending = async () => {
    const status = await shop.fine("status", grid, "--wait=60000");
    assertStringIncludes(status, "1 activity, 1 alarm (next at 2100-01-01T00:00:00Z)");
    assert(/orders +activity charge +o1 .* the bank is closed/.test(status), status);
  };
  await using single = shop.run("box", grid, first);
  const placed = await place();
  await eventually("a stray", () => single.stderr.includes('nothing awaits it: "a stray"'));
  await assertPending();
  single.kill("SIGKILL");
  await single.end();
  {
    shop.place({ box: first, boxes });
    await using running = new AsyncDisposableStack();
    const all = shop.run("box", grid);
    running.defer(async () => void (all.kill("SIGTERM"), await all.end()));
    assertEquals(await place(), placed);
    await assertPending();
    await shop.fine("backup", grid, shop.workspace.file("saved"));
  }
  await shop.fine("check", grid, "--data", shop.workspace.file("saved"));
  Deno.removeSync(shop.workspace.file(".ovid"), { recursive: true });
  shop.place({ box: first, boxes: [first] });
  await shop.fine("restore", grid, shop.workspace.file("saved"));
  shop.writeFile("open", "");
  await using _restored = shop.run("box", grid, first);
  await shop.fine("release", grid);
  assertEquals(await shop.log(3), [...placed, `o1 paid by ${placed[0]}`, "soon"]);
  assertEquals(await place(), placed);
  assertStringIncludes(await shop.fine("status", grid), "1 alarm (next at 2100-01-01T00:00:00Z)");
});

Deno.test("--watch reloads an agent with pending work, and its activities", async () => {
  await using shop = new Shop();
  await using box = shop.run("box", shop.grid, shop.first, "--watch");
  const [id] = await shop.ask({ type: "place", at: farAhead });
  shop.writeFile("order.ts", order.replace("ctx.append(value)", 'ctx.append("new " + value)'));
  await eventually("the reload", () => /reloaded \S*order.ts for orders/.test(box.stderr));
  shop.writeFile("bank.ts", "export default {};");
  await eventually("the refusal", () => box.stderr.includes("there is no function charge"));
  shop.writeFile(
    "bank.ts",
    "export default { charge: (_, { idempotencyKey }) => idempotencyKey };",
  );
  assertEquals(await shop.log(3), [id, `new ${id}`, "soon"]);
  assertEquals(await shop.ask({ type: "get" }), [id, `new ${id}`, "soon"]);
});

Deno.test("ovid box and ovid check refuse activities that cannot run", async () => {
  await using shop = new Shop();
  shop.writeFile("empty.ts", "export default {};");
  const cases: [object, string, string][] = [
    [{ activities: undefined }, 'has no "activities"', "there is no code for charge"],
    [{ activities: "./empty.ts" }, "there is no function charge", "there is no function charge"],
    [{ sandbox: true }, "cannot have both activities and a sandbox", "which is in a sandbox"],
    [{ type: "dummy" }, "dummy declares no activities", "dummy declares no activities"],
  ];
  for (const [entry, checked, started] of cases) {
    shop.place({ box: shop.first, ...entry });
    const [check, box] = await Promise.all([
      ovid(["check", shop.grid, "--run-plugins"]),
      ovid(["box", shop.grid, shop.first]),
    ]);
    assertStringIncludes(check.stderr, checked);
    assertStringIncludes(box.stderr, started);
    assertEquals([check.code, box.code], [3, 3], box.stderr);
  }
});

Deno.test("a sandboxed agent has requests, entities, alarms and durable questions", async () => {
  await using shop = new Shop();
  shop.writeFile(
    "order.ts",
    order.replace(/ {2}(activities|onResult):.*\n/g, "")
      .replace(
        'ctx.append(ctx.run("charge", 5))',
        '["stock", "replicated"].forEach((to) => ctx.ask(to, { type: "take" }, { durable: true }))',
      )
      .replace("  timers:", '  asks: { take: "taken" }, timers:')
      .replace("protocol: {", "protocol: { take: z.object({}), taken: z.object({}),")
      .replace("  on: {", '  onAnswer: { take: (_, __, ctx) => ctx.append("taken") }, on: {'),
  );
  shop.writeFile(
    "stock.ts",
    `import { defineAgent } from "ovid"; import { z } from "zod";
    export default defineAgent({
      type: "stock", protocol: { take: z.object({}), taken: z.object({}) }, requests: { take: "taken" },
      on: { take: (_, __, ctx) => ctx.answer({ type: "taken" }) },
    });`,
  );
  const orders = { type: "./order.ts", box: shop.first, sandbox: true };
  const stock = { type: "./stock.ts", box: shop.addresses[1] };
  const replicated = { type: "./stock.ts", boxes: [shop.first] };
  shop.writeFile("grid.json", JSON.stringify({ orders, stock, replicated }));
  const at = Date.now() + 300;
  const place = () => shop.ask({ type: "place", at }, "once");
  {
    await using killed = shop.run("box", shop.grid, shop.first, "--new");
    {
      await using born = shop.run("box", shop.grid, stock.box ?? "");
      await Promise.all([born.up(), killed.up()]);
    }
    assertEquals(await place(), []);
  }
  await using _orders = shop.run("box", shop.grid, shop.first);
  await using _stock = shop.run("box", shop.grid, stock.box ?? "");
  assertEquals((await shop.log(3)).toSorted(), ["due", "taken", "taken"]);
  assertEquals(await place(), []);
});
