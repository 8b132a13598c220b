// docs/operations/monitor.md on real boxes. The commands that an output suggests are pasted into a shell.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { AgentClient, OperationError } from "ovid/client";
import { shellLiteral } from "../../../core/text/wording.ts";
import { eventually } from "../../eventually.ts";
import type order from "./repair_order.ts";
import { ovidCommand, projectPath, Running } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const bank = `import { existsSync } from "node:fs"; import { NonRetryableError } from "ovid";
export default {
  charge(customer) {
    if (customer === "odd") return "odd";
    if (customer === "broke") throw new NonRetryableError("no funds");
    if (!existsSync(new URL("open", import.meta.url))) throw new Error("closed\\x1b[2J");
    return "paid";
  },
};`;

class Shop extends RealBoxes {
  constructor() {
    super();
    Deno.copyFileSync(
      projectPath("tests/e2e/operations/repair_order.ts"),
      this.workspace.file("order.ts"),
    );
    this.writeFile("bank.js", bank);
    const place = { boxes: this.addresses, shard: { by: "order", into: 2 } };
    this.writeFile(
      "g.json",
      JSON.stringify({ orders: { type: "./order.ts", activities: "./bank.js", ...place } }),
    );
  }

  /** Runs a line in a shell, and returns all that it prints. */
  async type(line: string, code = 0): Promise<string> {
    const { command, args } = ovidCommand([]);
    const script = `ovid() { ${[command, ...args].map(shellLiteral).join(" ")} "$@"; }; ${line}`;
    await using shell = new Running([], {
      command: "bash",
      line: ["-c", script],
      cwd: this.workspace.path,
    });
    const [status, printed] = [await shell.end(), shell.stdout + shell.stderr];
    assertEquals(status.code, code, `${line}\n${printed}`);
    assert(!printed.includes("\x1b") && !printed.includes("\u202e"), printed);
    return printed;
  }

  /** Runs the command that an output has after these words. */
  follow(output: string, words: string): Promise<string> {
    const line = output.split("\n").find((line) => line.startsWith(`${words}: `));
    assert(line !== undefined, output);
    return this.type(line.slice(words.length + 2));
  }

  /** Runs the grid during `use`, and returns its log. */
  async during(flag: string, use: (client: Client) => Promise<void>): Promise<string> {
    await using grid = this.run("box", "g.json", flag);
    await this.type("ovid status g.json --wait 60000");
    await using client: Client = new AgentClient({
      agent: "orders",
      boxes: this.addresses,
      deadlineMs: 60_000,
    });
    await use(client);
    grid.kill("SIGTERM");
    await grid.end();
    return grid.stderr;
  }
}

type Client = AgentClient<typeof order>;

const oddKey = "-it's\n\u202e$(x)";

/** More than one page. */
const many = Array.from({ length: 120 }, (_, index) => `o${100 + index}`);

const untilCount = (client: Client, status: string, count: number) =>
  eventually(
    `${count} orders are ${status}`,
    async () => (await client.list({ where: { status }, limit: 1000 })).entities.length === count,
    60_000,
  );

async function placeAndList(client: Client): Promise<void> {
  const place = (order: string, customer: string) => client.ask({ type: "place", order, customer });
  await Promise.all([place(oddKey, "a, b=c"), place("x", "odd"), place("y", "broke")]);
  await Promise.all(many.map((key) => place(key, "ann")));
  const first = await client.list({ where: { customer: "ann" } });
  const rest = await client.list({ where: { customer: "ann" }, after: first.next });
  assertEquals([[...first.entities, ...rest.entities].map(({ key }) => key), rest.next], [
    many,
    undefined,
  ]);
  assertEquals(first.entities[0]?.index.status satisfies string | undefined, "placed");
  // @ts-expect-error: the index has no such field.
  await assertRejects(() => client.list({ where: { custom: "ann" } }), OperationError, "no field");
  const refusal = await assertRejects(
    () => client.inspect("ovid.entity", { key: "x" }),
    OperationError,
    "secret",
  );
  assertEquals(refusal.code, "forbidden");
}

async function repairOne(shop: Shop, client: Client): Promise<void> {
  const list = async (command: string) =>
    JSON.parse(await shop.type(`ovid ${command} --limit 200 --json`));
  await eventually(
    "all charges have failed",
    async () => (await list("work g.json orders")).work.length === 123,
    60_000,
  );
  // The handler has taken the failure of "y".
  const keys = (await list("entities g.json orders --failing")).entities.map(({ key }) => key);
  assertEquals([keys.length, keys.includes("y")], [122, false]);
  const status = await shop.type("ovid status g.json");
  assertMatch(status, /\d+ failing, 1 given up.*only the oldest work of orders/s);
  const failing = await shop.follow(status, "to list all work that fails");
  assertMatch(
    await shop.follow(failing, "To list more"),
    /o199 .* x +has its result.* y +given up/s,
  );
  const found = await shop.type(
    "ovid entities g.json orders --where 'customer=a, b=c' --where status=placed",
  );
  const entity = await shop.follow(found, "To see one");
  assertMatch(entity, /"status": "placed".*last error +closed\\u001b/s);
  shop.writeFile("open", "");
  await shop.follow(entity, "To retry");
  await untilCount(client, "paid", 1);
  const cancel = `ovid work g.json orders cancel ${/id +(.*alarm.*)/.exec(entity)?.[1]}`;
  assertMatch(
    await shop.type(cancel.replace("cancel", "retry")),
    /^alarm remind .* has not failed/,
  );
  assertMatch(await shop.type(cancel), /^cancelled alarm remind/);
  assertMatch(await shop.type(cancel, 1), /has no work with the id/);
  assertMatch(await shop.type("ovid entity g.json orders z", 1), /has no entity "z"/);
}

