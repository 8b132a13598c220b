// The view "Messages": shows the live trace of a running grid. With --control it also kills, pauses
// and starts boxes. The boxes are traced only while this view is open.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { count } from "../../core/text/wording.ts";
import { isPartOf } from "../../core/grid/parts.ts";
import { type LiveEvent, LiveTrace } from "../viewer/live.ts";
import type { ViewedRun } from "../viewer/run.ts";
import {
  type ActKind,
  button,
  formatInternals,
  type Hands,
  readInternals,
} from "../viewer/view.ts";
import { Viewer } from "../viewer/viewer.ts";
import type { ConsoleAction, StartAction } from "./action_panel.ts";
import type { ConfirmationTexts } from "./confirmation.ts";
import { formatPlace } from "./place.ts";
import type { BoxControl, PageSettings } from "./protocol.ts";

/** How often the viewer is updated with new events. */
const refreshMs = 200;

/** What the dialog says before a box stops serving. */
const confirmations: Readonly<Partial<Record<string, ConfirmationTexts>>> = {
  kill: {
    consequence:
      "Its process ends at once, and its agents are down unless another box takes over. What it has acknowledged stays. Its running activities are interrupted, and run again.",
    label: "Kill it",
  },
  pause: {
    consequence:
      "It answers nothing until you let it go on, and its agents are down unless another box takes over. That box then runs its activities again.",
    label: "Pause it",
    isReversible: true,
  },
};

function boxAction(verb: string, box: string): ConsoleAction {
  return {
    title: `${verb.charAt(0).toUpperCase()}${verb.slice(1)} box ${box}`,
    confirmation: confirmations[verb],
    async run() {
      const answer = await fetch(`act/${verb}/${encodeURIComponent(box)}`, { method: "POST" });
      if (!answer.ok) throw new Error(await answer.text());
      return { words: "accepted" };
    },
  };
}

type MessagesProps = PageSettings & { readonly act: StartAction };

export function Messages(settings: MessagesProps): ComponentChild {
  const root = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const closing = new AbortController();
    if (root.current !== null) new LiveView(settings, root.current, closing.signal);
    return () => closing.abort();
  }, []);
  return h("div", { id: "messages", ref: root });
}

class LiveView {
  readonly #withInternals: LiveTrace;
  readonly #withoutInternals: LiveTrace;
  readonly #viewer: Viewer;
  readonly #act: StartAction;
  readonly #elsewhere = new Set<string>();
  #live: LiveTrace;
  /** The trace's counters when the viewer last read it, to detect new and discarded events. */
  #shown = { told: 0, forgotten: 0, version: 0 };
  #trouble = "";

