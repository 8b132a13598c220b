// Turns the events of a protocol into the lines of a story. Unlike a transcript, a story omits the
// routine of boxes and clients, joins the events of one step, and only counts idle repetitions.

import { plural } from "../../core/text/wording.ts";
import { withoutTags } from "../../core/contract/tags.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { printable } from "../../core/text/escape.ts";
import { type Delay, medianOf } from "../world/chance.ts";
import {
  agentOf,
  type BoxEvent,
  describeEvent,
  formatMs,
  isLink,
  isLost,
  type Mail,
  type WorldEvent,
} from "../world/event.ts";
import { latencyDefault } from "../world/network.ts";
import { type NetworkTopology, qualityOf } from "../world/topology.ts";
import { askerType } from "../world/plain_grid.ts";
import { describeRecord } from "../world/service_words.ts";
import { boxNamerOf } from "../world/box_names.ts";
import { clippedText, describeLinks, timedLine } from "./event_lines.ts";
import type { ChangedFields } from "./field_changes.ts";

export type StoryEvent = WorldEvent | ChangedFields;

interface Line {
  readonly event: StoryEvent;
  /** The agent whose handler this event runs. */
  readonly agent: string | undefined;
  text: string;
  /** What follows the text in parentheses. A repetition may differ in it. */
  remark: string;
  readonly fields: Map<string, unknown>;
  /** Whether the handler has appended a record. */
  hasWritten: boolean;
}

/**
 * A message is late if it takes this many times as long as usual, and at least `lateUsMin`. The
 * usual time is the median in the story, or the network's median if that is less, since most
 * messages of a short story may be late.
 */
const lateFactor = 5;
const lateUsMin = 1000;

/** A timer that fires this soon after a jump of its clock shares a line with the jump. */
const jumpWindowUs = 1000;

/** This many repetitions in a row are replaced by a count. Fewer are shown one by one. */
const repetitionsMin = 4;

export interface LineOptions {
  /** Whether the events are only an excerpt, so that nothing may be inferred from a missing one. */
  readonly isExcerpt?: boolean;
  /**
   * How long the network takes for a message that no fault holds back; default: as without faults.
   */
  readonly latency?: Delay | undefined;
  /** The delays that the grid declares, which make no message late. */
  readonly topology?: NetworkTopology | undefined;
}

export function protocolLines(
  events: readonly StoryEvent[],
  grid: Grid,
  { isExcerpt = false, latency = latencyDefault, topology }: LineOptions = {},
): string[] {
  const usualUs = Math.min(medianDelayUs(events), medianOf(latency));
  const lateUs = Math.max(lateUsMin, lateFactor * usualUs);
  const isLate = ({ from, to, sentAtUs, atUs }: Mail) => {
    const declaredUs = topology && qualityOf(topology, from, to).latency?.maxUs;
    return atUs - sentAtUs > lateUs + (declaredUs ?? 0);
  };
  const { lines } = new Lines(events, grid, { isExcerpt, isLate });
  return isExcerpt ? lines.map(formatLine) : countRepetitions(lines);
}

class Lines {
  readonly lines: Line[] = [];
  /** The agents of simulated clients. Only their messages are shown. */
  readonly #clients: ReadonlySet<string | undefined>;
  readonly #isLate: (mail: Mail) => boolean;
  /** By box: how many records await a sync, and the drift of its clock. */
  readonly #unsynced = new Map<string, number>();
  readonly #drifts = new Map<string, number>();
  /** By box: the last jump of its clock, unless a timer has fired since. */
  readonly #jumps = new Map<string, { readonly line: Line; readonly jumpUs: number }>();
  /**
   * The receivers on the latest line of a message, and the firings on the latest line of a timer.
   */
  #receivers: string[] = [];
  #firings = { count: 0, jumpUs: 0 };

