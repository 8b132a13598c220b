// The view "Entities": a table of the entities of one agent, with a search and filters.

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import type { EntitySummary } from "../../../core/messages/inspection.ts";
import { useAnswer } from "./ask.ts";
import {
  answered,
  entityLink,
  Pager,
  pageSize,
  quiet,
  replacePlace,
  searchField,
  table,
  userText,
} from "./elements.ts";
import { formatPlace, type Place } from "./place.ts";
import type { AgentProps } from "./work.ts";

/** Entities may differ in their index fields. So many get a column. */
const fieldsMax = 32;

export function Entities({ agent, place, revision }: AgentProps): ComponentChild {
  const { prefix = "", where = {}, failing = false, after } = place;
  const found = useAnswer({
    type: "entities",
    agent,
    prefix,
    where,
    failing,
    after,
    limit: pageSize,
  }, revision);
  const items = found.answer?.items ?? [];
  // A filter stays in its place when a search finds nothing.
  const known = useRef<readonly string[]>([]);
  const named = [...items.map(({ index = {} }) => index), where].flatMap(Object.keys);
  const fields = known.current = [...new Set([...known.current, ...named])].slice(0, fieldsMax);
  const isFiltered = prefix !== "" || failing || after !== undefined ||
    Object.keys(where).length > 0;
  return [
    filters({ ...place, agent }, fields, items),
    answered(found, ({ next }) => [
      items.length === 0 ? quiet(isFiltered ? "No entity matches." : "No entities yet.") : table(
        "Entities",
        ["Key", ...fields, "Failing work"],
        items.map((item) => ({ id: item.key, cells: cellsOf(agent, item, fields) })),
      ),
      h(Pager, { place: { ...place, agent }, next }),
    ]),
  ];
}

const valueIn = (index: EntitySummary["index"] = {}, field: string): string | undefined =>
  Object.hasOwn(index, field) ? String(index[field]) : undefined;

function cellsOf(
  agent: string,
  { key, index, failing, problem }: EntitySummary,
  fields: readonly string[],
): ComponentChild[] {
  return [
    entityLink(agent, key),
    ...fields.map((field) => valueIn(index, field)).map((value) => value && userText(value)),
    problem !== undefined ? h("span", { class: "failed" }, userText(problem)) : failing &&
      h(
        "span",
        { class: failing.status === "givenUp" ? "warned" : "failed" },
        userText(`${failing.name}: ${failing.error}`),
      ),
  ];
}

function filters(
  place: Place,
  fields: readonly string[],
  items: readonly EntitySummary[],
): ComponentChild {
  const { agent, prefix = "", where = {}, failing = false } = place;
  const change = (changed: Place) => replacePlace({ ...place, after: undefined, ...changed });
  const filter = (field: string) => (value: string) => {
    const { [field]: _, ...others } = where;
    change({ where: value === "" ? others : { ...others, [field]: value } });
  };
  const suggestions = (field: string) =>
    Array.from(
      new Set(items.flatMap(({ index }) => valueIn(index, field) ?? [])),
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
    searchField("Key begins with", prefix, (text) => change({ prefix: text || undefined }), {
      id: "search",
      placeholder: "Enter opens a whole key",
      onKeyDown,
    }),
    fields.map((field, at) => [
      searchField(field, valueIn(where, field) ?? "", filter(field), {
        list: `values${at}`,
        placeholder: "any",
      }),
      h("datalist", { id: `values${at}` }, suggestions(field)),
    ]),
    h(
      "label",
      { class: "check" },
      h("input", {
        type: "checkbox",
        checked: failing,
        onChange: () => change({ failing: !failing }),
      }),
      "Only failing",
    ),
  );
}
