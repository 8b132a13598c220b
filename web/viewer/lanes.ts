// Gives agents that share a box a lane each in the timeline. The box keeps a lane for its own
// events, such as crashes and syncs.

import type { ViewedRun } from "./run.ts";
import type { TraceEvent } from "./trace.ts";
import { agentsOf } from "./words.ts";

/** Adds `byAgents` to a run, if any of its boxes has several agents. */
export function withAgentLanes(run: ViewedRun): ViewedRun {
  const { head, people } = run;
  const shared = new Map(
    Object.entries(head.boxes).filter(([box, { length }]) => length > 1 && !people.has(box)),
  );
  if (shared.size === 0) return run;
  const agents = new Set([...shared.values()].flat());
  const laneOf = (box = "", agent = ""): string => agents.has(agent) ? agent : box;
  const events = run.events.map((event): TraceEvent => {
    const { kind, box, from = box, to = box, text } = event;
    const { agent, sender } = agentsOf(text);
    const start = laneOf(from, sender);
    const end = laneOf(to, agent);
    if (kind !== "mail" && box === undefined) return event;
    if (sender === undefined || start === end) {
      return { ...event, kind: kind === "mail" ? "note" : kind, box: end };
    }
    // A message within a box is a note in the trace, and an arrow between these lanes.
    const { box: _box, ...mail } = event;
    return { ...mail, kind: "mail", from: start, to: end };
  });
  const used = new Set(events.flatMap(({ box, from, to }) => [box, from, to]));
  const boxes = [...new Set([...agents, ...run.boxes])].filter((lane) => used.has(lane));
  // Drop shared boxes from the head, so that their own lanes are not named after their agents.
  const unshared = Object.entries(head.boxes).filter(([box]) => !shared.has(box));
  return {
    ...run,
    byAgents: { boxes, events, head: { ...head, boxes: Object.fromEntries(unshared) } },
  };
}
