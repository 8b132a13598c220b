// Shared code of the tests of GobbyClient: a server in this process, and a network that can be cut.

import { gobbyServer } from "../../agents/gobby/server/server.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { makeVrReplica } from "../../agents/built_in_replicas.ts";
import { Grounds, type Watched } from "../rigs/boxes.ts";
import type { BoxId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { FaultyTransport } from "../rigs/faulty_transport.ts";
import { type Clock, systemClock } from "../../transport/clock.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { GobbyClient, type GobbyClientOptions } from "../../client/gobby.ts";

const box = "box-s1" as BoxId;

/** A Gobby of one server, in this process. */
export class Place implements AsyncDisposable {
  readonly network: MemoryNetwork;
  readonly #clock: Clock;
  readonly #grounds: Grounds;
  #running: Watched | undefined;

  /**
   * @param clock The clock of the server and of its clients.
   * @param network The network of an earlier server whose disk is lost.
   */
  constructor(clock: Clock = systemClock, network = new MemoryNetwork()) {
    this.#clock = clock;
    this.network = network;
    this.#grounds = new Grounds(
      {
        s1: {
          type: "gobby_server",
          box,
          attrs: { servers: ["s1"], group: "g1", replica: "r1", leaseMs: 300, maxLeaseMs: 300 },
        },
        g1: { type: "vr_client", box, attrs: { replicas: ["r1"] } },
        r1: {
          type: "vr_replica",
          box,
          attrs: { replicas: ["r1"], machine: "gobby_service", bootstrap: true },
        },
      },
      [gobbyServer, vrClient, makeVrReplica()],
      this.network,
      clock,
    );
  }

  async start(): Promise<this> {
    this.#running = await this.#grounds.start(box);
    return this;
  }

  async stop(): Promise<void> {
    await this.#running?.box.close();
    this.#running = undefined;
  }

  client(options: Omit<GobbyClientOptions, "servers"> = {}): GobbyClient {
    const usual = { transport: this.network, clock: this.#clock, warn: () => {} };
    return new GobbyClient({ servers: { s1: box }, ...usual, ...options });
  }

  /** A client's own network, which can be cut off. */
  link(): CutTransport {
    return new CutTransport(this.network, seededRandom(1n), {}, this.#clock);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

/** A transport that can be cut and healed. */
export class CutTransport extends FaultyTransport {
  cut(): void {
    this.faults = { refuse: 1 };
    this.cutAll();
  }

  mend(): void {
    this.faults = {};
  }
}
