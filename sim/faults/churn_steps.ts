// Draws the steps of the fault `churn`, which gives a protocol many leaders in one run. churn.ts
// carries them out.
//
// Consensus bugs often need several leaders in a row, each of which gets only part of its work
// done. Faults at random times seldom produce that. So the steps come in rounds, and each round
// picks a box to lead. Each step has its own partition, and may be interrupted after a few message
// hops.

import { assert } from "../../core/error.ts";
import { pick, type Random, randomInteger } from "../../core/random.ts";
import { drawSome } from "../world/chance.ts";

/** A protocol's quorum: `size` of the `boxes` must be up and connected. */
export interface Quorum {
  /** The boxes that count towards the quorum. */
  readonly boxes: readonly string[];
  /** How many of `boxes` must be up and connected. */
  readonly size: number;
}

/** The boxes that run a protocol. */
export interface QuorumGroup {
  /** All boxes of the protocol: the voters, and boxes with other roles, such as proposers. */
  readonly servers: readonly string[];
  readonly quorum: Quorum;
}

/** One step of churn. It has no time of its own: it begins when the step before it has ended. */
export interface ChurnAct {
  readonly kind: "churn";
  /**
   * - `timeout`: the box's timers fire until it sends something, such as a heartbeat.
   * - `campaign`: the box times out again and again, until it acts on its peers' replies.
   * - `request`: a client sends its request to the box.
   * - `broadcast`: a client sends its request to each box of `side`.
   * - `restart`: the box crashes, and starts again at once.
   * - `release`: delayed messages reach the box.
   * - `wait`: time passes, so that the servers act on their own timers.
   */
  readonly move: "timeout" | "campaign" | "request" | "broadcast" | "restart" | "release" | "wait";
  readonly box: string;
  /** The servers on the box's side of the partition. Clients reach both sides. */
  readonly side: readonly string[];
  /**
   * The longest causal chain of messages between servers that is delivered: 2 allows a message and
   * its reply.
   */
  readonly hopsMax: number;
  /** Whether the box's own messages cross the partition, so that only the replies are blocked. */
  readonly isOneWay?: boolean;
  /** Also blocks the clients' requests, or the answers to them; default: neither. */
  readonly blocked?: "requests" | "answers";
  /** Whether blocked messages are delayed, and not dropped. */
  readonly delays: boolean;
  /**
   * Whether the sender of a blocked message gets a stale reply: a delayed reply to an earlier
   * message of the same type.
   */
  readonly hasLateReplies: boolean;
  /** Whether the next step begins while the box's last messages are still in flight. */
  readonly overlaps: boolean;
  /** Seeds the step's other choices, so that they stay the same when other steps are left out. */
  readonly seed: number;
}

/** The least number of churn steps in a run. The last round may add a few more. */
const stepsMin = 250;

/**
 * Draws the probability of each kind of churn event. Each seed has its own mix, and omits some
 * kinds altogether (swarm testing).
 */
function drawRates(random: Random) {
  const upTo = (most: number): number => random() < 0.25 ? 0 : most * random();
  return {
    restart: upTo(0.6),
    rival: upTo(0.8),
    release: upTo(0.4),
    heartbeat: upTo(0.6),
    broadcast: upTo(0.2),
    wait: upTo(0.02),
    delay: 1 - upTo(1),
    lateReplies: 1 - upTo(1),
    oneWay: upTo(0.25),
    burst: upTo(0.6),
    blockedClient: upTo(0.4),
    stableRound: random() < 0.5 ? 0 : 0.8 * random(),
    interruption: 0.2 + 0.6 * random(),
    minority: 0.3 + 0.65 * random(),
    overlap: upTo(0.6),
    comeback: upTo(1),
    deposedCutOff: 1 - upTo(0.8),
  };
}

/** Draws the churn steps of one simulation. */
export function drawChurn(random: Random, cluster: QuorumGroup): ChurnAct[] {
  const rounds = new Rounds(random, cluster);
  while (rounds.acts.length < stepsMin) rounds.add();
  return rounds.acts;
}

type Trouble = Pick<ChurnAct, "hopsMax" | "isOneWay">;

class Rounds {
  readonly acts: ChurnAct[] = [];
  readonly #random: Random;
  readonly #cluster: QuorumGroup;
  readonly #rates: ReturnType<typeof drawRates>;
  /** The intended leader of each round so far, whether or not the protocol elects it. */
  readonly #leaders: string[] = [];
  /** The boxes that probably have the last committed request. Many protocols elect only these. */
  #upToDate: readonly string[];

  constructor(random: Random, cluster: QuorumGroup) {
    this.#random = random;
    this.#cluster = cluster;
    this.#rates = drawRates(random);
    this.#upToDate = cluster.servers;
  }

