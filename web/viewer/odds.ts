// When a failure became inevitable, and the chart of how the odds of failing grew until then.

import { type ComponentChild, h } from "preact";
import { eventAt, ms } from "./run.ts";
import { button, type ViewerState } from "./view.ts";

/** A button that jumps to the moment at which the failure became inevitable. */
export function inevitableButton({ run, goTo }: ViewerState): ComponentChild {
  const { inevitableUs } = run.head;
  if (inevitableUs === undefined) return undefined;
  const moment = eventAt(run, inevitableUs + 1) - 1;
  return button(`Inevitable since ${ms(inevitableUs)} ms`, () => goTo(moment), {
    title: "With the same faults, it fails from here on whatever else happens",
  });
}

// The size of the chart, and the edges of its plot area.
const width = 360;
const height = 100;
const left = 44;
const right = 350;
const top = 8;
const bottom = 76;

const percent = (share: number) => `${Math.round(100 * share)} %`;

/** At most four round numbers from 0 up to `end`. */
function ticksUntil(end: number): number[] {
  const power = 10 ** Math.floor(Math.log10(end / 4));
  const step = [1, 2, 5].map((each) => each * power).find((each) => end / each < 4) ?? 10 * power;
  return [0, 1, 2, 3].map((index) => index * step).filter((tick) => tick <= end);
}

/** A chart of the share of replays that fail, by the time at which they diverge from this run. */
export function oddsChart({ run, cursor, goTo }: ViewerState): ComponentChild {
  const { odds = [] } = run.head;
  const first = odds[0];
  const last = odds.at(-1);
  if (first === undefined || last === undefined || first === last) return undefined;
  if (odds.every(({ share }) => share === 1)) {
    return h("p", null, "Chance plays no part: every replay with new seeds fails as well.");
  }
  const endUs = Math.max(1, last.atUs);
  const x = (us: number) => left + (right - left) * Math.min(1, us / endUs);
  const y = (share: number) => bottom - (bottom - top) * share;
  const goToTime = (us: number) => goTo(eventAt(run, us + 1) - 1);
  // A replay diverges just before its moment, so a rise is due to what happened at the previous
  // moment.
  const steps = odds.slice(1).map(({ share }, index) => ({
    atUs: odds[index]?.atUs ?? 0,
    from: odds[index]?.share ?? 0,
    to: share,
  }));
  const steepest = steps.reduce((a, b) => b.to - b.from > a.to - a.from ? b : a);
  const stairs = steps.map(({ atUs, to }) => `H${x(atUs)}V${y(to)}`).join("");
  const now = x(run.events[cursor]?.atUs ?? 0);
  const rise = `from ${percent(steepest.from)} to ${percent(steepest.to)}`;
  return h(
    "figure",
    { class: "odds" },
    h("figcaption", null, "Replays that fail, with new seeds from each moment on"),
    h(
      "svg",
      {
        viewBox: `0 0 ${width} ${height}`,
        role: "img",
        "aria-label": `The failure rate rises ${rise} at ${ms(steepest.atUs)} ms`,
        onClick({ clientX, currentTarget }: MouseEvent) {
          const frame = (currentTarget as Element).getBoundingClientRect();
          goToTime(((clientX - frame.x) * width / frame.width - left) / (right - left) * endUs);
        },
      },
      [0, 0.5, 1].map((share) => [
        h("path", { class: "rule", d: `M${left} ${y(share)}H${right}` }),
        h("text", { x: left - 6, y: y(share) + 4, "text-anchor": "end" }, percent(share)),
      ]),
      ticksUntil(endUs).map((us) => [
        h("path", { class: "axis", d: `M${x(us)} ${bottom}v4` }),
        h(
          "text",
          { x: Math.min(x(us), width - 32), y: height - 4, "text-anchor": "middle" },
          `${Math.round(us) / 1000} ms`,
        ),
      ]),
      h("path", { class: "axis", d: `M${left} ${top}V${bottom}H${right}` }),
      h("line", { class: "cursor", x1: now, x2: now, y1: top, y2: bottom }),
      h("path", { class: "curve", d: `M${left} ${y(first.share)}${stairs}H${right}` }),
    ),
    button(`Grew most at ${ms(steepest.atUs)} ms, ${rise}`, () => goToTime(steepest.atUs)),
  );
}
