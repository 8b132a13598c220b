// Entities: an agent with `keyedBy` has one state for each key. This file turns its definition into that of an agent
// whose durable state is a Map from keys to states, and whose records name their keys. ../host/work/entities.ts has the part
// that belongs to a context.

import type { AnyMessage, Done } from "../contract/agent.ts";
import { fieldsOf, mapValues } from "../data/record.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { quickCheck, validateJson, withQuickCheck } from "../schema/quick_check.ts";
import { plainSchema, type Schema } from "../schema/schema.ts";
import { withDerived } from "../contract/own_parts.ts";
import {
  applyOwnedTo,
  isOwnedEntry,
  isOwnedKey,
  ownedRecordLength,
  reservedKey,
} from "../contract/owned_keys.ts";
import { entityKeyOf, inexactKey, isInexactKey } from "../contract/entity_key.ts";

/** A record of an entity; with the key alone, its deletion. */
export type EntityRecord = readonly [key: string, record?: unknown];

/** The durable state of an agent with `keyedBy`. As one value, it also has the text of each key that an entity owns. */
export type Entities = Map<string, unknown>;

/** The part of a context that entities need. */
interface EntityContext {
  /** The key of the handler's entity, if the handler continues earlier work. */
  readonly key: string | undefined;
  readonly checks: boolean;
  /** Binds the running handler to an entity, and returns the entity's state. */
  enterEntity(key: string): object;
  /** Checks the result of an entity's handler, and the entity's state. Throws if either is a fault. */
  leaveEntity(result: Done): void;
  /** Binds the handler to the entity that has set a timer or an alarm. Returns its state, and the key that it gave the timer. */
  enterTimer(timer: string, key: string): readonly [state: object, key: string | undefined];
}

type Handler = (state: object, second: never, ctx: unknown, ...rest: never[]) => Done;

/** The parts that replace those of a definition with `keyedBy`. */
export function entityParts(
  definition: AgentDefinition,
  hasInit: boolean,
): Partial<AgentDefinition> {
  const { keyedBy, durable, apply, record, upgrade, init, derived = {} } = definition;
  if (keyedBy === undefined || derived.entity !== undefined) return {};
  if (durable === undefined || apply === undefined || record === undefined) return {};
  return {
    ...withDerived(definition, {
      entity: { durable, init: hasInit ? init : undefined, upgrade, apply },
    }),
    init: () => ({}),
    durable: (): Entities => new Map(),
    record: entityRecordSchema(record),
    apply(state: unknown, value: unknown, attrs?: unknown) {
      const entities = state as Entities;
      const change = value as EntityRecord;
      const [key] = change;
      if (change.length === 1) return void entities.delete(key);
      if (change.length >= ownedRecordLength) return applyOwnedTo(entities, change);
      let entity = entities.get(key);
      // The defaults of a schema are in the first record.
      if (entity === undefined) entities.set(key, entity = derived.updates ? {} : durable(attrs));
      apply(entity, change[1]);
    },
    ...upgrade && {
      upgrade(entities, fromVersion) {
        if (!(entities instanceof Map)) throw new Error("its data were written without keyedBy");
        return new Map(
          Array.from(
            entities,
            ([key, each]) => [key, isOwnedEntry(key, each) ? each : upgrade(each, fromVersion)],
          ),
        );
      },
    },
    ...entityHandlers(definition, keyedBy),
  };
}

function entityHandlers(definition: AgentDefinition, keyedBy: string): Partial<AgentDefinition> {
  const { on, onAnswer, onTimeout, onFailure, onResult, onTimer = {}, check } = definition;
  const checked = (result: Done, entity: object, ctx: EntityContext): Done => {
    if (ctx.checks) check?.(entity);
    ctx.leaveEntity(result);
    return result;
  };
  const byKey =
    (keyOf: (second: never, ctx: EntityContext) => string | undefined) =>
    <H extends Handler>(handler: H) =>
      ((_state, second, context, ...rest) => {
        const ctx = context as EntityContext;
        const key = keyOf(second, ctx);
        // Only an answer that came too late may lack its key.
        if (key === undefined) return;
        const entity = ctx.enterEntity(key);
        return checked(handler(entity, second, ctx, ...rest), entity, ctx);
      }) as H;
  const continuing = byKey((_second, ctx) => ctx.key);
  return {
    on: mapValues(on, byKey((message: AnyMessage) => entityKeyOf(message[keyedBy]))),
    ...onAnswer && { onAnswer: mapValues(onAnswer, continuing) },
    ...onTimeout && { onTimeout: mapValues(onTimeout, continuing) },
    ...onFailure && { onFailure: mapValues(onFailure, continuing) },
    ...onResult && { onResult: mapValues(onResult, continuing) },
    onTimer: mapValues(onTimer, (handler, timer) => (_state, context, key = "") => {
      const ctx = context as EntityContext;
      const [entity, own] = ctx.enterTimer(timer, key);
      return checked(handler(entity, ctx, own), entity, ctx);
    }),
    ...check && { check() {} },
  };
}

function entityRecordSchema(own: Schema<unknown>): Schema<unknown> {
  const schema = plainSchema<unknown>((value) => {
    if (!Array.isArray(value) || typeof value[0] !== "string") {
      return { issues: [{ message: "it names no key, as if it was written without keyedBy" }] };
    }
    const isOwned = value.length === ownedRecordLength && isOwnedKey(value[0]);
    if (value.length === 1 || isOwned || quickCheck(own)(value[1])) return { value };
    const verdict = validateJson(own, value[1]);
    return verdict.ok ? { value: [value[0], verdict.value] } : { issues: verdict.issues };
  }, { type: "array" });
  return withQuickCheck(schema, () => {
    const fits = quickCheck(own);
    return (value) => Array.isArray(value) && typeof value[0] === "string" && fits(value[1]);
  });
}

/** Why a message cannot reach an entity; undefined if it has a key. */
export function validateEntityKey(
  message: unknown,
  keyedBy: string,
  hasRows = false,
): string | undefined {
  const key = fieldsOf(message)[keyedBy];
  if (isInexactKey(key)) return `${keyedBy}: ${inexactKey}`;
  if (hasRows && typeof key === "string" && isOwnedKey(key)) return `${keyedBy}: ${reservedKey}`;
  if (entityKeyOf(key) !== undefined) return undefined;
  return `${keyedBy}: expected a string or a number, since the agent is keyed by this field`;
}