  add(): void {
    const { servers } = this.#cluster;
    const deposed = this.#leaders.at(-1);
    const candidates = this.#random() < 0.8 ? this.#upToDate : servers;
    // Two leaders that take turns, each unaware of the other's work, make logs diverge most.
    const earlier = candidates.find((box) => box === this.#leaders.at(-2));
    const leader = earlier !== undefined && this.#happens("comeback")
      ? earlier
      : this.#pick(candidates.filter((box) => box !== deposed));
    this.#leaders.push(leader);
    if (this.#happens("rival")) this.#troubledStep("timeout", this.#pick());
    for (const box of servers) if (this.#happens("restart")) this.#step("restart", box, servers);
    if (this.#happens("stableRound")) this.#stableRound(leader, deposed);
    else this.#troubledRound(leader, this.#happens("deposedCutOff") ? deposed : undefined);
    if (this.#happens("wait")) this.#step("wait", leader, this.#anySide(leader));
  }

  /**
   * Adds a round in which the leader serves a quorum, while clients also send requests to the
   * deposed leader, which is partitioned off.
   */
  #stableRound(leader: string, deposed: string | undefined): void {
    const { servers, quorum } = this.#cluster;
    const side = this.#side(leader, quorum.size, deposed);
    const others = servers.filter((box) => box === deposed || !side.includes(box));
    this.#step("campaign", leader, side);
    do {
      this.#step(this.#requestMove(), leader, side);
      if (this.#happens("heartbeat")) this.#step("timeout", leader, side);
      if (this.#happens("release")) this.#step("release", leader, side);
      if (deposed !== undefined && this.#random() < 0.5) this.#step("request", deposed, others);
    } while (this.#random() < 0.7);
  }

  /**
   * Adds a round in which the partition keeps changing, and the leader's work is often interrupted.
   */
  #troubledRound(leader: string, cutOff: string | undefined): void {
    this.#step("campaign", leader, this.#majority(leader, cutOff), this.#trouble(2));
    for (let share = 0.7; this.#random() < share; share = 0.3) {
      const side = this.#anySide(leader, cutOff);
      const trouble = this.#trouble(1);
      do this.#step(this.#requestMove(), leader, side, trouble); while (this.#happens("burst"));
      if (this.#happens("heartbeat")) this.#troubledStep("timeout", leader);
      if (this.#happens("release")) this.#troubledStep("release", this.#pick());
    }
  }

  #troubledStep(move: ChurnAct["move"], box: string): void {
    this.#step(move, box, this.#anySide(box), this.#trouble(1));
  }

  #step(move: ChurnAct["move"], box: string, side: readonly string[], trouble?: Trouble): void {
    const isRequest = move === "request" || move === "broadcast";
    if (isRequest && side.length >= this.#cluster.quorum.size) this.#upToDate = side;
    if (move === "campaign" && (trouble?.hopsMax ?? Infinity) === Infinity) {
      this.#upToDate = [...new Set([...this.#upToDate, ...side])];
    }
    const blocked = this.#random() < 0.5 ? "requests" : "answers";
    this.acts.push({
      kind: "churn",
      move,
      box,
      side,
      hopsMax: Infinity,
      ...trouble,
      ...isRequest && this.#happens("blockedClient") && { blocked },
      delays: this.#happens("delay"),
      hasLateReplies: this.#happens("lateReplies"),
      overlaps: this.#happens("overlap"),
      seed: randomInteger(this.#random, 0, 2 ** 30),
    });
  }

  #requestMove(): ChurnAct["move"] {
    return this.#happens("broadcast") ? "broadcast" : "request";
  }

  #trouble(hopsMin: number): Trouble {
    let hopsMax = this.#happens("interruption") ? hopsMin : Infinity;
    while (this.#random() < 0.4) hopsMax++;
    return { hopsMax, isOneWay: this.#happens("oneWay") };
  }

  #anySide(box: string, excluded?: string): readonly string[] {
    if (!this.#happens("minority")) return this.#majority(box, excluded);
    const votersMax = Math.max(1, this.#cluster.quorum.size - 1);
    return this.#side(box, randomInteger(this.#random, 1, votersMax), excluded);
  }

  #majority(box: string, excluded?: string): readonly string[] {
    const { boxes, size } = this.#cluster.quorum;
    return this.#side(box, this.#random() < 0.2 ? boxes.length : size, excluded);
  }

  /**
   * Draws one side of a partition: `box`, up to `voters` voters in all, and most non-voting
   * servers.
   */
  #side(box: string, voters: number, excluded?: string): string[] {
    const { servers, quorum: { boxes } } = this.#cluster;
    const others = boxes.filter((each) => each !== box && each !== excluded);
    const wanted = Math.min(others.length, boxes.includes(box) ? voters - 1 : voters);
    const drawn = [box, ...drawSome(this.#random, others, wanted)];
    return servers.filter((each) =>
      drawn.includes(each) || (!boxes.includes(each) && each !== excluded && this.#random() < 0.75)
    );
  }

  /** Picks a random box from `boxes`, or from all servers if the list is empty. */
  #pick(boxes: readonly string[] = []): string {
    const box = pick(this.#random, boxes.length > 0 ? boxes : this.#cluster.servers);
    assert(box !== undefined, "a cluster has servers");
    return box;
  }

  #happens(what: keyof ReturnType<typeof drawRates>): boolean {
    return this.#random() < this.#rates[what];
  }
}
