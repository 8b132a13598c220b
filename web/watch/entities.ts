// The view "Entities": a table of the entities of one agent, or of their rows, with a search and filters.

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import { valuesOf } from "../../core/contract/index_fields.ts";
import type { EntitySummary, FailedEntity } from "../../core/messages/inspection.ts";
import { queryLimits } from "../../core/messages/list_query.ts";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import { checkbox } from "../viewer/view.ts";
import { useAnswer } from "./ask.ts";
import {
  answered,
  entityLink,
  foldedText,
  formatNumber,
  link,
  Pager,
  pageSize,
  quiet,
  searchField,
  table,
  userText,
} from "./elements.ts";
import { changeSearch, ListOptions } from "./list_options.ts";
import { conditionsIn, formatPlace, type PageLocation } from "./place.ts";
import type { AgentProps } from "./work.ts";
import { withDates } from "../../core/text/index_time.ts";
import { collectionField, tableOfRows } from "./rows.ts";
import { isValueOperator, operatorTable } from "../../core/messages/list_operators.ts";

/** The most index fields that get a column. Each entity may have different ones. */
const fieldsMax = 32;

/** What the answers have shown of an agent's index. */
interface KnownIndex {
  readonly fields: readonly string[];
  readonly sortable: readonly string[];
  readonly hasSearch: boolean;
  readonly collections: readonly string[];
}

/** Each collection has its own index, so the table forgets what it knows of another. */
export const Entities = (props: AgentProps): ComponentChild =>
  h(Listing, { ...props, key: props.place.rows ?? "" });

function Listing(props: AgentProps): ComponentChild {
  const { agent, revision } = props;
  const place = { ...props.place, agent };
  const { rows, prefix = "", failing = false, after, search, orderBy, ask, count } = place;
  const conditions = conditionsIn(place);
  // The offset applies only to the first page: a cursor already lies past the skipped entities.
  const offset = after === undefined ? place.offset : undefined;
  const query = { rows, prefix, conditions, search, failing, orderBy, offset, after, ask };
  const found = useAnswer({ type: "entities", agent, ...query, limit: pageSize }, revision);
  // Remember the fields of earlier answers, so that their filters stay when a search finds nothing.
  const known = useRef<KnownIndex>({ fields: [], sortable: [], hasSearch: false, collections: [] });
  const { items = [], failed = [], sortable = known.current.sortable } = found.answer ?? {};
  const { collections = known.current.collections, rowFields = [] } = found.answer ?? {};
  const named = [
    ...rowFields,
    ...items.flatMap(({ index = {} }) => Object.keys(index)),
    ...conditions.map(([field]) => field),
    ...sortable,
  ];
  const fields = [...new Set([...known.current.fields, ...named])].slice(0, fieldsMax);
  const hasSearch = found.answer ? found.answer.hasSearch === true : known.current.hasSearch;
  known.current = { fields, sortable, hasSearch, collections };
  const noun = nounOf(place);
  const isFiltered = prefix !== "" || failing || (after ?? offset ?? search) !== undefined ||
    conditions.length > 0;
  return [
    filters(place, known.current, items),
    h(ListOptions, { place, fields, sortable }),
    count !== undefined && h(Counts, { ...props, key: count }),
    answered(found, ({ next }) => [
      items.length + failed.length === 0 &&
      quiet(isFiltered ? `No ${noun.one} matches.` : `No ${noun.many} yet.`),
      failed.length > 0 && tableOfFailed(agent, failed),
      items.length > 0 && rows !== undefined && tableOfRows(agent, items),
      items.length > 0 && rows === undefined && table(
        "Entities",
        [
          "Key",
          ...fields,
          ...items[0]?.answer === undefined ? [] : ["Answer"],
          "Failing or held work",
        ],
        items.map((item) => ({ id: item.key, cells: cellsOf(agent, item, fields) })),
      ),
      h(Pager, { place, next }),
    ]),
  ];
}

const nounOf = ({ rows }: PageLocation) =>
  rows === undefined ? { one: "entity", many: "entities" } : { one: "row", many: "rows" };

function tableOfFailed(agent: string, failed: readonly FailedEntity[]): ComponentChild {
  const rows = failed.map(({ key, code, why }) => (
    {
      id: `${key} ${why}`,
      cells: [entityLink(agent, key), foldedText(`${code}: ${why}`, "failed")],
    }
  ));
  return table("Unanswered", ["Key", "Why it has no answer"], rows);
}

function valueIn(index: EntitySummary["index"] = {}, field: string): string | undefined {
  if (!Object.hasOwn(index, field)) return undefined;
  const value = withDates(field, index[field]);
  return Array.isArray(value) ? JSON.stringify(value) : String(value);
}

