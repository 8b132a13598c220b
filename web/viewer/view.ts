// What the reader looks at, and what all parts of the page share.

import { type ComponentChild, h } from "preact";
import type { Run } from "./run.ts";

export interface View {
  run: Run;
  other: Other | undefined;
  /** Whether the run is a grid that is running now. */
  readonly isLive: boolean;
  cursor: number;
  /** How much of the way to the next event has passed, from 0 to 1. */
  part: number;
  /** Events whose causes are shown, and all else faded; none for everything. */
  traced: readonly number[];
  /** The agent whose state is shown; undefined for that of the event. */
  agent: string | undefined;
  /** The box that was chosen; undefined for the one that runs that agent. */
  box: string | undefined;
  /** The entity of that agent whose state is shown; undefined for all. */
  key?: string | undefined;
  isPlaying: boolean;
  /** Events a second. */
  pace: number;
  query: string;
  /** The events that are in sight. */
  first: number;
  last: number;
  /** What the reader can do to the boxes; undefined for a run that is over. */
  readonly hands: Hands | undefined;
  goTo(event: number, traced?: readonly number[]): void;
  /** Shows the state of an agent; undefined for that of the event. */
  choose(agent: string | undefined, box?: string): void;
}

/** The switch between a grid as it was written, and all that Ovid makes of it. */
export interface Internals {
  readonly areShown: boolean;
  toggle(): void;
}

/** Whether an address asks for internals; undefined if it does not say. */
export function readInternals(hash: string): boolean | undefined {
  const [, value] = /[#&]internals=(on|off)(&|$)/.exec(hash) ?? [];
  return value === undefined ? undefined : value === "on";
}

/** The parts of an address that say so, unless it is what the page shows anyway. */
export const formatInternals = (areShown: boolean, byDefault = false): string[] =>
  areShown === byDefault ? [] : [`internals=${areShown ? "on" : "off"}`];

/** A run to compare another one with. */
export interface Other {
  readonly run: Run;
  /** The first event that is not the same in both. */
  readonly difference: number;
}

/** What somebody can do to a run while it plays. */
export interface Hands {
  readonly kinds: readonly ActKind[];
  /** When all faults end, in virtual microseconds: nothing can be done after it. */
  readonly untilUs: number;
  /** Whether this was done and has not ended. */
  isOn(kind: ActKind, box: string, from?: string): boolean;
  /** Does it now, or ends it. What was done later than now is undone. */
  toggle(kind: ActKind, box: string, from?: string): void;
  /** Lets the message get lost that has arrived with the present event. */
  lose?(): void;
  /** Lets this message take longer. */
  delay?(): void;
}

/** What can be done; `partition` cuts off a box from all others, or cuts one link. */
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

/** A button, with what it says and does, and more attributes. */
export const button = (
  label: ComponentChild,
  onClick: () => void,
  more: { readonly [attribute: string]: unknown } = {},
): ComponentChild => h("button", { type: "button", onClick, ...more }, label);

/** A checkbox in its label, which gets the attributes. */
export const checkbox = (label: string, checked: boolean, onChange: () => void, more = {}) =>
  h("label", more, h("input", { type: "checkbox", checked, onChange }), label);

/** A listener that passes on the value of its control. */
export const onValue = (take: (value: string) => void) => (event: Event): void =>
  take((event.currentTarget as HTMLInputElement).value);

export type Choice = readonly [value: string, words: string];

export function select(
  value: string,
  choices: readonly Choice[],
  change: (value: string) => void,
  more = {},
): ComponentChild {
  const options = choices.map(([value, words]) => h("option", { key: value, value }, words));
  return h("select", { value, onChange: onValue(change), ...more }, options);
}
