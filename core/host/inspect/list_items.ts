// Encodes the entities of a page, and joins them into a result. An entity is encoded as soon as it is
// made, and hosts, proxies and gateways then pass on its text. Some entities stay objects, which only a
// link encodes: those that have failed or are very large, and all for a receiver that takes no texts.

import { readJson } from "../../data/json.ts";
import { isWithinBytes, validateValueBytes, wrapperBytesMax } from "../../data/lengths.ts";
import type { EntitySummary, Inspections, Results } from "../../messages/inspection.ts";
import { type Found, pageOf, placeLength } from "./pages.ts";
import { type ListedAgent, listOptionsOf, ownRowFields } from "../../contract/rows.ts";
import { ownValue } from "../../data/record.ts";
import { literalFieldsOf } from "../../definitions/literal_fields.ts";
import { cursorPartOf, joinCursor } from "../../messages/changes.ts";

/** An entity of a page, or its JSON. An entity with an `error` is never JSON. */
export type ListItem = EntitySummary | string;

export type ListQuestion = Inspections["ovid.entities"] & { readonly type: string };

/** The bytes reserved in a message for sort positions, the cursor and tags. */
const marginBytes = 32_768;

export const listItemOf = (entity: EntitySummary, wantsText: boolean): ListItem =>
  wantsText && entity.error === undefined ? JSON.stringify(entity) : entity;

/**
 * Returns the long `item` of an entity if a message can hold it. Otherwise returns the entity as an
 * object, or a failure in its place.
 */
export function withinLimits(
  item: ListItem,
  entity: EntitySummary,
  question: ListQuestion,
): ListItem {
  const shortened = withinMessage(withinPage(entity), question);
  // A text is escaped once more in a message, which can double its length.
  return shortened === entity && fitsMessage(item, question) ? item : shortened;
}

/**
 * The result for a page that has the entities of all shards.
 *
 * @throws {Refusal} if all shards have found the same problem.
 */
export function listResultOf(
  found: Found<ListItem>,
  question: ListQuestion,
  agent: ListedAgent,
): Results["ovid.entities"] {
  const { items, ...cursor } = pageOf(found, question.orderBy);
  const { unplaced = [], positions } = found;
  const parts = positions?.map(([key, position]) => cursorPartOf(question.rows, key, position));
  const isPacked = question.mayPack && items.every((item) => typeof item === "string");
  const entities = isPacked && unplaced.length === 0 ? [] : items.map(entityOf);
  const lost = unplaced.filter(({ key }) => !entities.some((entity) => entity.key === key));
  const page = {
    items: isPacked ? [] : entities,
    ...cursor,
    ...isPacked && { packed: `[${items.join()}]` },
    ...isPacked && question.bareAnswers && { bareCount: items.length },
    ...lost.length > 0 && { lost },
    ...parts && { cursor: joinCursor(parts) },
  };
  if (question.type !== "ovid.entities" || !question.withSortable) return page;
  const { sortable, hasSearch } = listOptionsOf(agent, question.rows);
  return {
    ...page,
    sortable,
    ...hasSearch && { hasSearch },
    ...agent.rows && { collections: Object.keys(agent.rows) },
    ...question.rows !== undefined && { rowFields: rowFieldsOf(agent, question.rows) },
  };
}

function rowFieldsOf({ rows = {} }: ListedAgent, collection: string): string[] {
  const index = ownValue(rows, collection)?.index;
  return [...ownRowFields, ...index ? literalFieldsOf(String(index)) ?? [] : []];
}

const entityOf = (item: ListItem): EntitySummary =>
  typeof item === "string" ? readJson(item) as EntitySummary : item;

/**
 * Turns an answer that is too large into a failure, so that it does not block the entities behind
 * it.
 */
function withinPage(entity: EntitySummary): EntitySummary {
  const { answer, ...rest } = entity;
  const problem = validateValueBytes(answer);
  if (problem === undefined) return entity;
  return { ...rest, error: { code: "tooLarge", why: `the answer is ${problem}` } };
}

/**
 * Turns an entity that no message can hold into a failure, so that its long key does not block the
 * entities behind it.
 */
function withinMessage(entity: EntitySummary, question: ListQuestion): EntitySummary {
  if (fitsMessage(entity, question)) return entity;
  const { key } = entity;
  const why = `with its key of ${key.length} characters, the entity is too large for a list`;
  return {
    key: fitsMessage(key, question) ? key : `${key.slice(0, placeLength)}…`,
    error: { code: "tooLarge", why },
  };
}

const fitsMessage = (part: unknown, { where, ask }: ListQuestion): boolean =>
  isWithinBytes([part, where, ask], wrapperBytesMax - marginBytes);
