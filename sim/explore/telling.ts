// The counterexample that an exploration has found, as lines and as events for a picture. Only the replay of that one
// path is told, since a line takes longer to build than a step.

import { withoutTags } from "../../core/contract/tags.ts";
import { type BoxEvent, describeEvent, type Mail, type WorldEvent } from "../world/event.ts";
import type { BoxStep, Luck } from "./state.ts";

/** An event at a moment that is still to be set. */
type Untimed<E = WorldEvent> = E extends WorldEvent ? Omit<E, "atUs"> : never;

export class Telling {
  readonly lines: string[] = [];
  /** Each step takes a millisecond. */
  readonly events: WorldEvent[] = [];
  #atUs = 0;
  /** When each message was sent that is on its way, by link. */
  readonly #sentAtUs = new Map<number, number[]>();

  /** Begins the next step of the path. */
  begin(luck: Luck): void {
    this.#atUs += 1000;
    const drawn = luck === "usual" ? "" : `, in which random numbers are ${luck}`;
    this.lines.push(`step ${this.#atUs / 1000}${drawn}`);
  }

  say(line: string, event: Untimed): void {
    this.lines.push(line);
    this.events.push({ ...event, atUs: this.#atUs } as WorldEvent);
  }

  /** The message at this index of a link meets its fate. */
  pass(link: number, index: number, mail: Pick<Mail, "envelope" | "fate" | "from" | "to">): void {
    const { envelope: { from, to, message }, fate } = mail;
    const { type, ...body } = withoutTags(message);
    const [arrow, end] = fate === "delivered" ? ["->", ""] : ["x ", ` (${fate})`];
    const [sentAtUs = 0] = this.#sentAtUs.get(link)?.splice(index, 1) ?? [];
    const line = `${from} ${arrow} ${to}  ${type} ${JSON.stringify(body)}${end}`;
    this.say(line, { kind: "mail", ...mail, sentAtUs });
  }

  /** A box takes a step, and sends a message on each of `links`. */
  step(step: BoxStep, links: readonly number[]): void {
    for (const event of effectsOf(step)) {
      // Time means nothing here: it stands still until a timer fires.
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
