// What the views of the page share: links, tables, times and paging.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import { printable, printableLines } from "../../core/text/escape.ts";
import { button, onValue } from "../viewer/view.ts";
import type { Polled } from "./ask.ts";
import { formatPlace, type PageLocation } from "./place.ts";

/** How many rows a table has at once. */
export const pageSize = 50;

export const link = (
  place: PageLocation,
  label: ComponentChild,
  more: object = {},
): ComponentChild => h("a", { href: formatPlace(place), ...more }, label);

/** Goes to a place without a new entry in the browser's history. */
export function replacePlace(place: PageLocation): void {
  history.replaceState(null, "", formatPlace(place));
  dispatchEvent(new Event("hashchange"));
}

/** A date, maybe with a time. */
const datePattern = /(\d{4}-\d\d-\d\d(?:T[\d:.]{5,18}(?:Z|[+-]\d\d:\d\d)?)?)/;

/** Keeps a line from breaking within the dates of a text. */
export const withWholeDates = (text: string): ComponentChild =>
  text.split(datePattern).map((part, at) => at % 2 === 0 ? part : h("time", null, part));

/**
 * Shows a user's text on one line. Invisible characters are escaped, and right-to-left text cannot
 * reorder the words around it.
 */
export function userText(text: string, lengthMax = 120): ComponentChild {
  const shown = text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
  return h("bdi", null, withWholeDates(printable(text.trim() === "" ? `"${shown}"` : shown)));
}

/** `foldedText` shows this many characters before it is unfolded. */
const lineLengthMax = 200;

/** The start of a user's text, which unfolds if there is more. */
export function foldedText(text: string, className = ""): ComponentChild {
  const [line = ""] = text.split("\n", 1);
  const start = h("span", { class: className }, userText(line, lineLengthMax));
  if (line === text && line.length <= lineLengthMax) return start;
  return h("details", null, h("summary", null, start), h("pre", null, printableLines(text)));
}

export const entityLink = (agent: string, key: string): ComponentChild =>
  link({ view: "entities", agent, key }, userText(key), { class: "entity" });

export const quiet = (...words: ComponentChild[]): ComponentChild =>
  h("p", { class: "quiet" }, ...words);

export const formatNumber = (amount: number): string => amount.toLocaleString("en-US");

export function formatDuration(ms: number): string {
  const units = [[86_400_000, "days"], [3_600_000, "h"], [60_000, "min"]] as const;
  const [size, unit] = units.find(([size]) => ms >= 2 * size) ?? [1000, "s"];
  return `${formatNumber(Math.round(ms / size))} ${unit}`;
}

/** Like {@linkcode formatDuration}, but a short time keeps its milliseconds. */
export const formatSpan = (ms: number): string =>
  ms < 2000 ? `${Math.round(ms)} ms` : formatDuration(ms);

/** Shows a timestamp both relative to now and in UTC. */
export function moment(at: number): ComponentChild {
  const ms = at - Date.now();
  // `toJSON` returns null for a time outside the range of `Date`.
  const date: string | null = new Date(at).toJSON();
  return [
    ms > 0 ? `in ${formatDuration(ms)}` : `${formatDuration(-ms)} ago`,
    h("small", null, h("time", null, date?.replace("T", " ").replace(/\.\d+Z/, " UTC"))),
  ];
}

export type TableRow = { readonly id: string; readonly cells: readonly ComponentChild[] };

/**
 * On a narrow screen each row is a block, whose cells have the names of their columns.
 *
 * @param lastHeading What the heading of the last column shows instead of its name.
 */
export function table(
  label: string,
  columns: readonly string[],
  rows: readonly TableRow[],
  lastHeading?: ComponentChild,
): ComponentChild {
  const heading = (name: string, at: number) =>
    at === columns.length - 1 && lastHeading !== undefined
      ? h("th", { scope: "col", "aria-label": name }, lastHeading)
      : h("th", { scope: "col" }, name);
  const cell = (content: ComponentChild, at: number) =>
    at === 0
      ? h("th", { scope: "row" }, content)
      : h("td", { "data-column": columns[at] }, content);
  return h(
    "div",
    { class: "table" },
    h(
      "table",
      { "aria-label": label },
      h("thead", null, h("tr", null, columns.map(heading))),
      h("tbody", null, rows.map(({ id, cells }) => h("tr", { key: id }, cells.map(cell)))),
    ),
  );
}

/** Draws the server's answer with `draw`, and adds a note if it is missing or out of date. */
export function answered<Answer>(
  { answer, problem, isBusy }: Polled<Answer>,
  draw: (answer: Answer) => ComponentChild,
): ComponentChild {
  return [
    problem !== undefined &&
    h(
      "div",
      { class: "note failed", role: "alert" },
      userText(problem, 2000),
      answer !== undefined && quiet("What follows is out of date."),
    ),
    answer === undefined ? problem === undefined && quiet("Loading…") : h(
      "div",
      { "aria-busy": isBusy, class: problem === undefined ? "" : "stale" },
      draw(answer),
    ),
  ];
}

/**
 * Links to the next and the previous page. Cursors only lead forward, so it remembers earlier ones.
 * It stays at the bottom of the window, and a new page is shown from its first row.
 */
export function Pager(
  { place, next }: { readonly place: PageLocation; readonly next: string | undefined },
): ComponentChild {
  const earlier = useRef(new Map<string | undefined, string | undefined>()).current;
  const pager = useRef<HTMLElement>(null);
  const { after } = place;
  if (after === undefined && next === undefined) return null;
  function go(after: string | undefined): void {
    location.hash = formatPlace({ ...place, after });
    const list = pager.current?.parentElement;
    if (list && list.getBoundingClientRect().top < 0) list.scrollIntoView();
  }
  function goOn(): void {
    earlier.set(next, after);
    go(next);
  }
  // A button with `disabled` would lose the focus on the last page.
  const turn = (label: string, isOn: boolean, act: () => void) =>
    button(label, () => isOn && act(), { "aria-disabled": !isOn });
  const back = after === undefined || earlier.has(after) ? "Previous page" : "First page";
  return h(
    "p",
    { ref: pager, class: "buttons pager" },
    turn(back, after !== undefined, () => go(earlier.get(after))),
    turn("Next page", next !== undefined && next !== after, goOn),
  );
}

/** A labelled field of a search. */
export function searchField(
  label: string,
  value: string,
  change: (value: string) => void,
  more: object = {},
): ComponentChild {
  return h(
    "label",
    { key: label },
    userText(label),
    h("input", {
      type: "search",
      autocomplete: "off",
      autocapitalize: "off",
      spellcheck: false,
      value,
      onInput: onValue(change),
      ...more,
    }),
  );
}
