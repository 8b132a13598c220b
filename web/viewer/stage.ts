// Draws the stage: the boxes of a run at one moment, with the messages in flight. Positions are
// percentages of the stage; only the labels of messages need the boxes' pixel positions.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import type { Span } from "../../sim/report/diagram/layout.ts";
import { personOf } from "../../sim/checker/history.ts";
import { type LabelArea, labelHeight, Room, type Spot, widthOf } from "./labels.ts";
import { runningAt, shardCountOf } from "./own.ts";
import { briefly } from "./replay.ts";
import {
  isLost,
  nameOf,
  type RoleLabel,
  roleOf,
  sentIn,
  unsyncedOf,
  type ViewedRun,
} from "./run.ts";
import type { TraceCall, TraceEvent } from "./trace.ts";
import type { ViewerState } from "./view.ts";
import { mailWords } from "./words.ts";

/** How many events to look ahead for messages that are in flight now. */
const flightMax = 300;

/** A lost message stays visible for at least this many events. */
const lossEvents = 4;

/** The shortest time for which a message is visible. */
const flightSeconds = 0.15;

/** The fraction of its way that a lost message travels. */
const lossReach = 0.55;

const isNarrow = () => innerWidth < 700;

/**
 * The positions of the boxes: clients on the left, or above on narrow screens, and the servers in a
 * ring.
 */
function placesOf({ boxes, people }: ViewedRun): ReadonlyMap<string, Spot> {
  const narrow = isNarrow();
  const places = new Map<string, Spot>();
  const clientBoxes = boxes.filter((box) => people.has(box));
  for (const [index, box] of clientBoxes.entries()) {
    const share = 100 * (index + 0.5) / clientBoxes.length;
    const row = clientBoxes.length > 3 ? 6 + 11 * (index % 2) : 8;
    places.set(
      box,
      narrow
        ? { x: share, y: row }
        : { x: 11, y: clientBoxes.length > 3 ? share : 2 + 0.8 * share },
    );
  }
  const serving = boxes.filter((box) => !people.has(box));
  const [left, top] = clientBoxes.length === 0 ? [0, 0] : narrow ? [0, 20] : [23, 0];
  const ring = serving.map((_, index) => 2 * Math.PI * index / serving.length - Math.PI / 2);
  // A ring with an odd number of boxes has none at its bottom, so it is stretched to fill the
  // stage.
  const lowest = Math.max(...ring.map(Math.sin));
  for (const [index, box] of serving.entries()) {
    const angle = ring[index] ?? 0;
    const down = serving.length === 1 ? 0.5 : (Math.sin(angle) + 1) / (lowest + 1);
    places.set(box, {
      x: (100 + left) / 2 + (narrow ? 31 : 26) * Math.cos(angle),
      y: top + 15 + (70 - top) * down,
    });
  }
  return places;
}

/** The boxes and their links. */
export function stage(view: ViewerState): ComponentChild {
  const { run, cursor, hands } = view;
  const places = placesOf(run);
  const cuts = new Set(
    run.spans.flatMap((span) => span.what === "cut" && isAt(span, cursor) ? span.about : []),
  );
  const links = run.links.map(([a, b]) => {
    const from = places.get(a);
    const to = places.get(b);
    const ends = { x1: `${from?.x}%`, y1: `${from?.y}%`, x2: `${to?.x}%`, y2: `${to?.y}%` };
    const isCut = cuts.has(`${a} ${b}`) || cuts.has(`${b} ${a}`);
    const isThin = run.people.has(a) || run.people.has(b);
    const toggle = hands?.kinds.includes("partition")
      ? () => hands.toggle("partition", a, b)
      : undefined;
    return h(
      "g",
      { class: `link${isCut ? " cut" : ""}${isThin ? " thin" : ""}`, onClick: toggle },
      h("line", ends),
      toggle && h("line", { class: "wide", ...ends }),
      h("title", null, `${nameOf(run, a)} and ${nameOf(run, b)}${isCut ? ", cut off" : ""}`),
    );
  });
  return h(
    "section",
    { id: "stage", "aria-label": "Boxes", class: run.people.size > 6 ? "crowded" : "" },
    h("svg", { "aria-hidden": "true" }, links),
    // Messages are drawn beneath the boxes, so that the boxes' names stay readable.
    h("div", { id: "mail", "aria-hidden": "true" }),
    run.boxes.map((box) => boxShape(view, box, places.get(box))),
  );
}

