// Finds the events that caused an answer. It follows events back from the client that got the
// answer, box by box, to the request, and follows every request to what it changed, even if its
// answer was lost. The last events of a run would not do: a history is checked at the end, long
// after the events that matter.

import type { BoxId } from "../../core/id.ts";
import type { Call } from "../checker/history.ts";
import type { Mail, WorldEvent } from "../world/event.ts";

type Input = Extract<WorldEvent, { readonly kind: "input" }>;

/** How many events may explain one answer. */
const causesMax = 20;

/** How many crashes and starts are shown among the causes of an answer. */
const crashesMax = 16;

/**
 * The events that led to the answers of `calls`, in order; none for calls that were neither typed
 * at a terminal nor printed.
 *
 * @param others Calls that may have changed what was answered.
 * @param events All events of the run.
 * @param boxOf Where an agent lives.
 */
export function causesOf(
  calls: readonly Call[],
  others: readonly Call[],
  events: readonly WorldEvent[],
  boxOf: (agent: string) => BoxId | undefined,
): WorldEvent[] {
  const causes = new Causes(events, boxOf);
  const found = new Set([
    ...calls.flatMap((call) => [...causes.of(call)]),
    ...[...calls, ...others].flatMap((call) => causes.effectsOf(call)),
  ]);
  for (const index of crashesAmong(found, events)) found.add(index);
  for (const [index, { kind }] of events.entries()) {
    if (kind === "upgrade" && found.size > 0) found.add(index);
  }
  return [...found].sort((a, b) => a - b).flatMap((index) => events[index] ?? []);
}

/**
 * The last crashes and starts of the boxes that took part: they show when a box forgot something.
 */
function crashesAmong(found: ReadonlySet<number>, events: readonly WorldEvent[]): number[] {
  const first = Math.min(...found);
  const last = Math.max(...found);
  const boxes = new Set(
    events.filter((_, index) => found.has(index))
      .map((event) => "box" in event ? event.box : event.to),
  );
  return events.flatMap((event, index) => {
    const isCrash = event.kind === "crash" || event.kind === "start";
    return isCrash && boxes.has(event.box) && index > first && index < last ? [index] : [];
  }).slice(-crashesMax);
}

