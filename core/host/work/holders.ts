// Decides whether anything can still answer a request. Only its holders can: pending work or a
// question whose handler will serve it, and stored values that contain its `ctx.request`.
//
// The search errs on one side only. If it runs out of budget, the request counts as held.

import type { AgentDefinition } from "../../contract/definition.ts";
import { fieldsOf } from "../../data/record.ts";
import { questionsOfEntity } from "../../definitions/ask.ts";
import type { Caller, Work } from "../records/ledger.ts";
import { dataOf, type Step } from "../step.ts";
import { volatileStateOf } from "./entities.ts";
import { workOfEntity } from "./work.ts";
import { Interruption } from "../../contract/time_limit.ts";

/** How many more values a search may visit. */
interface SearchLimit {
  left: number;
}

/** The budget of one search, which then takes about a millisecond. */
const valuesMax = 5000;

/** What a read of the store costs, in values. */
const valuesPerRead = 50;

/** The part of `ctx.request` that all copies of a request share, without the escapes of JSON. */
export const identityOf = (caller: Caller): string =>
  JSON.stringify(caller.slot ?? caller).replaceAll("\\", "");

/** The callers that have no holder in the entity `key`, or in an agent without `keyedBy`. */
export function withoutHolder(
  step: Step,
  key: string | undefined,
  callers: readonly Caller[],
  budget: SearchLimit = { left: valuesMax },
): Caller[] {
  const { definition, state } = step.instance;
  const open = new Map(callers.map((caller) => [identityOf(caller), caller]));
  for (const { message, scope } of questionsOfEntity(state, key)) {
    if (scope?.caller !== undefined && handlesOutcome(definition, message.type)) {
      open.delete(identityOf(scope.caller as Caller));
    }
    removeNamed(open, message, budget);
    if (open.size === 0) return [];
  }
  removeNamed(open, stateFor(step, key, callers), budget);
  if (open.size === 0) return [];
  for (const [, work] of workOfEntity(step, key)) {
    const { caller } = work.origin;
    if (caller !== undefined && hasHandler(definition, work)) open.delete(identityOf(caller));
    budget.left -= valuesPerRead;
    removeNamed(open, work, budget);
    if (open.size === 0) return [];
  }
  return [...open.values()];
}

/** Whether the end of some work can run a handler, which then serves the request of its origin. */
export function hasHandler(definition: AgentDefinition, work: Work): boolean {
  if (work.kind === "question") return handlesOutcome(definition, work.message.type);
  return work.kind === "alarm" || definition.onResult?.[work.name] !== undefined;
}

function handlesOutcome({ onAnswer, onTimeout, onFailure }: AgentDefinition, type: string) {
  return (onAnswer?.[type] ?? onTimeout?.[type] ?? onFailure?.[type]) !== undefined;
}

/** Stands for an entity that cannot be read. It has a report of its own, and may hold any caller. */
const unreadable = Symbol("unreadable");

function durableOf(step: Step, key: string | undefined): unknown {
  const own = key === undefined ? step.instance.state : step.scope?.entity;
  if (own !== undefined || key === undefined) return fieldsOf(own).durable;
  try {
    return dataOf(step).entities.peek(key);
  } catch (error) {
    if (error instanceof Interruption) throw error;
    return unreadable;
  }
}

/** The state that may hold these callers. With `strict`, a request must survive a crash there. */
export function stateFor(step: Step, key: string | undefined, callers: readonly Caller[]): unknown {
  const { definition, state } = step.instance;
  const durable = durableOf(step, key);
  if (definition.strict && callers.some(({ slot }) => slot !== undefined)) return durable;
  const volatile = Object.entries(key === undefined ? state : volatileStateOf(step, key) ?? {});
  return [durable, volatile.filter(([field]) => field !== "durable" && !field.startsWith("ovid."))];
}

/** Whether a value may contain the `ctx.request` of a caller, at any depth. */
export function mayName(value: unknown, caller: Caller): boolean {
  const open = new Map([[identityOf(caller), caller]]);
  removeNamed(open, value, { left: valuesMax });
  return open.size === 0;
}

/** Removes the callers that `root` names from `open`, or all callers if the budget runs out. */
function removeNamed(open: Map<string, Caller>, root: unknown, budget: SearchLimit): void {
  const objects = new Set<object>([[root]]);
  for (const object of objects) {
    for (const value of partsOf(object)) {
      if (--budget.left < 0 || value === unreadable || open.size === 0) return open.clear();
      if (typeof value === "object" && value !== null) objects.add(value);
      if (typeof value !== "string" || !value.includes('"agent')) continue;
      const text = value.replaceAll("\\", "");
      for (const identity of open.keys()) if (text.includes(identity)) open.delete(identity);
    }
  }
}

function* partsOf(object: object): Generator<unknown, void> {
  // A Map's own iterator would make a snapshot that is under way write all entries at once.
  if (object instanceof Map) yield* Map.prototype.entries.call(object);
  else if (object instanceof Set || Array.isArray(object)) yield* object;
  else if (!ArrayBuffer.isView(object)) {
    for (const field of Object.keys(object)) yield* [field, Reflect.get(object, field)];
  }
}
