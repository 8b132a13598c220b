// The program in the page of a report: shows the trace that is embedded in the page, or two of them
// side by side.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import type { ToldLine } from "../../sim/report/narrative/entry.ts";
import { inevitableButton, oddsChart } from "./odds.ts";
import { failureText } from "./failure.ts";
import { withAgentLanes } from "./lanes.ts";
import { hasInternals, ownTrace } from "./own.ts";
import { readTrace } from "./replay.ts";
import { differenceOf, eventsBehindFailure, ms, readRun, type ViewedRun } from "./run.ts";
import {
  entityEventsOf,
  failingStepOf,
  readStory,
  type StoryLine,
  unquoted,
  withStoryNotes,
} from "./story.ts";
import { storyPanel } from "./story_panel.ts";
import { button, formatInternals, type Other, readInternals, type ViewerState } from "./view.ts";
import { readPlace, Viewer } from "./viewer.ts";

/** The settings that page.ts has prepended to this program. */
declare const ovidReport: {
  /** The command that repeats the run, and perhaps that of a run to compare it with. */
  readonly commands: readonly string[];
  /** Whether both runs are shown at first. */
  readonly isBeside: boolean;
  readonly showsInternals: boolean;
  readonly story: readonly ToldLine[];
  readonly dates?: string;
};

/** The trace of each run. */
declare const ovidTexts: readonly string[];

const traces = ovidReport.commands.map((command, index) => {
  const told = index === 0 ? ovidReport.story : [];
  return { ...withStoryNotes(readTrace(ovidTexts[index] ?? ""), told), command };
});
const canHide = traces.some(hasInternals);
const { isBeside, showsInternals: byDefault } = ovidReport;
let showsInternals = readInternals(location.hash) ?? byDefault;

/**
 * The run, its story, and the run to compare it with, with or without internals as the user has
 * chosen.
 */
function readRuns(): {
  readonly run: ViewedRun;
  readonly story: StoryLine[];
  readonly other: Other | undefined;
} {
  const runs = traces.map((trace) =>
    readRun(showsInternals || !canHide ? trace : ownTrace(trace), trace.command)
  );
  // Give both runs the same column width.
  const step = Math.min(...runs.map(({ step }) => step));
  const [run, beside] = runs.map((run) => ({
    ...showsInternals ? run : withAgentLanes(run),
    step,
  }));
  if (run === undefined) throw new TypeError("Cannot show a report without a run");
  const story = readStory(run, ovidReport.story);
  const told = entityEventsOf(run, story);
  return {
    run: told.length === 0 ? run : { ...run, head: { ...run.head, story: told } },
    story,
    other: beside && { run: beside, difference: differenceOf(run, beside) },
  };
}

let { run, story, other } = readRuns();
let chosen: StoryLine | undefined;

/** Selects a line of the story, and the state of its entity. */
function select(line: StoryLine): void {
  chosen = line;
  const isAgent = Object.values(run.head.boxes).flat().includes(line.agent ?? "");
  viewer.agent = isAgent ? line.agent : undefined;
  viewer.box = undefined;
  viewer.key = line.key && unquoted(line.key);
  viewer.step = isAgent ? line.after : undefined;
  viewer.cursor = line.event ?? viewer.cursor;
}

function renderStory(): ComponentChild {
  // Several steps may belong to one event.
  const current = [...story, chosen].findLast((line) => line?.event === viewer.cursor);
  return story.length > 1 && storyPanel(story, current, (line) => {
    select(line);
    viewer.goTo(viewer.cursor, eventsBehindFailure(run));
  });
}

function toggleInternals(): void {
  showsInternals = !showsInternals;
  ({ run, story, other } = readRuns());
  chosen = undefined;
  viewer.step = undefined;
  viewer.other &&= other;
  viewer.exchange(run);
}

const viewer: Viewer = new Viewer(run, {
  address: (event) =>
    `#${[...formatInternals(showsInternals, byDefault), `event=${event}`].join("&")}`,
  internals: () => canHide ? { areShown: showsInternals, toggle: toggleInternals } : undefined,
  story: renderStory,
  header: (view) =>
    h(
      "header",
      { class: run.head.verdict === "fine" ? "fine" : "failed" },
      run.head.verdict === "fine" ? h("h1", null, "The run was fine.") : failureText(view),
      ovidReport.dates && h("p", null, ovidReport.dates),
      h("p", null, "Again with ", h("code", null, run.command)),
      h("p", { class: "did" }, inevitableButton(view), other && comparison(view, other)),
      oddsChart(view),
    ),
});
const place = readPlace(run);
const failing = failingStepOf(story);
if (place === undefined && failing !== undefined) select(failing);
viewer.open();
if (other !== undefined && isBeside) compare(place ?? other.difference);
addEventListener("hashchange", ({ newURL }) => {
  const { hash } = new URL(newURL);
  if (canHide && (readInternals(hash) ?? byDefault) !== showsInternals) toggleInternals();
  viewer.goTo(readPlace(run, hash) ?? viewer.cursor);
});

/** Shows the other run beside this one, at the given event. */
function compare(event: number): void {
  viewer.other = other;
  viewer.goTo(event);
}

function comparison(view: ViewerState, other: Other): ComponentChild {
  const { run: { head, command, events }, difference } = other;
  const { atUs } = run.events[difference] ?? events[difference] ?? {};
  const went = head.verdict === "fine" ? "went well" : "failed as well";
  if (view.other === undefined) {
    const label = `Compare with a run that ${went}`;
    return button(label, () => compare(difference), { title: command });
  }
  const close = () => {
    viewer.other = undefined;
    viewer.goTo(viewer.cursor);
  };
  return [
    atUs === undefined
      ? "Both runs are the same. "
      : button(`The same until ${ms(atUs)} ms`, () => view.goTo(difference)),
    button("Only this run", close),
    h("span", null, "The other run: ", h("code", null, command), `. It ${went}.`),
  ];
}
