// The program of `ovid watch`: shows a running grid, as its boxes tell of it, and kills, pauses and starts them if it may.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { count } from "../../core/config/wording.ts";
import { isPartOf } from "../../core/parts.ts";
import { LiveTrace } from "./live.ts";
import type { Run } from "./run.ts";
import type { Homes } from "./trace.ts";
import { type ActKind, button, formatInternals, type Hands, readInternals } from "./view.ts";
import { Viewer } from "./viewer.ts";

/** What the server has put in front of this program. */
declare const ovidWatch: {
  readonly grid: string;
  readonly homes: Homes;
  /** The agent whose state is shown first. */
  readonly subject: string;
  readonly mayControl: boolean;
};

/** How often the page takes in what has happened. */
const lookMs = 200;

const { grid, homes, subject, mayControl } = ovidWatch;
const whole = new LiveTrace(grid, homes, Date.now());
const own = new LiveTrace(grid, homes, Date.now(), true);
let live = readInternals(location.hash) ? whole : own;
/** How much of the trace the page shows. */
let [shown, forgotten, version] = [0, 0, 0];
let trouble = "";

const leftOut = () => [...live.types].flatMap(([type, isLeftOut]) => isLeftOut ? type : []);

function leaveOut(type: string, isLeftOut: boolean): void {
  for (const each of [whole, own]) each.types.set(type, isLeftOut);
}

for (const type of new URLSearchParams(location.hash.slice(1)).getAll("without")) {
  leaveOut(type, true);
}

function writeAddress(): void {
  const without = leftOut().map((type) => `without=${encodeURIComponent(type)}`);
  history.replaceState(null, "", `#${[...formatInternals(live === whole), ...without].join("&")}`);
}

/** The present trace, which the page is about to show. */
function readLive(): Run {
  [shown, forgotten, version] = [live.told, live.forgotten, live.version];
  return live.read();
}

function toggleInternals(): void {
  live = live === whole ? own : whole;
  viewer.exchange(readLive());
  writeAddress();
}

const say = (text: string) => {
  trouble = text;
  viewer.show();
};

const hands: Hands = {
  kinds: ["kill", "pause"],
  untilUs: Infinity,
  isOn: (kind, box) =>
    kind === "kill" && live.stateOf(box) === "down" ||
    kind === "pause" && live.stateOf(box) === "paused",
  toggle(kind, box) {
    const endings: Partial<Record<ActKind, string>> = { kill: "start", pause: "resume" };
    const act = hands.isOn(kind, box) ? endings[kind] : kind;
    fetch(`act/${act}/${encodeURIComponent(box)}`, { method: "POST" })
      .then(async (answer) => say(answer.ok ? "" : await answer.text()))
      .catch((error) => say(String(error)));
    if (!viewer.isPlaying) viewer.play();
  },
};

function header(): ComponentChild {
  const names = Object.keys(homes.boxes);
  const up = names.filter((box) => live.stateOf(box) === undefined);
  const held = live.told - shown;
  return h(
    "header",
    { class: up.length < names.length || trouble !== "" ? "failed" : "fine" },
    h("h1", null, grid),
    h(
      "p",
      null,
      `${up.length} of ${names.length} boxes are up. `,
      up.length === 0 && ["This starts them: ", h("code", null, `ovid box ${grid}`)],
      !viewer.isPlaying && `The picture stands still; Play goes on with the present.`,
      held > 0 && !viewer.isPlaying && ` ${count(held, "event")} since.`,
    ),
    trouble !== "" && h("p", { role: "alert" }, trouble),
    h(
      "details",
      null,
      h("summary", null, `Leave out ${leftOut().join(", ") || "messages by type"}`),
      h("p", { class: "did" }, live.types.size === 0 ? "No messages yet." : typeButtons()),
    ),
  );
}

const typeButtons = () =>
  Array.from(live.types, ([type, isLeftOut]) =>
    button(type, () => {
      leaveOut(type, !isLeftOut);
      writeAddress();
      viewer.show();
    }, { "aria-pressed": isLeftOut }));

const viewer: Viewer = new Viewer(live.read(), {
  isLive: true,
  header: () => header(),
  internals: () => ({ areShown: live === whole, toggle: toggleInternals }),
  ...mayControl ? { hands } : {},
});
const agents = Object.values(viewer.run.head.boxes).flat();
viewer.agent = agents.find((agent) => agent === subject || isPartOf(agent, subject)) ?? agents[0];
viewer.open();
viewer.play();

const source = new EventSource("events");
source.onmessage = ({ data }) => {
  const told = JSON.parse(data);
  for (const each of [whole, own]) each.add(told);
};
source.onopen = () => say("");
source.onerror = () => say("The connection to ovid watch is lost. Is it still running?");

setInterval(() => {
  if (live.version === version) return;
  if (!viewer.isPlaying) return viewer.show();
  const gone = live.forgotten - forgotten;
  viewer.extend(readLive(), gone);
}, lookMs);