const isAt = ({ from, to }: Span, cursor: number) => from <= cursor && cursor < to;

/** Whether a box is down or paused at a moment. */
export const bandAt = (
  { spans }: ViewedRun,
  box: string,
  cursor: number,
): Span["what"] | undefined => spans.find((span) => span.about === box && isAt(span, cursor))?.what;

function boxShape(view: ViewerState, box: string, place: Spot | undefined): ComponentChild {
  const { run, cursor } = view;
  const event = run.events[cursor];
  const band = bandAt(run, box, cursor);
  const isPerson = run.people.has(box);
  const roles = rolesOf(run, box, cursor);
  const role = roles.find(({ leads }) => leads) ?? roles[0];
  const waiting = unsyncedOf(run, box, cursor).length;
  const isChosen = chosenBoxOf(view) === box;
  const classes = {
    person: isPerson,
    leads: role?.leads && band === undefined,
    now: (event?.box ?? event?.to) === box,
    chosen: isChosen,
    [band ?? "up"]: true,
  };
  const said = run.unheard?.has(box)
    ? "no answer yet"
    : band ?? role?.text ?? (callText(run, box, cursor) || printedAt(run, box, cursor));
  const idle = view.isLive ? "outside the grid" : "idle";
  const quiet = isPerson ? idle : "up";
  return h(
    "button",
    {
      type: "button",
      class: `box ${Object.entries(classes).flatMap(([name, has]) => has ? name : []).join(" ")}`,
      style: { left: isPerson && !isNarrow() ? "14px" : `${place?.x}%`, top: `${place?.y}%` },
      "aria-pressed": isChosen,
      title: `${box}: ${run.head.boxes[box]?.join(", ") ?? "programs that are not agents"}`,
      onClick: () => isChosen && !view.isLive ? view.choose(undefined) : chooseBox(view, box),
    },
    h("b", null, nameOf(run, box)),
    h("small", null, said || quiet),
    waiting > 0 && h(
      "i",
      { title: `${waiting} records are not on its disk yet` },
      "□".repeat(Math.min(4, waiting)),
    ),
  );
}

/** The box that the user has chosen, or else the box on which the chosen agent runs. */
export function chosenBoxOf({ run, cursor, agent, box }: ViewerState): string | undefined {
  if (box !== undefined || agent === undefined) return box;
  return runningAt(run, agent, cursor)[0]?.box ??
    run.boxes.find((each) => run.head.boxes[each]?.includes(agent));
}

/** Selects a box. It also selects the box's first agent, unless the chosen agent is on that box. */
export function chooseBox({ run, agent, choose }: ViewerState, box: string): void {
  const agents = run.head.boxes[box];
  if (agents !== undefined) {
    choose(agents.find((each) => each === agent) ?? agents[0] ?? agent, box);
  }
}

/** Describes which agents a box runs at a moment, if it hosts any agent with `boxes`. */
function hostingRoleOf(run: ViewedRun, box: string, cursor: number): RoleLabel[] {
  const agents = run.head.boxes[box] ?? [];
  const isWhole = (agent: string) => shardCountOf(run.head, agent) > 0;
  if (!agents.some(isWhole)) return [];
  const here = agents.filter((agent) =>
    !isWhole(agent) || runningAt(run, agent, cursor).some((running) => running.box === box)
  );
  const text = here.length > 0 ? `runs ${here.join(", ")}` : "keeps a copy";
  return [{ text, leads: here.some(isWhole) }];
}

