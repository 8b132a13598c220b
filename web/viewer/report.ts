// The program in the page of a report: shows the trace that came with it, or two of them side by side.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { inevitableButton, oddsChart } from "./odds.ts";
import { failureText } from "./failure.ts";
import { hasInternals, ownTrace } from "./own.ts";
import { readTrace } from "./replay.ts";
import { differenceOf, ms, readRun, type Run } from "./run.ts";
import { button, formatInternals, type Other, readInternals, type View } from "./view.ts";
import { readPlace, Viewer } from "./viewer.ts";

/** What page.ts has put in front of this program. */
declare const ovidReport: {
  /** Those that repeat the run, and perhaps one to compare it with. */
  readonly commands: readonly string[];
  /** Whether both are shown at first. */
  readonly isBeside: boolean;
  readonly showsInternals: boolean;
};

/** The trace of each run. */
declare const ovidTexts: readonly string[];

const traces = ovidReport.commands.map((command, index) => (
  { ...readTrace(ovidTexts[index] ?? ""), command }
));
const canHide = traces.some(hasInternals);
const { isBeside, showsInternals: byDefault } = ovidReport;
let showsInternals = readInternals(location.hash) ?? byDefault;

/** The run and the one to compare it with, as the reader wants to see them. */
function readRuns(): { readonly run: Run; readonly other: Other | undefined } {
  const runs = traces.map((trace) =>
    readRun(showsInternals || !canHide ? trace : ownTrace(trace), trace.command)
  );
  // The columns of both are equally wide.
  const step = Math.min(...runs.map(({ step }) => step));
  const [run, beside] = runs.map((run) => ({ ...run, step }));
  if (run === undefined) throw new TypeError("Cannot show a report without a run");
  return { run, other: beside && { run: beside, difference: differenceOf(run, beside) } };
}

let { run, other } = readRuns();

function toggleInternals(): void {
  showsInternals = !showsInternals;
  ({ run, other } = readRuns());
  viewer.other &&= other;
  viewer.exchange(run);
}

const viewer: Viewer = new Viewer(run, {
  address: (event) =>
    `#${[...formatInternals(showsInternals, byDefault), `event=${event}`].join("&")}`,
  internals: () => canHide ? { areShown: showsInternals, toggle: toggleInternals } : undefined,
  header: (view) =>
    h(
      "header",
      { class: run.head.verdict === "fine" ? "fine" : "failed" },
      run.head.verdict === "fine" ? h("h1", null, "The run was fine.") : failureText(view),
      h("p", null, "Again with ", h("code", null, run.command)),
      h("p", { class: "did" }, inevitableButton(view), other && comparison(view, other)),
      oddsChart(view),
    ),
});
const place = readPlace(run);
viewer.open();
if (other !== undefined && isBeside) compare(place ?? other.difference);
addEventListener("hashchange", ({ newURL }) => {
  const { hash } = new URL(newURL);
  if (canHide && (readInternals(hash) ?? byDefault) !== showsInternals) toggleInternals();
  viewer.goTo(readPlace(run, hash) ?? viewer.cursor);
});

/** Shows the other run, too. */
function compare(event: number): void {
  viewer.other = other;
  viewer.goTo(event);
}

function comparison(view: View, other: Other): ComponentChild {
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
