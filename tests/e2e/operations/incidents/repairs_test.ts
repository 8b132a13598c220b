// Plays the incidents of docs/operations/incidents.md that need `workflow.repair`, each on three real
// boxes with 200 runs, by that page's commands in their order.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { eventually } from "../../../eventually.ts";
import { browserTest, withPage } from "../../shared/browser.ts";
import { RealBoxes } from "../../shared/real_boxes.ts";
import { commandsUnder, repairHeadings, wordsOf } from "./manual.ts";
import { type Change, filesOf, isSoldOut, Provider } from "./saga_shop.ts";

const orders = Array.from({ length: 200 }, (_, index) => `o${index}`);
const patienceMs = 120_000;

class Incident implements AsyncDisposable {
  readonly site = new RealBoxes({ supervised: true });
  readonly provider = this.site.adopt(new Provider());
  readonly #client = this.site.adopt(
    new AgentClient({ agent: "checkout", boxes: this.site.addresses, deadlineMs: patienceMs }),
  );
  readonly #commands: string[];

  constructor(heading: string) {
    this.#commands = commandsUnder(heading);
    this.site.env = { XDG_STATE_HOME: this.site.workspace.path };
  }

  /** Starts the boxes, and places the orders. */
  async begin(change?: Change): Promise<void> {
    const { site } = this;
    const checkout = { type: "./checkout.ts", activities: "./sales.ts", boxes: site.addresses };
    site.writeFile(site.grid, { checkout: { ...checkout, shard: { by: "key", into: 2 } } });
    this.#write(change);
    site.startBoxes("--new");
    await site.whole();
    await Promise.all(
      orders.map((key) => this.#client.ask({ type: "start", key, input: `card of ${key}` })),
    );
  }

  async deploy(change?: Change): Promise<void> {
    this.#write(change);
    for (const box of this.site.addresses) {
      await this.site.stop(box, "SIGTERM");
      this.site.startBox(box);
      await this.site.whole();
    }
  }

  #write(change?: Change): void {
    for (const file of Object.entries(filesOf(change, this.provider.url))) {
      this.site.writeFile(...file);
    }
  }

  /** Runs a command, which must end with `code`. Returns its output. */
  async run(command: string, code = 0): Promise<string> {
    const running = this.site.run(...wordsOf(command));
    const ending = await Promise.race([running.end(), this.site.crash]);
    assertEquals(ending.code, code, `${command}\n${running.stdout}${running.stderr}`);
    return running.stdout;
  }

  /** The page's next command. */
  get next(): string {
    const [command] = this.#commands;
    assert(command, "the section has a further command");
    return command;
  }

  async runNext(code = 0): Promise<string> {
    const output = await this.run(this.next, code);
    this.#commands.shift();
    return output;
  }

  /** Opens a run's repair dialog, lets `choose` fill it in, and sends the repair. The run must then finish. */
  async repairInConsole(
    key: string,
    choose: (page: Page, press: (button: string) => Promise<void>) => Promise<void>,
  ): Promise<void> {
    const watch = this.site.run("watch", this.site.grid, "--control");
    const url = await eventually(
      "an address",
      () => /^http\S+/.exec(watch.stdout)?.[0],
      patienceMs,
    );
    await withPage(`${url}#view=entities&agent=checkout&key=${key}`, async (page) => {
      const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
      await press("Repair run…");
      await choose(page, press);
      await press("Repair it");
      await page.getByText('The run answered with the status "running"').waitFor();
    });
    await this.until("done", 1);
  }

  async until(status: string, count = orders.length): Promise<void> {
    const hasCount = async () => await this.#client.count({ where: { status } }) === count;
    await eventually(`${count} runs are ${status}`, hasCount, patienceMs);
  }

  async untilAllAskForTickets(): Promise<void> {
    const { askers } = this.provider;
    await eventually("all ask for tickets", () => askers.size === orders.length, patienceMs);
  }

  /** @param charges How often each card must have been charged, refunded or not. */
  async checkBooks(charges: number): Promise<void> {
    assertEquals(this.#commands, []);
    const soldOut = orders.filter(isSoldOut).length;
    await this.until("done", orders.length - soldOut);
    await this.until("failed", soldOut);
    for (const key of orders) {
      const account = this.provider.accounts.get(key);
      const due = isSoldOut(key) ? 0 : 1;
      assertEquals(
        { key, ...account, standing: account?.standing.size },
        { key, charges, standing: due, tickets: due },
      );
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site[Symbol.asyncDispose]();
  }
}

Deno.test("after a changed input, a repair charges no order again", async () => {
  await using incident = new Incident(repairHeadings.changedInput);
  incident.provider.isIssuing = false;
  await incident.begin();
  await incident.untilAllAskForTickets();
  await incident.deploy("currency");
  incident.provider.isIssuing = true;
  await incident.run("ovid work grid.json checkout retry --failing issue");
  await incident.until("stuck");
  const refusal = await incident.runNext(1);
  assertMatch(refusal, /^200 runs refused: /m);
  assertEquals(refusal.match(/^ {2}step 2 \(run charge\), done, input /gm)?.length, 1);
  assertStringIncludes(refusal, `\n  ${incident.next}\n`);
  await incident.runNext();
  await incident.checkBooks(1);
});

Deno.test("after a wrong result, a repair redoes that step and keeps the charge", async () => {
  await using incident = new Incident(repairHeadings.wrongResult);
  await incident.begin("wrongSeat");
  await incident.untilAllAskForTickets();
  await incident.deploy();
  assertMatch(await incident.runNext(), /1\.result +"Z0"/);
  const { error } = JSON.parse(await incident.run(`${incident.next} --json`, 1));
  assertStringIncludes(error, "\n  ovid send GRID checkout ");
  assertMatch(
    await incident.runNext(1),
    /^Cannot repair the run: .*\n {2}step 2 \(run charge\).*\n {2}step 3 \(run issue\).*\n.*\n {2}ovid send grid\.json checkout .*"key":"o17"/,
  );
  assertMatch(
    await incident.run(`ovid send grid.json checkout '{"type":"workflow.delete","key":"o17"}'`, 1),
    /^Cannot delete the run: /,
  );
  assertStringIncludes(await incident.runNext(1), `\n  ${incident.next}\n`);
  await incident.runNext();
  await incident.checkBooks(1);
});

browserTest("after a bug in a saga, a repair redoes the charge and the refund", async () => {
  await using incident = new Incident(repairHeadings.saga);
  await incident.begin("unguardedBug");
  await incident.until("stuck");
  await incident.deploy();
  assertMatch(
    await incident.runNext(1),
    /step 3 \(run refund\).*redo both.*step 2 \(run charge\)/s,
  );

  await incident.repairInConsole("o17", async (page, press) => {
    await press("Repair it");
    await page.getByRole("alert").getByText("step 3 (run refund), done").waitFor();
    await press("Choose: redo charge, refund");
    assertEquals(await page.getByLabel("3. run refund").inputValue(), "redo");
  });
  assertMatch(await incident.runNext(), /199 done/);
  await incident.checkBooks(2);
});

browserTest("after an activity's bug, a repair reopens the failed runs", async () => {
  await using incident = new Incident(repairHeadings.failedRun);
  await incident.begin("issueGivesUp");
  await incident.until("failed");
  await incident.deploy();
  assertMatch(await incident.runNext(), /^o1 /m);
  assertMatch(await incident.runNext(), /no venue/);
  await incident.repairInConsole("o17", async (page) => {
    for (const step of ["2. run charge", "3. run issue", "4. run refund"]) {
      await page.getByLabel(step).selectOption("redo");
    }
  });
  assertMatch(await incident.runNext(), /199 done/);
  await incident.checkBooks(2);
});
