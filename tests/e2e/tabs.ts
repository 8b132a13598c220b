// A grid with one agent with `keyedBy` on real boxes, and a client that knows what each entity must have.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../box/admin/folders.ts";
import { AgentClient } from "../../client/agent_client.ts";
import type { BoxId } from "../../core/id.ts";
import { freePorts, ovidCommand, Running, Workspace } from "./support.ts";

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

export class Tabs implements AsyncDisposable {
  readonly workspace = new Workspace();
  readonly boxes = freePorts(2).map((port) => `127.0.0.1:${port}`);
  readonly grid = this.workspace.file("grid.json");
  /** How often each entity has been added to. */
  counts = new Map<string, number>();
  readonly #running: Running[] = [];
  #client: AgentClient | undefined;

  /** @param heapMb Limits the heap of each process. */
  constructor(readonly textLength: number, readonly heapMb?: number) {
    this.writeAgent();
    this.writeGrid();
  }

  writeAgent(more = ""): void {
    Deno.writeTextFileSync(this.workspace.file("tab.ts"), sourceOf(more));
  }

  writeGrid(entry: object = { cacheMb: 4 }, path = this.grid): string {
    Deno.writeTextFileSync(
      path,
      JSON.stringify({ tabs: { type: "./tab.ts", box: this.boxes[0], ...entry } }),
    );
    return path;
  }

  /** The folder of the first box's journal. */
  journal(): string {
    return join(dataFolder(this.grid, this.boxes[0] as BoxId), "journal");
  }

  /** The files of the stores in it. */
  stores(): string[] {
    const journal = this.journal();
    const names = Array.from(Deno.readDirSync(journal), ({ name }) => name);
    return names.filter((name) => name.endsWith(".sqlite")).map((name) => join(journal, name));
  }

  /** Starts the program. It is killed in the end. */
  run(...args: string[]): Running {
    const env = this.heapMb === undefined
      ? {}
      : { DENO_V8_FLAGS: `--max-old-space-size=${this.heapMb}` };
    return this.adopt(new Running(args, { env }));
  }

  /** The same, and no file can grow beyond this size. */
  runLimited(megabytes: number, ...args: string[]): Running {
    const { command, args: all } = ovidCommand(args);
    const limited = `trap "" XFSZ; ulimit -f ${megabytes * 2048}; exec "$0" "$@"`;
    return this.adopt(new Running([], { command: "sh", line: ["-c", limited, command, ...all] }));
  }

  adopt(running: Running): Running {
    this.#running.push(running);
    return running;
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
    return this.#client ??= new AgentClient({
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

  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
    for (const running of this.#running) await running[Symbol.asyncDispose]();
    this.workspace[Symbol.dispose]();
  }
}
