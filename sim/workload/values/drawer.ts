// Draws values that schemas accept. A JSON Schema only guides the draw: it lacks refinements, and some libraries have
// none. So the schemas themselves judge each value, and their complaints say which parts to replace.

import { withinLimit } from "../../../core/contract/time_limit.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { pick, randomInteger } from "../../../core/random.ts";
import {
  type Schema,
  type SchemaIssue,
  stepsOf,
  toJsonSchema,
  validate,
} from "../../../core/schema/schema.ts";
import { subjectOf } from "./field_names.ts";
import { drawNumber, drawText, type Field, type ScalarRule, type Supply } from "./scalars.ts";
import { timeIn } from "./times.ts";
import { respelled } from "./variants.ts";
import { bodyFor } from "../../../core/schema/fields/message.ts";

/** The keywords of JSON Schema 2020-12 that guide a draw. */
interface Rule extends ScalarRule {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: Json;
  readonly enum?: readonly Json[];
  readonly examples?: readonly Json[];
  readonly anyOf?: readonly Rule[];
  readonly oneOf?: readonly Rule[];
  readonly allOf?: readonly Rule[];
  readonly properties?: { readonly [field: string]: Rule };
  readonly required?: readonly string[];
  readonly propertyNames?: Rule;
  readonly additionalProperties?: Rule;
  readonly prefixItems?: readonly Rule[];
  readonly items?: Rule;
  readonly minItems?: number;
  readonly maxItems?: number;
}

type Fields = { readonly [field: string]: Json };

/** Draws a value, with these fields if any are given, and so a message if they have `type`; undefined if it has found none. */
export type Drawer = (supply: Supply, fixed?: Fields) => Json | undefined;

/** How many values are drawn whole, and how often the last one is then repaired. */
const tries = { whole: 20, repairs: 40 };

/** From the first depth on, all that is optional is left out. At the second a recursion is cut off. */
const depths = { lean: 5, max: 16 };

const itemsMax = 20;

/** Draws by the first schema what all of them accept. */
export function drawerOf(schemas: readonly Schema<unknown>[]): Drawer {
  const root = ruleOf(schemas[0]);
  return (supply, fixed) => {
    let value: Json = null;
    let issues: readonly SchemaIssue[] = [];
    for (let turn = 0; turn < tries.whole + tries.repairs; turn++) {
      if (turn === 0 || (root !== undefined && turn < tries.whole)) {
        value = draw(root ?? {}, { root, supply, field: "", depth: 0, objects: 0, drawn: {} });
      } else for (const issue of issues) value = repaired(value, stepsOf(issue), "", supply);
      if (fixed !== undefined) value = { ...fixed, ...objectIn(value), ...fixed };
      issues = schemas.flatMap((schema) => {
        const verdict = withinLimit({}, { kind: "schema", name: "value" }, () =>
          validate(
            schema,
            fixed?.type === undefined ? value : bodyFor(schema, value),
          ));
        return verdict.ok ? [] : verdict.issues;
      });
      if (issues.length === 0) return value;
    }
    return undefined;
  };
}

/** The places of a schema for numbers and texts that it does not list. */
export function fieldsIn(schema: Schema<unknown> | undefined): Field[] {
  const root = ruleOf(schema);
  const visit = (rule: Rule, name: string, depth: number): Field[] => {
    if (depth > depths.lean || (rule.const ?? rule.enum) !== undefined) return [];
    const { $ref, anyOf = [], oneOf = [], allOf = [], prefixItems = [], items = [] } = rule;
    const parts = [$ref ? resolve($ref, root) : [], anyOf, oneOf, allOf, prefixItems, items].flat();
    return [
      ...[rule.type ?? []].flat().filter(isScalarType).map((type) => ({ name, type, rule })),
      ...parts.flatMap((part) => visit(part, name, depth + 1)),
      ...Object.entries(rule.properties ?? {})
        .flatMap(([field, part]) => visit(part, nameWithin(name, field), depth + 1)),
    ];
  };
  return visit(root ?? {}, "", 0);
}

const isScalarType = (type: string): type is Field["type"] =>
  type === "string" || type === "integer" || type === "number";

/** The `id` of an `item` is an `item.id`. */
const nameWithin = (outer: string, field: string) =>
  outer !== "" && subjectOf(field).length === 0 ? `${outer}.${field}` : field;

function ruleOf(schema: Schema<unknown> | undefined): Rule | undefined {
  return schema && toJsonSchema(schema);
}

const objectIn = (value: Json | undefined) =>
  (typeof value === "object" && !Array.isArray(value) ? value ?? {} : {}) as Fields;

