// A grid with one agent with `keyedBy` on real boxes, and a client that knows what each entity must have.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "../../../client/agent_client.ts";
import { ovidCommand, Running } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

/** @param more Further parts of its definition. */
const sourceOf = (more: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "tab",
  keyedBy: "key",
  protocol: {
    add: z.object({ key, text: z.string().optional() }),
    get: z.object({ key }),
    tab: z.object({ count: z.int(), length: z.int() }),
  },
  requests: { add: "tab" },
  queries: { get: "tab" },
  timers: ["idle"],
  record: z.object({ text: z.string().optional() }),
  durable: () => ({ count: 0, text: "" }),
  apply: (durable, { text = durable.text }) => void Object.assign(durable, { count: durable.count + 1, text }),
  on: {
    add({ durable }, { text }, ctx) {
      ctx.append({ text });
      ctx.setAlarm("idle", ctx.wallNow + 1e10);
      ctx.answer({ type: "tab", count: durable.count, length: durable.text.length });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "tab", count: durable.count, length: durable.text.length }),
  },
  onTimer: { idle: (_, ctx) => ctx.delete() },
  ${more}
});
`;

/** Runs `act` for each number below `count`, some at a time. */
export async function forEach(
  count: number,
  act: (index: number) => Promise<unknown>,
  together = 32,
): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: together }, async () => {
    while (next < count) await act(next++);
  }));
}

export class Tabs extends RealBoxes {
  readonly boxes = this.addresses;
  /** How often each entity has been added to. */
  counts = new Map<string, number>();
  /** The class of the next client. */
  Client: typeof AgentClient = AgentClient;
  #client: AgentClient | undefined;

  /** @param heapMb Limits the heap of each process. */
  constructor(readonly textLength: number, heapMb?: number) {
    super({ boxes: 2 });
    if (heapMb !== undefined) this.env = { DENO_V8_FLAGS: `--max-old-space-size=${heapMb}` };
    this.writeAgent();
    this.writeGrid();
  }

  writeAgent(more = ""): void {
    this.writeFile("tab.ts", sourceOf(more));
  }

  writeGrid(entry: object = { cacheMb: 4 }, path = this.grid): string {
    return this.writeFile(path, { tabs: { type: "./tab.ts", box: this.boxes[0], ...entry } });
  }

  /** The folder of the first box's journal. */
  journal(): string {
    return join(this.folderOf(this.boxes[0]), "journal");
  }

  /** The files of the stores in it. */
  stores(): string[] {
    return this.filesOf(this.boxes[0], /\.sqlite$/);
  }

  /** Starts a command that cannot make any file grow beyond this size. */
  runLimited(megabytes: number, ...args: string[]): Running {
    const { command, args: all } = ovidCommand(args);
    const limited = `trap "" XFSZ; ulimit -f ${megabytes * 2048}; exec "$0" "$@"`;
    return this.adopt(new Running([], { command: "sh", line: ["-c", limited, command, ...all] }));
  }

  /** Runs a command to its end, which must have this exit code. Returns what it has printed. */
  async ovid(code: number, ...args: string[]): Promise<string> {
    const running = this.run(...args);
    const status = await running.end();
    assertEquals(status.code, code, running.stdout + running.stderr);
    return running.stdout + running.stderr;
  }

  async start(): Promise<Running> {
    const box = this.run("box", this.grid, this.boxes[0]);
    await box.up();
    return box;
  }

  get client(): AgentClient {
    return this.#client ??= new this.Client({
      agent: "tabs",
      boxes: this.boxes,
      deadlineMs: 300_000,
    });
  }

  /** Adds to an entity, and writes its text. */
  async add(key: string, options: { idempotencyKey?: string } = {}): Promise<void> {
    await this.client.ask({ type: "add", key, text: key.padEnd(this.textLength, "x") }, options);
    this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
  }

  fill(count: number): Promise<void> {
    return forEach(count, (index) => this.add(`k${index}`, { idempotencyKey: "first" }));
  }

  /** Each entity must have counted all that was acknowledged, once. */
  async verify(): Promise<void> {
    const all = [...this.counts];
    await forEach(all.length, async (index) => {
      const [key, count] = all[index];
      const answer = await this.client.ask({ type: "get", key });
      assertEquals({ key, ...answer }, { key, type: "tab", count, length: this.textLength });
    });
  }

  /** The next request comes from a new client. */
  async disconnect(): Promise<void> {
    await this.#client?.close();
    this.#client = undefined;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
    await super[Symbol.asyncDispose]();
  }
}
