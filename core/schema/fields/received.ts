// Tells an unknown field that a handler has written, which is its mistake, from one that it only passes on. After a
// rollback, stored data have fields that the running schemas lack. `{ ...line, units }` copies them, so they are known by
// their names, wherever the handler puts them.

import type { Provenance } from "../../contract/definition.ts";
import type { AnyMessage } from "../../contract/message.ts";
import { withoutTags } from "../../contract/tags.ts";
import { copyJson, type Fields } from "../../data/data.ts";
import { fieldsOf, valueAt } from "../../data/record.ts";
import { accepts } from "../node.ts";
import { anything, type Schema } from "../schema.ts";
import { describeDropped, type DroppedField, findDropped, nameOfDropped } from "./dropped.ts";
import { bodyFor, dropFromMessage, ownFields } from "./message.ts";
import { dropUnknown, type FieldRules } from "./unknown.ts";

/** A value that a handler has received, with the schema that it was read by. */
export interface ReceivedValue {
  readonly schema: Schema<unknown> | undefined;
  readonly value: unknown;
  readonly isStored: boolean;
  readonly isMessage?: boolean;
}

/** The unknown fields of some received values. They are searched only when a handler gives one. */
export class ReceivedFields implements Provenance {
  readonly #unread: (() => ReceivedValue)[] = [];
  #names: Map<string, "keep" | "drop"> | undefined;
  /** The types of the messages. A field `type` with another value is the handler's own. */
  #types: Set<unknown> | undefined;

  add(read: () => ReceivedValue): this {
    this.#unread.push(read);
    return this;
  }

  verdictOn(name: string, value: unknown): "keep" | "drop" | undefined {
    for (const read of this.#unread.splice(0)) this.#search(read());
    return name === "type" && this.#types?.has(value) ? "drop" : this.#names?.get(name);
  }

  #search({ schema = anything, value, isStored, isMessage = false }: ReceivedValue): void {
    const names = this.#names ??= new Map();
    if (isMessage) (this.#types ??= new Set()).add(fieldsOf(value).type);
    const found = isMessage
      ? findInMessage(schema, value as AnyMessage)
      : findDropped(schema, value);
    // A handler gets the output of a schema. If that is no valid input, a transform may have made its fields.
    const isInput = found.length > 0 && !isStored &&
      accepts(schema, isMessage ? bodyFor(schema, value) : value);
    for (const field of found) {
      if (field.fate === "default") continue;
      const name = nameOfDropped(field);
      // Ovid may have added the number of a question.
      const isNumber = isMessage && field.path.length === 1 && name === "id";
      if (isStored && !isNumber) names.set(name, "keep");
      else if (isNumber || isInput) names.getOrInsert(name, "drop");
    }
    if (!isMessage) return;
    for (const tag of ownFields) {
      if (tag !== "type" && tag in fieldsOf(value)) names.set(tag, "drop");
    }
  }
}

function findInMessage(schema: Schema<unknown>, message: AnyMessage): readonly DroppedField[] {
  const found = findDropped(schema, bodyFor(schema, withoutTags(message)));
  return found.filter(({ path }) => path.length > 1 || path[0] !== "type");
}

/** A value that a handler has given, in the form to store. */
export interface Storable<T> {
  readonly value: T;
  /** Set if the schema would drop a field of the handler's own. That field is then still in `value`. */
  readonly problem?: string | undefined;
}

/** The input of an activity or of a child, as JSON. */
export function storableInput<T>(
  { unknownFields }: FieldRules,
  schema: Schema<unknown>,
  input: T,
  received: Provenance | undefined,
): Storable<T> {
  if (unknownFields !== "drop") return { value: input };
  const found = findDropped(schema, input);
  return storable(found, input, "input", received) ?? { value: dropUnknown(schema, input) as T };
}

export function storableQuestion(
  { unknownFields }: FieldRules,
  schema: Schema<unknown> | undefined,
  question: AnyMessage,
  received: Provenance | undefined,
): Storable<AnyMessage> {
  if (unknownFields !== "drop" || schema === undefined) return { value: question };
  return storable(findInMessage(schema, question), question, "question", received) ??
    { value: dropFromMessage(schema, question) };
}

/** A record of `ctx.append`. It loses only the received fields that its schema would refuse. */
export function storableRecord(
  schema: Schema<unknown>,
  record: unknown,
  received: Provenance | undefined,
): Storable<unknown> {
  const found = findDropped(schema, record);
  if (found.length === 0) return { value: record };
  const { keep = [], drop = [], own: [own] = [] } = byVerdict(found, received);
  const refused = [...keep, ...drop].filter(isRefused);
  return { value: without(record, refused), problem: own && describeDropped(own, "record") };
}

/**
 * The form in which to store a value with the unknown fields `found`; undefined if none of them
 * stays.
 */
function storable<T>(
  found: readonly DroppedField[],
  value: T,
  root: string,
  received: Provenance | undefined,
): Storable<T> | undefined {
  if (found.length === 0) return undefined;
  const { keep = [], drop = [], own: [own] = [] } = byVerdict(found, received);
  if (own === undefined && keep.every(isRefused)) return undefined;
  const dropped = [...drop, ...keep.filter(isRefused)];
  return { value: without(value, dropped), problem: own && describeDropped(own, root) };
}

/** A strict object would keep the activity from starting, or make the receiver refuse the question. */
const isRefused = ({ fate }: DroppedField): boolean => fate === "refuse";

/** JSON omits a field that is undefined, so only unknown ones count. */
function byVerdict(
  found: readonly DroppedField[],
  received: Provenance | undefined,
): Partial<Record<"keep" | "drop" | "own", DroppedField[]>> {
  return Object.groupBy(
    found.filter(({ fate }) => fate !== "default"),
    (field) => received?.verdictOn(nameOfDropped(field), field.value) ?? "own",
  );
}

function without<T>(json: T, fields: readonly DroppedField[]): T {
  if (fields.length === 0) return json;
  const copy = copyJson(json);
  for (const field of fields) {
    const holder = valueAt(copy, field.path.slice(0, -1)) as Fields | undefined;
    delete holder?.[nameOfDropped(field)];
  }
  return copy;
}
