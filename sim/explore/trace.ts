// Describes a counterexample as lines of text, and as events for a diagram. Only the replay of that
// one path is described, since building a line takes longer than a step.

import { withoutTags } from "../../core/contract/tags.ts";
import { type BoxEvent, describeEvent, type Mail, type WorldEvent } from "../world/event.ts";
import type { BoxStep, DrawMode } from "./state.ts";

/** An event without its timestamp. */
type Untimed<E = WorldEvent> = E extends WorldEvent ? Omit<E, "atUs"> : never;

export class TraceRecorder {
  readonly lines: string[] = [];
  /** The events for a diagram, in which each step takes a millisecond. */
  readonly events: WorldEvent[] = [];
  #atUs = 0;
  /** By link, the send time of each message in flight. */
  readonly #sentAtUs = new Map<number, number[]>();

  /** Begins the next step of the path. */
  begin(drawMode: DrawMode): void {
    this.#atUs += 1000;
    const drawn = drawMode === "usual" ? "" : `, in which random numbers are ${drawMode}`;
    this.lines.push(`step ${this.#atUs / 1000}${drawn}`);
  }

  say(line: string, event: Untimed): void {
    this.lines.push(line);
    this.events.push({ ...event, atUs: this.#atUs } as WorldEvent);
  }

  /** Describes the delivery or the loss of the message at `index` on a link. */
  pass(link: number, index: number, mail: Pick<Mail, "envelope" | "fate" | "from" | "to">): void {
    const { envelope: { from, to, message }, fate } = mail;
    const { type, ...body } = withoutTags(message);
    const [arrow, end] = fate === "delivered" ? ["->", ""] : ["x ", ` (${fate})`];
    const [sentAtUs = 0] = this.#sentAtUs.get(link)?.splice(index, 1) ?? [];
    const line = `${from} ${arrow} ${to}  ${type} ${JSON.stringify(body)}${end}`;
    this.say(line, { kind: "mail", ...mail, sentAtUs });
  }

  /** Describes a box's step, which sends a message on each of `links`. */
  step(step: BoxStep, links: readonly number[]): void {
    for (const event of effectsOf(step)) {
      // The line shows no time, since time advances only when a timer fires.
      this.say(`    ${describeEvent(event)}`, event);
    }
    for (const link of links) this.#sentAtUs.getOrInsertComputed(link, () => []).push(this.#atUs);
  }
}

function effectsOf({ to: { box }, appends, notes, outputs, faults }: BoxStep): BoxEvent[] {
  const atUs = 0;
  return [
    ...notes.map((note) => ({ kind: "note", atUs, box, note } as const)),
    ...appends.map((append) => ({ kind: "append", atUs, box, append } as const)),
    ...outputs.map((output) => ({ kind: "output", atUs, box, output } as const)),
    ...faults.map((fault) => ({ kind: "fault", atUs, box, fault } as const)),
  ];
}
