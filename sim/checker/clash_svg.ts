// Draws the calls that contradict each other as an SVG: a row for each call, with a bar from its
// invocation to its answer. Time runs to the right, not to scale: the invocations and answers are
// evenly spaced.

import type { Call } from "./history.ts";
import { formatMs } from "../world/event.ts";
import { element, escapeXml, svgPicture } from "../../core/text/xml.ts";

/** How many calls outside the contradiction are drawn at most. */
const othersMax = 10;

const rowHeight = 34;
const barsLeft = 110;
const barsWidth = 360;
const textLeft = barsLeft + barsWidth + 24;
const textLengthMax = 70;
const width = textLeft + textLengthMax * 7.3;

/** Calls to draw, and what is wrong with them. */
export interface ShownCalls {
  readonly title: string;
  readonly subtitle: string;
  readonly clash: readonly Call[];
  readonly others: readonly Call[];
}

/** An SVG document of calls that show a mistake. */
export function callsSvg({ title, subtitle, clash, others }: ShownCalls): string {
  const rows = [...clash, ...others.slice(-othersMax)].sort((a, b) => a.invokeUs - b.invokeUs);
  const moments = rows.flatMap(({ invokeUs, returnUs = invokeUs }) => [invokeUs, returnUs]);
  const times = [...new Set(moments)].sort((a, b) => a - b);
  const step = barsWidth / Math.max(1, times.length);
  const xOf = (us: number) => barsLeft + times.indexOf(us) * step;
  const height = 64 + rows.length * rowHeight + 16;
  return svgPicture(title, { width, height, "font-size": 12, fill: "#1f2933" }, [
    element("text", { x: 16, y: 24, "font-weight": "bold" }, escapeXml(title)),
    element("text", { x: 16, y: 44, fill: "#c0272d" }, escapeXml(subtitle)),
    ...rows.map((call, index) => row(call, 64 + index * rowHeight, clash.includes(call), xOf)),
  ]);
}

function row(call: Call, y: number, isInClash: boolean, xOf: (us: number) => number): string {
  const { client, operation, result, invokeUs, returnUs } = call;
  const left = xOf(invokeUs);
  const right = returnUs === undefined ? barsLeft + barsWidth : xOf(returnUs);
  const [stroke, fill] = isInClash ? ["#c0272d", "#fdebec"] : ["#66727f", "#f4f6f8"];
  const answer = result === undefined ? "no answer" : JSON.stringify(result);
  const text = `${JSON.stringify(operation)} → ${answer}`;
  const shown = text.length > textLengthMax ? `${text.slice(0, textLengthMax - 1)}…` : text;
  const until = returnUs === undefined ? "no answer" : `${formatMs(returnUs)} ms`;
  const bar = {
    x: left,
    y: y + 4,
    width: Math.max(right - left, 6),
    height: 16,
    rx: 3,
    fill,
    stroke,
    "stroke-dasharray": returnUs === undefined ? "5 4" : undefined,
  };
  const name = { x: barsLeft - 12, y: y + 16, "text-anchor": "end" };
  const parts = [
    element("title", {}, escapeXml(`${formatMs(invokeUs)} ms to ${until}: ${text}`)),
    element("text", name, escapeXml(client.slice(0, 13))),
    element("rect", bar),
    element("text", { x: textLeft, y: y + 16 }, escapeXml(shown)),
  ];
  return element("g", {}, parts.join("\n"));
}
