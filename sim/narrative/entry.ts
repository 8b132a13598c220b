// What the story of a service is made of: a list of entries, each of which can become one line.

import { outline } from "../../core/data/outline.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { shorten } from "../diagram/mermaid.ts";

/** An entity, or an agent without `keyedBy`. A run has one object for each. */
export interface Entity {
  readonly agent: string;
  readonly key: string | undefined;
}

/** Something that a fault has taken from an entity. */
export interface Loss {
  readonly entity: Entity;
  readonly what: string;
  /** Whether Ovid makes up for it, as it repeats an attempt. */
  readonly isRepeated?: boolean;
  /** The step that had made it, or that is lost itself. */
  readonly step?: Entry | undefined;
}

/** See the top of this file. */
export interface Entry {
  /** `step`: a handler has run. `attempt`: of an activity. `delay`: what held up a message. */
  readonly kind: "step" | "attempt" | "delay" | "fault" | "remark";
  readonly atUs: number;
  /** How much time the run had skipped by then. */
  readonly skippedMs: number;
  entity?: Entity;
  /** What has happened, such as the message that a handler has taken. */
  head: string;
  /** For a step, as in the definition: `on.add`. */
  handler?: string;
  /** The JSON of a request that it was the last to serve, and that was never answered. */
  unanswered?: string;
  /** What came of it. */
  readonly effects: string[];
  /** The step that has sent its message, or begun its activity. */
  cause?: Entry | undefined;
  /** Whether it has changed a state, or begun anything. */
  changes?: boolean;
  /** Set for a timeout, a failure, a duplicate, and a message or an answer that never came. */
  isUnusual?: boolean;
  /** The first line of the error, if its handler has thrown. */
  thrown?: string;
  hasRecords?: boolean;
  isQuery?: boolean;
  /** Set for a step whose records were lost. */
  isUndone?: boolean;
  /** The simulated clients that it serves or answers. */
  readonly clients: string[];
  readonly losses: Loss[];
}

const keyColumnsMax = 24;
const valueColumnsMax = 90;

/** `orders key1`. */
export function nameOf({ agent, key }: Entity): string {
  if (key === undefined) return agent;
  return `${agent} ${shorten(/^[\w.@-]+$/.test(key) ? key : JSON.stringify(key), keyColumnsMax)}`;
}

/** A value as short JSON. */
export function formatValue(value: unknown): string {
  const json = outline(value, { depthMax: 4, entriesMax: 12, parts: 40 });
  return shorten(JSON.stringify(json), valueColumnsMax);
}

/** A message without its tags, and without the field that names its entity. */
export function formatMessage(message: unknown, keyedBy?: string): string {
  const { type, ...body } = fieldsOf(message);
  const own = Object.entries(body).filter(([name]) =>
    name !== keyedBy && !name.startsWith("ovid.")
  );
  return own.length === 0 ? `${type}` : `${type} ${formatValue(Object.fromEntries(own))}`;
}
