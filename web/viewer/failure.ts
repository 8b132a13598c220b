// What went wrong, at the top of a page: what was expected and seen, and the calls that show it.

import { type ComponentChild, h } from "preact";
import { personOf } from "../../sim/checker/history.ts";
import { briefly } from "./replay.ts";
import { eventAt, eventsBehindFailure, ms } from "./run.ts";
import { callStateOf } from "./timeline.ts";
import type { TraceCall } from "./trace.ts";
import { button, type ViewerState } from "./view.ts";

/**
 * Renders the failure of a run. Its full text, with the calls as JSON, is in a collapsed section.
 */
export function failureText(view: ViewerState): ComponentChild {
  const { head: { failure = "", expected, seen = "" }, calls } = view.run;
  const [first = "", ...more] = failure.split("\n");
  const named = calls.filter(({ clash, named, wrong }) => clash || named || wrong)
    .sort((a, b) => a.invokeUs - b.invokeUs);
  const isAnswer = named.some(({ clash }) => clash);
  return [
    h(
      "hgroup",
      { role: view.hands && "alert" },
      expected !== undefined && h(
        "p",
        { class: isAnswer ? "mismatch" : "mismatch long" },
        isAnswer ? `Expected ${expected}, got ${seen}` : [
          h("span", null, "Expected: "),
          expected,
          h("br", null),
          h("span", null, "Seen: "),
          seen,
        ],
      ),
      h("h1", null, first),
    ),
    view.other === undefined &&
    h("ol", { class: "calls" }, named.map((call) => callLine(view, call))),
    more.length > 0 && h(
      "details",
      { class: "full", open: expected === undefined && named.length === 0 },
      h("summary", null, "The failure in full"),
      h("pre", null, more.join("\n")),
    ),
  ];
}

/** A list item for a call. Clicking it jumps to the end of the call. */
function callLine({ run, goTo }: ViewerState, call: TraceCall): ComponentChild {
  const { invokeUs, returnUs, wrong } = call;
  const when = returnUs === undefined || returnUs === invokeUs
    ? ms(invokeUs)
    : `${ms(invokeUs)} to ${ms(returnUs)}`;
  const words = [
    h("time", null, `${when} ms`),
    ` ${personOf(call)}: `,
    h("b", null, briefly(call)),
  ];
  return h(
    "li",
    { class: `${callStateOf(call)}${wrong ? " wrong" : ""}` },
    button(
      words,
      () => goTo(eventAt(run, (returnUs ?? invokeUs) + 1) - 1, eventsBehindFailure(run)),
    ),
  );
}
