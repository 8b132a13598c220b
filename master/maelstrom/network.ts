// The network between nodes, clients and services: delays, losses and partitions. It knows neither
// processes nor workloads.

import type { AgentId, BoxId } from "../../core/id.ts";
import type { Random } from "../../core/random.ts";
import type { Fate, WorldEvent } from "../../sim/world/event.ts";
import { type ClockTimer, systemClock } from "../../transport/clock.ts";
import type { MaelstromMessage } from "./message.ts";

/** How long messages take: the mean, and the distribution around it. */
export interface Latency {
  readonly meanMs: number;
  readonly distribution: LatencyDistribution;
}

export type LatencyDistribution = typeof latencyDistributions[number];

export const latencyDistributions = ["constant", "uniform", "exponential"] as const;

export interface NodeNetworkOptions {
  readonly random: Random;
  /** The delay of messages between nodes and services. Clients' messages have no delay. */
  readonly latency: Latency;
  /** The share of messages between nodes that is lost, from 0 to 1. */
  readonly loss: number;
  /**
   * Called for each message between nodes once its fate is known, and for each fault. The events
   * are the simulator's, with each node as a box with one agent.
   */
  readonly observe?: ((event: WorldEvent) => void) | undefined;
  /** Called for each message that anybody sends. */
  readonly onSend?: ((message: MaelstromMessage) => void) | undefined;
  /** Called for each message that arrives. */
  readonly onReceive?: ((message: MaelstromMessage) => void) | undefined;
}

/** Two nodes that cannot reach each other. */
export type CutLink = readonly [string, string];

/** What the nemesis does to a process, and the event of a simulated box for each. */
const nodeChanges = {
  killed: { kind: "crash", why: "killed" },
  restarted: { kind: "start", records: 0, tornBytes: 0 },
  paused: { kind: "pause" },
  resumed: { kind: "resume" },
} as const;

/** The kind of participant at an address. */
export type ParticipantKind = "node" | "client" | "service";

interface Place {
  readonly role: ParticipantKind;
  readonly receive: (message: MaelstromMessage) => void;
}

/** A simulated network, which carries messages until it is disposed. */
export class NodeNetwork implements Disposable {
  readonly #options: NodeNetworkOptions;
  readonly #places = new Map<string, Place>();
  readonly #timers = new Set<ClockTimer>();
  readonly #startMs = performance.now();
  /** The links that are cut, each in both directions, by keys such as `n0 n1`. */
  readonly #cutLinks = new Map<string, { readonly from: BoxId; readonly to: BoxId }>();
  readonly #down = new Set<string>();
  #messages = 0;
  /** How many messages nodes and services have sent to each other. */
  sent = 0;
  /** How many messages between nodes have not arrived. */
  lost = 0;

  constructor(options: NodeNetworkOptions) {
    this.#options = options;
  }

  /** Registers an address. From now on, `receive` gets all messages to `id`. */
  join(id: string, role: ParticipantKind, receive: (message: MaelstromMessage) => void): void {
    this.#places.set(id, { role, receive });
  }

  /** Whether this address has been registered. */
  has(id: string): boolean {
    return this.#places.has(id);
  }

  /** The time since the network began, in microseconds. */
  nowUs(): number {
    return Math.round(1000 * (performance.now() - this.#startMs));
  }

  /**
   * Sends a message between two registered addresses. `sender` differs from `src` if a node
   * forwards another's message.
   */
  send({ src, dest, body }: MaelstromMessage, sender = src): void {
    const message = { id: ++this.#messages, src, dest, body };
    const sentAtUs = this.nowUs();
    const from = this.#places.get(sender)?.role;
    const to = this.#places.get(dest)?.role;
    this.#options.onSend?.(message);
    if (from === "client" || to === "client") return this.#deliver(message);
    const isInside = from === "node" && to === "node";
    this.sent++;
    const { random, loss } = this.#options;
    const end = (fate: Fate) => this.#end(message, sender, sentAtUs, fate);
    if (isInside && random() < loss) return end("lost");
    const arrive = () => {
      if (!isInside) return this.#deliver(message);
      if (this.#cutLinks.has(`${sender} ${dest}`)) return end("cut");
      end(this.#down.has(dest) ? "down" : "delivered");
    };
    const delayMs = this.#drawDelayMs();
    if (delayMs === 0) return arrive();
    const timer = systemClock.startTimer(delayMs, () => {
      this.#timers.delete(timer);
      arrive();
    });
    this.#timers.add(timer);
  }

  /**
   * Partitions the network: messages across the cuts are lost, also those that are on their way.
   */
  divide(cuts: readonly CutLink[]): void {
    const atUs = this.nowUs();
    for (const [from, to] of cuts.flatMap(([a, b]) => [[a, b], [b, a]])) {
      const link = { from: from as BoxId, to: to as BoxId };
      this.#cutLinks.set(`${from} ${to}`, link);
      this.#options.observe?.({ kind: "cut", ...link, atUs });
    }
  }

  /** Ends all partitions. */
  heal(): void {
    const atUs = this.nowUs();
    this.#cutLinks.forEach((link) => this.#options.observe?.({ kind: "heal", ...link, atUs }));
    this.#cutLinks.clear();
  }

  /**
   * Records what has happened to a node. Messages to a killed node are lost until it is restarted.
   */
  note(node: string, change: keyof typeof nodeChanges): void {
    if (change === "killed") this.#down.add(node);
    if (change === "restarted") this.#down.delete(node);
    this.#options.observe?.({ ...nodeChanges[change], box: node as BoxId, atUs: this.nowUs() });
  }

  [Symbol.dispose](): void {
    for (const timer of this.#timers) timer.stop();
    this.#timers.clear();
    this.#places.clear();
  }

  /** Delivers or drops a message between nodes according to its fate, and reports that. */
  #end(message: MaelstromMessage, sender: string, sentAtUs: number, fate: Fate): void {
    if (fate === "delivered") this.#deliver(message);
    else this.lost++;
    const { observe } = this.#options;
    if (observe === undefined) return;
    const body = { ...message.body, type: String(message.body["type"]) };
    const envelope = { from: sender as AgentId, to: message.dest as AgentId, message: body };
    const link = { from: sender as BoxId, to: message.dest as BoxId };
    observe({ kind: "mail", ...link, envelope, sentAtUs, atUs: this.nowUs(), fate });
  }

  #deliver(message: MaelstromMessage): void {
    if (this.#down.has(message.dest)) return;
    this.#options.onReceive?.(message);
    this.#places.get(message.dest)?.receive(message);
  }

  #drawDelayMs(): number {
    const { random, latency: { meanMs, distribution } } = this.#options;
    if (distribution === "constant") return meanMs;
    return distribution === "uniform" ? 2 * meanMs * random() : -meanMs * Math.log(1 - random());
  }
}
