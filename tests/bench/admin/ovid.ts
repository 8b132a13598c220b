// The operator's jobs in Ovid, on one box. A deploy edits the agent's file, and restarts the box.

import assert from "node:assert/strict";
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type * as ovidClient from "../../../client/mod.ts";
import type datedOrder from "../agents/dated_order.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { awaitIdle, BenchBoxes } from "../harness/boxes.ts";
import { loadOvidClient } from "../harness/clients.ts";
import { runCommand } from "../harness/commands.ts";
import { callForEach } from "../harness/load.ts";
import { whenListening, whenReady } from "../harness/servers.ts";
import { drawOrders, orderCountOf } from "../lists/orders.ts";
import { keyOf, ordersPerCustomer, statuses } from "../orders/orders.ts";
import { requireLines } from "./outputs.ts";
import { type AdminJob, type AdminProduct, bulkChange, rareSuffix } from "./product.ts";

const agentFile = "dated_order.ts";
const importers = 200;
const pollMs = 50;

const upgradeSource = `version: 2,
  upgrade: (old) => ({ ...old, lines: old.lines.map((line) => ({ ...line, cents: -line.cents })) }),`;

export async function ovidAdmin(site: TurnSite): Promise<AdminProduct> {
  const product = new OvidAdmin(site, await loadOvidClient(site));
  await product.restart();
  return product;
}

class OvidAdmin implements AdminProduct {
  readonly #site: TurnSite;
  readonly #library: typeof ovidClient;
  readonly #boxes: BenchBoxes;
  readonly #box: string;
  readonly #count: number;
  #client: ovidClient.AgentClient<typeof datedOrder>;
  #backups = 0;
  #addedFields = 0;