/** A copy with a value of any type at the end of a path. */
function repaired(
  value: Json | undefined,
  [step, ...rest]: readonly (string | number)[],
  field: string,
  supply: Supply,
): Json {
  if (step === undefined) {
    const scalars = [
      drawText({ name: field, type: "string", rule: {} }, supply),
      drawNumber({ name: field, type: "integer", rule: {} }, supply),
    ];
    return pick<Json>(supply.random, [...scalars, supply.random() < 0.5, [], {}, null]) ?? null;
  }
  if (Array.isArray(value)) {
    return value.map((each, index) => index === step ? repaired(each, rest, field, supply) : each);
  }
  const fields = objectIn(value);
  return { ...fields, [step]: repaired(fields[step], rest, String(step), supply) };
}

interface Place {
  readonly root: Rule | undefined;
  readonly supply: Supply;
  readonly field: string;
  readonly depth: number;
  /** How many objects are around it. */
  readonly objects: number;
  /** Shared by all places of a value: the latest time that it has got. */
  readonly drawn: { time?: number | undefined };
}

function draw(rule: Rule, outer: Place): Json {
  if (outer.depth > depths.max) return null;
  const place = { ...outer, depth: outer.depth + 1 };
  const { random } = place.supply;
  const { $ref, anyOf, oneOf, allOf = [], ...own } = rule;
  if (own.const !== undefined) return own.const;
  const listed = pick(random, own.enum ?? own.examples ?? []);
  if (listed !== undefined) return listed;
  const others = [
    $ref === undefined ? [] : resolve($ref, place.root),
    pick(random, anyOf ?? oneOf ?? []) ?? [],
    allOf,
  ].flat();
  if (others.length > 0) return draw(others.reduce(merged, own), place);
  const type = pick(random, [own.type ?? "string"].flat());
  switch (type) {
    case "null":
      return null;
    case "boolean":
      return random() < (place.supply.trueShare ?? 0.6);
    case "integer":
    case "number":
      return drawScalar(type, own, place);
    case "array":
      return drawList(own, place);
    case "object":
      return drawObject(own, { ...place, objects: place.objects + 1 });
    default:
      return drawScalar("string", own, place);
  }
}

function drawScalar(type: Field["type"], rule: Rule, place: Place): Json {
  const { supply, drawn } = place;
  const field = { name: place.field, type, rule, isOfMessage: place.objects === 1 };
  const value = supply.recall?.(field) ??
    (field.type === "string" ? drawText : drawNumber)(field, supply, drawn.time);
  drawn.time = timeIn(value) ?? drawn.time;
  return respelled(field, value, supply);
}

/** See RFC 6901. */
function resolve(pointer: string, root: Rule | undefined): Rule {
  const steps = pointer.split("/").slice(1)
    .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
  return steps.reduce((at, step) => fieldsOf(at[step]), fieldsOf(root));
}

function merged(first: Rule, second: Rule): Rule {
  const required = [...first.required ?? [], ...second.required ?? []];
  return {
    ...first,
    ...second,
    required,
    properties: { ...first.properties, ...second.properties },
  };
}

function drawLength({ minItems = 0, maxItems = Infinity }: Rule, { supply, depth }: Place): number {
  const { random, boundaryShare } = supply;
  if (depth > depths.lean) return minItems;
  if (random() < boundaryShare) return maxItems <= itemsMax && random() < 0.5 ? maxItems : minItems;
  return Math.max(minItems, Math.min(maxItems, randomInteger(random, 1, 3)));
}

function drawList(rule: Rule, place: Place): Json {
  const rules = rule.prefixItems ??
    Array.from({ length: drawLength(rule, place) }, () => rule.items ?? {});
  return rules.map((each) => draw(each, place));
}

function drawObject(rule: Rule, place: Place): Json {
  const { properties = {}, required = [], propertyNames, additionalProperties } = rule;
  const { supply: { random, keyFields }, depth } = place;
  const named = Object.keys(properties).filter((field) =>
    required.includes(field) || (depth <= depths.lean && (keyFields.has(field) || random() < 0.6))
  );
  const free = propertyNames === undefined ? [] : Array.from(
    { length: drawLength({}, place) },
    () => String(draw(propertyNames, { ...place, field: nameWithin(place.field, "key") })),
  );
  return Object.fromEntries(
    Array.from(new Set([...named, ...required, ...free]), (field) => [
      field,
      draw(properties[field] ?? (additionalProperties || {}), {
        ...place,
        field: nameWithin(place.field, field),
      }),
    ]),
  );
}
