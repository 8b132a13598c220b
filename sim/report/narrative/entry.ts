// What the story of a service is made of: a list of entries, each of which can become one line.

import type { Json } from "../../../core/data/data.ts";
import { outline } from "../../../core/data/outline.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { childTypes } from "../../../core/workflow/protocol.ts";
import { stringCut } from "./abbreviations.ts";

/**
 * An entity, or an agent without `keyedBy`. A run has one object for each, so they can be compared
 * by identity.
 *
 * @internal
 */
export interface NarratedEntity {
  readonly agent: string;
  readonly key: string | undefined;
}

/** Something that an entity has lost through a fault, such as a timer or an uncommitted step. */
export interface FaultLoss {
  readonly entity: NarratedEntity;
  readonly what: string;
  /** Whether Ovid recovers from the loss, for example by repeating an attempt. */
  readonly isRepeated?: boolean;
  /** The step that had created the lost thing, or that is itself lost. */
  readonly step?: StoryEntry | undefined;
}

/** The state of an entity, or of an agent without `keyedBy`, when a handler has ended. */
export interface StepState {
  /** Null if the step has deleted the entity. */
  readonly state: Json;
  /** The paths in the state that the step has changed. */
  readonly changed: readonly (readonly string[])[];
}

/** A line of a story, and the moment of the run that it describes, as far as that is known. */
export interface ToldLine extends Pick<StoryEntry, "event" | "after"> {
  readonly text: string;
}

/** Something that has happened in a run, and can become one line of its story. */
export interface StoryEntry {
  /**
   * `step`: a handler has run. `attempt`: an attempt of an activity. `delay`: a message was held
   * up. `outage`: a link or a box stops, slows down or recovers, and keeps its state. `wait`: an
   * open workflow run still waits.
   */
  readonly kind: "step" | "attempt" | "delay" | "fault" | "outage" | "remark" | "wait";
  readonly atUs: number;
  /** How much time the run had skipped by then. */
  readonly skippedMs: number;
  /** The index of the world's event that this entry belongs to. */
  readonly event?: number | undefined;
  /** For a step: the state that it has left. Several steps may run between two events. */
  after?: StepState | undefined;
  entity?: NarratedEntity;
  /** What has happened, such as the message that a handler has taken. */
  head: string;
  /** For a step, as in the definition: `on.add`. */
  handler?: string;
  /** The JSON of a request that was never answered, if this step was the last to work on it. */
  unanswered?: string;
  /** The effects of the step or attempt, in words. */
  readonly effects: string[];
  /** The step that sent this entry's message, or began its activity. */
  cause?: StoryEntry | undefined;
  /** Whether the step has changed a state, or started any work. */
  changes?: boolean;
  /** Set for a timeout, a failure, a duplicate, and a message or an answer that never came. */
  isUnusual?: boolean;
  /** The first line of the error, if the step's handler has thrown. */
  thrown?: string;
  /** The error with which a workflow run got stuck in this step. */
  stuck?: string;
  /** Set for a step that has started or cancelled the run of a workflow. */
  controlsRun?: boolean;
  hasRecords?: boolean;
  isQuery?: boolean;
  /** Set for a step whose records were lost. */
  isUndone?: boolean;
  /** The simulated clients that the step serves or answers. */
  readonly clients: string[];
  readonly losses: FaultLoss[];
}

/** The fields between a workflow and its child that only Ovid reads. */
const childFields = ["refusesOtherInput", "isUndoFailed", "cause"];

const isOfChild = (type: unknown): boolean => Object.values<unknown>(childTypes).includes(type);

/** The name of a message type. Messages to a child workflow lose their prefix `workflow.`. */
export const nameOfType = (type: unknown): string =>
  isOfChild(type) ? `${type}`.replace("workflow.", "") : `${type}`;

/**
 * The name of an entity, as `orders key1`. A long or unusual key is quoted, so that it is shortened
 * as in a message.
 */
export function nameOf({ agent, key }: NarratedEntity): string {
  if (key === undefined) return agent;
  const quoted = JSON.stringify(key);
  const isPlain = /^[\w.@-]+$/.test(key) && quoted.length <= stringCut.lengthMax;
  return `${agent} ${isPlain ? key : quoted}`;
}

/**
 * A value as JSON, without its deep parts. Strings stay whole here: they are shortened later, once
 * all strings of the story are known.
 */
export function formatValue(value: unknown): string {
  const room = { depthMax: 4, entriesMax: 12, parts: 40, textLengthMax: Infinity };
  return JSON.stringify(outline(value, room));
}

/** A message without its tags, and without the field that names its entity. */
export function formatMessage(message: unknown, keyedBy?: string): string {
  const { type, ...body } = fieldsOf(message);
  const own = Object.entries(body).filter(([name]) =>
    name !== keyedBy && !name.startsWith("ovid.") &&
    !(isOfChild(type) && childFields.includes(name))
  );
  const name = nameOfType(type);
  return own.length === 0 ? name : `${name} ${formatValue(Object.fromEntries(own))}`;
}
