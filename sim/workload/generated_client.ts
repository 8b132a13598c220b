// A client of the generated workload. It makes one request after the other, at a pace that the seed
// decides.

import { randomInteger } from "../../core/random.ts";
import type { RequestTarget } from "./generated/knowledge.ts";
import type { Offer } from "./generated/offers.ts";
import type { Stage } from "../search/scenario.ts";
import { isPresent } from "./open_requests.ts";
import { askerOn, copiesMax, RequestSender, sendDrawn, type Sending } from "./request_sender.ts";
import type { RivalClient } from "./rivals.ts";
import { paceIn } from "./typist.ts";
import type { WorkloadClient } from "./workload.ts";

export type GeneratedSizes = "clients" | "requests" | "keys";

/**
 * How long clients keep asking after the faults. Each request may wait, and all must finish within
 * the liveness time limit.
 */
const afterFaultsMs = 5000;

/** The longest pause between requests while faults last, and after them. */
const thinkMsMax = { faults: 2000, healed: 40 };

/**
 * A client that has made all its requests makes a few more when prompted, as after a skip of days.
 */
const burst = { requests: 8, ms: 1000 };

/** A request at a deadline is sent up to this long before it, and mostly much closer. */
const raceMsMax = 20;

/** What the clients of a run share. */
export interface SharedClientState extends Sending {
  readonly stage: Stage<GeneratedSizes>;
  offers(): readonly Offer[];
}

export class GeneratedClient implements WorkloadClient, RivalClient {
  readonly #sender: RequestSender;
  readonly #run: SharedClientState;
  readonly #think: () => number;
  /** How many more requests the client makes. */
  #left: number;
  /** How many extra requests `#extend` may still add. */
  #spare: number;
  /** When the client stops asking; Infinity while faults last. */
  #endsAt = Infinity;
  /** Counts the scheduled requests. Only the one that was scheduled last is sent. */
  #plans = 0;
  /** How many requests around a deadline the client has yet to make. */
  #visits = 0;

  constructor(readonly box: string, run: SharedClientState) {
    const { sizes } = run.stage;
    this.#sender = new RequestSender(this.box, run.stage, () => this.#plan());
    this.#run = run;
    this.#left = this.#spare = sizes.requests;
    this.#think = paceIn(run.stage, sizes.requests);
    this.#plan();
  }

  get committed(): number {
    return this.#sender.committed;
  }

  get done(): boolean {
    return this.#left <= 0 && this.#visits === 0 && this.#sender.isFree;
  }

  get waitsFor(): string | undefined {
    return this.#sender.waitsFor;
  }

  askNow(): void {
    if (!this.#sender.isFree) return;
    if (this.#endsAt < Infinity) {
      this.#extend(randomInteger(this.#run.stage.random, 1, burst.requests));
    }
    this.#ask();
  }

  askAt(aim: RequestTarget): boolean {
    if (!this.#sender.isFree) return false;
    this.#extend(1);
    if (this.#left <= 0) return false;
    this.#ask(aim);
    return true;
  }

  /**
   * Schedules requests to an entity before, at and after its deadline. Each is skipped at random,
   * since an earlier one may cancel the deadline.
   */
  visit(aim: RequestTarget, inMs: number): void {
    const { world, random, sizes } = this.#run.stage;
    const before = [inMs * random(), inMs * random()];
    const at = inMs - raceMsMax * random() * random() * random();
    const after = Array.from({ length: 3 }, () => inMs * (1 + random()));
    for (const ms of [...before, at, ...after]) {
      if (random() >= Math.min(0.6, sizes.requests / 10) / sizes.clients) continue;
      this.#visits++;
      world.at(world.now + ms, () => {
        this.#visits--;
        if (!this.#sender.isFree) return;
        if (ms === at && random() < 0.5) this.#run.rivals.stall(aim);
        this.#left++;
        this.#ask({ ...aim, isAtDeadline: true });
      });
    }
  }

  heal(): void {
    this.#left = Math.max(1, this.#left);
    this.#endsAt = this.#run.stage.world.now + afterFaultsMs;
    if (this.#sender.isFree) this.#plan();
  }

  /** Lets a client that has made all its requests make some more. */
  #extend(requests: number): void {
    if (this.#left > 0) return;
    this.#left = Math.min(requests, this.#spare);
    this.#spare -= this.#left;
    this.#endsAt = Math.max(this.#endsAt, this.#run.stage.world.now + burst.ms);
  }

  #plan(): void {
    const { world } = this.#run.stage;
    const plan = ++this.#plans;
    if (world.now > this.#endsAt) this.#left = 0;
    if (this.#left <= 0) return;
    const thinkMs = this.#endsAt === Infinity
      ? Math.min(this.#think(), thinkMsMax.faults)
      : this.#think() % thinkMsMax.healed;
    world.at(world.now + thinkMs, () => {
      if (plan === this.#plans) this.#ask();
    });
  }

  #ask(aim?: RequestTarget): void {
    const { stage: { world }, requests, offers } = this.#run;
    this.#plans++;
    this.#left--;
    const present = offers().filter(({ agent }) => isPresent(agent, askerOn(this.box), world));
    const drawn = requests.next(present, world.clock(this.box).wallNow(world.nowUs), aim);
    if (drawn === undefined) return this.#plan();
    const persists = (copies: number) => copies < copiesMax && !drawn.isWaiting;
    sendDrawn(this.#sender, { ...drawn, persists }, this.#run);
  }
}
