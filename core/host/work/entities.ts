// The entity that a handler acts for: its state, its records, its timers, and its end. See ../../definitions/entities.ts.

import { encodeData } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import type { Entities, EntityRecord } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { requireType } from "../../updates/updates.ts";
import { type Step, volatilePart } from "../step.ts";
import { workOfEntity } from "./work.ts";

/** A timer or an alarm of an entity that has a key of its own. Those without are found by their names. */
type Keyed = readonly [kind: "timer" | "alarm", name: string, key: string];

function entitiesOf({ instance }: Step): Entities {
  return fieldsOf(instance.state).durable as Entities;
}

/** The volatile states of entities, if the definition has `init`. */
function volatileStatesOf(step: Pick<Step, "instance">): Map<string, object> {
  return volatilePart(step, "ovid.entities", () => new Map());
}

/** For each entity, the texts of its {@linkcode Keyed}. */
function keyedOf(step: Step): Map<string, Set<string>> {
  return volatilePart(step, "ovid.timers", () => new Map());
}

/** Lets the handler act for an entity. One that has no record yet gets an initial state, which is not kept. */
export function enterEntity(step: Step, key: string): object {
  const { definition, attrs, data } = step.instance;
  const parts = definition["~entity"];
  assert(parts !== undefined, "only an agent with keyedBy has entities");
  const scope = step.scope ??= {};
  scope.key = key;
  const stored = data === undefined ? entitiesOf(step).get(key) : data.enter(key);
  if (stored !== undefined) requireType(definition, stored, key);
  const durable = stored ?? parts.durable(attrs);
  if (parts.init === undefined) return scope.entity = { durable };
  const states = volatileStatesOf(step);
  const volatile = states.get(key) ?? parts.init(attrs, step.self);
  if (!scope.isQuery) states.set(key, volatile);
  return scope.entity = Object.assign(volatile, { durable });
}

/** A record of the entity in hand, as its agent stores it. The state that the handler has becomes the stored one. */
export function entityRecordOf(step: Step, key: string, record: unknown): EntityRecord {
  const entities = step.instance.data === undefined ? entitiesOf(step) : undefined;
  if (entities?.has(key) === false) entities.set(key, step.scope?.entity?.durable);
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

/** Keeps track of a timer or an alarm under the host's key, so that the end of its entity can clear it. */
export function trackTimer(
  step: Step,
  [kind, name, key]: readonly [Keyed[0], string, string | undefined],
  isSet: boolean,
): void {
  if (key === undefined || step.instance.definition.keyedBy === undefined) return;
  // A store finds the alarms of an entity by their ids.
  if (kind === "alarm" && step.instance.data !== undefined) return;
  const [entity, own] = parseTimerKey(key);
  if (own === undefined) return;
  const all = keyedOf(step);
  const text = JSON.stringify([kind, name, key]);
  if (isSet) return void all.getOrInsertComputed(entity, () => new Set()).add(text);
  const tracked = all.get(entity);
  if (tracked?.delete(text) && tracked.size === 0) all.delete(entity);
}

/** Drops the volatile state of an entity. Returns its timers that may be set, and such alarms unless they are in a store. */
export function dropVolatile(step: Step, key: string): Keyed[] {
  const { definition: { timers = [], "~entity": parts }, data } = step.instance;
  const plain = JSON.stringify([key]);
  const kinds = data === undefined ? ["timer", "alarm"] as const : ["timer"] as const;
  const keyed = timers.flatMap((name) => kinds.map((kind): Keyed => [kind, name, plain]));
  for (const text of keyedOf(step).get(key) ?? []) keyed.push(readJson(text) as Keyed);
  keyedOf(step).delete(key);
  if (parts?.init !== undefined) volatileStatesOf(step).delete(key);
  return keyed;
}

/**
 * Forgets the entity in hand, and gives its handler an initial state.
 *
 * @returns Its timers and alarms that may be set, and whether it was stored.
 */
export function forgetEntity(step: Step, key: string): { keyed: Keyed[]; isStored: boolean } {
  const { definition: { "~entity": parts }, attrs, data } = step.instance;
  const keyed = dropVolatile(step, key);
  for (const [, work] of data === undefined ? [] : workOfEntity(step, key)) {
    if (work.kind === "alarm") keyed.push(["alarm", work.name, work.key ?? ""]);
  }
  const entity = step.scope?.entity;
  if (entity !== undefined) entity.durable = parts?.durable(attrs);
  return { keyed, isStored: (data?.entities ?? entitiesOf(step)).has(key) };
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
