// An agent never begins empty in silence where the grid knows that it had data.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { dirname, join } from "@std/path";
import { readGridRecord } from "../../../box/journal/grid_record.ts";
import { eventually } from "../../eventually.ts";
import { hasCommit, sourcesOf } from "../shared/older.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { ovidCommand } from "../shared/support.ts";

const till = (options: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "till${options.length}", keyedBy: "till", ${options}
  protocol: { pay: z.object({ till: z.string(), cents: z.int() }), sum: z.object({ cents: z.int() }) },
  requests: { pay: "sum" },
  durable: z.object({ cents: z.int().default(0) }),
  on: {
    pay({ durable }, { cents }, ctx) {
      ctx.update({ cents: durable.cents + cents });
      ctx.answer({ type: "sum", cents: durable.cents });
    },
  },
});`;

const clock = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "clock",
  protocol: { remind: z.object({ id: z.int() }), ok: z.object({ id: z.int() }) },
  timers: ["due"],
  on: {
    remind(_, { id }, ctx) {
      ctx.setAlarm("due", ctx.wallNow + 3_600_000);
      ctx.reply({ type: "ok", id });
    },
  },
  onTimer: { due() {} },
});`;

/** Two boxes, each with a data folder that the other cannot see. */
class Shop extends RealBoxes {
  readonly a = this.addresses[0];
  readonly b = this.addresses[1];

  constructor(agents: (a: string, b: string) => object) {
    super({ boxes: 2 });
    this.writeFile("plain.ts", till("strict: true,"));
    this.writeFile("careful.ts", till(""));
    this.writeFile("clock.ts", clock);
    this.edit(agents);
  }

  edit(agents: (a: string, b: string) => object): void {
    const idle = { one: { type: "dummy", box: this.a }, two: { type: "dummy", box: this.b } };
    this.writeFile("grid.json", { ...idle, ...agents(this.a, this.b) });
  }

  /** The boxes that start from now on run on a machine that remembers none of them. */
  replaceMachine(): void {
    this.env = { XDG_STATE_HOME: this.workspace.file(crypto.randomUUID()) };
  }

  /** Starts a box on one of its volumes. */
  async start(box: string, volume: string, ...flags: string[]): Promise<void> {
    await this.startBox(box, "--data", `${volume}-${box.split(":")[1]}`, ...flags).up();
  }

  async startBoth(...flags: string[]): Promise<void> {
    await Promise.all(this.addresses.map((box) => this.start(box, "first", "--new", ...flags)));
    await this.whole();
  }

  /** Waits until box `b` knows that an agent on `a` has data. Box `a` does not wait for that. */
  async untilPeerKnows(agent: string): Promise<void> {
    const journal = join(dirname(this.grid), `first-${this.b.split(":")[1]}`, "journal");
    await eventually(
      `the second box knows that ${agent} has data`,
      () => readGridRecord(journal)?.disks?.[this.a]?.agents.some((id) => id.startsWith(agent)),
    );
  }

  async attempt(...args: string[]): Promise<{ code: number; text: string }> {
    const running = this.run(...args);
    const { code } = await running.end();
    return { code, text: running.stdout + running.stderr };
  }

  /** The sum after the payment, or the error. */
  async pay(agent: string, cents: number): Promise<number | string> {
    const message = JSON.stringify({ type: "pay", till: "t", cents });
    const { code, text } = await this.attempt(
      "send",
      this.grid,
      agent,
      message,
      "--timeout",
      "60000",
    );
    return code === 0 ? Number(/"cents":(\d+)/.exec(text)?.[1]) : text;
  }

  remind(): Promise<string> {
    return this.fine("send", this.grid, "clock", '{"type":"remind","id":1}', "--timeout", "60000");
  }

  async logged(box: string, text: string): Promise<void> {
    const running = this.running.get(box);
    await running.until(`it logs ${text}`, () => running.stderr.includes(text));
  }

  /** The agents and the id of the loss for which `ovid status` fails. */
  async loss(box: string): Promise<[agents: string, id: string]> {
    await this.logged(box, "has lost the data of");
    const { code, text } = await this.attempt("status", this.grid);
    const [, agents, id] = /has lost the data of (.*?):.*--drop-lost (\w+)/.exec(text) ?? [];
    assert(code === 1 && id !== undefined, text);
    return [agents, id];
  }
}