  constructor(
    events: readonly StoryEvent[],
    grid: Grid,
    { isExcerpt, isLate }: { readonly isExcerpt: boolean; isLate(mail: Mail): boolean },
  ) {
    const askers = grid.agents.values().filter(({ type }) => type === askerType);
    this.#clients = new Set(askers.map(({ id }) => id));
    this.#isLate = isLate;
    // protocol_story.ts replaces the boxes' addresses by short names in the finished lines. Links
    // get those names here, since a long list of links is truncated before that.
    const nameBoxes = boxNamerOf(grid);
    const named = (box: BoxId) => nameBoxes(box) as BoxId;
    const links = events.filter((event) => event.kind !== "fields" && isLink(event))
      .map((link) => ({ ...link, from: named(link.from), to: named(link.to) }));
    let linkIndex = 0;
    const restored = restoredSnapshots(events);
    for (const event of events) {
      if (event.kind === "snapshot" && !restored.has(event)) continue;
      if (event.kind === "fields") this.#addFields(event);
      else if (event.kind === "mail") this.#addMail(event);
      else if (isLink(event)) {
        const text = describeLinks(links, linkIndex++);
        if (text !== undefined) this.#add(event, text);
      } else if (!this.#clients.has(agentOf(event))) this.#addBoxEvent(event);
      if (isExcerpt) this.#unsynced.clear();
    }
  }

  #add(event: StoryEvent, text: string, agent?: string): Line {
    const line = { event, agent, text, remark: "", fields: new Map(), hasWritten: false };
    this.lines.push(line);
    return line;
  }

  /** The last line, if its event has run a handler of this agent at this time. */
  #causeOf(agent: string, atUs: number): Line | undefined {
    const last = this.lines.at(-1);
    return last?.agent === agent && last.event.atUs === atUs ? last : undefined;
  }

  #addFields(change: ChangedFields): void {
    const { agent, atUs, fields } = change;
    if (this.#clients.has(agent)) return;
    const line = this.#causeOf(agent, atUs) ?? this.#add(change, `${agent} runs a handler`, agent);
    for (const [name, value] of fields) line.fields.set(name, value);
  }

  #addMail(mail: Mail): void {
    const { envelope: { from, to }, fate, sentAtUs } = mail;
    if (isSameBroadcast(this.lines.at(-1)?.event, mail)) this.lines.pop();
    else this.#receivers = [];
    this.#receivers.push(to);
    const ends = `${from} ${isLost(fate) ? "x " : "->"} ${this.#receivers.join(", ")}`;
    const line = this.#add(
      mail,
      `${ends}  ${contentOf(mail)}`,
      fate === "delivered" ? to : undefined,
    );
    const sent = `sent ${formatMs(sentAtUs)}`;
    line.remark = {
      delivered: this.#isLate(mail) ? `late: ${sent}` : "",
      flying: `on its way, ${sent}`,
      lost: "lost",
      cut: "lost: link cut",
      down: "lost: receiver down",
      unsent: "lost: sender crashed",
    }[fate];
  }

  #addBoxEvent(event: BoxEvent): void {
    const { kind, box } = event;
    const unsynced = this.#unsynced.get(box) ?? 0;
    if (kind === "sync") return void this.#unsynced.set(box, Math.max(0, unsynced - event.records));
    if (kind === "wake") return this.#addTimer(event);
    if (kind === "append") {
      this.#unsynced.set(box, unsynced + 1);
      return this.#addRecord(event);
    }
    if (kind === "start" && event.atUs === 0) return;
    const line = this.#add(event, describeEvent(event), kind === "input" ? event.agent : undefined);
    if (kind === "crash") {
      if (unsynced > 0) line.remark = `${plural(unsynced, "record")} not synced yet`;
      this.#unsynced.delete(box);
    } else if (kind === "clock") {
      const { jumpUs, driftPpm } = event;
      if (driftPpm === (this.#drifts.get(box) ?? 0)) this.#jumps.set(box, { line, jumpUs });
      this.#drifts.set(box, driftPpm);
    }
  }

  /** The records of one step share a line. */
  #addRecord(event: BoxEvent & { kind: "append" }): void {
    const { atUs, append: { agent, record } } = event;
    const cause = this.#causeOf(agent, atUs);
    if (cause !== undefined) cause.hasWritten = true;
    if (cause?.event.kind === "append") cause.text += `, ${describeRecord(record)}`;
    else this.#add(event, describeEvent(event), agent);
  }

  /** The firings of a timer share a line if nothing happens between them, as with short ticks. */
  #addTimer(event: BoxEvent & { kind: "wake" }): void {
    if (event.timer === undefined || this.#clients.has(event.timer.agent)) return;
    const { agent, name, key } = event.timer;
    const text = `${agent} timer ${key === undefined ? name : `${name} ${key}`} fires`;
    const addedUs = this.#takeJump(event);
    const earlier = this.lines.at(-1)?.text === text ? this.lines.pop() : undefined;
    if (earlier === undefined) this.#firings = { count: 0, jumpUs: 0 };
    const count = ++this.#firings.count;
    const jumpUs = this.#firings.jumpUs += addedUs;
    const line = this.#add(event, text, agent);
    for (const [name, value] of earlier?.fields ?? []) line.fields.set(name, value);
    line.remark = [
      ...count > 1 ? [`${count} times`] : [],
      ...jumpUs > 0 ? [`clock +${Math.ceil(jumpUs / 1000)} ms`] : [],
    ].join(", ");
  }

  /**
   * Removes the line of a clock jump that has fired a timer, and returns the jump's size, or else
   * 0.
   */
  #takeJump({ box, atUs }: BoxEvent): number {
    const jump = this.#jumps.get(box);
    this.#jumps.delete(box);
    if (jump === undefined || atUs - jump.line.event.atUs > jumpWindowUs) return 0;
    this.lines.splice(this.lines.lastIndexOf(jump.line), 1);
    return jump.jumpUs;
  }
}

