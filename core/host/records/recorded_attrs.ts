// The attrs with which an agent's records were applied. A grid may give the agent others at any time, and a replay with
// those would make another initial state, or other entities, than the live run did. So a box stores the attrs among the
// records. It does that only together with another record, since an agent that has stored nothing must have no data.
//
// A group needs no such records: its log has the attrs of each term.

import type { Json } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { validate } from "../../schema/schema.ts";
import { checkpointOf, countRecords, recordsOf } from "./image.ts";
import { ledgerField } from "./ledger.ts";

/** No agent can append a record that begins so. It makes no ledger. */
const recordStart = `{"${ledgerField}":["attrs",`;
const recordEnd = "]}";

export const isAttrsRecord = (text: string): boolean => text.startsWith(recordStart);

/** @param given The attrs as the grid has them, before their schema has read them. */
export const formatAttrsRecord = (given: unknown): string =>
  `${recordStart}${JSON.stringify(given)}${recordEnd}`;

const parseAttrsRecord = (text: string): Json =>
  readJson(text.slice(recordStart.length, -recordEnd.length)) as Json;

/**
 * Earlier attrs, as the present schema reads them; undefined if it refuses all that is tried. Newer code may need a
 * further attr, or no longer take one. The present attrs then fill in, and as many earlier values as possible are kept.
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
 * The attrs with which the records after this one were applied; the present ones if there is no such record.
 *
 * @param given The present attrs as the grid has them, and `present` as their schema has read them.
 */
export function attrsInRecord(
  definition: AgentDefinition,
  record: string | undefined,
  given: unknown,
  present: unknown,
): unknown {
  if (record === undefined || record === formatAttrsRecord(given)) return present;
  const earlier = readEarlierAttrs(definition, parseAttrsRecord(record), given);
  return earlier === undefined ? present : deepFreeze(earlier.value);
}

/** Undefined also for code that reads no attrs, so that its records need not be searched. */
export function firstAttrsRecord(
  definition: AgentDefinition,
  records: Iterable<string>,
): string | undefined {
  if (definition["~readsAttrs"] === false) return undefined;
  for (const record of records) if (isAttrsRecord(record)) return record;
}

export function deepFreeze(value: unknown): unknown {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const part of Object.values(value)) deepFreeze(part);
  }
  return value;
}

/** What the disk knows of the attrs of one agent. */
export class RecordedAttrs {
  /** Whether the next record may follow without one of the attrs. */
  isCurrent = false;
  /** Whether the disk has records of an earlier release, and no attrs for them. */
  isMissing = false;
  /** Whether neither a record nor a snapshot has anything of the agent. */
  isBlank = false;
  /** The attrs of the initial state, until the first record. A snapshot does not replace them, since it may fail. */
  #initial: unknown;

  /** The agent was built from nothing. */
  static ofBlank(given: unknown): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isBlank = true;
    recorded.#initial = given;
    return recorded;
  }

  /** The agent was built from these data. */
  static ofImage(definition: AgentDefinition, image: DurableImage | undefined): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isMissing = countRecords(image) > 0 && checkpointOf(image) === undefined &&
      firstAttrsRecord(definition, recordsOf(image)) === undefined;
    return recorded;
  }

  /** For an instance that goes on with the same state, maybe under other attrs. */
  inherited(): RecordedAttrs {
    const recorded = new RecordedAttrs();
    recorded.isMissing = this.isMissing;
    recorded.isBlank = this.isBlank;
    recorded.#initial = this.#initial;
    return recorded;
  }

  /** A snapshot may replace all records so far, and those of the attrs with them. */
  captured(): void {
    this.isCurrent = this.isBlank = false;
  }

  /** The attrs to store before the next record, oldest first. They count as stored from now on. */
  take(given: unknown): unknown[] {
    const initial = this.#initial;
    this.#initial = undefined;
    this.isCurrent = true;
    this.isMissing = this.isBlank = false;
    return initial === undefined || initial === given ? [given] : [initial, given];
  }
}
