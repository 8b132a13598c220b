// How much an agent has in a view, in words. Some counts are capped, and some lists are incomplete.

import { count } from "../../core/text/wording.ts";
import { formatNumber } from "./elements.ts";
import type { PageLocation } from "./place.ts";
import type { AgentHealth, WatchAnswers } from "./protocol.ts";

/** How many items an agent has in the current view. */
export function amountOf(health: AgentHealth, { view, handled }: PageLocation): string {
  const { entities = 0, failing, givenUp, unhandled, isUnhandledCapped, held, holdsWork } = health;
  if (view === "held") return holdsWork ? "all" : formatNumber(held);
  if (view !== "failing") return formatNumber(entities);
  if (handled) return formatNumber(failing + givenUp);
  return `${isUnhandledCapped ? "at least " : ""}${formatNumber(failing + unhandled)}`;
}

/** Why a list of held work has fewer items than the `held` that its agent counts, if a box of 0.6.0 is the cause. */
export function describeUnlisted(
  agent: string,
  held: number,
  { items, activities }: WatchAnswers["failing"],
): string | undefined {
  // Such a box sends neither offers nor the agent's activities.
  const isOlder = items.length === 0
    ? activities === undefined
    : items.some(({ offer }) => offer === undefined);
  if (!isOlder || held <= items.length) return undefined;
  const has = `Agent ${agent} has ${count(held, "held work item")}`;
  return `${has}, but a box of Ovid 0.6.0 lists only work with an error.`;
}