/** The text of a typed request, without its receiver: a client may repeat it to another agent. */
function requestIn({ event: { event } }: Input): string {
  return event.type === "line" ? event.text.replace(/^\S+ (?=\S+ \{)/, "") : JSON.stringify(event);
}

/** Finds for each event those that caused it. */
export class Causes {
  readonly #events: readonly WorldEvent[];
  readonly #boxOf: (agent: string) => BoxId | undefined;
  /** The indices of the events at each time. */
  readonly #moments: ReadonlyMap<number, readonly number[]>;
  /** The agents that ever appended a record. */
  readonly #durable = new Set<string>();

  constructor(events: readonly WorldEvent[], boxOf: (agent: string) => BoxId | undefined) {
    this.#events = events;
    this.#boxOf = boxOf;
    this.#moments = Map.groupBy(events.keys(), (index) => events[index]?.atUs ?? 0);
    for (const event of events) if (event.kind === "append") this.#durable.add(event.append.agent);
  }

  of({ invokeUs, returnUs }: Call): Set<number> {
    const found = new Set(this.#at(invokeUs, (event) => event.kind === "input"));
    if (returnUs === undefined) return found;
    const printed = this.#at(returnUs, (event) => event.kind === "output");
    for (const index of printed) found.add(index);
    const open = printed.flatMap((index) => this.before(index));
    // Latest first, so that the events farthest from the answer are dropped.
    for (let next; found.size < causesMax && (next = open.shift()) !== undefined;) {
      if (found.has(next)) continue;
      found.add(next);
      open.push(...this.before(next));
      open.sort((a, b) => b - a);
    }
    return found;
  }

  /**
   * The deliveries of a request that may have changed something, each with its records and the fate
   * of its answer.
   */
  effectsOf({ invokeUs, returnUs = Infinity }: Call): number[] {
    return this.#at(invokeUs, (event) => event.kind === "input")
      .flatMap((index) => this.#sendings(index, returnUs))
      .flatMap((index) => this.#effects(index));
  }

  /** The indices of a request's input event, and of each repetition by its client. */
  #sendings(first: number, untilUs: number): number[] {
    const request = this.#events[first];
    if (request?.kind !== "input") return [];
    const sendings: number[] = [];
    const text = requestIn(request);
    for (let index = first; index < this.#events.length; index++) {
      const event = this.#events[index];
      if (event === undefined || event.atUs > untilUs) break;
      if (event.kind !== "input" || event.agent !== request.agent) continue;
      if (requestIn(event) !== text) break;
      sendings.push(index);
    }
    return sendings;
  }

  #effects(sending: number): number[] {
    const request = this.#events[sending];
    if (request?.kind !== "input") return [];
    const { box, atUs } = request;
    return this.#events.flatMap((mail, index) => {
      if (mail.kind !== "mail" || mail.fate !== "delivered") return [];
      if (mail.from !== box || mail.sentAtUs !== atUs) return [];
      const records = this.#recordsOf(mail, index);
      // An agent with records changes its state only through them, so this delivery changed
      // nothing.
      if (records.length === 0 && this.#durable.has(mail.envelope.to)) return [];
      return [sending, index, ...records, ...this.#answerTo(mail, index)];
    });
  }

  /** What the receiver of a message appended before it got another one. */
  #recordsOf({ to, atUs }: Mail, delivery: number): number[] {
    const records: number[] = [];
    for (let index = delivery + 1; index < this.#events.length; index++) {
      const event = this.#events[index];
      if (event?.atUs !== atUs || (event.kind === "mail" && event.to === to)) break;
      if (event.kind === "append" && event.box === to) records.push(index);
    }
    return records;
  }

  /**
   * The index of the receiver's answer to a message, if it came before that sender's next message.
   */
  #answerTo({ from, to, envelope, atUs }: Mail, delivery: number): number[] {
    for (let index = delivery + 1; index < this.#events.length; index++) {
      const event = this.#events[index];
      if (event?.kind !== "mail") continue;
      if (event.from === from && event.envelope.to === envelope.to) return [];
      const isAnswer = event.to === from && event.envelope.from === envelope.to;
      if (event.from === to && isAnswer && event.sentAtUs >= atUs) return [index];
    }
    return [];
  }

  #at(atUs: number, is: (event: WorldEvent) => boolean): number[] {
    return (this.#moments.get(atUs) ?? []).filter((index) => {
      const event = this.#events[index];
      return event !== undefined && is(event);
    });
  }

  before(index: number): number[] {
    const event = this.#events[index];
    if (event === undefined) return [];
    if (event.kind === "mail") {
      return this.#heardBy(this.#boxOf(event.envelope.from), event.sentAtUs, index);
    }
    if (event.kind === "output") return this.#heardBy(event.box, event.atUs, index);
    if (event.kind === "append") return this.#heardBy(event.box, event.atUs, index);
    return event.kind === "sync" ? this.#synced(event.box, event.atUs, index) : [];
  }

  /** What a box received or completed in a step. */
  #heardBy(box: BoxId | undefined, atUs: number, before: number): number[] {
    const heard = this.#at(
      atUs,
      (event) =>
        event.kind === "mail"
          ? event.fate === "delivered" && event.to === box
          : (event.kind === "input" || event.kind === "sync") && event.box === box,
    );
    return heard.filter((index) => index < before);
  }

  /** The last record that a sync made durable. */
  #synced(box: BoxId, atUs: number, before: number): number[] {
    for (let index = before - 1; index >= 0; index--) {
      const event = this.#events[index];
      if (event?.kind === "append" && event.box === box && event.atUs < atUs) return [index];
    }
    return [];
  }
}
