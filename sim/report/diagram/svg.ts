// A space-time diagram of a simulated run, as SVG: boxes are vertical lines, time runs downwards,
// messages are arrows from the row they were sent in to the row they arrived in. Time is not to
// scale: each event gets a row.

import { type Attributes, element, escapeXml, svgPicture } from "../../../core/text/xml.ts";
import {
  copiesIn,
  type DiagramOptions,
  type Excerpt,
  excerptOf,
  gapOf,
  type Layout,
  layOut,
  linkChangeAt,
  spansOf,
} from "./layout.ts";
import {
  agentLines,
  captionOf,
  columnsOf,
  failureLines,
  fitCaption,
  leftOutText,
  linksText,
  mailText,
  shorten,
} from "./mermaid.ts";
import {
  type BoxEvent,
  formatEvent,
  formatMs,
  isLink,
  isLost,
  type LinkEvent,
  type Mail,
  type WorldEvent,
} from "../../world/event.ts";

const columnWidthMin = 232;
/** How wide all columns together may get, to show long captions in full. */
const columnsWidthMax = 960;
const rowHeight = 28;
const pauseHeight = 26;
const marginLeft = 132;
const characterWidth = 6.63;
/** The widest character width among the fonts that are used, which is that of Apple's font. */
const characterWidthMax = 6.8;
/** The width that a caption's frame and its distance from the lifelines take up. */
const captionMargin = 34;
const tooltipColumnsMax = 300;
const legendOf = ({ isRealTime, isSteps }: DiagramOptions) =>
  `Time runs downwards, in ${
    isSteps ? "steps" : `${isRealTime ? "" : "virtual "}ms, not to scale`
  }. Dashed red: did not arrive.`;

const bandMeanings = {
  down: "Red bar: the box is down.",
  paused: "Grey bar: the box is paused.",
  cut: "Yellow area: links are cut.",
} as const;

const red = "#c0272d";
const amber = "#9a5b00";
const ink = "#1f2933";
const grey = "#66727f";
/** The colours of message types: dark enough for text, and none of them red. */
const hues = ["#1d5fa8", "#1b7a4b", "#6b3fa0", "#0f7482", "#8a3d78", "#4a5a1f"];

const toneStyles = {
  quiet: { stroke: "none", fill: "#ffffff", text: grey },
  note: { stroke: "#b9a3dc", fill: "#f3eefb", text: "#4b2e83" },
  speech: { stroke: "#9cc3e6", fill: "#eaf4fd", text: "#17497a" },
  warning: { stroke: "#e3b566", fill: "#fdf4e1", text: amber },
  failure: { stroke: red, fill: "#fdebec", text: red },
} as const;

/**
 * Draws the last events of a run as an SVG document. Equal events give equal documents.
 *
 * @example Look at a run of the key-value store.
 * ```ts ignore
 * const events: WorldEvent[] = [];
 * runScenario(scenario, 42n, { observer: (event) => events.push(event) });
 * await Deno.writeTextFile("run.svg", diagramSvg(events, { title: "kvs 42" }));
 * ```
 *
 * @throws {RangeError} if `eventsMax` is not a whole number from 1.
 */
export function diagramSvg(events: readonly WorldEvent[], options: DiagramOptions): string {
  return new Drawing(excerptOf(events, options), options).svg();
}

/** Computes the positions in a diagram, and renders its SVG elements. */
class Drawing {
  readonly #excerpt: Excerpt;
  readonly #layout: Layout;
  readonly #options: DiagramOptions;
  readonly #columnWidth: number;
  readonly #failure: readonly string[];
  readonly #width: number;
  readonly #tops: readonly number[];
  readonly #heads: readonly (readonly string[])[];
  /** The lines below the title. */
  readonly #remarks: readonly (readonly [color: string, line: string])[];
  readonly #headTop: number;
  readonly #top: number;
  readonly #bottom: number;
  readonly #hueOf = new Map<string, string>();

