// Tells what happens in a simulated world so that a person can follow it: which agent received
// which message, what each disk holds, and what was noted and printed. Times are omitted, except
// for pauses, so that a change of the protocol changes only the lines that it concerns.
//
// A message is shown when it is delivered or lost, and a record when it is durable, so that effects
// appear after their causes.

import { isLedgerRecord } from "../../core/host/records/ledger.ts";
import { describeRecord } from "../world/service_words.ts";
import { count, plural } from "../../core/text/wording.ts";
import type { Append, Output } from "../../core/messages/envelope.ts";
import { messageOf } from "../../core/error.ts";
import { type Cast, formatFields, formatKind, formatValue } from "./cast.ts";
import { type BoxEvent, isLink, type Mail, type WorldEvent } from "../world/event.ts";

/** A pause of at least this length gets a line. */
const pauseUsMin = 5000;

interface Line {
  readonly atUs: number;
  /** The agents or boxes that acted; several if they did the same thing at once. */
  readonly from: string[];
  /**
   * The kind of event: `->` delivered, `x` lost, `!` durable, `>` printed, `*` noted, `::` an event
   * of a box, `=` a view.
   */
  readonly sign: string;
  /** The receivers of a message, or "journal" for a record. */
  readonly to: string[];
  readonly text: string;
}

/** A block with more lines than this is an error. */
export const linesMax = 10_000;

/** The width of the first column, the sender, and of the third, the receiver. */
const columnWidth = 8;

/** Turns the events of a world into lines. */
export class Narrator {
  readonly #cast: Cast;
  readonly #lines: Line[] = [];
  /** What each box has appended and not yet synced. */
  readonly #unsynced = new Map<string, Append[]>();
  /** The last text for each message type on each link. */
  readonly #lastTexts = new Map<string, string>();
  #sinceUs = 0;

  constructor(cast: Cast) {
    this.#cast = cast;
  }

  /** How many lines are waiting to be taken. */
  get count(): number {
    return this.#lines.length;
  }

  /** Adds a line about `from` that no event of the world caused. */
  add(atUs: number, from: string, sign: string, text: string): void {
    this.#add({ atUs, from: [from], sign, to: [], text });
  }

  /**
   * The lines since the last call.
   *
   * @param nowUs The next pause is measured from here.
   * @param shows Which signs to show; lines with others are only counted.
   */
  takeLines(nowUs: number, shows?: ReadonlySet<string>): string[] {
    const lines = this.#lines.splice(0);
    const shown = shows === undefined ? lines : lines.filter(({ sign }) => shows.has(sign));
    const texts: string[] = [];
    for (const line of shown) {
      // Looking at a state is not an event.
      const pauseUs = line.sign === "=" ? 0 : line.atUs - this.#sinceUs;
      if (pauseUs >= pauseUsMin && shows === undefined) {
        texts.push(`${" ".repeat(columnWidth)} .. ${Math.round(pauseUs / 1000)} ms later`);
      }
      if (line.sign !== "=") this.#sinceUs = line.atUs;
      texts.push(formatLine(line));
    }
    this.#sinceUs = nowUs;
    const leftOut = lines.length - shown.length;
    if (leftOut > 0) texts.push(`(${plural(leftOut, "line")} left out)`);
    return texts;
  }

  see(event: WorldEvent): void {
    if (event.kind === "mail") this.#seeMail(event);
    // The commands already say what happens to links.
    else if (!isLink(event)) this.#seeBox(event);
  }

  #seeMail({ envelope: { from, to, message }, fate, atUs }: Mail): void {
    const said = this.#cast.message?.(message) ?? formatFields({ ...message, type: undefined });
    const end = fate === "delivered" ? "" : ` (${fate})`;
    const text = `${message.type} ${said}`.trimEnd() + end;
    if (this.#cast.repeated?.includes(message.type)) {
      const link = `${from} ${to} ${message.type}`;
      if (this.#lastTexts.get(link) === text) return;
      this.#lastTexts.set(link, text);
    }
    this.#add({ atUs, from: [from], sign: end === "" ? "->" : "x", to: [to], text });
  }