const refusal = /refused pay: its box has lost its data/;

Deno.test("a box without its volume says so, until the volume is back or the loss is accepted", async () => {
  await using shop = new Shop((box) => ({
    plain: { type: "./plain.ts", box },
    careful: { type: "./careful.ts", box },
    unused: { type: "./careful.ts", box },
    clock: { type: "./clock.ts", box },
  }));
  const { a } = shop;
  await shop.startBoth();
  assertEquals([await shop.pay("plain", 5), await shop.pay("careful", 5)], [5, 5]);
  await shop.remind();
  await shop.fine("compact", shop.grid);
  await shop.kill(a);
  await shop.start(a, "first");
  await shop.whole();
  await shop.kill(a);

  await shop.start(a, "second");
  const [agents, id] = await shop.loss(a);
  assertMatch(shop.logOf(a), /error.* has lost the data of plain, careful, unused, clock:/);
  await shop.fine("status", shop.grid, a, "--ready", "--wait", "60000");
  assertEquals(agents, "plain, careful, unused, clock");
  assertMatch(String(await shop.pay("careful", 1)), refusal);
  assertStringIncludes(
    (await shop.attempt("entities", shop.grid, "careful")).text,
    "lost its data",
  );
  assertMatch(String(await shop.pay("plain", 1)), refusal);
  await shop.kill(a);

  await shop.start(a, "third", "--drop-lost", "other");
  assertEquals((await shop.loss(a))[1], id);
  await shop.stop(a, "SIGTERM");

  await shop.start(a, "first");
  await shop.whole();
  assertEquals([await shop.pay("plain", 1), await shop.pay("careful", 1)], [6, 6]);
  await shop.kill(a);

  await shop.start(a, "fourth", "--drop-lost", id);
  await shop.logged(a, "goes on without the lost data of");
  await shop.whole();
  assertEquals(await shop.pay("careful", 1), 1);
  await shop.kill(a);

  await shop.start(a, "fifth", "--drop-lost", id);
  assertEquals((await shop.loss(a))[0], "plain, careful, unused");
});

for (const place of ["box", "boxes", "sandbox"]) {
  Deno.test(`with ${place}, a box hears of its loss from a peer that starts later, and does not forget it`, async () => {
    await using shop = new Shop((box) => ({
      careful: { type: "./careful.ts", ...place === "boxes" ? { boxes: [box] } : { box } },
    }));
    const { a, b } = shop;
    const flags = place === "sandbox" ? ["--sandbox"] : [];
    await shop.startBoth(...flags);
    assertEquals(await shop.pay("careful", 5), 5);
    await shop.untilPeerKnows("careful");
    await shop.stopAll("SIGKILL");
    shop.replaceMachine();
    const emptied = shop.start(a, "second", ...flags);
    await shop.logged(a, "has no data, and waits");
    await shop.start(b, "first", ...flags);
    await emptied;
    await shop.logged(a, "has lost the data of careful");
    assertMatch(String(await shop.pay("careful", 1)), refusal);
    await shop.stopAll("SIGKILL");
    await shop.start(a, "second", ...flags);
    assertMatch(String(await shop.pay("careful", 1)), refusal);
    const [, id] = await shop.loss(a);
    await shop.kill(a);
    await shop.start(a, "second", ...flags, "--drop-lost", id);
    assertEquals(await shop.pay("careful", 1), 1);
  });
}

Deno.test("a restore ends a loss, and a change cannot move an agent that waits for one", async () => {
  await using shop = new Shop((box) => ({ careful: { type: "./careful.ts", box } }));
  const { a } = shop;
  shop.startBoxes();
  await shop.whole();
  assertEquals(await shop.pay("careful", 5), 5);
  await shop.fine("backup", shop.grid, "saved");
  await shop.stopAll("SIGTERM");
  await shop.loseDisk(a);
  shop.startBoxes();
  await shop.up();
  assertMatch(String(await shop.pay("careful", 1)), refusal);
  shop.edit((_, box) => ({ careful: { type: "./careful.ts", box } }));
  const moved = await shop.attempt("apply", shop.grid, "--yes");
  assertMatch(`${moved.code} ${moved.text}`, /^[^0].*lost its data/s);

  await shop.stopAll("SIGTERM");
  Deno.removeSync(shop.workspace.file(".ovid"), { recursive: true });
  await shop.fine("restore", shop.grid, "saved");
  shop.startBoxes();
  await shop.whole();
  assertEquals(await shop.pay("careful", 1), 6);
});

