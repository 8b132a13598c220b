// How much an agent has in a view, in words. Some counts are capped.

import { formatNumber } from "./elements.ts";
import type { PageLocation } from "./place.ts";
import type { AgentHealth } from "./protocol.ts";

/** How many items an agent has in the current view. */
export function amountOf(health: AgentHealth, { view, handled }: PageLocation): string {
  const { entities = 0, failing, givenUp, unhandled, isUnhandledCapped, held, holdsWork } = health;
  if (view === "held") return holdsWork ? "all" : formatNumber(held);
  if (view !== "failing") return formatNumber(entities);
  if (handled) return formatNumber(failing + givenUp);
  return `${isUnhandledCapped ? "at least " : ""}${formatNumber(failing + unhandled)}`;
}
