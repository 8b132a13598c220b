// The section "Requests" of the view "Health": plots of rate, errors and latency, for all agents or
// for one.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useState } from "preact/hooks";
import { select, type SelectOption } from "../viewer/view.ts";
import { useAnswer } from "./ask.ts";
import { quiet, replacePlace } from "./elements.ts";
import type { PageLocation } from "./place.ts";
import { Plot, type PlotProps } from "./plot.ts";
import { averagedMs, type TrafficPoint } from "./protocol.ts";
import { linearScale, logarithmicScale } from "./scale.ts";

const plots: readonly Pick<PlotProps, "title" | "unit" | "scaleOf" | "series">[] = [
  {
    title: "Rate",
    scaleOf: linearScale,
    unit: "/s",
    series: [{
      field: "answered",
      label: "answered",
      meaning: "Requests and queries with any outcome",
    }],
  },
  {
    title: "Errors",
    scaleOf: linearScale,
    unit: "/s",
    series: [
      { field: "failed", label: "failed", meaning: "The handler threw" },
      { field: "refused", label: "refused", meaning: "The agent was overloaded or unavailable" },
    ],
  },
  {
    title: "Latency",
    scaleOf: logarithmicScale,
    unit: " ms",
    series: [
      { field: "medianMs", label: "median", meaning: "Half of the requests were faster" },
      { field: "p99Ms", label: "p99", meaning: "99 of 100 requests were faster" },
    ],
  },
];

export function Requests({ place }: { readonly place: PageLocation }): ComponentChild {
  const { answer, isBusy } = useAnswer({ type: "traffic", agent: place.plot }, 0);
  const { points = [], uncounted = [], agents = [] } = answer ?? {};
  const [pointedMs, point] = useState<number | undefined>(undefined);
  const shown = pointNear(points, pointedMs ?? 0);
  const onChange = (agent: string) => replacePlace({ ...place, plot: agent || undefined });
  const choices = [...new Set(["", ...agents, place.plot ?? ""])]
    .map((agent): SelectOption => [agent, agent || "All agents"]);
  const period = pointedMs === undefined
    ? `the last ${averagedMs / 1000} s`
    : `${Math.round(pointedMs / 1000)} s ago`;
  return [
    h(
      "div",
      { class: "plots-heading" },
      h("h2", null, "Requests"),
      select(place.plot ?? "", choices, onChange, { "aria-label": "Plotted agent" }),
      h("span", { class: "quiet" }, `${shown ? "Values" : "No values"} of ${period}`),
    ),
    h(
      "div",
      { class: "plots", "aria-busy": isBusy },
      plots.map((plot) => h(Plot, { ...plot, points, shown, pointedMs, point })),
    ),
    uncounted.length > 0 &&
    quiet(`Not counted: ${uncounted.map(({ box, reason }) => `${box} ${reason}`).join(", ")}.`),
  ];
}

function pointNear(points: readonly TrafficPoint[], ageMs: number): TrafficPoint | undefined {
  const distanceOf = (point: TrafficPoint) => Math.abs(point.ageMs - ageMs);
  return points.filter((point) => distanceOf(point) < averagedMs).sort((a, b) =>
    distanceOf(a) - distanceOf(b)
  )[0];
}