  #seeBox(event: BoxEvent): void {
    const { atUs, box } = event;
    switch (event.kind) {
      case "start": {
        const { records, tornBytes } = event;
        const torn = tornBytes === 0 ? "" : `, a torn tail of ${plural(tornBytes, "byte")} cut`;
        const found = records === 0 ? "an empty disk" : count(records, "record");
        return this.add(atUs, box, "::", `starts with ${found}${torn}`);
      }
      case "crash":
        for (const append of this.#unsyncedOf(box).splice(0)) {
          this.#addRecord(atUs, append, "x", " (not synced)");
        }
        if (event.why === "its disk is full") this.add(atUs, box, "::", `crashes: ${event.why}`);
        return;
      case "append":
        return void this.#unsyncedOf(box).push(event.append);
      case "sync":
        for (const append of this.#unsyncedOf(box).splice(0, event.records)) {
          this.#addRecord(atUs, append, "!", "");
        }
        return;
      case "output":
        return this.#addOutput(atUs, event.output);
      case "note": {
        const { agent, event: name, detail } = event.note;
        const said = detail === undefined
          ? ""
          : this.#cast.note?.(detail) ?? formatBy(detail, formatFields);
        return this.add(atUs, agent ?? box, "*", `${name} ${said}`.trimEnd());
      }
      case "fault": {
        const { agent, then, error } = event.fault;
        return this.add(atUs, agent, "::", `fault, then ${then}: ${oneLine(messageOf(error))}`);
      }
      case "end":
        return this.add(atUs, event.agent, "::", "ends");
    }
  }

  #unsyncedOf(box: string): Append[] {
    return this.#unsynced.getOrInsertComputed(box, () => []);
  }

  #addRecord(atUs: number, { agent, record }: Append, sign: string, end: string): void {
    const value = JSON.parse(record);
    const text = isLedgerRecord(record)
      ? describeRecord(record)
      : this.#cast.record?.(value) ?? formatBy(value, formatKind);
    this.#add({ atUs, from: [agent], sign, to: ["journal"], text: text + end });
  }

  #addOutput(atUs: number, { agent, output: { device, output } }: Output): void {
    if (device === "process" || device === "http") {
      this.add(atUs, agent, ">", formatBy({ ...output }, formatKind));
    } else if (device === "file") {
      const text = output.type === "write" ? plural(output.lines.length, "line") : output.text;
      this.add(atUs, agent, ">", `${output.path}: ${oneLine(text)}`);
    } else if (output.type === "print") {
      this.add(atUs, agent, ">", oneLine(this.#cast.printed?.(output.text) ?? output.text));
    }
  }

  /**
   * Adds a line, or joins it to the last one if several agents do the same at once, or one does it
   * to several.
   */
  #add(line: Line): void {
    const last = this.#lines.at(-1);
    if (
      last?.atUs === line.atUs && last.sign === line.sign && last.text === line.text &&
      joins(last, line)
    ) return;
    if (this.#lines.length >= linesMax) {
      throw new Error(`A block has more than ${linesMax} lines, expected less to happen in it`);
    }
    this.#lines.push(line);
  }
}

/** Merges `line` into `last` if their senders or their receivers are the same. */
function joins(last: Line, { from: [from = ""], to: [to = ""] }: Line): boolean {
  if (last.from.length === 1 && last.from[0] === from && to !== "" && !last.to.includes(to)) {
    last.to.push(to);
    return true;
  }
  if (last.to.length <= 1 && (last.to[0] ?? "") === to && !last.from.includes(from)) {
    last.from.push(from);
    return true;
  }
  return false;
}

function formatLine({ from, sign, to, text }: Line): string {
  const column = to.length === 0 ? "" : `${to.join(" ").padEnd(columnWidth)} `;
  return `${from.join(" ").padEnd(columnWidth)} ${sign.padEnd(2)} ${column}${text}`.trimEnd();
}

function formatBy(value: unknown, ofObject: (value: object) => string): string {
  return typeof value === "object" && value !== null ? ofObject(value) : formatValue(value);
}

function oneLine(text: string): string {
  return text.replaceAll(/\s*\n\s*/g, " / ");
}
