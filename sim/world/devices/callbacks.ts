// The callbacks that stand-ins have made, and that have not arrived yet. This queue decides when
// each is sent, and how often; sim/workload/callback_sender.ts sends them.
//
// The faults of the network alone would test nothing here: a host recognises a repeated request.
// A provider that delivers a webhook twice makes two different requests.

import type { FaultKind } from "../../../core/config/fault_kinds.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../../core/random.ts";
import { skipNote } from "../service_words.ts";
import type { HttpWorld } from "./http.ts";
import type { Callback } from "./stand_in.ts";

/** The longest time until a callback is sent: usually, if reordered, and if delayed. */
const lagMsMax = { usual: 5, reorder: 20, delay: 300 };

/** In a run that has a kind of fault, the share of callbacks that get this fault. */
const faultShare = 0.3;

/** Time is not skipped while a callback is due sooner than this. */
const nearMs = 1000;

/** What callbacks need of their `World`. */
interface CallbackWorld extends Pick<HttpWorld, "at" | "observe"> {
  readonly seed: bigint;
  readonly nowUs: number;
  readonly wallNow: number;
}

/** One copy of a callback. */
export interface Delivery extends Callback {
  /** The name of the stand-in. */
  readonly from: string;
  /** The key of the entity whose activity made the callback. */
  readonly cause: string | undefined;
  /** When the stand-in made the callback, by `World.nowUs`. */
  readonly madeAtUs: number;
  /** The time of day at which this copy is due to be sent. */
  dueAt: number;
}

/** @internal */
export class Callbacks {
  /**
   * The run's kinds of faults. They last until the run ends, since many callbacks follow alarms.
   */
  faults: readonly FaultKind[] = [];
  /** Sends a delivery, and calls `arrived` once its agent has it. */
  send = ({ from }: Delivery, _arrived: () => void): void => {
    throw new TypeError(`Stand-in ${from} cannot call back here: use simulate() or ovid sim`);
  };
  readonly #world: CallbackWorld;
  readonly #random: Random;
  /** The deliveries that are not sent yet, in the order in which they are due. */
  readonly #waiting: Delivery[] = [];
  readonly #underWay = new Set<Delivery>();
  /** Counts the calls of `#plan`. Only the send that the latest call scheduled takes effect. */
  #plans = 0;

  constructor(world: CallbackWorld) {
    this.#world = world;
    this.#random = seededRandom(deriveSeed(world.seed, "callbacks"));
  }

  /** The deliveries that have not arrived. */
  get pending(): Delivery[] {
    return [...this.#underWay, ...this.#waiting];
  }

  /** In how many milliseconds each waiting delivery is due, the soonest first. */
  get waitsMs(): number[] {
    return this.#waiting.map(({ dueAt }) => dueAt - this.#world.wallNow);
  }

  /** Whether a delivery is under way, or about to be. */
  get isBusy(): boolean {
    const { dueAt = Infinity } = this.#waiting[0] ?? {};
    return this.#underWay.size > 0 || dueAt - this.#world.wallNow < nearMs;
  }

  add(callback: Callback, origin: Pick<Delivery, "from" | "cause">): void {
    const world = this.#world;
    if (this.#plans === 0) {
      world.observe((event) => {
        if (event.kind === "note" && event.note.event === skipNote) this.#plan();
      });
    }
    const dueAt = world.wallNow + callback.afterMs;
    const delivery = { ...callback, ...origin, madeAtUs: world.nowUs, dueAt };
    this.#waiting.push(delivery);
    if (this.#drawsFault("duplicate")) this.#waiting.push({ ...delivery });
    this.#plan();
  }

  #drawsFault(kind: FaultKind): boolean {
    return this.#random() < faultShare && this.faults.includes(kind);
  }

  #plan(): void {
    const world = this.#world;
    const plan = ++this.#plans;
    const [next] = this.#waiting.sort((a, b) => a.dueAt - b.dueAt);
    // To keep their order through lost messages, deliveries must go one at a time.
    if (!next || (this.#underWay.size > 0 && !this.faults.includes("reorder"))) return;
    world.at(world.nowUs / 1000 + Math.max(0, next.dueAt - world.wallNow), () => {
      if (plan !== this.#plans) return;
      if (!this.#holdBack(next)) this.#dispatch(next);
      this.#plan();
    });
  }

  /**
   * May postpone a delivery until after the next one for the same entity, even if that is days
   * ahead. Returns whether it did.
   */
  #holdBack(delivery: Delivery): boolean {
    const later = this.#waiting.find(({ cause, message }) =>
      cause === delivery.cause && message !== delivery.message
    );
    if (!later || !this.#drawsFault("reorder") || !this.faults.includes("delay")) return false;
    delivery.dueAt = later.dueAt + lagMsMax.reorder;
    return true;
  }

  #dispatch(delivery: Delivery): void {
    const world = this.#world;
    this.#waiting.splice(this.#waiting.indexOf(delivery), 1);
    this.#underWay.add(delivery);
    const kind = (["delay", "reorder"] as const).find((each) => this.#drawsFault(each)) ?? "usual";
    // The lag counts from the due time, so that the lags in a long queue do not add up.
    const lagMs = delivery.dueAt + randomInteger(this.#random, 0, lagMsMax[kind]) - world.wallNow;
    world.at(world.nowUs / 1000 + Math.max(0, lagMs), () =>
      this.send(delivery, () => {
        if (this.#underWay.delete(delivery)) this.#plan();
      }));
  }
}
