// Measures how many messages a second a whole grid carries, by the number of agents in each of two
// boxes, and by the number of boxes. More agents in a box must not make a message slower; more
// boxes share the same processors.

import { pause } from "../../transport/pause.ts";
import { type BenchAgent, Boxes } from "./boxes.ts";
import { median } from "./contest.ts";
import type { Self } from "./process.ts";
import { type Attributes, element, escapeXml, svgPicture } from "../../core/text/xml.ts";
import { arrivalRate } from "./streams.ts";

export interface ScaleSeries {
  readonly name: string;
  /** What a point's `size` counts, such as boxes. */
  readonly of: string;
  /** Each size, with its rates in all rounds. */
  readonly points: readonly { readonly size: number; readonly rates: readonly number[] }[];
}

const agentCounts = [1, 10, 100] as const;
const boxCounts = [2, 4, 8, 16] as const;
const leadMs = 300;

/**
 * Boxes in a ring: each source sends to a sink in the next box. The sources start by themselves,
 * and each box's terminal goes to its first sink.
 */
function ring(boxes: number, pairs: number): BenchAgent[][] {
  return Array.from({ length: boxes }, (_, box) => {
    const next = (box + 1) % boxes;
    const sinks = Array.from({ length: pairs }, (_, index) => ({
      id: `sink-${box}-${index}`,
      type: "load_sink",
      attrs: { every: 64 },
    }));
    const sources = Array.from({ length: pairs }, (_, index) => ({
      id: `source-${box}-${index}`,
      type: "load_source",
      attrs: { window: Math.max(128, Math.floor(4096 / pairs)), runs: true },
      routes: { sink: [`sink-${next}-${index}`] },
    }));
    return [...sinks, ...sources];
  });
}

/**
 * Measures the messages per second in a grid of `boxes` boxes, each with `pairs` sources and sinks.
 */
async function rateOf(self: Self, boxes: number, pairs: number): Promise<number> {
  await using all = new Boxes(self, ring(boxes, pairs));
  await Promise.all(all.processes.map((process) => process.ask("count")));
  await pause(leadMs);
  const rates = await Promise.all(all.processes.map(arrivalRate));
  // Only the first sink of each box is measured. A box's sinks take turns, so all have the same
  // rate.
  return pairs * rates.reduce((sum, rate) => sum + rate, 0);
}

/** Measures all sizes, `rounds` times each. */
export async function runScale(
  self: Self,
  rounds: number,
  step: (what: string) => void,
): Promise<ScaleSeries[]> {
  const byAgents = agentCounts.map((size) => ({ size, rates: [] as number[] }));
  const byBoxes = boxCounts.map((size) => ({ size, rates: [] as number[] }));
  for (let round = 0; round < rounds; round++) {
    for (const { size, rates } of byAgents) {
      step(`two boxes with ${size} agents each`);
      rates.push(await rateOf(self, 2, size));
    }
    for (const { size, rates } of byBoxes) {
      step(`${size} boxes`);
      rates.push(await rateOf(self, size, 1));
    }
  }
  return [
    { name: "two boxes", of: "sending agents in each box", points: byAgents },
    { name: "one sending agent in each box", of: "boxes", points: byBoxes },
  ];
}

/** Formats the series as a text table. */
export function formatScale(series: readonly ScaleSeries[]): string {
  return series.flatMap(({ name, of, points }) => [
    `${name}, by the number of ${of}`,
    ...points.map(({ size, rates }) => {
      const rate = Math.round(median(rates)).toLocaleString("en");
      return `  ${String(size).padStart(4)}  ${rate.padStart(9)} messages a second`;
    }),
  ]).join("\n");
}

const panel = { width: 360, height: 260, left: 64, right: 16, top: 48, bottom: 48 } as const;
const ticks = 4;

/** An SVG with one panel for each series. */
export function chartSvg(series: readonly ScaleSeries[]): string {
  const most = Math.max(...series.flatMap(({ points }) => points.flatMap(({ rates }) => rates)));
  const width = panel.width * series.length;
  const height = panel.height;
  const look = { "font-family": "sans-serif", "font-size": 11 };
  return svgPicture(
    "Messages a second",
    { width, height, ...look },
    series.map((each, index) =>
      element(
        "g",
        { transform: `translate(${index * panel.width} 0)` },
        ...drawPanel(each, niceAbove(most)),
      )
    ),
  );
}

function drawPanel({ name, of, points }: ScaleSeries, top: number): string[] {
  const right = panel.width - panel.right;
  const bottom = panel.height - panel.bottom;
  const step = (right - panel.left) / Math.max(1, points.length - 1);
  const x = (index: number) => points.length === 1 ? middle : panel.left + step * index;
  const y = (rate: number) => bottom - (bottom - panel.top) * rate / top;
  const middle = (panel.left + right) / 2;
  const centred = { "text-anchor": "middle" };
  const steps = Array.from({ length: ticks + 1 }, (_, tick) => top * tick / ticks);
  const path = points.map(({ rates }, index) => `${x(index)},${y(median(rates))}`).join(" ");
  return [
    text(panel.left, 18, name, { "font-size": 13, "font-weight": "bold" }),
    text(8, 36, "messages/s", { fill: "#555" }),
    ...steps.flatMap((rate) => [
      element("line", { x1: panel.left, x2: right, y1: y(rate), y2: y(rate), stroke: "#ddd" }),
      text(panel.left - 6, y(rate) + 4, shortCount(rate), { "text-anchor": "end" }),
    ]),
    element("polyline", { points: path, fill: "none", stroke: "#1f5fa8", "stroke-width": 2 }),
    ...points.flatMap(({ size, rates }, index) => {
      const at = x(index);
      const least = y(Math.min(...rates));
      const most = y(Math.max(...rates));
      return [
        element("line", { x1: at, x2: at, y1: least, y2: most, stroke: "#444" }),
        element("circle", { cx: at, cy: y(median(rates)), r: 3.5, fill: "#1f5fa8" }),
        text(at, bottom + 16, String(size), centred),
      ];
    }),
    text(middle, panel.height - 12, of, { ...centred, fill: "#555" }),
  ];
}

function text(x: number, y: number, content: string, more: Attributes): string {
  return element("text", { x, y, ...more }, escapeXml(content));
}

/** Rounds a value up to 1, 2, 4, 5, 8 or 10 times a power of ten. */
function niceAbove(value: number): number {
  let power = 1;
  while (power * 10 <= value) power *= 10;
  return power * ([1, 2, 4, 5, 8, 10].find((factor) => factor * power >= value) ?? 10);
}

function shortCount(value: number): string {
  if (value >= 1e6) return `${value / 1e6} M`;
  return value >= 1000 ? `${value / 1000} k` : String(value);
}