/** The snapshots from which a box has started. The others have had no effect. */
function restoredSnapshots(events: readonly StoryEvent[]): Set<StoryEvent | undefined> {
  const latest = new Map<string, StoryEvent>();
  const restored = new Set<StoryEvent | undefined>();
  for (const event of events) {
    if (event.kind === "snapshot") latest.set(event.box, event);
    if (event.kind === "start" || event.kind === "upgrade") restored.add(latest.get(event.box));
  }
  return restored;
}

function medianDelayUs(events: readonly StoryEvent[]): number {
  const delays = events.flatMap((event) =>
    event.kind === "mail" && event.fate === "delivered" ? event.atUs - event.sentAtUs : []
  );
  return delays.sort((a, b) => a - b)[Math.floor((delays.length - 1) / 2)] ?? 0;
}

function contentOf({ envelope }: Mail): string {
  const { type, ...body } = withoutTags(envelope.message);
  return `${type} ${JSON.stringify(body)}`;
}

/** Whether both are copies of one message that have not arrived, for the same reason. */
function isSameBroadcast(first: StoryEvent | undefined, second: Mail): boolean {
  return first?.kind === "mail" && first.fate !== "delivered" && first.fate === second.fate &&
    first.envelope.from === second.envelope.from && first.sentAtUs === second.sentAtUs &&
    contentOf(first) === contentOf(second);
}

/**
 * Formats lines, and replaces by a count the messages and timers, such as heartbeats, that repeat
 * since the last change.
 */
function countRepetitions(lines: readonly Line[]): string[] {
  const result: string[] = [];
  const told = new Set<string>();
  const repeated: Line[] = [];
  const flush = () => {
    const { length } = repeated;
    const text = `(${length} repetitions of messages and timers above)`;
    if (length < repetitionsMin) result.push(...repeated.map(formatLine));
    else result.push(timedLine(repeated.at(-1)?.event.atUs ?? 0, text));
    repeated.length = 0;
  };
  for (const line of lines) {
    const { event: { kind }, text, fields, hasWritten } = line;
    if ((kind !== "mail" && kind !== "wake") || fields.size > 0 || hasWritten) told.clear();
    // Always show the last line, which may be the step that has failed.
    if (told.has(text) && line !== lines.at(-1)) repeated.push(line);
    else {
      flush();
      told.add(text);
      result.push(formatLine(line));
    }
  }
  return result;
}

function formatLine({ event, agent, text, remark, fields }: Line): string {
  const changes = Array.from(
    fields,
    ([name, value]) =>
      `${name}=${typeof value === "string" ? JSON.stringify(value) : String(value)}`,
  ).join(" ");
  const effect = changes && `  => ${agent}: ${clippedText(printable(changes))}`;
  return timedLine(event.atUs, `${clippedText(text)}${remark && ` (${remark})`}${effect}`);
}
