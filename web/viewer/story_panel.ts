// The story of a failure as a sequence diagram: a lane for each agent, and a row for each line.

import { type ComponentChild, h } from "preact";
import { shorten } from "../../sim/report/diagram/mermaid.ts";
import { widthOf } from "./labels.ts";
import { ms } from "./run.ts";
import type { StoryLine } from "./story.ts";
import { button } from "./view.ts";

const laneColumnsMax = 14;

/** The pixels that the lanes must leave for the time and the text of a line. */
const textWidthMin = 400;

/** @param current The line to highlight. */
export function storyPanel(
  story: readonly StoryLine[],
  current: StoryLine | undefined,
  choose: (line: StoryLine) => void,
): ComponentChild {
  const lanes = [...new Set(story.flatMap(({ sender, receivers = [] }) => [sender, ...receivers]))]
    .filter((lane) => lane !== undefined);
  const names = lanes.map((lane) => shorten(lane, laneColumnsMax));
  const laneWidth = Math.max(0, ...names.map(widthOf));
  const x = (lane: string): number => (lanes.indexOf(lane) + 0.5) * laneWidth;
  const width = lanes.length * laneWidth;
  // The product is huge if the panel has room for the lanes, and otherwise negative, which hides them.
  const maxWidth = `calc((100cqw - ${width + textWidthMin}px) * 1000)`;
  const drawing = (...shapes: ComponentChild[]): ComponentChild =>
    h("svg", { width, style: { maxWidth }, "aria-hidden": "true" }, shapes);
  const row = (line: StoryLine): ComponentChild => {
    const { atUs, text, key, sender, receivers = [] } = line;
    const isLost = key === undefined && /^\S+ x {2}/.test(text);
    const cells = [
      drawing(
        lanes.map((lane) => h("line", { class: "life", x1: x(lane), x2: x(lane), y2: "100%" })),
        receivers.map((lane) => stepShape(x(sender ?? lane), x(lane), isLost)),
      ),
      h("time", null, atUs !== undefined && ms(atUs)),
      h("span", null, text),
    ];
    const attributes = { class: line === current && "current", disabled: atUs === undefined };
    return h("li", null, button(cells, () => choose(line), attributes));
  };
  const [title, ...lines] = story;
  const heads = lanes.map((lane, index) => h("text", { x: x(lane), y: 14 }, names[index]));
  return h(
    "section",
    { "aria-label": "Story" },
    h("h2", null, drawing(heads), h("span", null, title?.text)),
    h("div", null, h("ol", null, lines.map(row))),
  );
}

/** A dot in the lane of the step, and an arrow from the lane of its sender. */
function stepShape(from: number, to: number, isLost: boolean): ComponentChild {
  const tip = to - 4 * Math.sign(to - from);
  return h(
    "g",
    { class: isLost ? "key-mark lost" : "key-mark" },
    from !== to && h("path", { d: `M${from} 10H${tip}`, "marker-end": "url(#tip)" }),
    !isLost && h("circle", { cx: to, cy: 10, r: 3 }),
  );
}
