// One plot of traffic over time. Only its lines are stretched to the available width, so its text
// keeps its size on any screen.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { averagedMs, plottedMs, type TrafficPoint } from "./protocol.ts";
import type { Scale } from "./scale.ts";

export interface Series {
  readonly field: Exclude<keyof TrafficPoint, "ageMs">;
  readonly label: string;
  readonly meaning: string;
}

export interface PlotProps {
  readonly title: string;
  readonly unit: string;
  readonly scaleOf: (values: readonly number[]) => Scale;
  readonly series: readonly Series[];
  readonly points: readonly TrafficPoint[];
  /** The point whose values the legend shows. */
  readonly shown: TrafficPoint | undefined;
  /** The time under the mouse pointer, as an age. All plots share it. */
  readonly pointedMs: number | undefined;
  readonly point: (ageMs: number | undefined) => void;
}

const minuteMs = 60_000;

/** The horizontal position of a point of this age, in percent of the width. */
const xOf = (ageMs: number): number => 100 * (1 - ageMs / plottedMs);

export function Plot(
  { title, unit, scaleOf, series, points, shown, pointedMs, point }: PlotProps,
): ComponentChild {
  const values = series.flatMap(({ field }) => points.flatMap((each) => each[field] ?? []));
  const highest = Math.max(0, ...values);
  const scale = scaleOf(values);
  const onPointerMove = (
    { currentTarget, clientX }: { currentTarget: Element; clientX: number },
  ) => {
    const { right, width } = currentTarget.getBoundingClientRect();
    point(plottedMs * Math.min(1, Math.max(0, (right - clientX) / width)));
  };
  const legend = series.map(({ field, label, meaning }) =>
    h(
      "span",
      { class: `series series-${field}`, title: meaning },
      `${label} `,
      h("b", null, formatValue(shown?.[field], unit)),
    )
  );
  return h(
    "figure",
    { "aria-label": title },
    h("figcaption", null, h("h3", null, title), legend),
    h(
      "svg",
      {
        role: "img",
        "aria-label": `${title} over time, at most ${formatValue(highest, unit)}`,
        onPointerMove,
        onPointerLeave: () => point(undefined),
      },
      axes(scale, unit),
      h(
        "svg",
        { viewBox: "0 0 100 100", preserveAspectRatio: "none" },
        series.toReversed().map(({ field }) =>
          h("path", { class: `series-${field}`, d: pathOf(points, field, scale) })
        ),
        pointedMs !== undefined && h("path", { class: "pointed", d: `M${xOf(pointedMs)} 0v100` }),
      ),
    ),
  );
}

function axes({ ticks, yOf }: Scale, unit: string): ComponentChild {
  const values = ticks.map((value) => {
    const y = `${yOf(value)}%`;
    return [
      h("line", { x2: "100%", y1: y, y2: y }),
      h(
        "text",
        { x: -6, y, dy: 4, "text-anchor": "end" },
        value === 0 ? "0" : formatValue(value, unit),
      ),
    ];
  });
  const times = Array.from({ length: plottedMs / minuteMs + 1 }, (_, minutes) => {
    const x = `${xOf(minutes * minuteMs)}%`;
    const label = minutes === 0 ? "now" : `−${minutes} min`;
    return [
      h("line", { x1: x, x2: x, y1: "100%", y2: "104%" }),
      minutes % 2 === 0 && h("text", { x, y: "100%", dy: 17, "text-anchor": "middle" }, label),
    ];
  });
  return [values, times];
}

/** The SVG path of one series. Missing samples leave a gap, and a lone point becomes a dot. */
function pathOf(points: readonly TrafficPoint[], field: Series["field"], { yOf }: Scale): string {
  return points.map(({ ageMs, [field]: value }, at) => {
    if (value === undefined) return "";
    const before = points[at - 1];
    const place = `${xOf(ageMs).toFixed(2)} ${yOf(value).toFixed(2)}`;
    const isJoined = before?.[field] !== undefined && before.ageMs - ageMs <= averagedMs;
    return isJoined ? `L${place}` : `M${place}h0.01`;
  }).join("");
}

function formatValue(value: number | undefined, unit: string): string {
  if (value === undefined) return "–";
  if (unit === " ms" && value >= 999.5) return formatValue(value / 1000, " s");
  const maximumSignificantDigits = value < 100 ? 2 : 3;
  return value.toLocaleString("en-US", { notation: "compact", maximumSignificantDigits }) + unit;
}
