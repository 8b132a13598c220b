// Stores the attrs with which an agent's records were applied. A grid may change the attrs at any
// time, and a replay with the new attrs could produce a different initial state, or different
// entities, than the live run did. So a box writes an attrs record among the agent's records. It
// does so only together with another record, since an agent that has stored nothing must have no
// data on disk.
//
// A replicated agent needs no attrs records: its group's log has the attrs of each term.

import type { Json } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import { assert } from "../../error.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { validate } from "../../schema/schema.ts";
import { checkpointOf, countRecords, recordsOf } from "./image.ts";
import { ledgerStart } from "./ledger.ts";

/**
 * The prefix of an attrs record, which an agent's own records cannot have. Despite the field's
 * name, this record creates no ledger.
 */
const recordStart = `${ledgerStart}["attrs",`;
const recordEnd = "]}";

export const isAttrsRecord = (text: string): boolean => text.startsWith(recordStart);

/**
 * Encodes an attrs record.
 *
 * @param given The raw attrs from the grid, before schema validation.
 */
export const formatAttrsRecord = (given: unknown): string =>
  `${recordStart}${JSON.stringify(given)}${recordEnd}`;

const parseAttrsRecord = (text: string): Json =>
  readJson(text.slice(recordStart.length, -recordEnd.length)) as Json;

/**
 * Validates recorded attrs with the current schema. Newer code may require a new attr, or reject an
 * old one. The `present` attrs then fill in, and as many earlier values as possible are kept.
 * Returns undefined if the schema rejects every combination that is tried.
 */
export function readEarlierAttrs(
  { attrs: schema }: AgentDefinition,
  earlier: unknown,
  present: unknown,
): { readonly value: unknown } | undefined {
  const merged = { ...fieldsOf(present), ...fieldsOf(earlier) };
  const shared = Object.entries(merged).filter(([name]) => Object.hasOwn(fieldsOf(present), name));
  for (const attrs of [earlier, merged, Object.fromEntries(shared), present]) {
    const verdict = validate(schema, attrs);
    if (verdict.ok) return verdict;
  }
  return undefined;
}

/**
 * The attrs with which to replay the records that follow an attrs record; the current attrs if
 * `record` is undefined.
 *
 * @param given The current raw attrs from the grid.
 * @param present The current attrs after schema validation.
 */
export function attrsInRecord(
  definition: AgentDefinition,
  record: string | undefined,
  given: unknown,
  present: unknown,
): unknown {
  if (record === undefined || record === formatAttrsRecord(given)) return present;
  return readAttrsRecord(definition, record, given, present);
}

/**
 * Parses an attrs record, and validates it with {@linkcode readEarlierAttrs}. Returns `fallback` if
 * the schema rejects it.
 */
export function readAttrsRecord(
  definition: AgentDefinition,
  record: string,
  given: unknown,
  fallback: unknown,
): unknown {
  const earlier = readEarlierAttrs(definition, parseAttrsRecord(record), given);
  return earlier === undefined ? fallback : deepFreeze(earlier.value);
}

/**
 * Finds the first attrs record. Returns undefined without a search if the agent's code reads no
 * attrs.
 */
export function firstAttrsRecord(
  definition: AgentDefinition,
  records: Iterable<string>,
): string | undefined {
  if (definition.derived?.readsAttrs === false) return undefined;
  for (const record of records) if (isAttrsRecord(record)) return record;
}

export function deepFreeze(value: unknown): unknown {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const part of Object.values(value)) deepFreeze(part);
  }
  return value;
}

/** Tracks whether an agent must write an attrs record before its next record. */
export class RecordedAttrs {
  /**
   * Whether the journal has the current attrs, so that the next record needs no attrs record first.
   */
  isCurrent = false;
  /** Whether the journal has older records, which no attrs record precedes. */
  isMissing = false;
  /** Whether the agent has stored nothing yet, in a record or in a snapshot. */
  isBlank = false;
  /**
   * The attrs from which the initial state was built, kept until the first record. A snapshot does
   * not clear them, since writing it may fail.
   */
  #initial: unknown;

  /** The tracker for an agent that starts without stored data, with the attrs `given`. */
  static ofBlank(given: unknown): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isBlank = true;
    recorded.#initial = given;
    return recorded;
  }

  /** The tracker for an agent that was rebuilt from `image`. */
  static ofImage(definition: AgentDefinition, image: DurableImage | undefined): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isMissing = countRecords(image) > 0 && checkpointOf(image) === undefined &&
      firstAttrsRecord(definition, recordsOf(image)) === undefined;
    return recorded;
  }

  /** The tracker for a successor instance, which keeps the state but may have other attrs. */
  inherited(): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isMissing = this.isMissing;
    recorded.isBlank = this.isBlank;
    recorded.#initial = this.#initial;
    return recorded;
  }

  /**
   * Called when a snapshot begins. The snapshot may replace all records so far, so the attrs must
   * be recorded again.
   */
  captured(): void {
    this.isCurrent = this.isBlank = false;
  }

  /**
   * Returns the attrs to record before the next record, oldest first, and marks them as recorded.
   */
  take(given: unknown): unknown[] {
    assert(!this.isCurrent, "only attrs that the journal may lack are recorded");
    const initial = this.#initial;
    this.#initial = undefined;
    this.isCurrent = true;
    this.isMissing = this.isBlank = false;
    return initial === undefined || initial === given ? [given] : [initial, given];
  }
}
