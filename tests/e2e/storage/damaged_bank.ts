// A bank whose boxes run in this process on real files, with a model of what its clients were told, and ways to damage a store.

import { assert, assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { AgentClient } from "ovid/client";
import { type LoadedGrid, loadGrid, type RunningBox, startBox } from "ovid/grid";
import { z } from "zod";
import { SqliteReader } from "../../../box/store/sqlite.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { rowsIn } from "../../../core/store.ts";
import { pause } from "../../../transport/pause.ts";
import { freePorts } from "../../ports.ts";
import { temporary } from "../../rigs/embedded.ts";
import { throwIfFailed } from "../../rigs/box_failure.ts";

const name = z.string();
const common = {
  protocol: {
    pay: z.object({ name, note: z.string() }),
    get: z.object({ name }),
    has: z.object({ cents: z.int() }),
  },
  requests: { pay: "has" },
  queries: { get: "has" },
  timers: ["remind"],
} as const;

const account = defineAgent({
  ...common,
  type: "account",
  keyedBy: "name",
  durable: z.object({ cents: z.int().default(0), note: z.string().default("") }),
  index: ({ cents }) => ({ parity: cents % 2 }),
  on: {
    pay({ durable }, { note }, ctx) {
      ctx.update({ cents: durable.cents + 1, note });
      ctx.setAlarm("remind", ctx.wallNow + 86_400_000);
      ctx.answer({ type: "has", cents: durable.cents });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "has", cents: durable.cents }),
  },
  onTimer: { remind() {} },
});

/** All accounts in one state, so that its store has only a ledger. */
const book = defineAgent({
  ...common,
  type: "book",
  durable: z.object({ cents: z.record(name, z.int()).default({}) }),
  on: {
    pay({ durable }, { name }, ctx) {
      const cents = (durable.cents[name] ?? 0) + 1;
      ctx.update({ cents: { ...durable.cents, [name]: cents } });
      ctx.setAlarm("remind", ctx.wallNow + 86_400_000, name);
      ctx.answer({ type: "has", cents });
    },
    get: ({ durable }, { name }, ctx) =>
      ctx.answer({ type: "has", cents: durable.cents[name] ?? 0 }),
  },
  onTimer: { remind() {} },
});

export const names: string[] = Array.from(
  { length: 32 },
  (_, at) => `customer ${at}`.padEnd(140, "."),
);

/** Some rows need overflow pages. */
const noteOf = (name: string): string => "x".repeat(name.includes("0") ? 5000 : 100);

export function loadBank(folder: string, boxes: string[], type: string): Promise<LoadedGrid> {
  const content = {
    agents: { bank: { type, ...boxes.length === 1 ? { box: boxes.join() } : { boxes } } },
  };
  return loadGrid(`${folder}/grid.json`, { definitions: [account, book], content });
}

export class Bank {
  readonly folder = temporary();
  readonly log: string[] = [];
  readonly running: RunningBox[] = [];
  /** The acknowledged balances. */
  readonly cents = new Map<string, number>();
  readonly boxes: string[];
  readonly #grid: Promise<LoadedGrid>;
  #client: AgentClient<typeof account> | undefined;

  constructor(count: number, type: "account" | "book" = "account") {
    this.boxes = freePorts(count).map((port) => `127.0.0.1:${port}`);
    this.#grid = loadBank(this.folder.file(), this.boxes, type);
  }

  get client(): AgentClient<typeof account> {
    const options = { agent: "bank", boxes: this.boxes, deadlineMs: 90_000, retryMs: 250 };
    return this.#client ??= new AgentClient(options);
  }

  /** Starts all boxes, and opens each account by a payment with an idempotency key. */
  async open(): Promise<void> {
    await Promise.all(this.boxes.map((_, at) => this.start(at, { isNew: true })));
    await Promise.all(names.map((name) => this.repeatFirst(name)));
    for (const name of names) this.cents.set(name, 1);
  }

  async start(at: number, options: { isNew?: boolean; dropLost?: string[] } = {}): Promise<void> {
    const say = (text: string) => void this.log.push(`${at}: ${text}`);
    const { box } = this.running[at] = await startBox(
      await this.#grid,
      this.boxes[at] ?? "",
      {
        ...options,
        join: false,
        dataFolder: this.folder.file(String(at)),
        log: { debug() {}, info: say, warn: say, error: say },
      },
    );
    await throwIfFailed(box);
  }

