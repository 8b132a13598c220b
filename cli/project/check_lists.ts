// `ovid check --data`: which lists of an agent will wait after the deploy, while its index is built.

import { searchField } from "../../core/contract/search_text.ts";
import { anyField } from "../../core/definitions/index_code.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import { printable } from "../../core/text/escape.ts";
import { plural } from "../../core/text/wording.ts";

export interface WaitingLists {
  /** The fields of the index that are built again: `*` for all, and `(search)` for the text. */
  readonly fields: readonly string[];
  /** How many entities are indexed before the lists are served. */
  readonly entityCount: number;
  /** The collections of rows of which some lists wait too. */
  readonly rows?: readonly string[];
}

/** What a start with this code finds; undefined if no list waits. Call it before any entity is compared. */
export function waitingListsOf({ stores: [data] }: AgentInstance): WaitingLists | undefined {
  const { index, derived } = data?.entities.code.definition ?? {};
  const known = derived?.indexSource?.fields();
  // The rows of a removed field are deleted, but no list can ask for it.
  const fields = index && data?.index.waiting.filter((field) => known?.has(field) ?? true) || [];
  const rows = data?.collections.building.filter(({ index }) => index.waiting.length > 0)
    .map(({ name }) => name) ?? [];
  if (data === undefined || fields.length + rows.length === 0) return undefined;
  return { fields, entityCount: data.entities.size, ...rows.length > 0 && { rows } };
}

export function describeWaiting({ fields, entityCount, rows = [] }: WaitingLists): string {
  const named = fields.filter((field) => field !== searchField);
  const lists = fields.includes(anyField) ? "all lists" : [
    named.length > 0 && `lists by ${printable(named.join(", "))}`,
    fields.includes(searchField) && "searches",
  ].filter(Boolean).join(" and ");
  return [
    fields.length > 0 &&
    `${lists} will wait for the index of ${plural(entityCount, "entity", "entities")}`,
    rows.length > 0 && `lists of ${rows.join(", ")} will wait for the index of their rows`,
  ].filter(Boolean).join(", and ");
}
