// The count above the table of entities: of all that match, or for each value of a field.

import { type ComponentChild, h } from "preact";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import { useAnswer } from "./ask.ts";
import { answered, formatNumber, link, pageSize, quiet, userText } from "./elements.ts";
import { conditionsIn, type Place } from "./place.ts";
import type { AgentProps } from "./work.ts";

export function Counts({ agent, place, revision }: AgentProps): ComponentChild {
  const by = /^by:(.*)$/s.exec(place.count ?? "")?.[1];
  const found = useAnswer({
    type: "count",
    agent,
    conditions: conditionsIn(place),
    by,
    limit: pageSize,
  }, revision);
  return h(
    "section",
    { class: "counts" },
    answered(found, ({ count, counts, distinct }) => [
      h(
        "p",
        null,
        h("strong", null, formatNumber(count)),
        count === 1 ? " entity matches." : " entities match.",
      ),
      by !== undefined &&
      h("ul", null, counts.map((each) => itemOf({ ...place, agent }, by, each))),
      distinct > counts.length &&
      quiet(`These are the ${counts.length} most frequent of ${formatNumber(distinct)} values.`),
      (place.prefix !== undefined || place.failing) &&
      quiet("A count uses only the filters on fields, not those on keys or failures."),
    ]),
  );
}

/** A value leads to the entities that have it. */
function itemOf(place: Place, field: string, { value, count }: ValueCount): ComponentChild {
  const others = (place.conditions ?? []).filter(([each]) => each !== field);
  const { [field]: _, ...where } = place.where ?? {};
  const narrowed: Place = {
    ...place,
    where,
    conditions: [...others, [field, "in", String(value)]],
    after: undefined,
    offset: undefined,
  };
  return h(
    "li",
    null,
    link(narrowed, userText(String(value))),
    " ",
    h("span", { class: "quiet" }, formatNumber(count)),
  );
}
