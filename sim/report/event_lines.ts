// Formats events as the lines of a story: as in the transcript, but with a limit on their length.

import { clipped } from "../../core/text/difference.ts";
import { describeEvent, formatEvent, formatMs, isLink, type WorldEvent } from "../world/event.ts";
import { linkChangeAt } from "./diagram/layout.ts";
import { linksText, shorten } from "./diagram/mermaid.ts";

/** The longest line of a story: a message may carry a whole store. */
const lineLengthMax = 500;

/** The longest list of links in a story. */
const linksColumnsMax = 160;

export const clippedText = (text: string): string => clipped(text, lineLengthMax);

export const storyLine = (event: WorldEvent): string => clippedText(formatEvent(event));

export const timedLine = (atUs: number, text: string): string =>
  `${formatMs(atUs).padStart(12)}  ${text}`;

/** The last events, a line each. What happened to several links at once is one line. */
export function lastLines(events: readonly WorldEvent[], linesMax: number): string[] {
  const lines = events.flatMap((event, index) => {
    if (!isLink(event)) return storyLine(event);
    const text = describeLinks(events, index);
    return text === undefined ? [] : timedLine(event.atUs, text);
  });
  return lines.slice(-linesMax);
}

/** Describes the links that change together with this event; undefined unless it is the first. */
export function describeLinks(events: readonly WorldEvent[], index: number): string | undefined {
  const stroke = linkChangeAt(events, index);
  if (stroke.length < 2) return stroke.map(describeEvent)[0];
  return `links ${shorten(linksText(stroke), linksColumnsMax)}`;
}
