// A message has fields of Ovid's beside those of its schema: its type, its tags, and at times a number `id`. They never
// count as unknown, and a strict schema is not shown them.

import { fieldsOf, ownValue } from "../../data/record.ts";
import type { AnyMessage } from "../../contract/message.ts";
import { anything, type Schema, stepsOf, validate } from "../schema.ts";
import {
  answerField,
  requestField,
  shardField,
  thrownField,
  withoutTags,
} from "../../contract/tags.ts";
import { dropFromObject, dropUnknown, inputNodeOf, restSchemaOf } from "./unknown.ts";
import type { ObjectNode } from "../node.ts";
import { nodeOf } from "../node_of.ts";

/** The fields that Ovid may add to any message. */
export const ownFields: readonly string[] = ["type", requestField, answerField, shardField];

/** The fields that Ovid may add to a message whose `id` pairs a question with its answer. */
export const ownFieldsWithId: readonly string[] = [...ownFields, "id"];

/** A message without tags as its schema must be shown it: without `type`, if the schema would refuse that field. */
export function bodyFor(schema: Schema<unknown>, message: unknown): unknown {
  return hiding("type", schema, message);
}

/** Like `bodyFor`, for a message that may be an answer, to which Ovid adds the `id` of an untagged question. */
export function answerBodyFor(schema: Schema<unknown>, message: unknown): unknown {
  const body = bodyFor(schema, message);
  return typeof fieldsOf(body).id === "number" ? hiding("id", schema, body) : body;
}

function hiding(field: "type" | "id", schema: Schema<unknown>, message: unknown): unknown {
  const { isRefused, isNamed } = (treatments.get(schema) ?? findTreatments(schema))[field];
  if (!isRefused || !Object.hasOwn(fieldsOf(message), field)) return message;
  if (isNamed && validate(schema, message).ok) return message;
  const { [field]: _, ...body } = fieldsOf(message);
  return body;
}

/** What a schema does with a field. In a union, one option may refuse what another names. */
interface Treatment {
  readonly isRefused: boolean;
  readonly isNamed: boolean;
}

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const treatments = new WeakMap<Schema<unknown>, Record<"type" | "id", Treatment>>();

function findTreatments(schema: Schema<unknown>): Record<"type" | "id", Treatment> {
  const found = { type: treatmentOf("type", schema), id: treatmentOf("id", schema) };
  // Clients run this on Node 20, which lacks `getOrInsert`.
  treatments.set(schema, found);
  return found;
}

function treatmentOf(field: string, schema: unknown): Treatment {
  const node = inputNodeOf(schema);
  switch (node.kind) {
    case "object": {
      const isNamed = node.fields.has(field);
      // A record may require the field, or may have always been given it.
      const isRecord = restSchemaOf(node, field) !== undefined;
      return { isRefused: isStrict(node) && !isNamed, isNamed: isNamed || isRecord };
    }
    case "union":
    case "intersection": {
      const parts = node.options.map((part) => treatmentOf(field, part));
      return {
        isRefused: parts.some(({ isRefused }) => isRefused),
        isNamed: parts.some(({ isNamed }) => isNamed),
      };
    }
    case "dynamic":
    case "opaque": {
      const probed = schema as Schema<unknown>;
      const sample = { [field]: field === "id" ? 1 : "" };
      const isRefused = objectsTo(field, probed, sample) && !objectsTo(field, probed, {});
      return { isRefused, isNamed: true };
    }
    default:
      return { isRefused: false, isNamed: false };
  }
}

/** Whether an object may refuse a value for a field that it does not name. */
function isStrict({ signatures: [first], rest }: ObjectNode): boolean {
  if (first === undefined) return rest === "refuse";
  return first.key !== anything || nodeOf(first.value).kind !== "any";
}

function objectsTo(field: string, schema: Schema<unknown>, value: object): boolean {
  const verdict = validate(schema, value);
  // Zod lists unknown fields in `keys`.
  return !verdict.ok &&
    verdict.issues.some((issue) =>
      [stepsOf(issue)[0], fieldsOf(issue).keys].flat().includes(field)
    );
}

/** A message without its unknown fields, except `spared`; the message itself if it has none. */
export function dropFromMessage(
  schema: Schema<unknown> | undefined,
  message: AnyMessage,
  spared: readonly string[] = ownFields,
): AnyMessage {
  const node = inputNodeOf(schema);
  if (node.kind === "object") return dropFromObject(node, message, spared) as AnyMessage;
  if (schema === undefined || node.kind === "any") return message;
  const known = fieldsOf(dropUnknown(schema, bodyFor(schema, withoutTags(message))));
  const kept: Record<string, unknown> = { ...message };
  let isWhole = true;
  for (const name in message) {
    const part = ownValue(known, name);
    if (part === message[name] || spared.includes(name) || name === thrownField) continue;
    isWhole = false;
    if (part === undefined) delete kept[name];
    else kept[name] = part;
  }
  return isWhole ? message : kept as AnyMessage;
}
