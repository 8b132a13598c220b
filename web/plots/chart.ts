// Draws one figure of a comparison as an SVG: a line for each protocol and for each value of the
// later axes, over the first axis, with a band for the spread over the seeds.

import {
  CustomChart,
  type CustomSeriesOption,
  LineChart,
  type LineSeriesOption,
} from "echarts/charts";
import { GridComponent, LegendComponent, TitleComponent } from "echarts/components";
import { init, use } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import { formatPoint, formatValue } from "../../sim/compare/axes.ts";
import { percentile } from "../../core/data/percentile.ts";
import type { Figure } from "../../sim/compare/figures.ts";
import type { Measurement, SweepResults } from "../../sim/compare/results.ts";

use([CustomChart, LineChart, GridComponent, LegendComponent, TitleComponent, SVGRenderer]);

/** The shares of the seeds that lie below a band's edges. */
export const spreadShares = [0.1, 0.9] as const;

/** Okabe and Ito's colours, which people with colour blindness can tell apart. */
const colours = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000"];
const symbols = ["circle", "rect", "triangle", "diamond"];
const dashes = ["solid", "dashed", "dotted"] as const;

const size = { width: 560, plotHeight: 330, legendLine: 19 };

/** A figure's value in all seeds together, and its spread over them. */
interface Dot {
  readonly x: number | string;
  readonly y: number;
  readonly low: number;
  readonly high: number;
}

function dotOf(figure: Figure, { runs }: Measurement, x: Dot["x"]): Dot[] {
  const y = figure.of(runs);
  if (y === undefined) return [];
  const ofSeeds = runs.flatMap((run) => figure.of([run]) ?? []);
  const [low = y, high = y] = spreadShares.map((share) => percentile(ofSeeds, share));
  return [{ x, y, low, high }];
}

/** A band behind the dots of a line, and a bar through each, which also shows for a single dot. */
function spreadSeries(dots: readonly Dot[], colour: string): CustomSeriesOption {
  return {
    type: "custom",
    z: 1,
    data: dots.map(({ x, low, high }) => [x, low, high]),
    encode: { x: 0, y: [1, 2] },
    renderItem({ dataIndex }, { coord }) {
      const [dot, next = dot] = dots.slice(dataIndex, dataIndex + 2) as [Dot, Dot?];
      const points = [[dot.x, dot.low], [dot.x, dot.high], [next.x, next.high], [next.x, next.low]]
        .map((place) => coord(place));
      return {
        type: "group",
        children: [
          { type: "polygon", shape: { points }, style: { fill: colour, opacity: 0.12 } },
          {
            type: "polyline",
            shape: { points: points.slice(0, 2) },
            style: { stroke: colour, fill: "none", opacity: 0.6 },
          },
        ],
      };
    },
  };
}

export const titleOf = ({ label, part, unit }: Figure): string =>
  [label, ...part === undefined ? [] : [`: ${part}`], ...unit ? [` (${unit})`] : []].join("");

export function chartSvg(figure: Figure, { axes: [axis], measurements }: SweepResults): string {
  const isNumeric = axis?.values.every((value) => typeof value === "number") ?? false;
  const xOf = ({ protocol, point: [first] }: Measurement) =>
    first === undefined ? protocol : isNumeric ? Number(first[1]) : formatValue(first[1]);
  const byLine = Map.groupBy(
    measurements,
    ({ protocol, point }) => [protocol, ...formatPoint(point.slice(1))].join(" "),
  );
  const series = [...byLine].flatMap(([name, own], at) => {
    const dots = own.flatMap((each) => dotOf(figure, each, xOf(each)));
    if (isNumeric) dots.sort((a, b) => Number(a.x) - Number(b.x));
    const colour = colours[at % colours.length] ?? "";
    const line: LineSeriesOption = {
      type: "line",
      name,
      data: dots.map(({ x, y }) => [x, y]),
      color: colour,
      symbol: symbols[at % symbols.length] ?? "",
      symbolSize: 8,
      lineStyle: { type: dashes[Math.floor(at / colours.length) % dashes.length] ?? "solid" },
    };
    return [spreadSeries(dots, colour), line];
  });
  const legendHeight = axis === undefined ? 0 : size.legendLine * byLine.size;
  const height = size.plotHeight + legendHeight;
  const chart = init(null, null, { renderer: "svg", ssr: true, width: size.width, height });
  try {
    chart.setOption({
      animation: false,
      backgroundColor: "#ffffff",
      title: { text: titleOf(figure), left: "center", top: 10, textStyle: { fontSize: 15 } },
      grid: { left: 64, right: 28, top: 48, bottom: 56 + legendHeight },
      xAxis: {
        name: axis?.name ?? "",
        nameLocation: "middle",
        nameGap: 26,
        ...isNumeric
          ? { type: "value", min: "dataMin", max: "dataMax" }
          : { type: "category", data: [...new Set(measurements.map(xOf))] },
      },
      yAxis: { type: "value" },
      legend: {
        show: axis !== undefined,
        orient: "vertical",
        left: 60,
        top: size.plotHeight - 8,
        height: 2 * legendHeight,
        itemGap: 5,
      },
      series,
    });
    return chart.renderToSVGString();
  } finally {
    chart.dispose();
  }
}