  async stop(at: number): Promise<void> {
    await this.#client?.close();
    this.#client = undefined;
    await this.running[at]?.stop();
  }

  async pay(name: string): Promise<void> {
    const { cents } = await this.client.ask({ type: "pay", name, note: noteOf(name) });
    assertEquals(cents, (this.cents.get(name) ?? 0) + 1, name);
    this.cents.set(name, cents);
  }

  async repeatFirst(name: string): Promise<void> {
    const question = { type: "pay", name, note: noteOf(name) } as const;
    assertEquals((await this.client.ask(question, { idempotencyKey: name })).cents, 1, name);
  }

  async checkBalance(name: string): Promise<void> {
    assertEquals((await this.client.ask({ type: "get", name })).cents, this.cents.get(name), name);
  }

  async checkList(): Promise<void> {
    const { entities, failed = [] } = await this.client.list({
      where: { parity: 1 },
      limit: 100,
      partial: true,
    });
    const odd = names.filter((name) => (this.cents.get(name) ?? 0) % 2 === 1);
    const keys = entities.map(({ key }) => key);
    const isDue = (name: string) => !failed.some(({ key }) => key === name);
    assertEquals(keys, odd.filter(isDue).sort());
  }

  box(at: number): RunningBox["box"] {
    const running = this.running[at];
    assert(running !== undefined);
    return running.box;
  }

  data(at: number): KeyedData {
    const [data] = this.box(at).host.stored.keys();
    assert(data !== undefined, this.log.slice(-10).join("\n"));
    return data;
  }

  objections(at: number): string {
    return this.box(at).status().objections?.join("\n") ?? "";
  }

  /** Takes a snapshot, so that only the store has the data. Resolves to the path of its file. */
  async snapshot(at: number): Promise<string> {
    await this.until("a store", () => this.box(at).host.stored.size > 0);
    const { snapshot, store } = this.data(at);
    snapshot.request();
    await this.client.ask({ type: "get", name: "unused" });
    await this.until("a snapshot", () => snapshot.requested === "none");
    // The writer's thread has moved SQLite's log into the file once it has answered this.
    await this.box(at).scrub();
    return this.folder.file(String(at), "journal", store.name);
  }

  /** Waits until the box serves, and has no damage but rows that are marked as lost. */
  async repaired(at: number): Promise<void> {
    const box = this.box(at);
    const isWell = () =>
      box.status().awaits.length === 0 && box.host.stored.size === 1 &&
      !this.data(at).store.awaitsSalvage && !(this.data(at).group && this.objections(at));
    do {
      await this.until("the repair", isWell);
      await box.scrub();
    } while (!isWell());
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    for (const end = performance.now() + 90_000; !holds(); await pause(20)) {
      assert(
        performance.now() < end,
        `Still waiting for ${what}:\n${this.log.slice(-12).join("\n")}`,
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.boxes.map((_, at) => this.stop(at)));
    this.folder[Symbol.dispose]();
  }
}

/** Flips a bit or zeroes a page, and says which. Unused bytes are mostly zeros, so it avoids those. */
export function damage(path: string, random: () => number): string {
  const bytes = Deno.readFileSync(path);
  const below = (limit: number) => Math.floor(random() * limit);
  const number = below(bytes.length / 4096);
  const page = bytes.subarray(number * 4096, (number + 1) * 4096);
  const used = [...page.keys()].filter((at) => page[at] !== 0);
  const [kind, bit] = [below(6), below(8)];
  const at = kind === 2 ? below(16) : used[below(used.length)] ?? 0;
  if (kind < 2) page.fill(0);
  else page[at] = (page[at] ?? 0) ^ 1 << bit;
  using file = Deno.openSync(path, { write: true });
  file.seekSync(number * 4096, Deno.SeekMode.Start);
  file.writeSync(page);
  return `page ${number + 1} ${kind < 2 ? "zeroed" : `byte ${at} bit ${bit}`}`;
}

/** The rows that all replicas have in common, of a file that must be sound. */
export function soundRows(path: string): string[] {
  const view = new SqliteReader(path, "view");
  try {
    view.verify();
    return [
      ...rowsIn(view).filter(([table]) => table !== "meta" && table !== "session").map(String),
    ];
  } finally {
    view.close();
  }
}