  constructor(excerpt: Excerpt, options: DiagramOptions) {
    this.#excerpt = excerpt;
    this.#layout = layOut(excerpt);
    this.#options = options;
    const captions = excerpt.shown.map((event) => "box" in event ? captionOf(event).text : "");
    const wanted = captionMargin + characterWidthMax * Math.max(0, ...captions.map(columnsOf));
    const most = Math.max(columnWidthMin, Math.floor(columnsWidthMax / excerpt.boxes.length));
    this.#columnWidth = Math.min(Math.max(columnWidthMin, Math.ceil(wanted)), most);
    this.#failure = failureLines(options.failure);
    this.#width = Math.ceil(Math.max(
      this.#x(excerpt.boxes.length) + 16,
      760,
      ...this.#failure.map((line) => 2 * (24 + 16) + columnsOf(line) * characterWidthMax),
    ));
    this.#heads = excerpt.boxes.map((box) => agentLines(excerpt.agents.get(box) ?? []));
    const bands = new Set(spansOf(excerpt, this.#layout).map(({ what }) => bandMeanings[what]));
    this.#remarks = [
      [grey, legendOf(options)],
      ...bands.size === 0 ? [] : [[grey, [...bands].sort().join(" ")] as const],
      ...excerpt.leftOut === 0 ? [] : [[amber, leftOutText(excerpt.leftOut)] as const],
    ];
    this.#headTop = 56 + 18 * this.#remarks.length;
    this.#top = this.#headTop + 30 + 14 * Math.max(0, ...this.#heads.map(({ length }) => length));
    const tops: number[] = [];
    let y = this.#top + 24;
    for (const { pauseUs } of this.#layout.rows) {
      if (pauseUs > 0) y += pauseHeight;
      tops.push(y);
      y += rowHeight;
    }
    this.#tops = tops;
    this.#bottom = y + 4;
  }

  svg(): string {
    const { length } = this.#failure;
    const height = this.#bottom + 40 + (length === 0 ? 0 : 52 + 17 * length);
    const attributes = { width: this.#width, height, "font-size": 11, "color-scheme": "light" };
    return svgPicture(this.#options.title, attributes, [
      ...this.#header(),
      ...this.#bands(),
      ...this.#times(),
      ...this.#lifelines(),
      ...this.#mail(),
      ...this.#incidents(),
      ...this.#verdict(),
    ]);
  }

  #x(column: number): number {
    return marginLeft + column * this.#columnWidth;
  }

  /** How many characters fit between the lifeline of a column and the next one, or the edge. */
  #charactersIn(column: number): number {
    const isLast = column === this.#excerpt.boxes.length - 1;
    const end = isLast ? this.#width - 16 : this.#x(column + 1);
    return Math.floor((end - this.#x(column) - captionMargin) / characterWidthMax);
  }

  #column(box: string): number {
    return this.#excerpt.boxes.indexOf(box);
  }

  #xOf(box: string): number {
    return this.#x(this.#column(box));
  }

  #y(row: number): number {
    return this.#tops[row] ?? (row < 0 ? this.#top : this.#bottom);
  }

  #yOf(event: WorldEvent): number {
    return this.#y(this.#layout.rowOf.get(event) ?? -1);
  }

  #header(): string[] {
    const { boxes } = this.#excerpt;
    const title = escapeXml(shorten(this.#options.title, 70));
    const bold = { "font-size": 17, "font-weight": "bold", fill: ink };
    const top = this.#headTop;
    const height = this.#top - this.#headTop - 4;
    return [
      element("text", { x: 24, y: 34, ...bold }, title),
      ...this.#remarks.map(([color, line], index) => text(24, 54 + 18 * index, color, line)),
      ...boxes.flatMap((box, index) => {
        const x = this.#x(index);
        const frame = { rx: 6, fill: "#eef2f6", stroke: "#b8c4d0" };
        return [
          element("rect", { x: x - 92, y: top, width: 184, height, ...frame }),
          boxName(x, top + 18, 13, box),
          ...(this.#heads[index] ?? []).map((line, i) =>
            text(x, top + 33 + 14 * i, grey, line, middle)
          ),
        ];
      }),
    ];
  }

  #times(): string[] {
    const lines: string[] = [];
    let lastUs = -1;
    for (const [row, { atUs, pauseUs }] of this.#layout.rows.entries()) {
      const y = this.#y(row);
      if (pauseUs > 0) {
        const center = y - rowHeight / 2 - pauseHeight / 2;
        const d = `M24 ${center}H${this.#width - 24}`;
        lines.push(
          element("path", { class: "silence", d, stroke: "#c9d1d9", "stroke-dasharray": "2 5" }),
          label(24, center + 4, grey, `+${formatMs(pauseUs)}`, { "font-style": "italic" }),
        );
      }
      const time = this.#options.isSteps ? String(atUs / 1000) : formatMs(atUs);
      if (atUs !== lastUs) lines.push(text(84, y + 4, grey, time, { "text-anchor": "end" }));
      lastUs = atUs;
    }
    return lines;
  }

  #lifelines(): string[] {
    const lines = this.#excerpt.boxes.flatMap((box, index) => {
      const x = this.#x(index);
      const d = `M${x} ${this.#top - 4}V${this.#bottom}`;
      return [
        element("path", { class: "lifeline", d, stroke: "#8694a3", "stroke-width": 1.5 }),
        boxName(x, this.#bottom + 18, 12, box),
      ];
    });
    for (const { what, about, from, to } of spansOf(this.#excerpt, this.#layout)) {
      if (what === "cut") continue;
      const x = this.#xOf(about) - 5;
      const y = this.#y(from);
      const [name, fill] = what === "down" ? [what, "#e5484d"] : ["still", "#a3adb8"];
      lines.push(element("rect", { class: name, x, y, width: 10, height: this.#y(to) - y, fill }));
    }
    return lines;
  }

  #bands(): string[] {
    const cuts = spansOf(this.#excerpt, this.#layout).filter(({ what }) => what === "cut");
    return [...Map.groupBy(cuts, ({ from, to }) => `${from} ${to}`).values()].map((band) => {
      const { from = 0, to = 0 } = band[0] ?? {};
      const columns = band.flatMap(({ about }) => about.split(" ")).map((box) => this.#column(box));
      const left = this.#x(Math.min(...columns));
      const right = this.#x(Math.max(...columns));
      const y = this.#y(from);
      return element("rect", {
        class: "cut",
        x: left - 22,
        y,
        width: right - left + 44,
        height: this.#y(to) - y,
        fill: "#f5a524",
        "fill-opacity": 0.13,
        stroke: "#e3b566",
        "stroke-dasharray": "3 3",
      });
    });
  }

  /** Draws the messages: all arrows first, so that no arrow covers a label. */
  #mail(): string[] {
    const copies = copiesIn([...this.#excerpt.before, ...this.#excerpt.shown]);
    const all = this.#excerpt.shown.filter((event) => event.kind === "mail");
    const arrows = all.map((mail) => this.#arrow(mail, copies.has(mail)));
    return [...arrows, ...all.map((mail) => this.#mailLabel(mail, copies.has(mail)))];
  }

  #arrow(mail: Mail, again: boolean): string {
    const { from, fate } = mail;
    const x = this.#xOf(from);
    const y = this.#y(this.#layout.sentRowOf.get(mail) ?? -1);
    const endX = this.#endX(mail);
    const endY = this.#yOf(mail);
    const color = isLost(fate) ? red : this.#hue(mail);
    const dashes = fate === "delivered" ? (again ? "1.5 3" : "none") : "5 4";
    // An arrow that crosses a lifeline is bent; otherwise it would run over the arrow to that
    // lifeline's box.
    const bend = Math.abs(endX - x) > this.#columnWidth ? 14 : 0;
    const midX = (x + endX) / 2;
    const midY = (y + endY) / 2 - bend;
    const end = !isLost(fate)
      ? arrowHead(midX, midY, endX, endY, color)
      : cross(endX, endY, 5, { class: "cross" }, 2);
    const line = {
      d: `M${x} ${y}Q${midX} ${midY} ${endX} ${endY}`,
      fill: "none",
      stroke: color,
      "stroke-width": 1.4,
      "stroke-dasharray": dashes,
    };
    return element(
      "g",
      { class: `mail ${fate}` },
      tooltip(mail),
      element("path", line),
      element("circle", { cx: x, cy: y, r: 2.5, fill: color }),
      end,
    );
  }

  #gap({ from, to, fate }: Mail): number {
    return gapOf(this.#column(from), this.#column(to), fate);
  }

  #endX(mail: Mail): number {
    const toRight = this.#xOf(mail.to) > this.#xOf(mail.from);
    switch (mail.fate) {
      case "delivered":
        return this.#xOf(mail.to);
      case "down":
        return this.#xOf(mail.to) + (toRight ? -14 : 14);
      case "unsent":
        return this.#xOf(mail.from) + (toRight ? 30 : -30);
      default:
        // End nearer to the sender, to avoid the arrow of a copy that did arrive two rows below.
        return this.#x(this.#gap(mail)) + this.#columnWidth * (toRight ? 0.4 : 0.6);
    }
  }

  #mailLabel(mail: Mail, again: boolean): string {
    const toRight = this.#xOf(mail.to) > this.#xOf(mail.from);
    const content = shorten(mailText(mail, again, this.#options), this.#charactersIn(0));
    const y = this.#yOf(mail);
    if (mail.fate === "delivered") {
      const x = this.#xOf(mail.to) + (toRight ? -9 : 9);
      return label(x, y + 16, this.#hue(mail), content, toRight ? { "text-anchor": "end" } : {});
    }
    const center = mail.fate === "unsent"
      ? this.#xOf(mail.from) + (toRight ? 1 : -1) * columnWidthMin / 2
      : this.#x(this.#gap(mail)) + this.#columnWidth / 2;
    return label(center, y + 15, isLost(mail.fate) ? red : this.#hue(mail), content, middle);
  }

  #hue({ envelope: { message: { type } } }: Mail): string {
    return this.#hueOf.getOrInsert(type, hues[this.#hueOf.size % hues.length] ?? ink);
  }

  #incidents(): string[] {
    const { shown } = this.#excerpt;
    return shown.map((event, index) => {
      if (event.kind === "mail") return "";
      return isLink(event) ? this.#banner(linkChangeAt(shown, index)) : this.#incident(event);
    }).filter((line) => line !== "");
  }

  #banner(stroke: readonly LinkEvent[]): string {
    const [first] = stroke;
    if (first === undefined) return "";
    const columns = stroke.flatMap(({ from, to }) => [from, to]).map((box) => this.#xOf(box));
    const room = this.#x(this.#excerpt.boxes.length) - 24 - Math.min(...columns);
    const content = shorten(linksText(stroke), Math.floor(room / characterWidth));
    return pill(Math.min(...columns) - 14, this.#yOf(first), content, "warning", "link");
  }

  #incident(event: BoxEvent): string {
    const caption = captionOf(event);
    const { tone } = caption;
    const x = this.#xOf(event.box);
    const y = this.#yOf(event);
    const mark = tone === "failure"
      ? cross(x, y, 7, {}, 3)
      : element("circle", { cx: x, cy: y, r: 3.5, fill: toneStyles[tone].text, stroke: "#ffffff" });
    const content = fitCaption(caption, this.#charactersIn(this.#column(event.box)));
    return element("g", {}, tooltip(event), mark, pill(x + 11, y, content, tone, event.kind));
  }

  #verdict(): string[] {
    const lines = this.#failure;
    if (lines.length === 0) return [];
    const y = this.#bottom + 40;
    const width = this.#width - 48;
    const height = 28 + 17 * lines.length;
    const frame = { rx: 6, fill: "#fdebec", stroke: red, "stroke-width": 2 };
    return [
      element("rect", { class: "verdict", x: 24, y, width, height, ...frame }),
      ...lines.map((line, index) =>
        text(40, y + 26 + 17 * index, red, line, index === 0 ? { "font-weight": "bold" } : {})
      ),
    ];
  }
}

/** The head of an arrow from one point to another. Its tip is exactly at the end point. */
function arrowHead(x: number, y: number, endX: number, endY: number, color: string): string {
  const length = Math.sqrt((endX - x) ** 2 + (endY - y) ** 2) || 1;
  const dx = (endX - x) / length;
  const dy = (endY - y) / length;
  const point = (back: number, side: number) =>
    `${(endX - back * dx - side * dy).toFixed(1)} ${(endY - back * dy + side * dx).toFixed(1)}`;
  const d = `M${point(1, 0)}L${point(10, 4)}L${point(10, -4)}Z`;
  return element("path", { class: "head", d, fill: color });
}

function cross(x: number, y: number, reach: number, more: Attributes, width: number): string {
  const size = 2 * reach;
  const d = `M${x - reach} ${y - reach}l${size} ${size}m0 -${size}l-${size} ${size}`;
  return element("path", { ...more, d, stroke: red, "stroke-width": width });
}

/** The full text of an event, shown on hover. */
function tooltip(event: WorldEvent): string {
  return element("title", {}, escapeXml(shorten(formatEvent(event).trim(), tooltipColumnsMax)));
}

const middle = { "text-anchor": "middle" };

function text(x: number, y: number, color: string, content: string, more: Attributes = {}): string {
  return element("text", { x, y, fill: color, ...more }, escapeXml(content));
}

function boxName(x: number, y: number, size: number, box: string): string {
  const style = { "font-size": size, "font-weight": "bold", ...middle, fill: ink };
  return element("text", { x, y, ...style }, escapeXml(shorten(box, 22)));
}

/** Text that stays readable on top of lines. */
function label(
  x: number,
  y: number,
  color: string,
  content: string,
  more: Attributes = {},
): string {
  const halo = { stroke: "#ffffff", "stroke-width": 4, "stroke-linejoin": "round" };
  return text(x, y, color, content, { ...halo, "paint-order": "stroke", ...more });
}

function pill(x: number, y: number, content: string, tone: keyof typeof toneStyles, kind: string) {
  const { fill, stroke, text: color } = toneStyles[tone];
  const columns = columnsOf(content);
  const width = Math.max(columns * characterWidth + 12, columns * characterWidthMax + 7).toFixed(1);
  const frame = { rx: tone === "speech" ? 9 : 3, fill, "fill-opacity": 0.93, stroke };
  return element("rect", { class: kind, x, y: y - 9, width, height: 18, ...frame }) +
    text(x + 6, y + 4, color, content);
}
