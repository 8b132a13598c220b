// The parts of the page that show the rows which entities own.

import { type ComponentChild, h } from "preact";
import { fieldsOf } from "../../core/data/record.ts";
import type { EntitySummary, EntityView } from "../../core/messages/inspection.ts";
import { withDates } from "../../core/text/index_time.ts";
import type { SelectOption } from "../viewer/view.ts";
import { entityLink, foldedText, formatNumber, link, table, userText } from "./elements.ts";
import { selectField } from "./list_options.ts";
import { formatPlace, type PageLocation } from "./place.ts";

/** The most fields that get a column. Each row may have different ones. */
const columnsMax = 32;

/** Chooses between the entities and each collection. They have different indexes, so no filter is kept. */
export function collectionField(
  place: PageLocation,
  collections: readonly string[],
): ComponentChild {
  const { view, agent, rows = "" } = place;
  const choices = collections.map((name): SelectOption => [name, `rows: ${name}`]);
  const change = (name: string): void => {
    location.hash = formatPlace({ view, agent, rows: name || undefined });
  };
  return (collections.length > 0 || rows !== "") &&
    selectField("Show", rows, [["", "entities"], ...choices], change);
}

export function tableOfRows(agent: string, items: readonly EntitySummary[]): ComponentChild {
  const fields = [...new Set(items.flatMap(({ row }) => Object.keys(fieldsOf(row))))]
    .slice(0, columnsMax);
  const rows = items.map(({ key, id, row }) => ({
    id: JSON.stringify([key, id]),
    cells: [
      entityLink(agent, key),
      userText(String(id)),
      ...fields.map((field) => cellOf(withDates(field, fieldsOf(row)[field]))),
    ],
  }));
  return table("Rows", ["Key", "Id", ...fields], rows);
}

const cellOf = (value: unknown): ComponentChild =>
  value !== undefined && foldedText(typeof value === "string" ? value : JSON.stringify(value));

/** How many rows an entity has in each collection, as links to them. */
export function rowCounts(agent: string, { key, rows }: EntityView): ComponentChild {
  const itemOf = ([name, count]: [string, number]): ComponentChild =>
    h(
      "li",
      null,
      link({ view: "entities", agent, rows: name, where: { key } }, userText(name)),
      " ",
      h("span", { class: "quiet" }, formatNumber(count)),
    );
  return rows && [h("h3", null, "Rows"), h("ul", null, Object.entries(rows).map(itemOf))];
}
