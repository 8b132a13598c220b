// The service on three real boxes, each with a disk of its own, and what can happen to a box.

import { assert } from "@std/assert";
import { join } from "@std/path";
import { AgentClient, type AgentClientOptions } from "../../../client/mod.ts";
import type list from "../agents/list.ts";
import type { TurnSite } from "../harness/benchmark.ts";
import { BenchBoxes } from "../harness/boxes.ts";
import { Servers } from "../harness/servers.ts";
import { Disk } from "./disk.ts";
import { clients, groupOf, healNetwork, partition, resetFirewall } from "./firewall.ts";

export type ListClient = AgentClient<typeof list>;

export interface Roles {
  readonly leader: string;
  readonly followers: readonly [string, string];
}

export interface GridOptions {
  readonly consensus: string;
  /** The libraries that a box needs for a {@linkcode Disk}, as the value for LD_PRELOAD. */
  readonly preload: string;
}

export class Grid implements AsyncDisposable {
  readonly addresses: readonly string[];
  readonly servers: Servers;
  readonly #boxes: BenchBoxes;
  readonly #disks = new Map<string, Disk>();
  readonly #resources = new AsyncDisposableStack();

  /** @param name The name of the grid's folder, below that of the turn. */
  constructor(name: string, { consensus, preload }: GridOptions, site: TurnSite) {
    const folder = join(site.folder, name);
    Deno.mkdirSync(folder);
    Deno.writeTextFileSync(join(folder, "handler_runs"), "");
    this.addresses = site.takeAddresses(3);
    this.servers = new Servers(folder, { LD_PRELOAD: preload, OVID_LOG_FORMAT: "json" });
    const lists = { type: "./list.ts", cacheMb: 0, ...site.entry, consensus };
    this.#boxes = new BenchBoxes({ ...site, servers: this.servers }, this.addresses, { lists });
  }

  /** Starts all boxes, and waits until the service answers. */
  async start(): Promise<void> {
    await resetFirewall(this.addresses);
    for (const [index, box] of this.addresses.entries()) {
      const disk = await Disk.mount(join(this.servers.folder, `disk${index + 1}`));
      this.#disks.set(box, this.#resources.use(disk));
    }
    this.#resources.defer(() => this.servers.close());
    for (const box of this.addresses) this.#startOnDisk(box, "--new");
    await using client = this.newClient({ deadlineMs: 60_000 });
    await Promise.race([client.ask({ type: "read", key: "none" }), this.servers.failure]);
  }

  #startOnDisk(box: string, ...flags: string[]): void {
    const { data, env } = this.diskOf(box);
    this.#boxes.start(box, ["--data", data, ...flags], { env, gid: groupOf(box) });
  }

  /** A client of the service. It is closed in the end. */
  newClient(options: Partial<AgentClientOptions> = {}): ListClient {
    const client: ListClient = new AgentClient({
      agent: "lists",
      boxes: this.addresses,
      ...options,
    });
    return this.#resources.use(client);
  }

  diskOf(box: string): Disk {
    const disk = this.#disks.get(box);
    assert(disk !== undefined, `box ${box} has a disk`);
    return disk;
  }

  /** The winner of each election so far, in order. A log line in JSON begins with its time. */
  leaders(): string[] {
    return this.addresses.flatMap((box) => {
      const lines = this.servers.logOf(box).match(/^.* leads its group/gm) ?? [];
      return lines.map((line) => ({ box, line }));
    }).sort((a, b) => a.line < b.line ? -1 : 1).map(({ box }) => box);
  }

  /** The first box leads a new group, which may need no election. */
  roles(): Roles {
    const first = this.addresses.indexOf(this.leaders().at(-1) ?? this.addresses[0] ?? "");
    const boxAt = (offset: number): string => this.addresses[(first + offset) % 3] ?? "";
    return { leader: boxAt(0), followers: [boxAt(1), boxAt(2)] };
  }

  /** How often the handler of `compute` has begun, on all boxes together. */
  handlerRuns(): number {
    return Deno.statSync(join(this.servers.folder, "handler_runs")).size;
  }

  kill(box: string): Promise<void> {
    return this.servers.crash([box]);
  }

  freeze(box: string): void {
    this.servers.signal(box, "SIGSTOP");
  }

  /** Cuts the power of boxes: their links stay open, and their journals lose what was not synced. */
  async loseMachines(...boxes: string[]): Promise<void> {
    await partition(boxes, [clients, ...this.addresses]);
    await this.servers.crash(boxes);
    for (const box of boxes) this.diskOf(box).loseUnsynced();
  }

  /** Ends all faults of the network, and those of these boxes. */
  async repair(boxes: readonly string[] = this.addresses): Promise<void> {
    await healNetwork();
    for (const box of boxes) {
      await this.diskOf(box).repair();
      if (this.servers.isRunning(box)) this.servers.signal(box, "SIGCONT");
      else this.#startOnDisk(box);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}
