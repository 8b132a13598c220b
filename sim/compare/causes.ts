// Records the messages of a run, each with the request that has caused it, if one has.
//
// A step has the cause of the message, the line or the timer that began it, and passes that on to the
// messages that it sends and the timers that it sets. A step for several inputs has only one cause.

import { jsonBytes } from "../../core/data/lengths.ts";
import type { Timer } from "../../core/host/timers.ts";
import type { BoxId } from "../../core/id.ts";
import type { Batch, Envelope } from "../../core/messages/envelope.ts";
import type { BoxEvent, Mail, WorldEvent } from "../world/event.ts";
import type { World } from "../world/world.ts";

/** A line at a terminal, by which every simulated client makes a request or repeats one. */
export type RequestLine = Extract<BoxEvent, { readonly kind: "input" }>;

export interface Cause {
  readonly line: RequestLine;
  /** When the latest timer fired between the line and its effect; undefined if none did. */
  readonly firedAtUs?: number;
}

/** A message from one box to another, whether it has arrived or not. */
export interface SentMessage {
  readonly from: BoxId;
  readonly to: BoxId;
  readonly type: string;
  /** The length of its JSON. */
  readonly bytes: number;
  readonly sentAtUs: number;
  readonly cause: Cause | undefined;
}

/** What has caused the steps of one box. */
interface BoxCauses {
  /** The causes of the messages and lines that the box has got since its latest step. */
  arrived: (Cause | undefined)[];
  /** The name of the next timer, if the box has woken since its latest step. */
  woken: string | undefined;
  latest: Cause | undefined;
  timers: ReadonlyMap<string, { readonly at: number; readonly cause: Cause | undefined }>;
}

const nameOf = ({ agent, name, key }: Omit<Timer, "at">): string =>
  JSON.stringify([agent, name, key]);

export class MessageLog {
  readonly messages: SentMessage[] = [];
  readonly #world: World;
  readonly #boxes = new Map<BoxId, BoxCauses>();
  /** A copy that the network has made has no entry, and so does not count as sent. */
  readonly #sent = new WeakMap<Envelope, Pick<SentMessage, "cause" | "bytes">>();
  #flying = 0;

  /** Call it before the world starts. */
  constructor(world: World) {
    this.#world = world;
    world.observe((event) => this.#onEvent(event));
    world.handlers.observeBatches((box, batch, timers) => this.#onStep(box, batch, timers));
  }

  /** Whether every message that a request has caused has arrived, or is lost. */
  get isSettled(): boolean {
    return this.#flying === 0;
  }

  #causesOf(box: BoxId): BoxCauses {
    return this.#boxes.getOrInsertComputed(
      box,
      () => ({ arrived: [], woken: undefined, latest: undefined, timers: new Map() }),
    );
  }

  #onEvent(event: WorldEvent): void {
    if (event.kind === "mail") this.#onMail(event);
    else if (event.kind === "crash") this.#boxes.delete(event.box);
    else if (event.kind === "wake") {
      this.#causesOf(event.box).woken = event.timer && nameOf(event.timer);
    } else if (event.kind === "input") {
      const isRequest = event.event.device === "terminal";
      this.#causesOf(event.box).arrived.push(isRequest ? { line: event } : undefined);
    }
  }

  #onMail({ from, to, envelope, fate, sentAtUs }: Mail): void {
    const sent = this.#sent.get(envelope);
    if (fate === "delivered") this.#causesOf(to).arrived.push(sent?.cause);
    if (sent === undefined || from === to) return;
    if (sent.cause !== undefined) this.#flying--;
    if (fate === "unsent") return;
    this.messages.push({ from, to, type: envelope.message.type, sentAtUs, ...sent });
  }

  #onStep(box: BoxId, { sends }: Batch, timers: readonly Timer[]): void {
    const known = this.#causesOf(box);
    const dueTimes = new Map(timers.map((timer) => [nameOf(timer), timer.at]));
    const cause = this.#causeOfStep(known, dueTimes);
    for (const envelope of sends) {
      this.#sent.set(envelope, { cause, bytes: jsonBytes(envelope.message) });
      if (cause !== undefined && envelope.box !== box) this.#flying++;
    }
    const after = Array.from(dueTimes, ([name, at]) => {
      const before = known.timers.get(name);
      return [name, before?.at === at ? before : { at, cause }] as const;
    });
    this.#boxes.set(box, { arrived: [], woken: undefined, latest: cause, timers: new Map(after) });
  }

  /** @param dueTimes The timers after the step. */
  #causeOfStep(
    { arrived, woken = "", latest, timers }: BoxCauses,
    dueTimes: ReadonlyMap<string, number>,
  ): Cause | undefined {
    if (arrived.length > 0) return arrived.find((cause) => cause !== undefined);
    const timer = timers.get(woken);
    // A box also wakes to go on with the work of its latest step.
    if (timer === undefined || timer.at === dueTimes.get(woken)) return latest;
    return timer.cause && { line: timer.cause.line, firedAtUs: this.#world.nowUs };
  }
}