Deno.test("an edit by hand leaves neither a renamed agent's data nor an alarm behind", async () => {
  const before = (a) => ({
    plain: { type: "./plain.ts", box: a },
    clock: { type: "./clock.ts", box: a },
  });
  await using shop = new Shop(before);
  const { a, b } = shop;
  await shop.startBoth();
  await shop.pay("plain", 5);
  await shop.remind();
  await shop.untilPeerKnows("clock");
  const edits = {
    "of plain on .* call tills plain again": {
      plain: undefined,
      tills: { type: "./plain.ts", box: b },
    },
    "of clock on .* To move the data": { clock: { type: "./clock.ts", box: b } },
  };
  for (const [warning, edit] of Object.entries(edits)) {
    await shop.stopAll("SIGTERM");
    shop.edit(() => ({ ...before(a), ...edit }));
    for (const box of [b, a]) {
      await shop.start(box, "first");
      assertMatch(shop.logOf(box), new RegExp(`would leave the data ${warning}`));
    }
  }

  shop.edit(() => ({ ...before(a), clock: undefined }));
  const removed = await shop.attempt("apply", shop.grid, "--yes");
  assertStringIncludes(
    removed.text,
    "without --delete-data: it would delete the pending work of clock",
  );
  shop.edit(() => ({ ...before(a), plain: { type: "./plain.ts", box: b } }));
  await shop.fine("apply", shop.grid, "--yes");
  assertEquals(await shop.pay("plain", 1), 6);

  // The data that a change has brought count too.
  await shop.kill(b);
  await shop.start(b, "second");
  assertEquals((await shop.loss(b))[0], "plain");
});

Deno.test("a box with an old file finds its loss once it learns that the agent has moved to it", async () => {
  const onFirst = (box) => ({ careful: { type: "./careful.ts", box } });
  await using shop = new Shop(onFirst);
  const { a, b } = shop;
  await shop.startBoth();
  assertEquals(await shop.pay("careful", 5), 5);
  shop.edit((_, box) => onFirst(box));
  await shop.fine("apply", shop.grid, "--yes");
  await shop.stopAll("SIGTERM");
  shop.edit(onFirst);
  shop.replaceMachine();
  await shop.start(b, "second");
  await shop.start(a, "first");
  assertEquals((await shop.loss(b))[0], "careful");
  shop.edit((_, box) => onFirst(box));
  assertMatch(String(await shop.pay("careful", 1)), refusal);
});

Deno.test("a --new that lingers accepts no loss while another box remembers the disk", async () => {
  await using shop = new Shop((box) => ({ careful: { type: "./careful.ts", box } }));
  const { a } = shop;
  await shop.startBoth();
  assertEquals(await shop.pay("careful", 5), 5);
  await shop.kill(a);
  await shop.start(a, "second", "--new");
  assertEquals((await shop.loss(a))[0], "careful");
  assertMatch(String(await shop.pay("careful", 1)), refusal);
});

const release = "272eb849";

Deno.test("an upgrade from 0.5.0 reports no loss, unless a box has missed its volume", {
  ignore: !hasCommit(release),
}, async () => {
  await using shop = new Shop((a, b) => ({
    plain: { type: "./plain.ts", box: a },
    other: { type: "./plain.ts", box: b },
  }));
  const { a, b } = shop;
  const older = await sourcesOf(release);
  shop.build = (args) => ovidCommand(args, older);
  await shop.startBoth();
  assertEquals([await shop.pay("plain", 5), await shop.pay("other", 5)], [5, 5]);
  shop.build = ovidCommand;

  await shop.kill(a);
  await shop.kill(b);
  await shop.start(b, "first");
  await shop.start(a, "second");
  assertEquals((await shop.loss(a))[0], "plain");
  assertMatch(String(await shop.pay("plain", 1)), refusal);
  await shop.kill(a);
  await shop.start(a, "first");
  await shop.whole();

  await shop.kill(b);
  await shop.start(b, "second");
  assertEquals((await shop.loss(b))[0], "other");
  await shop.kill(b);
  await shop.start(b, "first");
  await shop.whole();
  assertEquals([await shop.pay("plain", 1), await shop.pay("other", 1)], [6, 6]);
});
