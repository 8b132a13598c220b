// A place says what the page shows: the view, the agent, the search and so on. It is kept in the
// fragment of the URL.

import type { TextCondition } from "../../core/messages/list_text.ts";
import { unicodeEscape } from "../../core/text/escape.ts";
import { allOperators } from "../../core/messages/list_operators.ts";

const views = ["health", "entities", "failing", "held", "messages"] as const;
const texts = [
  "agent",
  "key",
  "rows",
  "prefix",
  "search",
  "name",
  "after",
  "orderBy",
  "offset",
  "step",
  "ask",
  "count",
  "plot",
] as const;
const wherePrefix = "where.";

export type PageLocation =
  & {
    /** Missing until the page has chosen its first view. */
    readonly view?: typeof views[number] | undefined;
    readonly where?: Readonly<Record<string, string>>;
    /** Further filters, such as bounds. They apply together with those of `where`. */
    readonly conditions?: readonly TextCondition[];
    readonly failing?: boolean;
    /** Whether the failing work includes the failures that a handler has taken. */
    readonly handled?: boolean;
  }
  & { readonly [Field in typeof texts[number]]?: string | undefined };

/** All filters on fields of the index. */
export function conditionsIn({ where = {}, conditions = [] }: PageLocation): TextCondition[] {
  return [
    ...Object.entries(where).map(([field, value]) => [field, "in", value] as const),
    ...conditions,
  ];
}

/** Escapes lone surrogates, which an entity's key may contain and a URL may not. */
const escapeText = (text: string): string => text.replace(/\p{Cs}|\\(?=u)/gu, unicodeEscape);

const unescapeText = (text: string): string =>
  text.replace(/\\u([\da-f]{4})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

export function formatPlace(place: PageLocation): string {
  const fields = new URLSearchParams();
  for (const field of ["view", ...texts] as const) {
    if (place[field] !== undefined) fields.set(field, escapeText(place[field]));
  }
  for (const [field, value] of Object.entries(place.where ?? {})) {
    fields.set(wherePrefix + field, escapeText(value));
  }
  for (const [field, operator, value] of place.conditions ?? []) {
    fields.append(`${operator}.${field}`, escapeText(value));
  }
  if (place.failing) fields.set("failing", "on");
  if (place.handled) fields.set("handled", "on");
  return `#${fields}`;
}

export function parsePlace(hash: string): PageLocation {
  const fields = new URLSearchParams(hash.slice(1));
  const all = Array.from(fields, ([field, value]) => [field, unescapeText(value)] as const);
  const isMessages = fields.has("internals") || fields.has("without");
  return {
    ...Object.fromEntries(all.filter(([field]) => texts.some((each) => each === field))),
    view: isMessages ? "messages" : views.find((view) => view === fields.get("view")),
    where: Object.fromEntries(
      all.filter(([field]) => field.startsWith(wherePrefix)).map((
        [field, value],
      ) => [field.slice(wherePrefix.length), value]),
    ),
    conditions: all.flatMap(([name, value]) =>
      allOperators.filter((operator) => name.startsWith(`${operator}.`))
        .map((operator) => [name.slice(operator.length + 1), operator, value] as const)
    ),
    failing: fields.has("failing"),
    ...fields.has("handled") && { handled: true },
  };
}
