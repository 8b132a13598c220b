// The unknown fields that one call of an agent's handler has received: in its arguments, and in the durable state. A
// handler may remove a part of the state and then pass it on, so this also knows what the step has removed.

import { declarationOf } from "../contract/activity.ts";
import type { AgentDefinition, Provenance } from "../contract/definition.ts";
import type { Fields } from "../data/data.ts";
import { fieldsOf, isObject } from "../data/record.ts";
import { sourceOf } from "../data/view_source.ts";
import { findDropped, nameOfDropped } from "../schema/fields/dropped.ts";
import { ReceivedFields, type ReceivedValue } from "../schema/fields/received.ts";
import { isLarge } from "../schema/schema.ts";
import { declaredQuestions } from "./calls.ts";

/** What the calls of one definition's handlers share. */
export interface HandlerCode {
  readonly definition: AgentDefinition;
  /** The unknown names that each loaded state has been found to have, so that not every step searches it. */
  readonly storedNames: WeakMap<object, Set<string>>;
}

/**
 * The unknown fields that one call of a handler has received. This is a plain object, since each
 * call makes one, and hardly any needs it.
 */
export interface HandlerFields extends Provenance {
  readonly code: HandlerCode;
  /** As in the definition: `on.add`. */
  readonly handler: string;
  /** The state comes first. */
  readonly args: readonly unknown[];
  ofArguments?: ReceivedFields;
  /** The objects that the step's updates have replaced, by their fields. */
  replaced?: Fields;
  /** The state that the step has deleted. */
  deleted?: unknown;
  /** The names that were found in the state. They stay known when the simulator repeats the call. */
  found?: Set<string>;
}

export function beforeUpdate(fields: HandlerFields, durable: Fields, update: unknown): void {
  for (const name in update as Fields) {
    if (typeof durable[name] === "object") (fields.replaced ??= {})[name] ??= durable[name];
  }
}

/**
 * Collects a state's unknown fields before `apply` changes it in place, once for each load. A large
 * state without `keyedBy` is skipped, since that could take too long.
 */
export function beforeAppend({ code }: HandlerFields, durable: unknown): void {
  const { definition, storedNames } = code;
  if (!isObject(durable) || storedNames.has(durable)) return;
  const isSearched = definition.keyedBy !== undefined || !isLarge(durable);
  storedNames.set(durable, new Set(isSearched ? unknownNamesIn(definition, durable) : []));
}

/** Implements `Provenance.verdictOn`. */
export function verdictOn(
  this: HandlerFields,
  name: string,
  value: unknown,
): "keep" | "drop" | undefined {
  this.ofArguments ??= argumentsOf(this.code.definition, this.handler, this.args)
    .reduce((fields, each) => fields.add(() => each), new ReceivedFields());
  const verdict = this.ofArguments.verdictOn(name, value);
  if (verdict === "keep" || (verdict === "drop" && name === "type")) return verdict;
  return isStored(this, name) ? "keep" : verdict;
}

function isStored(fields: HandlerFields, name: string): boolean {
  const { code: { definition, storedNames }, args: [state], replaced, deleted, found } = fields;
  if (found?.has(name)) return true;
  const durable = sourceOf(fieldsOf(state).durable);
  if (!isObject(durable)) return false;
  const hasName = (each: unknown) =>
    storedNames.get(each as object)?.has(name) ||
    unknownNamesIn(definition, each).includes(name);
  if (![durable, replaced, deleted].some(hasName)) return false;
  const names = storedNames.get(durable);
  // `beforeAppend` would take a new entry as complete.
  if (names !== undefined || definition.derived?.updates?.hasRecord === false) {
    storedNames.set(durable, (names ?? new Set<string>()).add(name));
  }
  (fields.found ??= new Set()).add(name);
  return true;
}

/** If `durable` is a function, no field of the state is unknown, so each that a handler passes on must be named. */
function unknownNamesIn({ derived }: AgentDefinition, state: unknown): string[] {
  if (derived?.schema === undefined) return [];
  return findDropped(derived.schema, state).filter(({ fate }) => fate !== "default")
    .map(nameOfDropped);
}

/** The arguments of a handler, other than the state and the context. */
function argumentsOf(
  definition: AgentDefinition,
  handler: string,
  [, first, , second]: readonly unknown[],
): ReceivedValue[] {
  const [part, name = ""] = handler.split(/\.(.*)/s);
  if (part === "on") {
    return [{ schema: definition.protocol[name], value: first, isStored: false, isMessage: true }];
  }
  if (part === "onResult") {
    const { input, output } = declarationOf(definition, name) ?? {};
    return [
      { schema: output, value: fieldsOf(first).value, isStored: false },
      { schema: input, value: second, isStored: true },
    ];
  }
  if (part !== "onAnswer" && part !== "onTimeout" && part !== "onFailure") return [];
  const declared = declaredQuestions(definition).find((each) => each.name === name);
  if (declared === undefined) return [];
  const { protocol, type, answer } = declared;
  const answers = part === "onAnswer" ? first as readonly unknown[] : [];
  const question = part === "onAnswer" ? second : first;
  return [
    ...answers.map((value) => ({
      schema: protocol[answer],
      value,
      isStored: false,
      isMessage: true,
    })),
    { schema: protocol[type], value: question, isStored: true, isMessage: true },
  ];
}
