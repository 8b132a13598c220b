// Upgrades three boxes one after another while clients count, with snapshots and kills on the way. No answer may
// contradict another, and all replicas must be equal in the end. A Gobby on the same boxes is written to meanwhile.
//
//   deno run -A tests/soak/rolling/rolling.ts plugin [vr|paxos]          the counter, from version 1 to 2
//   deno run -A tests/soak/rolling/rolling.ts SOURCES [vr|paxos]         Ovid, from the sources in that folder to these

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { dataFolder } from "../../../admin/folders.ts";
import { GobbyClient } from "../../../client/gobby.ts";
import { parseBox } from "../../../core/config/address.ts";
import { checkLinearizable } from "../../../sim/checker/linearizable.ts";
import { counterModel } from "../../../sim/checker/model.ts";
import { freePorts, ovid, ovidCommand, Running, Workspace } from "../../e2e/shared/support.ts";
import { Client, requireEqualJournals, Service } from "../kills.ts";

export interface RollingOptions {
  readonly clients: number;
  readonly consensus: "vr" | "paxos";
  /** The sources of the Ovid that the boxes run at first. Without them, the plugin is upgraded. */
  readonly older?: string | undefined;
}

/** The boxes, each of which runs the old code or the new. */
class Fleet implements AsyncDisposable {
  readonly boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  readonly grid: string;
  readonly #workspace = new Workspace().copy("tests", "rigs", "by_hand").copy(
    "tests",
    "soak",
    "rolling",
  );
  readonly #stack = new AsyncDisposableStack();
  readonly #running = new Map<number, Running>();
  readonly #older: string | undefined;

  constructor({ consensus, older }: RollingOptions) {
    const { boxes } = this;
    this.#older = older;
    this.#stack.use(this.#workspace);
    this.grid = this.#workspace.file("three.json");
    const agents = {
      counter: { type: "./counter.ts", boxes, consensus },
      locks: { type: "gobby", boxes },
      ...Object.fromEntries(
        boxes.map((box, at) => [`ballast${at}`, { type: "./ballast.ts", box }]),
      ),
    };
    Deno.writeTextFileSync(this.grid, JSON.stringify({ agents }));
  }

  async start(at: number, code: "old" | "new", ...flags: string[]): Promise<void> {
    const plugin = code === "new" && this.#older === undefined ? "counter_2.ts" : "my_counter.ts";
    Deno.copyFileSync(this.#workspace.file(plugin), this.#workspace.file("counter.ts"));
    const args = ["box", this.grid, this.boxes[at] ?? "", "--supervised", ...flags];
    const { command, args: line } = ovidCommand(args, code === "old" ? this.#older : undefined);
    const running = this.#stack.use(new Running([], { command, line }));
    this.#running.set(at, running);
    await running.up();
  }

  async end(at: number, signal: Deno.Signal): Promise<void> {
    const running = this.#running.get(at);
    running?.kill(signal);
    await running?.end();
    assertEquals(running?.stderr.match(/.*(was stopped|replicas\.differ|dropped mail).*/), null);
  }

  /** What `ovid status` prints once all is well. */
  async status(): Promise<string> {
    const { code, stdout } = await ovid(["status", this.grid, "--wait", "60000"]);
    assertEquals(code, 0, stdout);
    return stdout;
  }

  async snapshot(at: number): Promise<void> {
    const box = this.boxes[at] ?? "";
    const journal = join(dataFolder(this.grid, parseBox(box)), "journal");
    await using client = new Client([box]);
    const isThere = () =>
      [...Deno.readDirSync(journal)].some(({ name }) => /^snapshot-\d+$/.test(name));
    for (let id = 1; !isThere(); id++) {
      assert(id < 1000, `expected a snapshot in ${journal}`);
      await client.ask(`ballast${at}`, { type: "grow", id }, (answer) => answer.id === id);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}

/** Returns how many answers there were, and the longest time without one around each restart. */
export async function rollUpgrade(options: RollingOptions) {
  await using fleet = new Fleet(options);
  await using stack = new AsyncDisposableStack();
  const { boxes } = fleet;
  await Promise.all(boxes.map((_, at) => fleet.start(at, "old", "--new")));
  const servers = Object.fromEntries(boxes.map((box, at) => [`locks/s${at + 1}`, box]));
  const gobby = stack.use(new GobbyClient({ servers, deadlineMs: 120_000 }));
  const service = new Service();
  const clients = Array.from({ length: options.clients }, () => stack.use(new Client(boxes)));
  const counting = clients.map((client) => service.count(client));
  await service.goesOn("at first");

  const outagesMs: number[] = [];
  await gobby.put("restarts", "0");
  async function restart(at: number, signal: Deno.Signal, code: "old" | "new"): Promise<string> {
    service.longestMs = 0;
    await fleet.end(at, signal);
    await service.goesOn(`without box ${at}`);
    await fleet.start(at, code);
    const status = await fleet.status();
    await service.goesOn(`with box ${at} again`);
    outagesMs.push(Math.round(service.longestMs));
    assertEquals((await gobby.get("restarts"))?.value, `${outagesMs.length - 1}`);
    await gobby.put("restarts", `${outagesMs.length}`);
    return status;
  }
  await fleet.snapshot(1);
  await restart(0, "SIGTERM", "new");
  await restart(2, "SIGKILL", "old");
  await fleet.snapshot(0);
  const status = await restart(1, "SIGKILL", "new");
  if (options.older === undefined) {
    assertStringIncludes(status, `the upgrade of counter to version 2 waits for ${boxes[2]}\n`);
  }
  await fleet.snapshot(2);
  await restart(2, "SIGTERM", "new");
  await restart(0, "SIGKILL", "new");

  service.ended = true;
  await Promise.all(counting);
  assertEquals(checkLinearizable(service.history.calls(), counterModel).kind, "linearizable");
  const letter = options.consensus === "vr" ? "r" : "p";
  await requireEqualJournals(boxes.map((box, at) => [`counter/${letter}${at + 1}of3`, box]));
  assertEquals((await fleet.status()).includes("upgrade"), false);
  for (const at of boxes.keys()) await fleet.end(at, "SIGKILL");
  return { answers: service.answers, outagesMs };
}

if (import.meta.main) {
  const [from = "plugin", consensus] = Deno.args;
  const { answers, outagesMs } = await rollUpgrade({
    clients: 16,
    consensus: consensus === "paxos" ? consensus : "vr",
    older: from === "plugin" ? undefined : from,
  });
  console.log(`${answers} answers, linearizable; all replicas are equal`);
  console.log(`without service around each restart: ${outagesMs.join(", ")} ms`);
}