async function repairAll(shop: Shop, client: Client): Promise<void> {
  const work = "ovid work g.json orders";
  assertMatch(await shop.type(`${work} hold --failing charge`), /held 121, skipped 1/);
  assertMatch(await shop.type(`${work} resolve --failing charge 5`, 1), /expected string/);
  assertMatch(
    await shop.type(`${work} retry --all charge`, 2),
    /release --all NAME, and then retry/,
  );
  // That x is held hides its result from a list.
  assertMatch(
    await shop.type(`${work} resolve --failing charge '"waived"'`),
    /resolved 120, skipped 2/,
  );
  await untilCount(client, "waived", 120);
  assertMatch(await shop.type(`${work} resolve --failing charge '"waived"'`, 1), /resolved 0/);
}

Deno.test("an operator finds and repairs orders on three boxes and two shards", async () => {
  await using shop = new Shop();
  assertMatch(await shop.type("ovid work g.json orders", 1), /To start the grid/);
  assertMatch(await shop.type("ovid work g.json order", 2), /Did you mean orders/);
  const log = await shop.during("--new", async (client) => {
    await placeAndList(client);
    await repairOne(shop, client);
    await repairAll(shop, client);
  });
  // A new leader repeats the steps that were not committed, and logs them again.
  const actions = new Set(log.match(/work\.action .*"by":".+ \(claimed\)"/g));
  assertEquals(actions.size, 3 + 121 + 120);

  Deno.renameSync(shop.workspace.file(".ovid/g"), shop.workspace.file("saved"));
  await shop.type("ovid restore g.json saved");
  await shop.during("--debug", async (client) => {
    await client.ask({ type: "place", order: "z", customer: "bo" });
    assertMatch(await shop.type("ovid work g.json orders"), /To release them: ovid release g.json/);
    const { state, work } = JSON.parse(await shop.type("ovid entity g.json orders z --json"));
    const charge = work.find(({ name }: { name: string }) => name === "charge");
    assertEquals([state.status, charge.status], ["placed", "held"]);
    assertMatch(await shop.type("ovid status g.json"), /release them with ovid release g.json/);
    await shop.type("ovid release g.json");
    await untilCount(client, "paid", 2);
  });

  const code = Deno.readTextFileSync(shop.workspace.file("order.ts"));
  shop.writeFile(
    "order.ts",
    code.replace("=> ({ status, customer })", '=> ({ n: customer === "bo" ? NaN : 1 })'),
  );
  assertMatch(
    await shop.type("ovid check g.json --data .ovid/g", 3),
    /index\(\) fails for entity "z"/,
  );
  const search = 'search: ({ customer }) => customer === "bo" ? JSON.parse("") : customer';
  shop.writeFile("order.ts", code.replace("index:", `${search}, index:`));
  assertMatch(
    await shop.type("ovid check g.json --data .ovid/g", 3),
    /search\(\) fails for entity "z"/,
  );
});

const note = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: { set: z.object({ key: z.string() }), done: z.object({}) },
  requests: { set: "done" },
  timers: ["ring"],
  record: z.int(),
  durable: () => ({ rings: 0 }),
  apply: (durable, more) => void (durable.rings += more),
  index: ({ rings }) => ({ rings }),
  search: ({ rings }) => rings > 0 ? "Has rung" : "",
  on: { set: (_, __, ctx) => (ctx.setAlarm("ring", ctx.wallNow), ctx.answer({ type: "done" })) },
  onTimer: { ring: (_, ctx) => ctx.append(1) },
});`;

Deno.test("a sandboxed agent has its index and its text, and its alarms ring", async () => {
  await using shop = new Shop();
  shop.writeFile("note.js", note);
  shop.writeFile(
    "g.json",
    JSON.stringify({ notes: { type: "./note.js", box: shop.addresses[0], sandbox: true } }),
  );
  await shop.during("--new", async () => {
    await shop.type(`ovid send g.json notes '{"type":"set","key":"n1"}' --timeout 60000`);
    await eventually(
      "it has rung",
      async () => (await shop.type("ovid entities g.json notes --where rings=1")).includes("n1"),
      60_000,
    );
    await using notes = new AgentClient({ agent: "notes", boxes: shop.addresses.slice(0, 1) });
    assertEquals([await notes.count({ search: "rung" }), await notes.count({ search: "x" })], [
      1,
      0,
    ]);
  });
  assertMatch(
    await shop.type("ovid agents note --grid g.json --sandbox"),
    /Index:\n {2}rings\s+Search:/,
  );
  assertMatch(await shop.type("ovid check g.json --data .ovid/g"), /not checked.*sandbox.*notes/);
});
