// The state of the viewer, which all parts of the page share.

import { type ComponentChild, h } from "preact";
import type { StepState } from "../../sim/report/narrative/entry.ts";
import type { ViewedRun } from "./run.ts";

export interface ViewerState {
  run: ViewedRun;
  other: Other | undefined;
  /** Whether the run is a grid that is running now. */
  readonly isLive: boolean;
  cursor: number;
  /** The playback's progress towards the next event, from 0 to 1. */
  part: number;
  /**
   * The events whose causes are highlighted, while all others are faded. If empty, nothing is
   * faded.
   */
  traced: readonly number[];
  /** The agent whose state is shown; undefined to follow the current event. */
  agent: string | undefined;
  /** The selected box; undefined for the box that runs `agent`. */
  box: string | undefined;
  /** The entity of `agent` whose state is shown; undefined for all. */
  key?: string | undefined;
  /** The state that a chosen step of `agent` has left. It is shown until the cursor moves. */
  step?: StepState | undefined;
  isPlaying: boolean;
  /** The playback speed, in events per second. */
  pace: number;
  query: string;
  /** The range of events that is drawn, from `first` to `last`. */
  first: number;
  last: number;
  /** The user's controls over the boxes; undefined for a run that is over. */
  readonly hands: Hands | undefined;
  goTo(event: number, traced?: readonly number[]): void;
  /** Shows the state of an agent, or with undefined follows the current event. */
  choose(agent: string | undefined, box?: string): void;
}

/**
 * The switch between showing only the grid file's agents, and also the internals that Ovid adds.
 */
export interface Internals {
  readonly areShown: boolean;
  toggle(): void;
}

/** Whether a URL's fragment asks for internals; undefined if it does not say. */
export function readInternals(hash: string): boolean | undefined {
  const [, value] = /[#&]internals=(on|off)(&|$)/.exec(hash) ?? [];
  return value === undefined ? undefined : value === "on";
}

/** The part of a URL's fragment for this setting; none if it is the default. */
export const formatInternals = (areShown: boolean, byDefault = false): string[] =>
  areShown === byDefault ? [] : [`internals=${areShown ? "on" : "off"}`];

/** A run to compare another one with. */
export interface Other {
  readonly run: ViewedRun;
  /** The first event that differs between the two runs. */
  readonly difference: number;
}

/** The actions that the user can take on a run while it plays. */
export interface Hands {
  readonly kinds: readonly ActKind[];
  /** When all faults end, in virtual microseconds. No action is possible after that. */
  readonly untilUs: number;
  /** Why no action on this box is possible; undefined if one is. */
  whyNot?(box: string): string | undefined;
  /** Whether this action is in effect now. */
  isOn(kind: ActKind, box: string, from?: string): boolean;
  /** Starts this action now, or ends it if it is in effect. Later actions are undone. */
  toggle(kind: ActKind, box: string, from?: string): void;
  /** Drops the message that arrived in the current event. */
  lose?(): void;
  /** Delays the message that arrived in the current event. */
  delay?(): void;
}

/** The kinds of actions. `partition` cuts a box off from all others, or cuts one link. */
export const actKinds = [
  "kill",
  "powerCut",
  "lostDisk",
  "pause",
  "partition",
  "jump",
  "call",
] as const;

export type ActKind = typeof actKinds[number];

/** A button with a label, a click handler, and further attributes. */
export const button = (
  label: ComponentChild,
  onClick: () => void,
  more: { readonly [attribute: string]: unknown } = {},
): ComponentChild => h("button", { type: "button", onClick, ...more }, label);

/** A checkbox inside its label. `more` has attributes for the label. */
export const checkbox = (label: string, checked: boolean, onChange: () => void, more = {}) =>
  h("label", more, h("input", { type: "checkbox", checked, onChange }), label);

/** A listener that passes on the value of its control. */
export const onValue = (take: (value: string) => void) => (event: Event): void =>
  take((event.currentTarget as HTMLInputElement).value);

export type SelectOption = readonly [value: string, words: string];

export function select(
  value: string,
  choices: readonly SelectOption[],
  change: (value: string) => void,
  more = {},
): ComponentChild {
  const options = choices.map(([value, words]) => h("option", { key: value, value }, words));
  return h("select", { value, onChange: onValue(change), ...more }, options);
}
