// The simulated network: a link in each direction between any two boxes, with delay, loss,
// duplication, reordering and cuts. Each link has its own random stream, so traffic elsewhere does
// not change what happens on it.

import { copyJson } from "../../core/data/data.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { BoxId } from "../../core/id.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { type Delay, drawDelay, requireDelay, requireProbability } from "./chance.ts";
import type { Fate, LinkEvent, Mail } from "./event.ts";
import type { Load } from "./load.ts";
import { type LinkQuality, localLink, type NetworkTopology, qualityOf } from "./topology.ts";

/** How a simulated network behaves. */
export interface NetworkOptions {
  /** How long a message takes; default 100 to 1000 us. */
  readonly latency?: Delay;
  /** The probability that a message is lost on its way between boxes; default 0. */
  readonly loss?: number;
  /** The probability that a message arrives twice; default 0. Real links do not do this. */
  readonly duplicate?: number;
  /**
   * The probability that a message overtakes others or is overtaken; default 0, which is FIFO, as
   * real links are.
   */
  readonly reorder?: number;
  /**
   * The share of messages that take this much longer, and are overtaken by later ones; default:
   * none.
   */
  readonly late?: Late;
  /**
   * The delay and loss of each link, which stay when it is calm. The other options are then faults
   * on top: `loss` strikes as well, and `latency` adds as much as it exceeds its default.
   *
   * @internal
   */
  readonly topology?: NetworkTopology;
}

/** How many messages are late, and by how much. */
export interface Late extends Delay {
  /** The share of messages that are late, from 0 to 1. */
  readonly share: number;
  /**
   * The only type of message that may be late; default: any.
   *
   * @internal
   */
  readonly type?: string;
}

/** How long a message takes on a network without faults. */
export const latencyDefault: Delay = { minUs: 100, maxUs: 1000 };

type Faults = Required<Omit<NetworkOptions, "topology">>;

const calmOptions: Faults = {
  latency: latencyDefault,
  loss: 0,
  duplicate: 0,
  reorder: 0,
  late: { share: 0, minUs: 0, maxUs: 0 },
};

/** Counts what happened to the messages of a network; each copy of a message counts. */
export interface NetworkCounters {
  /** Sent by a box to another one. */
  sent: number;
  /** Arrived at a running box. */
  delivered: number;
  /** Dropped by chance: see `loss`. */
  lost: number;
  /** Dropped because the link was cut. */
  cut: number;
  /** Dropped because the receiving box was down. */
  down: number;
  /** Dropped because the sending box crashed before they had left it. */
  unsent: number;
  /** Delivered a second time. */
  duplicated: number;
  /** Sent without regard to the order of its link. */
  reordered: number;
}

/** How many messages may wait at a clogged link; further ones are dropped. */
export const cloggedMax = 1000;

/**
 * Sees each message that is about to travel. If it returns true, the message travels only once
 * `release` is called, even if its sender has crashed since. With "cut" it is dropped, as on a link
 * that is cut.
 */
export type Interceptor = (mail: Mail, release: () => void) => boolean | "cut";

/** A box, as the network sees it. */
export interface Addressee {
  readonly up: boolean;
  readonly inbox: { readonly waits: boolean; defer(event: () => void): void };
  takeMail(packet: Packet): void;
}

/** What a network needs of its world. */
export interface NetworkSurroundings {
  readonly addressee: (box: BoxId) => Addressee;
  readonly timeline: { readonly nowUs: number; schedule(atUs: number, packet: Packet): void };
  readonly transcript: { record(event: Mail | LinkEvent): void };
}

/** A message in flight. It becomes the transcript's event once its fate is known. */
export interface Packet extends Mail {
  atUs: number;
  fate: Fate;
  readonly link: SimulatedLink;
  /** Numbers all mail of the network in sending order. */
  readonly number: number;
}

export class SimulatedLink {
  readonly from: BoxId;
  readonly to: BoxId;
  readonly addressee: Addressee;
  readonly quality: LinkQuality;
  random: Random;
  cut = false;
  /** Whether the network's faults are off for this link. */
  calm = false;
  /** When the last in-order message arrives: no later in-order message may arrive before it. */
  lastArrivalUs = 0;
  /** How long each message occupies the link; 0 for a link that is not clogged. */
  intervalUs = 0;
  /** Until when earlier messages occupy the link. */
  takenUntilUs = 0;
  /** How many of the next messages of each type will be lost. */
  readonly dropCounts = new Map<string, number>();

  constructor(from: BoxId, to: BoxId, addressee: Addressee, quality: LinkQuality, seed: bigint) {
    this.from = from;
    this.to = to;
    this.addressee = addressee;
    this.quality = quality;
    this.random = seededRandom(deriveSeed(seed, `${from} ${to}`));
  }
}

