// Draws what is wrong with a run: the path of an element that has not reached a node, or else the
// calls that show the mistake.

import type { Json } from "../../core/data/data.ts";
import { callsSvg } from "../../sim/checker/clash_svg.ts";
import { diagramSvg } from "../../sim/report/diagram/svg.ts";
import type { WorldEvent } from "../../sim/world/event.ts";
import type { MaelstromBody } from "./message.ts";
import { nodeOf, type WorkloadViolation } from "./workload.ts";
import { isEqual } from "../../core/data/equal.ts";

/** At most this many messages are drawn, the earliest first. */
const messagesMax = 40;

/** Draws a finding as an SVG document, using the network events of its run. */
export function findingSvg(finding: WorkloadViolation, events: readonly WorldEvent[]): string {
  const { lines: [title = "", subtitle = ""], clash: [added], clash, others, missing } = finding;
  const way = missing === undefined ? [] : eventsCarrying(missing, events);
  if (way.length > 0) {
    const source = added === undefined ? "" : `, added at ${nodeOf(added)}`;
    return diagramSvg(way, {
      title: `The way of ${JSON.stringify(missing)}${source}`,
      failure: title,
      boxes: nodesIn(way),
      agentsOf: () => [],
      isRealTime: true,
    });
  }
  const isHeading = !subtitle.startsWith(" ");
  return callsSvg({ title, subtitle: isHeading ? subtitle : "", clash, others });
}

/**
 * The events to draw for a missing element: the first messages that carry it, the faults until
 * then, and the next kills, which may have lost it. Empty if no message carries it.
 */
function eventsCarrying(element: Json, events: readonly WorldEvent[]): readonly WorldEvent[] {
  const messages = events.filter((event) =>
    event.kind === "mail" && holds(contentOf(event.envelope.message), element)
  );
  const shown = new Set(messages.slice(0, messagesMax));
  if (shown.size === 0) return [];
  const lastUs = Math.max(...Array.from(shown, ({ atUs }) => atUs));
  const nextUs = (kind: "crash" | "start", afterUs: number) =>
    events.find((event) => event.kind === kind && event.atUs > afterUs)?.atUs ?? Infinity;
  const killUs = nextUs("crash", lastUs);
  const endUs = killUs === Infinity ? lastUs : nextUs("start", killUs) - 1;
  return events.filter((event) =>
    shown.has(event) || (event.kind !== "mail" && event.atUs <= endUs)
  );
}

/** A body without the numbers that only identify messages. */
function contentOf({ msg_id: _id, in_reply_to: _request, ...content }: MaelstromBody): Json {
  return content;
}

function holds(value: Json | undefined, element: Json): boolean {
  if (isEqual(value, element)) return true;
  return typeof value === "object" && value !== null &&
    Object.values(value).some((part: Json | undefined) => holds(part, element));
}

function nodesIn(events: readonly WorldEvent[]): string[] {
  const ids = events.flatMap((event) => "box" in event ? event.box : [event.from, event.to]);
  return [...new Set(ids)].sort(new Intl.Collator("en", { numeric: true }).compare);
}

/** Records a network's first events, up to a total length of JSON. */
export class NetworkRecorder {
  readonly events: WorldEvent[] = [];
  #room: number;

  // The limit is a length and not a count, since a node may put its whole state into each message.
  constructor(lengthMax = 32 * 2 ** 20) {
    this.#room = lengthMax;
  }

  /** Records an event, unless the limit has been reached. */
  add(event: WorldEvent): void {
    if (this.#room < 0) return;
    this.#room -= JSON.stringify(event).length;
    if (this.#room >= 0) this.events.push(event);
  }
}
