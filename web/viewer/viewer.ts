// The page that shows a run: its layout, keyboard shortcuts and playback. It runs in a browser.

/// <reference lib="dom" />
/// <reference lib="dom.iterable" />

import { type ComponentChild, h, render } from "preact";
import { isPartOf } from "../../core/grid/parts.ts";
import { runningAt } from "./own.ts";
import { legend } from "./legend.ts";
import { actsFor, eventList, homeOf, statePanel } from "./panels.ts";
import {
  causesOf,
  eventAt,
  eventsBehindFailure,
  eventsWith,
  failureOf,
  firstAnswerOf,
  subjectOf,
  timeOf,
  type ViewedRun,
} from "./run.ts";
import { chooseBox, flyingMail, stage } from "./stage.ts";
import { timeline } from "./timeline.ts";
import {
  button,
  checkbox,
  type Hands,
  type Internals,
  onValue,
  type Other,
  select,
  type ViewerState,
} from "./view.ts";

/** What differs between a report, a run that is played, and a running grid. */
export interface ViewerOptions {
  readonly header: (view: ViewerState) => ComponentChild;
  /** The story of a failure, which is hidden while two runs are compared. */
  readonly story?: () => ComponentChild;
  /** The URL fragment for an event, including its `#`. By default, events have none. */
  readonly address?: (event: number) => string;
  readonly hands?: Hands;
  /** Returns the switch for internals, or undefined while the run has no internals. */
  readonly internals?: () => Internals | undefined;
  /** Whether the run is still growing; see {@linkcode Viewer.extend}. */
  readonly isLive?: boolean;
  /** The element to render into; default: the body. */
  readonly root?: HTMLElement;
  /** Stops the viewer, before the page shows something else. */
  readonly signal?: AbortSignal;
}

/** How many events a page may be behind a running grid. */
const lagMax = 300;

const paces = Object.entries({ 3: "slow", 8: "normal", 24: "fast", 80: "very fast" });

/** The event that a URL's fragment names. */
export function readPlace({ events }: ViewedRun, hash = location.hash): number | undefined {
  const [, place] = /\bevent=(\d+)/.exec(hash) ?? [];
  return place === undefined ? undefined : Math.min(Number(place), events.length - 1);
}

/** Shows a run, from when `open` is called. */
export class Viewer implements ViewerState {
  run: ViewedRun;
  cursor: number;
  part = 0;
  traced: readonly number[];
  agent: string | undefined;
  box: string | undefined;
  key: string | undefined;
  step: ViewerState["step"];
  isPlaying = false;
  pace = 8;
  query = "";
  first = 0;
  last = 0;
  readonly hands: Hands | undefined;
  other: Other | undefined;
  readonly isLive: boolean;
  readonly #options: ViewerOptions;
  #frameAt = 0;
  #writing: ReturnType<typeof setTimeout> | undefined;
  /** The cached result of the last search. */
  #found: { run: ViewedRun; query: string; events: ReadonlySet<number> } | undefined;
  /** Whether an animation frame is pending. */
  #isMoving = false;

