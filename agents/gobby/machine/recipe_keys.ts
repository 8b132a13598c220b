// The keys of semaphores and barriers. They sort among users' keys, where clients of every release look for them. But a
// range or a watch has them only if it names them, and users cannot put keys of their own there.

import type { DeepReadonly } from "../../../core/data/data.ts";
import { type GobbyEvent, keyOfEvent } from "./event.ts";
import type { EventTarget, GobbyOperation, KeyRange } from "./operation.ts";
import { insertKey, keysIn } from "./order.ts";
import type { GobbyState, GobbyView } from "./state.ts";

const reserved = /\/@(?:semaphore|barrier)(?:\/|$)/;

/** The key of one permit, or of one client at a barrier. */
const ownKey = /\/@(?:semaphore|barrier)\/[0-9a-f-]{36}$/;

/**
 * The key below which a recipe keeps its own keys. It cannot clash with another recipe's: if a part of `name` starts
 * with "@", that "@" is doubled.
 */
export function baseKeyOf(recipe: "semaphore" | "barrier", name: string): string {
  return `${name.replaceAll("/@", "/@@")}/@${recipe}`;
}

/** The value of a barrier's base key, which exists once the barrier is open. */
export const openBarrier = "open";

export function isRecipeKey(key: string): boolean {
  return reserved.test(key);
}

/** The range that lists every key of the store, also those of recipes. */
export const wholeStore = { from: "", to: null } as const;

/** Takes a state to version 3, from which on ranges skip the keys of recipes. */
export function indexRecipeKeys(state: GobbyState): void {
  state.recipeKeys = [];
  for (const key of state.order.flat()) {
    if (isRecipeKey(key)) insertKey(state.recipeKeys, key);
  }
}

/** As {@linkcode keysIn}, but without the keys of recipes, unless the range is a prefix that names them. */
export function userKeysIn(
  { order, recipeKeys = [] }: GobbyView,
  range: KeyRange,
  keysMax: number,
  after?: string,
): ReturnType<typeof keysIn> {
  const isNamed = "prefix" in range && isRecipeKey(range.prefix);
  const skipped = isNamed || recipeKeys.length === 0
    ? 0
    : keysIn(recipeKeys, range, 0, after).total;
  if (skipped === 0) return keysIn(order, range, keysMax, after);
  const total = keysIn(order, range, 0, after).total - skipped;
  const keys: string[] = [];
  while (keys.length < Math.min(keysMax, total)) {
    const page = keysIn(order, range, Math.max(keysMax, scanMin), after).keys;
    keys.push(...page.filter((key) => !isRecipeKey(key)));
    after = page.at(-1);
  }
  return { keys: keys.slice(0, keysMax), total };
}

/** How many keys a range examines at a time, at least. */
const scanMin = 64;

/** The events that a user gets: a prefix has none of the keys and locks of recipes, unless it names them. */
export function userEvents<Event extends GobbyEvent>(
  target: EventTarget,
  events: readonly Event[],
): Event[] {
  const skips = target.kind === "prefix" && !isRecipeKey(target.prefix);
  return events.filter((event) => !skips || !isRecipeKey(keyOfEvent(event) ?? ""));
}

/** Why an operation must not be sent, if it puts a user's key among those of a recipe. */
export function validateUserKeys(operation: DeepReadonly<GobbyOperation>): string | undefined {
  const steps = operation.kind === "transaction"
    ? [...operation.then, ...operation.else]
    : [operation];
  for (const step of steps) {
    if (step.kind !== "put" || !isRecipeKey(step.key)) continue;
    if (ownKey.test(step.key) || (step.key.endsWith("/@barrier") && step.value === openBarrier)) {
      continue;
    }
    return `key ${JSON.stringify(step.key)} has a part "@semaphore" or "@barrier", ` +
      "which is reserved for those recipes. Choose another key";
  }
}
