// Shared code of the tests of Gobby on real processes: the example's three boxes, on free ports.

import { GobbyClient, type GobbyClientOptions } from "../../../client/gobby.ts";
import { parseGrid } from "../../../core/config/parse.ts";
import { ovid, type ProcessResult } from "./support.ts";
import { RealBoxes } from "./real_boxes.ts";

/** The example's lease, and how long a round for it may take: they bound the outage after a kill. */
export const leaseMs = 1000;
export const roundMs = 200;

/** The boxes of examples/gobby, each a process that is named after its server. */
export class GobbyBoxes extends RealBoxes {
  /** The servers, and the addresses of their boxes. */
  readonly servers: Readonly<Record<string, string>>;
  /** The replicas that keep their data, and the addresses of their boxes. */
  readonly replicas: Readonly<Record<string, string>>;
  readonly #started = new Set<string>();

  /** @param options Which grid of the example to use, and the type of its replicas, if not that of the grid. */
  constructor({ file = "grid.json", engine = "paxos_member" } = {}) {
    super({ boxes: [], grid: file, supervised: true });
    this.workspace.copy("examples", "gobby");
    const { grid } = parseGrid(Deno.readTextFileSync(this.grid), file);
    const agents = Array.from(grid?.agents ?? [], ([id, { type, box, attrs }]) => {
      return { id, type: type === "paxos_member" ? engine : type, box, attrs };
    });
    // The plain grid, which can have another engine than the service that it was written as.
    if (engine !== "paxos_member") {
      const plain = Object.fromEntries(agents.map(({ id, ...agent }) => [id, agent]));
      Deno.writeTextFileSync(this.grid, JSON.stringify(plain));
    }
    const boxesOf = (wanted: string) =>
      Object.fromEntries(
        agents.filter(({ type }) => type === wanted).map(({ id, box }) => [id, box]),
      );
    this.servers = boxesOf("gobby_server");
    this.replicas = boxesOf(engine);
  }

  /** Starts the box of a server, with these flags; with `--new` the first time. */
  start(server: string, ...flags: string[]): void {
    if (!this.#started.has(server)) flags.push("--new");
    this.#started.add(server);
    this.runAs(server, "box", this.grid, this.servers[server] ?? "", ...flags);
  }

  startAll(): this {
    for (const server of Object.keys(this.servers)) this.start(server);
    return this;
  }

  override folderOf(server: string): string {
    return super.folderOf(this.servers[server] ?? "");
  }

  /** Whether the box of a server has started. */
  isUp(server: string): boolean {
    return this.logOf(server).includes("up, seed");
  }

  client(options: Omit<GobbyClientOptions, "servers" | "replicas"> = {}): GobbyClient {
    return new GobbyClient({ servers: this.servers, replicas: this.replicas, ...options });
  }

  /** Runs `ovid gobby` to its end. */
  gobby(args: readonly string[], stdin = ""): Promise<ProcessResult> {
    return ovid(["gobby", this.grid, ...args], { stdin, cwd: this.workspace.path });
  }
}