function cellsOf(
  agent: string,
  { key, index, failing, held, problem, answer }: EntitySummary,
  fields: readonly string[],
): ComponentChild[] {
  return [
    entityLink(agent, key),
    ...fields.map((field) => valueIn(index, field)).map((value) => value && userText(value)),
    ...answer === undefined ? [] : [foldedText(JSON.stringify(answer))],
    (problem ?? failing ?? held) !== undefined && [
      problem !== undefined ? h("span", { class: "failed" }, userText(problem)) : failing &&
        h("span", { class: "failed" }, userText(`${failing.name}: ${failing.error}`)),
      held !== undefined &&
      h("div", null, h("span", { class: "warned" }, userText(held), " is held")),
    ],
  ];
}

function filters(
  place: PageLocation,
  { fields, hasSearch, collections }: KnownIndex,
  items: readonly EntitySummary[],
): ComponentChild {
  const { agent, rows, prefix = "", search = "", where = {}, failing = false } = place;
  const change = (changed: PageLocation) => changeSearch(place, changed);
  const filter = (field: string) => (value: string) => {
    const { [field]: _, ...others } = where;
    change({ where: value === "" ? others : { ...others, [field]: value } });
  };
  const suggestions = (field: string) =>
    Array.from(
      new Set(
        items.flatMap(({ index = {} }) => valuesOf(index, field))
          .map((value) => String(withDates(field, value))),
      ).values().take(pageSize),
      (value) => h("option", { value }),
    );
  const onKeyDown = (
    { key, currentTarget: { value } }: { key: string; currentTarget: HTMLInputElement },
  ) => {
    if (key === "Enter" && value !== "") {
      location.hash = formatPlace({ view: "entities", agent, key: value });
    }
  };
  return h(
    "div",
    { role: "search" },
    collectionField(place, collections),
    rows === undefined &&
      searchField("Key begins with", prefix, (text) => change({ prefix: text || undefined }), {
        id: "search",
        placeholder: "Enter opens a whole key",
        onKeyDown,
      }),
    // The URL may have a search that the agent refuses, and the user must be able to clear that.
    (hasSearch || search !== "") &&
      searchField("Text has the words", search, (text) => change({ search: text || undefined }), {
        class: "words",
        maxLength: queryLimits.searchLength,
        placeholder: "any",
      }),
    fields.map((field, at) => [
      searchField(field, valueIn(where, field) ?? "", filter(field), {
        list: `values${at}`,
        placeholder: "any",
      }),
      h("datalist", { id: `values${at}` }, suggestions(field)),
    ]),
    rows === undefined &&
      checkbox("Only failing", failing, () => change({ failing: !failing }), { class: "check" }),
  );
}

/** The count above the table, alone, for each value of a field, or with the sum of a field. */
function Counts({ agent, place, revision }: AgentProps): ComponentChild {
  const by = /^by:(.*)$/s.exec(place.count ?? "")?.[1];
  const summed = /^sum:(.*)$/s.exec(place.count ?? "")?.[1];
  const found = useAnswer({
    type: "count",
    agent,
    rows: place.rows,
    conditions: conditionsIn(place),
    search: place.search,
    by,
    sum: summed,
    limit: pageSize,
  }, revision);
  return h(
    "section",
    { class: "counts" },
    answered(found, ({ count, counts, distinct, sum }) => [
      h(
        "p",
        null,
        h("strong", null, formatNumber(count)),
        count === 1 ? ` ${nounOf(place).one} matches.` : ` ${nounOf(place).many} match.`,
        summed !== undefined && sum !== undefined &&
          [" The sum of ", userText(summed), " is ", h("strong", null, formatSum(sum)), "."],
      ),
      by !== undefined &&
      h("ul", null, counts.map((each) => itemOf({ ...place, agent }, by, each))),
      distinct > counts.length &&
      quiet(`These are the ${counts.length} most frequent of ${formatNumber(distinct)} values.`),
      (place.prefix !== undefined || place.failing) &&
      quiet("A count ignores the filters on keys and failures."),
    ]),
  );
}

/** Keeps small fractions, which `formatNumber` rounds away, but not the error of adding them. */
const formatSum = (sum: number): string =>
  Number.isInteger(sum)
    ? formatNumber(sum)
    : sum.toLocaleString("en-US", { maximumSignificantDigits: 15 });

/** One value with its count, as a link to the entities that have this value. */
function itemOf(place: PageLocation, field: string, { value, count }: ValueCount): ComponentChild {
  // The value replaces the field's other conditions, except those that test a whole array.
  const others = (place.conditions ?? []).filter(([each, operator]) =>
    each !== field || (isValueOperator(operator) && operatorTable[operator].testsWholeArray)
  );
  const { [field]: _, ...where } = place.where ?? {};
  const narrowed: PageLocation = {
    ...place,
    where,
    conditions: [...others, [field, "in", String(value)]],
    after: undefined,
    offset: undefined,
  };
  return h(
    "li",
    null,
    link(narrowed, userText(String(withDates(field, value)))),
    " ",
    h("span", { class: "quiet" }, formatNumber(count)),
  );
}