  constructor(
    { grid, homes, subject, mayControl, act }: MessagesProps,
    root: HTMLElement,
    signal: AbortSignal,
  ) {
    this.#act = act;
    this.#withInternals = new LiveTrace(grid, homes, Date.now());
    this.#withoutInternals = new LiveTrace(grid, homes, Date.now(), true);
    this.#live = readInternals(location.hash) ? this.#withInternals : this.#withoutInternals;
    for (const type of new URLSearchParams(location.hash.slice(1)).getAll("without")) {
      this.#leaveOut(type, true);
    }
    const viewer = this.#viewer = new Viewer(this.#live.read(), {
      isLive: true,
      root,
      signal,
      header: () => this.#toolbar(),
      internals: () => ({
        areShown: this.#live === this.#withInternals,
        toggle: () => this.#toggleInternals(),
      }),
      ...mayControl ? { hands: this.#hands } : {},
    });
    const agents = Object.values(viewer.run.head.boxes).flat();
    viewer.agent = agents.find((agent) => agent === subject || isPartOf(agent, subject)) ??
      agents[0];
    viewer.open();
    viewer.play();
    this.#follow(signal);
  }

  #follow(signal: AbortSignal): void {
    const source = new EventSource("events");
    source.onmessage = ({ data }) => {
      const told: LiveEvent | BoxControl = JSON.parse(data);
      if (told.kind === "control") return this.#noteControl(told);
      for (const each of [this.#withInternals, this.#withoutInternals]) each.add(told);
    };
    source.onopen = () => this.#say("");
    source.onerror = () => this.#say("No messages arrive. The page is trying to reconnect.");
    const timer = setInterval(() => {
      if (this.#live.version === this.#shown.version) return;
      if (!this.#viewer.isPlaying) return this.#viewer.show();
      const gone = this.#live.forgotten - this.#shown.forgotten;
      this.#viewer.extend(this.#read(), gone);
    }, refreshMs);
    signal.addEventListener("abort", () => {
      source.close();
      clearInterval(timer);
    });
  }

  #noteControl({ box, isHere }: BoxControl): void {
    if (isHere) this.#elsewhere.delete(box);
    else this.#elsewhere.add(box);
    this.#viewer.show();
  }

  get #leftOut(): string[] {
    return [...this.#live.types].flatMap(([type, isLeftOut]) => isLeftOut ? type : []);
  }

  #leaveOut(type: string, isLeftOut: boolean): void {
    for (const each of [this.#withInternals, this.#withoutInternals]) {
      each.types.set(type, isLeftOut);
    }
  }

  #writeAddress(): void {
    const without = this.#leftOut.map((type) => `without=${encodeURIComponent(type)}`);
    const fields = [...formatInternals(this.#live === this.#withInternals), ...without].join("&");
    history.replaceState(
      null,
      "",
      fields === "" ? formatPlace({ view: "messages" }) : `#${fields}`,
    );
  }

  /** Reads the trace for the viewer, and records its counters in `#shown`. */
  #read(): ViewedRun {
    const { told, forgotten, version } = this.#live;
    this.#shown = { told, forgotten, version };
    return this.#live.read();
  }

  #toggleInternals(): void {
    this.#live = this.#live === this.#withInternals ? this.#withoutInternals : this.#withInternals;
    this.#viewer.exchange(this.#read());
    this.#writeAddress();
  }

  #say(trouble: string): void {
    this.#trouble = trouble;
    this.#viewer.show();
  }

  readonly #hands: Hands = {
    kinds: ["kill", "pause"],
    untilUs: Infinity,
    whyNot: (box) =>
      this.#elsewhere.has(box)
        ? `Box ${box} runs on another machine or in a container, so this page cannot kill, pause or start it.`
        : undefined,
    isOn: (kind, box) =>
      kind === "kill" && this.#live.stateOf(box) === "down" ||
      kind === "pause" && this.#live.stateOf(box) === "paused",
    toggle: (kind, box) => {
      const endings: Partial<Record<ActKind, string>> = { kill: "start", pause: "resume" };
      const ending = this.#hands.isOn(kind, box) ? endings[kind] : undefined;
      this.#act(boxAction(ending ?? kind, box));
      if (!this.#viewer.isPlaying) this.#viewer.play();
    },
  };

  #toolbar(): ComponentChild {
    const held = this.#live.told - this.#shown.told;
    const types = Array.from(this.#live.types, ([type, isLeftOut]) =>
      button(type, () => {
        this.#leaveOut(type, !isLeftOut);
        this.#writeAddress();
        this.#viewer.show();
      }, { "aria-pressed": isLeftOut }));
    return h(
      "div",
      { class: "toolbar" },
      h(
        "details",
        null,
        h("summary", null, `Leave out ${this.#leftOut.join(", ") || "messages by type"}`),
        h("p", { class: "did" }, types.length === 0 ? "No messages yet." : types),
      ),
      !this.#viewer.isPlaying &&
        h(
          "span",
          null,
          "The picture stands still; Play goes on with the present.",
          held > 0 && ` ${count(held, "event")} since.`,
        ),
      this.#trouble !== "" && h("span", { role: "alert", class: "failed" }, this.#trouble),
    );
  }
}
