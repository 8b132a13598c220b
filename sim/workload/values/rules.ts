// Draws values by a JSON Schema.

import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { pick, randomInteger } from "../../../core/random.ts";
import type { Path } from "../../../core/text/wording.ts";
import { subjectOf } from "./field_names.ts";
import {
  drawNumber,
  drawText,
  type ScalarRule,
  type ScalarSlot,
  type ValueSupply,
} from "./scalars.ts";
import { timeIn } from "./times.ts";
import { respelled } from "./variants.ts";

/** The keywords of JSON Schema 2020-12 that guide a draw. */
export interface DrawRule extends ScalarRule {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: Json;
  readonly enum?: readonly Json[];
  readonly examples?: readonly Json[];
  readonly anyOf?: readonly DrawRule[];
  readonly oneOf?: readonly DrawRule[];
  readonly allOf?: readonly DrawRule[];
  readonly properties?: { readonly [field: string]: DrawRule };
  readonly required?: readonly string[];
  readonly propertyNames?: DrawRule;
  readonly additionalProperties?: DrawRule;
  readonly prefixItems?: readonly DrawRule[];
  readonly items?: DrawRule;
  readonly minItems?: number;
  readonly maxItems?: number;
}

/** From depth `lean` on, all optional parts are left out. At depth `max` a recursion is cut off. */
const depths = { lean: 5, max: 16 };

const itemsMax = 20;

/** The number and text fields of a JSON Schema, except constants and enums. */
export function fieldsOfRule(root: DrawRule | undefined): ScalarSlot[] {
  const visit = (rule: DrawRule, name: string, depth: number): ScalarSlot[] => {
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

const isScalarType = (type: string): type is ScalarSlot["type"] =>
  type === "string" || type === "integer" || type === "number";

/** The name of a nested field. A plain `id` within `item` is named `item.id`. */
const nameWithin = (outer: string, field: string) =>
  outer !== "" && subjectOf(field).length === 0 ? `${outer}.${field}` : field;

/** A number or a text that was drawn. */
export interface Leaf {
  readonly field: ScalarSlot;
  readonly path: Path;
}

/** A key that is equal for all leaves that are drawn from the same place in a schema. */
export const placeOf = ({ field: { rule }, path }: Leaf): string =>
  JSON.stringify([path.map((step) => typeof step === "number" ? 0 : step), rule]);

/** How to draw at a place whose own rule gives nothing that the schema accepts. */
export type Remedy = DrawRule & { readonly accepted?: readonly Json[] };

export interface DrawOptions {
  /** Replacement rules for some places, keyed by {@linkcode placeOf}. */
  readonly remedies?: ReadonlyMap<string, Remedy> | undefined;
  /** Collects each drawn leaf that has no remedy. */
  readonly leaves?: Leaf[] | undefined;
}

/** @param field The name of the value's own field. */
export function drawByRule(
  root: DrawRule,
  supply: ValueSupply,
  options: DrawOptions = {},
  field = "",
): Json {
  return draw(root, { root, supply, options, path: [], field, depth: 0, objects: 0, drawn: {} });
}

interface Place {
  readonly root: DrawRule;
  readonly supply: ValueSupply;
  readonly options: DrawOptions;
  readonly path: Path;
  readonly field: string;
  readonly depth: number;
  /** How many objects enclose this place. */
  readonly objects: number;
  /** The last timestamp drawn for any part of the value. All places of the value share this. */
  readonly drawn: { time?: number | undefined };
}

function draw(rule: DrawRule, outer: Place): Json {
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

function drawScalar(type: ScalarSlot["type"], rule: Remedy, place: Place): Json {
  const { supply, drawn, path, options: { remedies, leaves } } = place;
  const field = { name: place.field, type, rule, isTopLevel: place.objects === 1 };
  const remedy = remedies?.get(placeOf({ field, path }));
  if (remedy !== undefined) return draw(remedy, { ...place, options: {} });
  const recalled = supply.recall?.(field);
  if (rule.accepted !== undefined) {
    // Each key maps to one accepted value. Earlier values are not always reused, since the schema
    // often refuses them here.
    const isRecalled = recalled !== undefined && supply.random() < 0.8;
    return isRecalled
      ? recalled
      : rule.accepted.at((supply.key() - 1) % rule.accepted.length) ?? null;
  }
  const value = recalled ??
    (field.type === "string" ? drawText : drawNumber)(field, supply, drawn.time);
  // Skip empty texts: many schemas accept one as an alternative to the real format.
  if (value !== "") leaves?.push({ field, path });
  drawn.time = timeIn(value) ?? drawn.time;
  return respelled(field, value, supply);
}

/** See RFC 6901. */
function resolve(pointer: string, root: DrawRule | undefined): DrawRule {
  const steps = pointer.split("/").slice(1)
    .map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
  return steps.reduce((at, step) => fieldsOf(at[step]), fieldsOf(root));
}

function merged(first: DrawRule, second: DrawRule): DrawRule {
  const required = [...first.required ?? [], ...second.required ?? []];
  return {
    ...first,
    ...second,
    required,
    properties: { ...first.properties, ...second.properties },
  };
}

function drawLength(
  { minItems = 0, maxItems = Infinity }: DrawRule,
  { supply, depth }: Place,
): number {
  const { random, boundaryShare } = supply;
  if (depth > depths.lean) return minItems;
  if (random() < boundaryShare) return maxItems <= itemsMax && random() < 0.5 ? maxItems : minItems;
  return Math.max(minItems, Math.min(maxItems, randomInteger(random, 1, 3)));
}

function drawList(rule: DrawRule, place: Place): Json {
  const rules = rule.prefixItems ??
    Array.from({ length: drawLength(rule, place) }, () => rule.items ?? {});
  return rules.map((each, index) => draw(each, { ...place, path: [...place.path, index] }));
}

function drawObject(rule: DrawRule, place: Place): Json {
  const { properties = {}, required = [], propertyNames, additionalProperties } = rule;
  const { supply: { random, keyFields }, depth } = place;
  const named = Object.keys(properties).filter((field) =>
    required.includes(field) || (depth <= depths.lean && (keyFields.has(field) || random() < 0.6))
  );
  const free = propertyNames === undefined ? [] : Array.from(
    { length: drawLength({}, place) },
    () =>
      String(draw(propertyNames, { ...place, options: {}, field: nameWithin(place.field, "key") })),
  );
  return Object.fromEntries(
    Array.from(new Set([...named, ...required, ...free]), (field) => [
      field,
      draw(properties[field] ?? (additionalProperties || {}), {
        ...place,
        path: [...place.path, field],
        field: nameWithin(place.field, field),
      }),
    ]),
  );
}