/** All links between the boxes of a world. */
export class SimulatedNetwork {
  readonly counters: NetworkCounters = {
    sent: 0,
    delivered: 0,
    lost: 0,
    cut: 0,
    down: 0,
    unsent: 0,
    duplicated: 0,
    reordered: 0,
  };
  #interceptors: readonly Interceptor[] = [];
  load: Load | undefined;
  readonly #options: Faults & NetworkOptions;
  /** What `latency` adds on a link with a delay of its own; undefined if nothing. */
  readonly #extraDelay: Delay | undefined;
  #seed: bigint;
  readonly #world: NetworkSurroundings;
  /** The links by source box, then by target box. */
  readonly #links = new Map<BoxId, Map<BoxId, SimulatedLink>>();

  /** @throws {RangeError} if an option is out of range. */
  constructor(seed: bigint, surroundings: NetworkSurroundings, options: NetworkOptions = {}) {
    this.#options = { ...calmOptions, ...options };
    const { latency, loss, duplicate, reorder, late } = this.#options;
    requireDelay(latency, "network.latency");
    requireProbability(loss, "network.loss");
    requireProbability(duplicate, "network.duplicate");
    requireProbability(reorder, "network.reorder");
    requireDelay(late, "network.late");
    requireProbability(late.share, "network.late.share");
    const extraUs = latency.maxUs - latencyDefault.maxUs;
    this.#extraDelay = extraUs > 0 ? { ...latency, minUs: 0, maxUs: extraUs } : undefined;
    this.#seed = seed;
    this.#world = surroundings;
  }

  #linkOf(from: BoxId, to: BoxId): SimulatedLink {
    const known = this.#links.get(from)?.get(to);
    if (known !== undefined) return known;
    const { topology } = this.#options;
    const quality = topology === undefined ? localLink : qualityOf(topology, from, to);
    const link = new SimulatedLink(from, to, this.#world.addressee(to), quality, this.#seed);
    this.#links.getOrInsertComputed(from, () => new Map()).set(to, link);
    return link;
  }

  send(nowUs: number, from: BoxId, to: BoxId, envelope: Envelope): void {
    const link = this.#linkOf(from, to);
    const { duplicate, loss } = link.calm ? calmOptions : this.#options;
    if (happens(link.random, duplicate)) {
      this.counters.duplicated++;
      // Like bytes on a wire, the copy shares nothing with the original.
      this.#post(nowUs, link, { ...envelope, message: copyJson(envelope.message) }, false);
    }
    const isLost = happens(link.random, link.quality.loss) || happens(link.random, loss);
    this.#post(nowUs, link, envelope, isLost || takeDrop(link, envelope));
  }

  /** Decides whether a packet that is due reaches its box, which is `up` or not. */
  arrive(nowUs: number, packet: Packet, up: boolean): boolean {
    // `dropUnsent` dropped the packet when its sender crashed.
    if (packet.fate !== "flying") return false;
    const fate = packet.link.cut ? "cut" : up ? "delivered" : "down";
    this.#recordFate(nowUs, packet, fate);
    return fate === "delivered";
  }

  /**
   * Drops the messages that were still in the send buffers of `box` when it crashed: on each of its
   * links, a random number of the last packets in `pending`.
   */
  dropUnsent(nowUs: number, box: BoxId, pending: Iterable<Packet>): void {
    const isFlying = ({ from, fate }: Packet) => from === box && fate === "flying";
    const flying = Map.groupBy([...pending].filter(isFlying), ({ link }) => link);
    for (const [link, packets] of flying) {
      packets.sort((a, b) => a.number - b.number);
      const kept = randomInteger(link.random, 0, packets.length);
      for (const packet of packets.slice(kept)) this.#recordFate(nowUs, packet, "unsent");
    }
  }

  /** While a link is cut, all mail on it is lost when it is sent, or when it would arrive. */
  setCut(nowUs: number, from: BoxId, to: BoxId, isCut: boolean): void {
    const link = this.#linkOf(from, to);
    if (link.cut === isCut) return;
    link.cut = isCut;
    this.#world.transcript.record({ kind: isCut ? "cut" : "heal", atUs: nowUs, from, to });
  }

  isCut(from: BoxId, to: BoxId): boolean {
    return this.#links.get(from)?.get(to)?.cut ?? false;
  }

  /** See `World.intercept`. */
  intercept(interceptor: Interceptor): () => void {
    this.#interceptors = [...this.#interceptors, interceptor];
    return () => this.#interceptors = this.#interceptors.filter((each) => each !== interceptor);
  }

  /** Draws all later delays and faults from another seed. */
  reseed(seed: bigint): void {
    this.#seed = seed;
    for (const links of this.#links.values()) {
      for (const link of links.values()) {
        link.random = seededRandom(deriveSeed(seed, `${link.from} ${link.to}`));
      }
    }
  }

