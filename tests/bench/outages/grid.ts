// The service on three real boxes, each with a disk of its own, and what can happen to a box.

import { assert } from "@std/assert";
import { AgentClient, type AgentClientOptions } from "../../../client/mod.ts";
import { RealBoxes } from "../../e2e/shared/real_boxes.ts";
import type { Running } from "../../e2e/shared/support.ts";
import { Disk } from "./disk.ts";
import { clients, groupOf, healNetwork, partition, resetFirewall } from "./firewall.ts";
import type list from "./list.ts";

export type ListClient = AgentClient<typeof list>;

export interface Roles {
  readonly leader: string;
  readonly followers: readonly [string, string];
}

export interface GridOptions {
  /** The executable. */
  readonly program: string;
  /** The result of `buildPreload`. */
  readonly preload: string;
  /** Further fields of the service's entry in the grid file. */
  readonly entry: object;
}

export class Grid extends RealBoxes {
  readonly #options: GridOptions;
  readonly #disks = new Map<string, Disk>();
  /** Every process that a box has had. */
  readonly #processes: { readonly box: string; readonly running: Running }[] = [];

  constructor(options: GridOptions) {
    super();
    this.#options = options;
  }

  /** Starts all boxes, and waits until the service answers. */
  async start(): Promise<void> {
    const entry = { type: "./list.ts", boxes: this.addresses, cacheMb: 0, ...this.#options.entry };
    this.writeFile(this.grid, { lists: entry });
    this.writeFile("list.ts", Deno.readTextFileSync(new URL("./list.ts", import.meta.url)));
    this.writeFile("handler_runs", "");
    await resetFirewall(this.addresses);
    for (const [index, box] of this.addresses.entries()) {
      this.#disks.set(box, this.adopt(await Disk.mount(this.workspace.file(`disk${index + 1}`))));
    }
    for (const box of this.addresses) this.#startOnDisk(box, "--new");
    await using client = this.newClient({ deadlineMs: 60_000 });
    await Promise.race([client.ask({ type: "read", key: "none" }), this.crash]);
  }

  #startOnDisk(box: string, ...flags: string[]): void {
    const { program, preload } = this.#options;
    const { data, env } = this.diskOf(box);
    const inGroup = [`--regid=${groupOf(box)}`, "--keep-groups", program];
    this.build = (args) => ({ command: "setpriv", args: [...inGroup, ...args] });
    this.env = { ...env, LD_PRELOAD: preload, OVID_LOG_FORMAT: "json" };
    this.#processes.push({ box, running: this.startBox(box, "--data", data, ...flags) });
  }

  /** A client of the service. It is closed in the end. */
  newClient(options: Partial<AgentClientOptions> = {}): ListClient {
    return this.adopt(new AgentClient({ agent: "lists", boxes: this.addresses, ...options }));
  }

  diskOf(box: string): Disk {
    const disk = this.#disks.get(box);
    assert(disk !== undefined, `box ${box} has a disk`);
    return disk;
  }

  /** The winner of each election so far, in order. A log line in JSON begins with its time. */
  leaders(): string[] {
    return this.#processes.flatMap(({ box, running }) =>
      Array.from(running.stderr.matchAll(/^.* leads its group/gm), ([line]) => ({ box, line }))
    ).sort((a, b) => a.line < b.line ? -1 : 1).map(({ box }) => box);
  }

  /** The first box leads a new group, which may need no election. */
  roles(): Roles {
    const first = this.addresses.indexOf(this.leaders().at(-1) ?? this.addresses[0] ?? "");
    const boxAt = (offset: number): string => this.addresses[(first + offset) % 3] ?? "";
    return { leader: boxAt(0), followers: [boxAt(1), boxAt(2)] };
  }

  /** How often the handler of `compute` has begun, on all boxes together. */
  handlerRuns(): number {
    return Deno.statSync(this.workspace.file("handler_runs")).size;
  }

  freeze(box: string): void {
    this.running.get(box)?.kill("SIGSTOP");
  }

  /** Cuts the power of boxes: their links stay open, and their journals lose what was not synced. */
  async loseMachines(...boxes: string[]): Promise<void> {
    await partition(boxes, [clients, ...this.addresses]);
    await Promise.all(boxes.map((box) => this.kill(box)));
    for (const box of boxes) this.diskOf(box).loseUnsynced();
  }

  /** Ends all faults of the network, and those of these boxes. */
  async repair(boxes: readonly string[] = this.addresses): Promise<void> {
    await healNetwork();
    for (const box of boxes) {
      await this.diskOf(box).repair();
      const running = this.running.get(box);
      if (running === undefined) this.#startOnDisk(box);
      else running.kill("SIGCONT");
    }
  }
}
