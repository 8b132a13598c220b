// The entity that a handler acts for: its state, its records, its timers, and its end. See ../../definitions/entities.ts.

import { encodeData } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import type { EntityRecord } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { requireType } from "../../schema/updates/updates.ts";
import { dataOf, type Step, volatilePart } from "../step.ts";
import type { Timers } from "../timers.ts";

/** The name of a timer, and the key under which the host knows it. */
type Keyed = readonly [name: string, key: string];

/** The volatile states of entities, if the definition has `init`. */
function volatileStatesOf(step: Pick<Step, "instance">): Map<string, object> {
  return volatilePart(step, "ovid.entities", () => new Map());
}

/** The volatile state of an entity; undefined if it has none. */
export function volatileStateOf(step: Step, key: string): object | undefined {
  return step.instance.definition["~entity"]?.init && volatileStatesOf(step).get(key);
}

/** For each entity, its timers that have keys of their own, as JSON. The others are found by their names. */
function keyedOf(step: Step): Map<string, Set<string>> {
  return volatilePart(step, "ovid.timers", () => new Map());
}

/** Lets the handler act for an entity. One that has no record yet gets an initial state, which is not kept. */
export function enterEntity(step: Step, key: string): object {
  const { definition, attrs, rules } = step.instance;
  const parts = definition["~entity"];
  assert(parts !== undefined, "only an agent with keyedBy has entities");
  const scope = step.scope ??= {};
  scope.key = key;
  const stored = dataOf(step).enter(key);
  const misfit = stored !== undefined && rules.requiresType && requireType(definition, stored, key);
  if (misfit) step.instance.noteMisfit(`entity ${JSON.stringify(key)}: ${misfit}`);
  const durable = stored ?? parts.durable(attrs);
  if (parts.init === undefined) return scope.entity = { durable };
  const states = volatileStatesOf(step);
  const volatile = states.get(key) ?? parts.init(attrs, step.self);
  if (!scope.isQuery) states.set(key, volatile);
  return scope.entity = Object.assign(volatile, { durable });
}

/** Copies the volatile state of the entity in hand. The result puts the copy back, and returns whether it could. */
export function saveVolatile(step: Step, key: string): () => boolean {
  if (step.instance.definition["~entity"]?.init === undefined) return () => true;
  const { durable, ...volatile } = step.scope?.entity ?? {};
  const copy = plainCopyOf(volatile);
  return () => {
    // The durable state is loaded again, so references into it would be stale.
    if (copy === undefined || !objectsIn(volatile).isDisjointFrom(objectsIn(durable))) return false;
    volatileStatesOf(step).set(key, copy);
    return true;
  };
}

/** A copy that keeps shared objects shared; undefined unless the state is plain data. */
function plainCopyOf(state: object): object | undefined {
  try {
    encodeData(state);
    return structuredClone(state);
  } catch {
    return undefined;
  }
}

/** Lets a refusal of the step take back the next change of a timer that the definition declares. */
export function saveTimer(step: Step, timers: Timers, name: string, key: string | undefined): void {
  if (!step.instance.definition.timers?.includes(name)) return;
  const at = timers.dueAt(step.self, name, key);
  step.scope?.claims?.undoes.push(() => {
    if (at === undefined) timers.clear(step.self, name, key);
    else timers.set(step.self, name, key, at);
    // The timers of questions have numbers as keys.
    if (key?.startsWith("[")) trackTimer(step, name, key, at !== undefined);
  });
}

/** A record of the entity in hand, as its agent stores it. */
export function entityRecordOf(step: Step, key: string, record: unknown): EntityRecord {
  if (step.scope !== undefined) step.scope.isChanged = true;
  return [key, record];
}

/** The key under which the host knows a timer or an alarm of the handler. */
export function timerKeyOf({ scope }: Step, key: string | undefined): string | undefined {
  if (scope?.key === undefined) return key;
  return JSON.stringify(key === undefined ? [scope.key] : [scope.key, key]);
}

export function parseTimerKey(text: string): readonly [entity: string, key?: string] {
  return readJson(text) as [string, string?];
}

/** Keeps track of a timer under the host's key, so that the end of its entity can clear it. */
export function trackTimer(
  step: Step,
  name: string,
  key: string | undefined,
  isSet: boolean,
): void {
  if (key === undefined || step.instance.definition.keyedBy === undefined) return;
  const [entity, own] = parseTimerKey(key);
  if (own === undefined) return;
  const all = keyedOf(step);
  const text = JSON.stringify([name, key]);
  if (isSet) return void all.getOrInsertComputed(entity, () => new Set()).add(text);
  const tracked = all.get(entity);
  if (tracked?.delete(text) && tracked.size === 0) all.delete(entity);
}

/** Drops the volatile state of an entity. Returns its timers that may be set. */
export function dropVolatile(step: Step, key: string): Keyed[] {
  const { timers = [], "~entity": parts } = step.instance.definition;
  const plain = JSON.stringify([key]);
  const keyed = timers.map((name): Keyed => [name, plain]);
  for (const text of keyedOf(step).get(key) ?? []) keyed.push(readJson(text) as Keyed);
  keyedOf(step).delete(key);
  if (parts?.init !== undefined) volatileStatesOf(step).delete(key);
  return keyed;
}

/**
 * An entity is about to leave the cache. No handler may notice that: its volatile state goes only if it is as a new one.
 * Returns whether that state has objects of the durable one, which must stay then.
 */
export function releaseVolatile(
  step: Pick<Step, "instance" | "self">,
  key: string,
  durable: unknown,
): boolean {
  const { definition, attrs } = step.instance;
  const states = volatileStatesOf(step);
  const volatile = states.get(key);
  if (volatile === undefined) return false;
  Reflect.deleteProperty(volatile, "durable");
  if (!objectsIn(volatile).isDisjointFrom(objectsIn(durable))) return true;
  try {
    const fresh = definition["~entity"]?.init?.(attrs, step.self);
    if (encodeData(volatile) === encodeData(fresh)) states.delete(key);
  } catch {
    // It is not plain data, so nothing says that it is as a new one.
  }
  return false;
}

function objectsIn(root: unknown): Set<unknown> {
  return new Set(valuesIn(root).values().filter((value) => typeof value === "object"));
}

/** The objects and the strings in a state, at any depth. */
export function valuesIn(root: unknown): Set<unknown> {
  const values = new Set<unknown>();
  const add = (value: unknown) =>
    (typeof value === "string" || (typeof value === "object" && value !== null)) &&
    values.add(value);
  add(root);
  for (const value of values) {
    if (value instanceof Map) value.forEach((each, key) => (add(key), add(each)));
    else if (value instanceof Set) value.forEach(add);
    else if (typeof value === "object" && !ArrayBuffer.isView(value)) {
      Object.entries(value as object).flat().forEach(add);
    }
  }
  return values;
}
