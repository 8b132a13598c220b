// The second row of the search form for entities: the sort order, a count or a sum, a query to send
// to each entity, and further filters.

import { type ComponentChild, h } from "preact";
import { useState } from "preact/hooks";
import { queryLimits } from "../../core/messages/list_query.ts";
import { parseList, parseOrder, type TextCondition } from "../../core/messages/list_text.ts";
import { printable } from "../../core/text/escape.ts";
import { withDates } from "../../core/text/index_time.ts";
import { button, select, type SelectOption } from "../viewer/view.ts";
import { replacePlace, searchField, userText } from "./elements.ts";
import type { PageLocation } from "./place.ts";
import {
  allOperators,
  isValueOperator,
  type ListOperator,
} from "../../core/messages/list_operators.ts";

export interface ListOptionsProps {
  readonly place: PageLocation;
  readonly fields: readonly string[];
  readonly sortable: readonly string[];
}

const operatorWords: Record<ListOperator, string> = {
  in: "is one of",
  not: "is not one of",
  all: "has all of",
  gt: "is above",
  gte: "is at least",
  lt: "is below",
  lte: "is at most",
  startsWith: "begins with",
};

/** Applies a change to the search, and returns to its first page. */
export const changeSearch = (place: PageLocation, changed: PageLocation): void =>
  replacePlace({ ...place, after: undefined, ...changed });

export function ListOptions(props: ListOptionsProps): ComponentChild {
  const { place, place: { count = "", offset = "", ask = "" }, fields } = props;
  const setter = (option: keyof PageLocation) => (text: string) =>
    changeSearch(place, { [option]: text || undefined });
  const counts = fields.map((field): SelectOption => [`by:${field}`, `by ${field}`]);
  const sums = fields.map((field): SelectOption => [`sum:${field}`, `sum of ${field}`]);
  return [
    h(
      "div",
      { class: "options" },
      orderFields(props),
      fields.length > 0 &&
        selectField(
          "Count",
          count,
          [["", "off"], ["all", "all matches"], ...counts, ...sums],
          setter("count"),
        ),
      searchField("Skip", offset, setter("offset"), {
        type: "number",
        min: 0,
        max: queryLimits.offset,
        placeholder: "0",
      }),
      place.rows === undefined &&
        searchField("Ask each", ask, setter("ask"), { placeholder: "query name or JSON" }),
      fields.length > 0 && h(ConditionForm, props),
    ),
    addedConditions(place),
  ];
}

const orderLabels = ["Order", "Second order", "Third order", "Fourth order"];

/** A select for each field of the order, and one more while a sortable field is left. */
function orderFields({ place, sortable }: ListOptionsProps): ComponentChild {
  const orders = parseList(place.orderBy ?? "");
  const fieldOf = (order: string) => parseOrder(order)[0];
  return orderLabels.slice(0, orders.length + 1).map((label, at) => {
    const before = orders.slice(0, at);
    const choices = sortable.filter((field) => !before.map(fieldOf).includes(field))
      .flatMap((field): SelectOption[] => [
        [`${field}:desc`, `${field}, descending`],
        [`${field}:asc`, `${field}, ascending`],
      ]);
    const change = (order: string) => {
      const later = orders.slice(at + 1).filter((each) => fieldOf(each) !== fieldOf(order));
      const changed = order === "" ? before : [...before, order, ...later];
      changeSearch(place, { orderBy: changed.join(",") || undefined });
    };
    return (choices.length > 0 || at < orders.length) &&
      selectField(label, orders[at] ?? "", [["", "by key"], ...choices], change);
  });
}

function ConditionForm({ place, fields, sortable }: ListOptionsProps): ComponentChild {
  const [draft, setDraft] = useState<{ field?: string; operator?: string; value?: string }>({});
  const { field = fields[0] ?? "", value = "" } = draft;
  const offered = allOperators.filter((each) => isValueOperator(each) || sortable.includes(field));
  const operator = offered.find((each) => each === draft.operator) ?? "in";
  const onSubmit = (event: Event) => {
    event.preventDefault();
    // A new bound replaces the field's old one with that operator. Other values accumulate.
    const others = (place.conditions ?? []).filter((each) =>
      each[0] !== field || each[1] !== operator || (isValueOperator(operator) && each[2] !== value)
    );
    changeSearch(place, { conditions: [...others, [field, operator, value]] });
    setDraft({ field, operator });
  };
  const setter = (part: keyof typeof draft) => (text: string) =>
    setDraft({ ...draft, [part]: text });
  return h(
    "form",
    { onSubmit },
    selectField("Field", field, fields.map((each) => [each, each]), setter("field")),
    selectField(
      "Comparison",
      operator,
      offered.map((each) => [each, operatorWords[each]]),
      setter("operator"),
    ),
    searchField("Value", value, setter("value")),
    h("button", null, "Add filter"),
  );
}

/** A button for each condition, which removes it. The values of one field share a button. */
function addedConditions(place: PageLocation): ComponentChild {
  const { conditions = [] } = place;
  const groups = Map.groupBy(
    conditions,
    ([field, operator]) => `${field} ${operatorWords[operator]}`,
  );
  const remover = ([words, own]: [string, TextCondition[]]) =>
    button(
      [
        userText(words),
        own.map((
          [field, , value],
          at,
        ) => [at === 0 ? " " : ", ", userText(shownValue(field, value))]),
        " ×",
      ],
      () => changeSearch(place, { conditions: conditions.filter((each) => !own.includes(each)) }),
      { title: "Remove this filter" },
    );
  return groups.size > 0 && h("p", { class: "buttons conditions" }, Array.from(groups, remover));
}

/** A value of the URL for a person. A link to a count's entities has a time in milliseconds. */
function shownValue(field: string, text: string): string {
  const shown = withDates(field, Number(text));
  return typeof shown === "string" ? shown : text;
}

export function selectField(
  label: string,
  value: string,
  choices: readonly SelectOption[],
  change: (value: string) => void,
): ComponentChild {
  // The URL may contain a value that is not among the choices. Add it, so that it can be shown.
  const all: readonly SelectOption[] = choices.some(([each]) => each === value)
    ? choices
    : [...choices, [value, value]];
  const id = `select${label.replaceAll(" ", "")}`;
  const shown = all.map(([value, words]): SelectOption => [value, printable(words)]);
  const control = select(value, shown, change, { id });
  return h("div", { key: label }, h("label", { for: id }, label), control);
}