  constructor(site: TurnSite, library: typeof ovidClient) {
    this.#site = site;
    this.#library = library;
    this.#count = orderCountOf(site);
    [this.#box = ""] = site.takeAddresses(1);
    const orders = { type: `./${agentFile}`, ...site.entry };
    this.#boxes = new BenchBoxes(site, [this.#box], { orders });
    this.#client = this.#connect();
  }

  readonly jobs: AdminProduct["jobs"] = {
    "import": () =>
      Promise.resolve({
        run: () =>
          callForEach(importers, drawOrders(this.#site), ({ key, ...order }) => {
            return this.#client.ask({ type: "create", key, order }, { idempotencyKey: key });
          }),
        verify: () => this.#requireCount(),
      }),
    "dump": () => {
      let path = "";
      return Promise.resolve({
        run: async () => path = await this.#ovid("dump", "orders"),
        verify: () => requireLines(path, '"lines"', this.#count),
      });
    },
    "backup": () =>
      Promise.resolve({
        run: () => this.#backUp(),
        verify: () => this.#requireDumped('"lines"', this.#count, `--data=${this.#lastBackup}`),
      }),
    "check": async () => {
      if (this.#backups === 0) await this.#backUp();
      // The exit code is the check's verdict.
      const verify = () => Promise.resolve();
      return { run: () => this.#ovid("check", `--data=${this.#lastBackup}`), verify };
    },
    "restore": async () => {
      if (this.#backups === 0) await this.#backUp();
      const { folder, ovid } = this.#site;
      const other = join(folder, "restored");
      mkdirSync(other);
      for (const name of ["grid.json", agentFile]) {
        copyFileSync(join(folder, name), join(other, name));
      }
      return {
        run: () => runCommand(other, ovid, ["restore", "grid.json", this.#lastBackup]),
        verify: () => this.#requireDumped('"lines"', this.#count, `--data=${other}/.ovid/grid`),
      };
    },
    "send-where": () => {
      const { status, address } = bulkChange;
      const message = JSON.stringify({ type: "move", address });
      return Promise.resolve({
        run: () => this.#ovid("send", "orders", message, `--where=status=${status}`),
        verify: () => this.#requireDumped(address, this.#count / statuses.length),
      });
    },
    "compact": () =>
      Promise.resolve({ run: () => this.#ovid("compact"), verify: () => this.#requireCount() }),
    "rebuild": async () => {
      const field = await this.#addIndexField();
      return this.#awaitIndex(field, () => this.#start());
    },
    "upgrade": async () => {
      await this.#edit("durable: order,", upgradeSource);
      const hasEnded = () => this.#site.servers.logOf(this.#box).includes("has upgraded all");
      return {
        run: async () => {
          await this.#start();
          while (!hasEnded()) await sleep(pollMs);
        },
        verify: () => this.#requireDumped('"cents":-', this.#count),
      };
    },
  };

  async onlineRebuild(): Promise<AdminJob> {
    const field = await this.#addIndexField();
    await this.#start();
    return this.#awaitIndex(field);
  }

  async restart(): Promise<void> {
    await this.#site.servers.stop();
    await this.#start();
  }

  awaitWrites(): Promise<void> {
    return awaitIdle(this.#count);
  }

  async customerOf(key: string): Promise<string> {
    return (await this.#client.ask({ type: "get", key })).customer;
  }

  move(key: string, address: string): Promise<unknown> {
    return this.#client.ask({ type: "move", key, address });
  }

  #connect(): ovidClient.AgentClient<typeof datedOrder> {
    const options = { agent: "orders", boxes: [this.#box], deadlineMs: 120_000 };
    return new this.#library.AgentClient(options);
  }

  /** Starts the box, and waits until it answers. A client that has failed to connect would pause. */
  async #start(): Promise<void> {
    await this.#client.close();
    this.#boxes.start(this.#box, []);
    await whenListening(this.#box);
    this.#client = this.#connect();
    await whenReady(() => this.customerOf(keyOf(0)));
  }

  /** Stops the box, and inserts `text` into the agent's file after `anchor`. */
  async #edit(anchor: string, text: string): Promise<void> {
    await this.#site.servers.stop();
    const path = join(this.#site.folder, agentFile);
    const source = readFileSync(path, "utf8");
    assert(source.includes(anchor), `${agentFile} contains ${anchor}`);
    writeFileSync(path, source.replace(anchor, `${anchor} ${text}`));
  }

  /** Returns the name of the new field. */
  async #addIndexField(): Promise<string> {
    const field = `suffix${++this.#addedFields}`;
    await this.#edit("=> ({ customer,", `${field}: customer.slice(-2),`);
    return field;
  }

  /** The job that ends when the box answers a count by a new field. */
  #awaitIndex(field: string, begin?: () => Promise<void>): AdminJob {
    let count: number | undefined;
    return {
      run: async () => {
        await begin?.();
        const options = { agent: "orders", boxes: [this.#box], deadlineMs: 3_600_000 };
        const client = new this.#library.AgentClient(options);
        while (count === undefined) {
          count = await client.count({ where: { [field]: rareSuffix } }).catch((error) => {
            if (error.code !== "indexing") throw error;
            return sleep(pollMs, undefined);
          });
        }
        await client.close();
      },
      verify: () => Promise.resolve(assert.equal(count, ordersPerCustomer)),
    };
  }

  #ovid(command: string, ...args: string[]): Promise<string> {
    return runCommand(this.#site.folder, this.#site.ovid, [command, "grid.json", ...args]);
  }

  get #lastBackup(): string {
    return join(this.#site.folder, `backup${this.#backups}`);
  }

  #backUp(): Promise<string> {
    this.#backups++;
    return this.#ovid("backup", this.#lastBackup);
  }

  async #requireCount(): Promise<void> {
    assert.equal(await this.#client.count(), this.#count);
  }

  async #requireDumped(text: string, count: number, ...flags: string[]): Promise<void> {
    await requireLines(await this.#ovid("dump", "orders", ...flags), text, count);
  }
}