  /** Drops the next `count` messages of a type from one box to another. */
  drop(from: BoxId, to: BoxId, type: string, count: number): void {
    const { dropCounts } = this.#linkOf(from, to);
    dropCounts.set(type, (dropCounts.get(type) ?? 0) + count);
  }

  /** From now on messages pass one by one, `intervalUs` apart; 0 for no limit. */
  clog(nowUs: number, from: BoxId, to: BoxId, intervalUs: number): void {
    const link = this.#linkOf(from, to);
    if (link.intervalUs === intervalUs) return;
    link.intervalUs = intervalUs;
    this.#world.transcript.record({ kind: "clog", atUs: nowUs, from, to, intervalUs });
  }

  /** From now on mail from one box to another is in order, and has only the delay and loss of the topology. */
  calm(from: BoxId, to: BoxId): void {
    this.#linkOf(from, to).calm = true;
  }

  #post(nowUs: number, link: SimulatedLink, envelope: Envelope, lost: boolean): void {
    const number = this.counters.sent++;
    const packet: Packet = {
      kind: "mail",
      from: link.from,
      to: link.to,
      envelope,
      sentAtUs: nowUs,
      atUs: nowUs,
      fate: "flying",
      link,
      number,
    };
    if (link.cut) return this.#recordFate(nowUs, packet, "cut");
    const clogged = (link.takenUntilUs - nowUs) > cloggedMax * link.intervalUs;
    if (lost || (clogged && link.intervalUs > 0)) return this.#recordFate(nowUs, packet, "lost");
    for (const intercept of this.#interceptors) {
      const isTaken = intercept(packet, () => this.#release(packet));
      if (isTaken === "cut") this.#recordFate(nowUs, packet, "cut");
      if (isTaken) return;
    }
    const leftUs = this.load === undefined ? nowUs : transmit(nowUs, link, envelope, this.load);
    if (leftUs === undefined) return this.#recordFate(nowUs, packet, "lost");
    packet.atUs = this.#arrival(leftUs, link, envelope.message.type);
    this.#world.timeline.schedule(packet.atUs, packet);
  }

  #release(packet: Packet): void {
    packet.atUs = this.#world.timeline.nowUs;
    this.#world.timeline.schedule(packet.atUs, packet);
  }

  #arrival(nowUs: number, link: SimulatedLink, type: string): number {
    const { reorder, late } = link.calm ? calmOptions : this.#options;
    const { random, intervalUs } = link;
    // On a clogged link, a message waits for the earlier ones.
    if (intervalUs > 0) link.takenUntilUs = Math.max(link.takenUntilUs, nowUs) + intervalUs;
    const arrivalUs = (intervalUs > 0 ? link.takenUntilUs : nowUs) + this.#drawLatency(link);
    const overtakes = happens(random, reorder);
    const lateShare = (late.type ?? type) === type ? late.share : 0;
    if (!overtakes && !happens(random, lateShare)) {
      return link.lastArrivalUs = Math.max(link.lastArrivalUs, arrivalUs);
    }
    this.counters.reordered++;
    return overtakes ? arrivalUs : arrivalUs + drawDelay(random, late);
  }

  #drawLatency({ random, calm, quality: { latency } }: SimulatedLink): number {
    if (latency === undefined) {
      return drawDelay(random, (calm ? calmOptions : this.#options).latency);
    }
    const extra = calm ? undefined : this.#extraDelay;
    return drawDelay(random, latency) + (extra === undefined ? 0 : drawDelay(random, extra));
  }

  #recordFate(nowUs: number, packet: Packet, fate: Exclude<Fate, "flying">): void {
    packet.atUs = nowUs;
    packet.fate = fate;
    this.counters[fate]++;
    this.#world.transcript.record(packet);
  }
}

/** Whether an event of this probability happens. A probability of 0 consumes no random number. */
const happens = (random: Random, chance: number): boolean => chance > 0 && random() < chance;

/**
 * When a message leaves a link under load, after the earlier ones; undefined if the queue is full.
 */
function transmit(
  nowUs: number,
  link: SimulatedLink,
  envelope: Envelope,
  load: Load,
): number | undefined {
  const leftUs = Math.max(link.takenUntilUs, nowUs) + load.transmitUs(envelope);
  if (leftUs - nowUs > load.queueUsMax) return undefined;
  return link.takenUntilUs = leftUs;
}

/** Whether `SimulatedNetwork.drop` has asked to drop this message. If so, decrements the count to drop. */
function takeDrop({ dropCounts }: SimulatedLink, { message }: Envelope): boolean {
  if (dropCounts.size === 0) return false;
  const count = dropCounts.get(message.type) ?? 0;
  if (count > 0) dropCounts.set(message.type, count - 1);
  return count > 0;
}
