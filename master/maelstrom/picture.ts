// Draws what is wrong with a run: the path of an element that has not reached a node, or else the calls that show the
// mistake.

import type { Json } from "../../core/data/data.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { callsSvg } from "../../sim/checker/clash_svg.ts";
import { diagramSvg } from "../../sim/report/diagram/svg.ts";
import { equalJson } from "../../sim/checker/model.ts";
import type { WorldEvent } from "../../sim/world/event.ts";
import type { Body } from "./message.ts";
import type { NetworkEvent, NodeChange } from "./network.ts";
import { type Finding, nodeOf } from "./workload.ts";

/** How many messages are drawn, the first ones. */
const messagesMax = 40;

/** An SVG document of a finding, in a run in which these things have happened on the network. */
export function findingSvg(finding: Finding, events: readonly NetworkEvent[]): string {
  const { lines: [title = "", subtitle = ""], clash: [added], clash, others, missing } = finding;
  const way = missing === undefined ? [] : wayOf(missing, events);
  if (way.length > 0) {
    const source = added === undefined ? "" : `, added at ${nodeOf(added)}`;
    return diagramSvg(way.flatMap(asInSimulation), {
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
 * The first messages that hold an element, the faults until then, and the first kills, which may lose it later. Empty
 * without such a message.
 */
function wayOf(element: Json, events: readonly NetworkEvent[]): readonly NetworkEvent[] {
  const messages = events.filter((event) =>
    event.kind === "message" && holds(contentOf(event.message.body), element)
  );
  const shown = new Set(messages.slice(0, messagesMax));
  if (shown.size === 0) return [];
  const lastUs = Math.max(...Array.from(shown, ({ atUs }) => atUs));
  const nextUs = (change: NodeChange, afterUs: number) =>
    events.find((event) => event.kind === "node" && event.change === change && event.atUs > afterUs)
      ?.atUs ?? Infinity;
  const killUs = nextUs("killed", lastUs);
  const endUs = killUs === Infinity ? lastUs : nextUs("restarted", killUs) - 1;
  return events.filter((event) =>
    shown.has(event) || (event.kind !== "message" && event.atUs <= endUs)
  );
}

/** A body without the numbers that only identify messages. */
function contentOf({ msg_id: _id, in_reply_to: _request, ...content }: Body): Json {
  return content;
}

function holds(value: Json | undefined, element: Json): boolean {
  if (equalJson(value, element)) return true;
  return typeof value === "object" && value !== null &&
    Object.values(value).some((part: Json | undefined) => holds(part, element));
}

function nodesIn(events: readonly NetworkEvent[]): string[] {
  const ids = events.flatMap((event) => {
    if (event.kind === "node") return [event.node];
    return event.kind === "message" ? [event.sender, event.message.dest] : event.cuts.flat();
  });
  return [...new Set(ids)].sort(new Intl.Collator("en", { numeric: true }).compare);
}

/** What a simulated world would say of it: nodes are boxes there, with one agent each. */
function asInSimulation(event: NetworkEvent): WorldEvent[] {
  const { atUs } = event;
  if (event.kind === "message") {
    const { message: { dest, body }, sender, sentAtUs, fate } = event;
    const message = { ...body, type: String(body["type"]) };
    const envelope = { from: sender as AgentId, to: dest as AgentId, message };
    const [from, to] = [sender as BoxId, dest as BoxId];
    return [{ kind: "mail", from, to, envelope, sentAtUs, atUs, fate }];
  }
  if (event.kind === "node") {
    const [box, change] = [event.node as BoxId, event.change];
    if (change === "killed") return [{ kind: "crash", why: "killed", box, atUs }];
    if (change === "restarted") return [{ kind: "start", records: 0, tornBytes: 0, box, atUs }];
    return [{ kind: change === "paused" ? "pause" : "resume", box, atUs }];
  }
  const kind = event.kind === "divided" ? "cut" : "heal";
  return event.cuts.flatMap(([a, b]) => [[a, b], [b, a]])
    .map(([from, to]) => ({ kind, from: from as BoxId, to: to as BoxId, atUs }));
}

/** Keeps the first events on a network, as long as their JSON is no longer than this in total. */
export class Recording {
  readonly events: NetworkEvent[] = [];
  #room: number;

  // A node may put all that it knows into each message, so that a number of events would be no limit.
  constructor(lengthMax = 32 * 2 ** 20) {
    this.#room = lengthMax;
  }

  /** Keeps an event, unless it or one before it was too much. */
  add(event: NetworkEvent): void {
    if (this.#room < 0) return;
    this.#room -= JSON.stringify(event).length;
    if (this.#room >= 0) this.events.push(event);
  }
}