/** The roles of a box's agents at a moment. */
export function rolesOf(run: ViewedRun, box: string, cursor: number): RoleLabel[] {
  const stateOf = (agent: string) => run.states.at(agent, cursor)?.state ?? null;
  const roles = (run.head.boxes[box] ?? []).flatMap((agent) => roleOf(agent, stateOf(agent)) ?? []);
  return [...hostingRoleOf(run, box, cursor), ...roles];
}

/** The last text that a box has printed within the recent events. */
function printedAt({ events }: ViewedRun, box: string, cursor: number): string {
  const printed = events.slice(Math.max(0, cursor - flightMax), cursor + 1).findLast((event) =>
    event.box === box && event.kind === "output" && / {2}print /.test(event.text)
  );
  return printed?.text.replace(/^.*? {2}print /, "") ?? "";
}

/** What the client of a box has asked last, and the answer if there is one. */
function callText(run: ViewedRun, box: string, cursor: number): string {
  const client = nameOf(run, box);
  const nowUs = run.events[cursor]?.atUs ?? 0;
  let latest: TraceCall | undefined;
  for (const call of run.calls) {
    if (call.invokeUs > nowUs || call.invokeUs < (latest?.invokeUs ?? 0)) continue;
    if (personOf(call) === client) latest = call;
  }
  if (latest === undefined) return "";
  const isOpen = (latest.returnUs ?? Infinity) > nowUs;
  return isOpen ? briefly(latest).replace(/→.*/s, "…") : briefly(latest);
}

/** The messages that are on their way across the stage, drawn anew for each frame. */
export function flyingMail(view: ViewerState, stage: Element): ComponentChild {
  const { run, cursor, part, pace, isPlaying } = view;
  const frame = stage.getBoundingClientRect();
  const areas = Array.from(stage.querySelectorAll(".box"), (box): LabelArea => {
    const { x, y, width, height } = box.getBoundingClientRect();
    return { x: x - frame.x - 4, y: y - frame.y - 4, width: width + 8, height: height + 8 };
  });
  const room = new Room({ x: 0, y: 0, width: frame.width, height: frame.height }, areas);
  const spotOf = (box = "") => {
    const place = places.get(box);
    return place && { x: place.x * frame.width / 100, y: place.y * frame.height / 100 };
  };
  const places = placesOf(run);
  const at = cursor + part;
  const shown: ComponentChild[] = [];
  // At high speed, stretch each flight over more events, so that the message can still be seen.
  const flight = isPlaying ? Math.max(1, pace * flightSeconds) : 1;
  const first = Math.max(0, cursor - lossEvents);
  for (const [offset, event] of run.events.slice(first, cursor + flightMax).entries()) {
    const index = first + offset;
    const from = Math.min(sentIn(run, index), index - flight);
    if (event.kind !== "mail" || from > at) continue;
    const to = isLost(event) ? Math.max(index, from + lossEvents) : index;
    const start = spotOf(event.from);
    const end = spotOf(event.to);
    if (at >= to || start === undefined || end === undefined) continue;
    shown.push(mailShape(event, [start, end], (at - from) / (to - from), room));
  }
  return shown;
}

/** A dot on its link, with a label beside it where there is room. */
function mailShape(
  event: TraceEvent,
  [from, to]: readonly [Spot, Spot],
  share: number,
  room: Room,
): ComponentChild {
  const way = isLost(event) ? Math.min(share, lossReach) : share;
  const x = from.x + (to.x - from.x) * way;
  const y = from.y + (to.y - from.y) * way;
  const text = mailWords(event, 24);
  const width = widthOf(text);
  const above = y - labelHeight - 5;
  const below = y + 5;
  // Messages in opposite directions get their labels on opposite sides.
  const rows = from.x < to.x ? [above, below] : [below, above];
  const area = room.take(width, rows.map((y) => ({ x: x - width / 2, y })));
  const name = isLost(event) && share > lossReach ? "lost" : "";
  return [
    h("i", { class: name, style: { left: `${x}px`, top: `${y}px` } }),
    area && h("span", { class: name, style: { left: `${area.x}px`, top: `${area.y}px` } }, text),
  ];
}
