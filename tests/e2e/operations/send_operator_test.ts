// `ovid send --operator` and `--where`, on three boxes and two shards.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { Running } from "../shared/support.ts";

/** `credit` is not idempotent. Account 7 throws for a negative amount, and never answers for an amount of 100. */
const account = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "account",
  keyedBy: "account",
  protocol: {
    open: z.object({ account: z.int() }),
    credit: z.object({ account: z.int(), amount: z.int() }),
    ok: z.object({}),
  },
  requests: { open: "ok", credit: "ok" },
  fromClients: ["open"],
  durable: () => ({ total: 0, request: "" }),
  record: z.object({ total: z.int(), request: z.string() }),
  apply: (durable, fields) => void Object.assign(durable, fields),
  index: ({ total }) => ({ plan: "basic", total }),
  on: {
    open(_, __, ctx) {
      ctx.append({ total: 0, request: "" });
      ctx.answer({ type: "ok" });
    },
    credit({ durable }, { account, amount }, ctx) {
      if (account === 7 && amount < 0) throw new Error("frozen");
      const waits = account === 7 && amount === 100;
      if (durable.request) ctx.answer({ type: "ok" }, durable.request);
      ctx.append({ total: durable.total + amount, request: waits ? ctx.request : "" });
      if (!waits) ctx.answer({ type: "ok" });
    },
  },
});`;

const expense = `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "expense",
  input: z.null(),
  output: z.null(),
  signals: { decide: z.object({}) },
  fromClients: [],
  *run(flow) { yield* flow.signal("decide"); return null; },
});`;

/** Credits its account once it gets `go`. Until then it has no such step, and refuses to redo it. */
const bonus = `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "bonus",
  input: z.int(),
  output: z.null(),
  protocol: { credit: z.object({ account: z.int(), amount: z.int() }), ok: z.object({}) },
  asks: { credit: "ok" },
  signals: { go: z.object({}), end: z.object({}) },
  *run(flow, account) {
    yield* flow.signal("go");
    yield* flow.ask("accounts", { type: "credit", account, amount: 1000 });
    yield* flow.signal("end");
    return null;
  },
});`;

/** More than two pages. */
const accounts = 600;

class Bank extends RealBoxes {
  constructor() {
    super();
    const boxes = this.addresses;
    this.writeFile("account.ts", account);
    this.writeFile("expense.ts", expense);
    this.writeFile("bonus.ts", bonus);
    this.writeFile(
      "g.json",
      JSON.stringify({
        accounts: { type: "./account.ts", boxes, shard: { by: "account", into: 2 } },
        bonuses: { type: "./bonus.ts", boxes },
        expenses: { type: "./expense.ts", boxes },
      }),
    );
  }

  begin(agent: string, message: object, ...flags: string[]): Running {
    const { path } = this.workspace;
    const args = ["send", "g.json", agent, JSON.stringify(message), "--timeout=60000", ...flags];
    return new Running(args, { cwd: path, env: { XDG_STATE_HOME: path } });
  }

  /** Returns all that the command prints. */
  async send(code: number, agent: string, message: object, ...flags: string[]): Promise<string> {
    await using running = this.begin(agent, message, ...flags);
    assertEquals((await running.end()).code, code, running.stdout + running.stderr);
    return running.stdout + running.stderr;
  }
}

const credit = (amount: unknown, account?: number) => ({ type: "credit", amount, account });
const toAll = ["--operator", "--where", "plan=basic"];

async function refuseMistakes(bank: Bank): Promise<void> {
  assertMatch(await bank.send(1, "accounts", credit(1, 1)), /with --operator/);
  assertMatch(
    await bank.send(1, "accounts", credit(9), "--where", "plan=basic"),
    /0 done.*with --operator/s,
  );
  assertMatch(
    await bank.send(1, "accounts", credit(1, 1), "--operator", "--insecure"),
    /must be an operator/,
  );
  assertMatch(await bank.send(2, "accounts", credit(1, 1), ...toAll), /leave out account/);
  assertMatch(await bank.send(2, "accounts", credit("1"), ...toAll), /amount/);
}

async function creditAll(bank: Bank, client: AgentClient): Promise<void> {
  const countWith = (total: number) => client.count({ where: { total } });
  for (const total of [1, 2]) {
    assertMatch(
      await bank.send(0, "accounts", credit(1), ...toAll),
      /^600 entities of accounts match\ncredit: 600 done\nThe key of this batch is \S+\n$/,
    );
    assertEquals(await countWith(total), accounts);
  }

  await using killed = bank.begin("accounts", credit(100), ...toAll);
  await eventually("all have the credit", async () => await countWith(102) === accounts, 60_000);
  killed.kill("SIGKILL");
  await killed.end();
  await bank.send(0, "accounts", credit(0, 7), "--operator");
  assertMatch(await bank.send(0, "accounts", credit(100), ...toAll), /600 done.*Continuing/s);
  assertEquals(await countWith(102), accounts);

  for (const [total, ...flags] of [[101], [101], [100, "--again"]] as const) {
    assertMatch(
      await bank.send(1, "accounts", credit(-1), ...toAll, ...flags),
      /599 done, 1 .* 7: .*frozen.*unfinished/s,
    );
    assertEquals(await countWith(total), accounts - 1);
  }

  const narrower = [...toAll, "--where", "total=100", "--json"];
  assertMatch(
    await bank.send(0, "accounts", credit(-1), ...narrower),
    /"answers":\{"ok":\{"count":599,.*stays unfinished/s,
  );
  await bank.send(1, "accounts", credit(-1), ...toAll);
  assertEquals(await countWith(100), accounts - 1);
}

async function repairRuns(bank: Bank): Promise<void> {
  for (const key of ["a", "b"]) {
    await bank.send(0, "expenses", { type: "start", key, input: null }, "--operator");
  }
  assertMatch(await bank.send(0, "expenses", { type: "cancel", key: "a" }), /cancelled/);
  assertMatch(await bank.send(1, "expenses", { type: "cancel", key: "c" }), /^Cannot cancel/);
  const deleteOpen = { type: "workflow.delete", key: "b" };
  assertMatch(await bank.send(1, "expenses", deleteOpen), /^Cannot delete the run/);
  assertMatch(await bank.send(1, "expenses", deleteOpen, "--json"), /^\{.*"Cannot delete the run/);
  const all = ["--where", "startedAt>=2020-01-01", "--key", "erase"];
  const deleteAll = (code: number) =>
    bank.send(code, "expenses", { type: "workflow.delete" }, ...all);
  assertMatch(await deleteAll(1), /1 done, 1 refused.*refused b: Cannot delete the run/s);
  assertMatch(
    await bank.send(0, "expenses", { type: "cancel" }, "--where", "status=running"),
    /^1 entity.*1 done.*1 cancelled/s,
  );
  // The same --key asks the run again, and does not only fetch its stored refusal.
  assertMatch(await deleteAll(0), /^1 entity.*1 done/s);
}

async function redoOnce(bank: Bank, client: AgentClient): Promise<void> {
  const untilCredited = (total: number, count: number) =>
    eventually(
      `${count} have ${total}`,
      async () => await client.count({ where: { total } }) === count,
      60_000,
    );
  const send = (code: number, message: object) =>
    bank.send(code, "bonuses", message, "--where", "status=running");
  for (const input of [1, 2]) {
    await bank.send(0, "bonuses", { type: "start", key: `b${input}`, input }, "--operator");
  }
  const other = { type: "start", key: "b1", input: 2 };
  assertMatch(await bank.send(1, "bonuses", other), /refused start: .*another input/);
  await bank.send(0, "bonuses", { type: "go", key: "b1" }, "--operator");
  await untilCredited(1100, 1);
  const repair = { type: "workflow.repair", redo: ["credit"] };
  const [, stamp] = /"stamp":"([^"]+)"\}' --where/.exec(await send(1, repair)) ?? [];
  const redo = (code: number) => send(code, { ...repair, stamp });
  for (const _ of [1, 2]) assertMatch(await redo(1), /1 done, 1 refused.*unfinished/s);
  await bank.send(0, "bonuses", { type: "go", key: "b2" }, "--operator");
  await untilCredited(1100, 1);
  assertMatch(await redo(0), /2 done.*Continuing/s);
  await untilCredited(2100, 2);
}

Deno.test("an operator sends closed requests to one entity, and once to each that matches", async () => {
  await using bank = new Bank();
  await using grid = bank.run("box", "g.json", "--new");
  await bank.fine("status", "g.json", "--wait", "60000");
  await using client = new AgentClient({
    agent: "accounts",
    boxes: bank.addresses,
    deadlineMs: 60_000,
  });
  await Promise.all(
    Array.from({ length: accounts }, (_, account) => client.ask({ type: "open", account })),
  );
  await refuseMistakes(bank);
  await creditAll(bank, client);
  await repairRuns(bank);
  await redoOnce(bank, client);
  assertMatch(
    grid.stderr,
    /operator\.send \{"by":".+","agent":"accounts","type":"credit","key":"599"\}/,
  );
  assert(!/operator\.send.*"open"/.test(grid.stderr));
});