  constructor(run: ViewedRun, options: ViewerOptions) {
    this.run = run;
    this.#options = options;
    this.hands = options.hands;
    this.isLive = options.isLive ?? false;
    const place = readPlace(run);
    this.cursor = place ?? (this.#isReport ? failureOf(run) : firstAnswerOf(run));
    this.traced = this.#isReport && place === undefined ? eventsBehindFailure(run) : [];
    if (this.#isReport) this.query = subjectOf(run);
  }

  get #isReport(): boolean {
    return this.hands === undefined && !this.isLive;
  }

  open(): void {
    const { signal } = this.#options;
    const until = signal === undefined ? {} : { signal };
    addEventListener("keydown", (event) => this.#press(event), until);
    addEventListener("resize", () => this.#fit(), until);
    // Remove the focus after a click, so that Space toggles playback instead of pressing the button
    // again.
    addEventListener("click", ({ detail, target }) => {
      if (detail > 0 && target instanceof HTMLElement) {
        target.closest<HTMLElement>("button, [type=checkbox]")?.blur();
      }
    }, until);
    this.show();
    this.#fit();
  }

  #fit(): void {
    this.#keepInSight();
    this.#resetVisibleRange();
  }

  /** Switches to another run, at one of its events. */
  replace(run: ViewedRun, event: number): void {
    this.run = run;
    this.#move(event);
    this.#resetVisibleRange();
  }

  /**
   * Switches between the views with and without internals. It keeps the time, and the selected
   * agent or its counterpart.
   */
  exchange(run: ViewedRun): void {
    const { agent, cursor, run: before } = this;
    const agents = Object.values(run.head.boxes).flat();
    if (agent !== undefined && !agents.includes(agent)) {
      const [{ box = this.box ?? "" } = {}] = runningAt(before, agent, cursor);
      const isKin = (other: string) => isPartOf(other, agent) || isPartOf(agent, other);
      this.agent = [...run.head.boxes[box] ?? [], ...agents].find(isKin);
    }
    const isAtFailure = before.head.verdict !== "fine" && cursor === failureOf(before);
    const atUs = this.isLive ? Infinity : before.events[cursor]?.atUs ?? 0;
    this.replace(run, isAtFailure ? failureOf(run) : eventAt(run, atUs + 1) - 1);
    if (isAtFailure) this.goTo(this.cursor, eventsBehindFailure(run));
    this.#writeAddress();
  }

  /**
   * Follows a running grid. `gone` is the number of old events that were dropped from the front
   * since the previous run.
   */
  extend(run: ViewedRun, gone: number): void {
    this.replace(run, Math.max(this.cursor - gone, run.events.length - lagMax));
    this.#startMoving();
  }

  readonly choose = (agent: string | undefined, box?: string): void => {
    this.agent = agent;
    this.box = box;
    this.key = undefined;
    this.step = undefined;
    this.show();
  };

  readonly goTo = (event: number, traced: readonly number[] = []): void => {
    // Stop following a running grid, or playback would move away from the chosen event.
    if (this.isLive) this.isPlaying = false;
    this.#move(event, traced);
  };

  #move(event: number, traced: readonly number[] = []): void {
    const cursor = Math.max(0, Math.min(this.run.events.length - 1, event));
    if (cursor !== this.cursor) this.step = undefined;
    this.cursor = cursor;
    this.part = 0;
    this.traced = traced;
    // Debounce the URL update: a key can be held down, and browsers limit how often the URL may
    // change.
    clearTimeout(this.#writing);
    if (!this.isPlaying) this.#writing = setTimeout(() => this.#writeAddress(), 100);
    this.#keepInSight();
    this.show();
  }

  readonly play = (): void => {
    this.isPlaying = !this.isPlaying;
    if (this.isPlaying) {
      if (this.cursor === this.run.events.length - 1 && !this.isLive) this.#move(0);
      this.#startMoving();
    } else {
      // Snap to an event, since the URL cannot express a position between two.
      this.part = 0;
      this.#writeAddress();
    }
    this.show();
  };

  #startMoving(): void {
    if (this.#isMoving) return;
    this.#isMoving = true;
    this.#frameAt = performance.now();
    requestAnimationFrame(this.#frame);
  }

  readonly #frame = (now: number): void => {
    this.#isMoving = false;
    if (!this.isPlaying || this.#options.signal?.aborted) return;
    const lastEvent = this.run.events.length - 1;
    // Play faster the farther the page is behind the grid.
    if (this.isLive) this.pace = Math.max(8, 3 * (lastEvent - this.cursor));
    this.part += this.pace * Math.min(100, Math.max(0, now - this.#frameAt)) / 1000;
    this.#frameAt = now;
    const passed = Math.floor(this.part);
    const rest = this.part - passed;
    const failure = this.run.head.verdict === "fine" ? Infinity : failureOf(this.run);
    const end = this.cursor < failure ? failure : Infinity;
    const next = Math.min(this.cursor + passed, end, lastEvent);
    if (next > this.cursor) {
      this.#move(next, next === failure ? eventsBehindFailure(this.run) : []);
      this.part = rest;
    }
    if (next === failure || next === lastEvent) {
      // Stop playback at the end, unless the grid is running and will add more events.
      if (!this.isLive) this.play();
    } else {
      this.#drawMail();
      this.#isMoving = true;
      requestAnimationFrame(this.#frame);
    }
  };

  /** The events that are not faded; undefined for all. */
  #chosen(): ReadonlySet<number> | undefined {
    const { traced, run, query } = this;
    if (traced.length > 0) return causesOf(run, traced);
    if (query === "") return undefined;
    if (this.#found?.run !== run || this.#found.query !== query) {
      this.#found = { run, query, events: eventsWith(run, query) };
    }
    return this.#found.events;
  }

  /** Renders the page. */
  show(): void {
    const causes = this.#chosen();
    const other = this.other && { ...this, run: this.other.run };
    const inLanes = (run: ViewedRun): ViewedRun => ({ ...run, ...run.byAgents });
    const drawn = {
      ...this,
      run: inLanes(this.run),
      other: this.other && { ...this.other, run: inLanes(this.other.run) },
    };
    const page = [
      this.#options.header(this),
      other === undefined && this.#options.story?.(),
      other === undefined && (!this.#isReport || this.run.boxes.length > 1) && stage(this),
      statePanel(this),
      this.#controls(),
      h(
        "div",
        { id: "time" },
        timeline(drawn, causes, () => requestAnimationFrame(() => this.#updateVisibleRange())),
        legend(this),
      ),
      eventList(this, causes),
      other && h("div", { id: "other" }, eventList(other, undefined), statePanel(other)),
    ];
    const alone = this.#isReport ? "report" : this.isLive ? "play live" : "play";
    const kind = other === undefined ? alone : "compared";
    render(h("main", { class: kind }, page), this.#options.root ?? document.body);
    this.#drawMail();
  }

  #drawMail(): void {
    const mail = document.getElementById("mail");
    if (mail?.parentElement) render(flyingMail(this, mail.parentElement), mail);
  }

  #writeAddress(): void {
    const { address, signal } = this.#options;
    if (address === undefined || signal?.aborted) return;
    clearTimeout(this.#writing);
    history.replaceState(null, "", address(this.cursor));
  }

  #controls(): ComponentChild {
    const { run, cursor } = this;
    const last = run.events.length - 1;
    const internals = this.#options.internals?.();
    const labelled = (label: string, title: string, act: () => void, disabled = false) =>
      button(label, act, { title, "aria-label": title, disabled });
    const isFirst = this.#isReport && cursor === 0;
    const isLast = this.#isReport && cursor === last;
    return h(
      "nav",
      null,
      labelled("«", "First event", () => this.goTo(0), isFirst),
      labelled("‹", "Previous event (left arrow)", () => this.goTo(cursor - 1), isFirst),
      button(this.isPlaying ? "Stop" : "Play", this.play, { title: "Play or stop (space)" }),
      labelled("›", "Next event (right arrow)", () => this.goTo(cursor + 1), isLast),
      labelled("»", "Last event", () => this.goTo(last), isLast),
      this.isLive
        ? undefined
        : run.head.verdict === "fine"
        ? labelled("First answer", "First answer", () => this.goTo(firstAnswerOf(run)))
        : labelled("Failure", "Where it fails", () =>
          this.goTo(failureOf(run), eventsBehindFailure(run))),
      h("input", {
        type: "range",
        "aria-label": "Event",
        min: 0,
        max: last,
        value: cursor,
        onInput: onValue((event) => this.goTo(Number(event))),
      }),
      !this.isLive &&
        select(`${this.pace}`, paces, (pace) => this.pace = Number(pace), {
          "aria-label": "Speed",
        }),
      h("input", {
        type: "search",
        id: "search",
        placeholder: "Find (/)",
        "aria-label": "Find an event",
        value: this.query,
        onInput: onValue((query) => this.#find(query)),
        onKeyDown: (key: KeyboardEvent) => {
          if (key.key === "Enter") this.#findNext();
          if (key.key === "Escape") (key.target as HTMLInputElement).blur();
          key.stopPropagation();
        },
      }),
      internals && checkbox(" Show internals", internals.areShown, internals.toggle, {
        title: "Replicas, their heartbeats and records, and all else that Ovid adds to your agents",
      }),
      h(
        "output",
        { "aria-live": this.isPlaying ? "off" : "polite" },
        `${cursor + 1} of ${run.events.length}, ${timeOf(run, cursor)}`,
      ),
    );
  }

  #find(query: string): void {
    this.query = query;
    this.traced = [];
    this.show();
  }

  #findNext(): void {
    this.traced = [];
    const found = [...this.#chosen() ?? []];
    const next = found.find((index) => index > this.cursor) ?? found[0];
    if (next !== undefined) this.goTo(next);
  }

  #press(event: KeyboardEvent): void {
    const acts: Readonly<Record<string, () => void>> = {
      ArrowLeft: () => this.goTo(this.cursor - 1),
      ArrowRight: () => this.goTo(this.cursor + 1),
      Home: () => this.goTo(0),
      End: () => this.goTo(this.run.events.length - 1),
      Escape: () => this.#find(""),
      Enter: () => this.goTo(this.cursor, [this.cursor]),
      n: () => this.#findNext(),
      "/": () => document.getElementById("search")?.focus(),
      " ": this.play,
    };
    const act = acts[event.key] ?? this.#actOf(event.key);
    const { target } = event;
    const isControl = target instanceof HTMLElement &&
      target.matches("input:not([type=checkbox]), select");
    const isPressed = target instanceof HTMLElement &&
      target.matches("a, summary, button, input") &&
      /^( |Enter)$/.test(event.key);
    if (act === undefined || isControl || isPressed || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    act();
  }

  /** The action for a key: a digit selects a box, and a letter acts on it. */
  #actOf(key: string): (() => void) | undefined {
    const { run, hands } = this;
    if (hands === undefined) return undefined;
    const event = run.events[this.cursor];
    if (event?.kind === "mail" && event.fate === undefined) {
      if (key === "m") return () => hands.lose?.();
      if (key === "d") return () => hands.delay?.();
    }
    const box = run.boxes.filter((each) => !run.people.has(each))[Number(key) - 1];
    if (box !== undefined) return () => chooseBox(this, box);
    const home = this.agent === undefined ? undefined : homeOf(this);
    return home === undefined
      ? undefined
      : actsFor(this, home).find((each) => each.key === key)?.act;
  }

  #resetVisibleRange(): void {
    this.last = 0;
    this.#updateVisibleRange();
  }

  /** Updates the range of visible events, and draws them with a margin on either side. */
  #updateVisibleRange(): void {
    const scroll = document.getElementById("scroll");
    if (scroll === null) return;
    const { step } = this.run;
    const first = Math.floor(scroll.scrollLeft / step);
    const last = Math.ceil((scroll.scrollLeft + scroll.clientWidth) / step);
    if (first >= this.first && last <= this.last && this.last > 0) return;
    this.first = Math.max(0, first - 40);
    const columns = Math.max(this.run.events.length, this.other?.run.events.length ?? 0);
    this.last = Math.min(columns, last + 40);
    this.show();
  }

  #keepInSight(): void {
    const scroll = document.getElementById("scroll");
    if (scroll === null) return;
    const x = (this.cursor + 0.5) * this.run.step;
    if (x < scroll.scrollLeft + 40 || x > scroll.scrollLeft + scroll.clientWidth - 40) {
      // Put the cursor near the right edge, to show what led to it. `ovid play` centres it, since
      // later events matter too.
      scroll.scrollLeft = x - scroll.clientWidth * (this.#isReport || this.isLive ? 0.85 : 0.5);
    }
  }
}
