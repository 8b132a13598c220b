// Ports for a script that runs beside others. All scripts name the same ports, so each gets a block
// of its own, and its servers move there. The master does not notice: it launches and dials by the
// ports of the script.

import { unlessThrown } from "../core/error.ts";
import { isTaken } from "./busy_ports.ts";
import { type ServerPlatform, thisMachine } from "./platform.ts";
import type { Launch, Launcher } from "./process.ts";

// The blocks lie above Linux's ephemeral ports, which end at 60999, so that no outgoing connection
// takes the port of a server that is down.
const firstPort = 61_000;
const blockPorts = 100;
const blocks = 45;
/**
 * The offset of the link ports in a block. Before them come the port that claims the block, and the
 * master ports.
 */
const linksAt = 50;

export class PortBlock implements Disposable {
  readonly #claim: Deno.TcpListener;

  private constructor(claim: Deno.TcpListener) {
    this.#claim = claim;
  }

  /**
   * Claims a block whose ports are all free; undefined if all are in use. The port of a server that
   * is down looks free, so the claim listens on the first port, which other graders see too.
   */
  static claim(): PortBlock | undefined {
    for (let first = firstPort; first < firstPort + blocks * blockPorts; first += blockPorts) {
      const claim = unlessThrown(() => Deno.listen({ hostname: "127.0.0.1", port: first }));
      if (claim === undefined) continue;
      const others = Array.from({ length: blockPorts - 1 }, (_, index) => first + 1 + index);
      if (!others.some(isTaken)) return new PortBlock(claim);
      claim.close();
    }
    return undefined;
  }

  /** Relocates the servers of one script run to this block's ports. */
  move(launcher: Launcher, machine: ServerPlatform = thisMachine): PortRelocation {
    return new PortRelocation(launcher, this.#claim.addr.port, machine);
  }

  [Symbol.dispose](): void {
    this.#claim.close();
  }
}

/** The launcher and the platform for one run in a block. */
export class PortRelocation {
  readonly launcher: Launcher;
  readonly platform: ServerPlatform;
  readonly #first: number;
  readonly #refusal = new AbortController();
  /** Maps each master port of the script to its port in the block. */
  readonly #masters = new Map<number, number>();
  /** The ports of links, as they would be without the move. */
  readonly #links = new Set<number>();

  constructor(launcher: Launcher, first: number, machine: ServerPlatform) {
    this.#first = first;
    this.launcher = {
      launch: (launch) => launcher.launch(this.#moved(launch, launcher.linkPorts?.(launch))),
    };
    this.platform = {
      ...machine,
      dial: (port, hostname) => {
        const moved = this.#masterPort(port);
        return moved === undefined ? Promise.resolve(undefined) : machine.dial(moved, hostname);
      },
      freePort: () => this.#masterPort(this.#nextPort) ?? this.#refuse(),
    };
  }

  /**
   * Aborts if a server cannot move, or would behave differently in the block. The run's result is
   * then discarded.
   */
  get refused(): AbortSignal {
    return this.#refusal.signal;
  }

  get #nextPort(): number {
    return this.#first + 1 + this.#masters.size;
  }

  #masterPort(port: number): number | undefined {
    if (!this.#masters.has(port) && this.#nextPort < this.#first + linksAt) {
      this.#masters.set(port, this.#nextPort);
    }
    return this.#masters.get(port);
  }

  #moved(launch: Launch, links: readonly number[] | undefined): Launch {
    const masterPort = this.#masterPort(launch.masterPort);
    if (masterPort === undefined || links === undefined) return this.#refuse();
    for (const port of links) this.#links.add(port);
    const lowest = Math.min(...this.#links);
    const shift = this.#first + linksAt - lowest;
    const fits = shift >= 0 && Math.max(...this.#links) - lowest < blockPorts - linksAt;
    // A script that uses one port for both a link and a master must fail, but relocating would
    // separate the two and hide that.
    if (!fits || !this.#links.isDisjointFrom(this.#masters)) return this.#refuse();
    return { ...launch, masterPort, portOffset: launch.portOffset + shift };
  }

  #refuse(): never {
    this.#refusal.abort();
    throw new Error("Cannot move the servers to other ports");
  }
}
