// Counts the answers of `ovid send --where` by their type, and by each boolean and enum in them, in
// bounded memory. These counts matter, since a handler declines a request with an answer such as
// `{ ok: false }`, which does not count as a failure.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { isObject, ownValue } from "../../core/data/record.ts";
import { nodeOf, partsOf, resolved } from "../../core/schema/node_of.ts";
import type { SchemaNode } from "../../core/schema/node.ts";
import { declaredSchemaOf } from "../../core/schema/schema.ts";
import { printable } from "../../core/text/escape.ts";

/**
 * Limits on the fields of one type, the values of one field, the nesting of objects, and the length
 * of a name or a value.
 */
export const countedMax = { fields: 32, values: 64, depth: 4, length: 100 } as const;

/** The label under which values beyond the limit are counted. */
const otherValues = "(other)";

type Counts = Map<string, number>;

export class AnswerCounts {
  readonly #types = new Map<string, { count: number; readonly fields: Map<string, Counts> }>();
  readonly #protocol: AgentDefinition["protocol"];

  constructor(protocol: AgentDefinition["protocol"] = {}) {
    this.#protocol = protocol;
  }

  add({ type, ...body }: AnyMessage): void {
    const own = this.#types.getOrInsertComputed(type, () => ({ count: 0, fields: new Map() }));
    own.count++;
    const schema = ownValue(this.#protocol, type);
    for (const [field, value] of choicesIn(body, schema ? [declaredSchemaOf(schema)] : [], [])) {
      if (!own.fields.has(field) && own.fields.size >= countedMax.fields) continue;
      const counts = own.fields.getOrInsertComputed(field, () => new Map());
      const name = counts.has(value) || counts.size < countedMax.values ? value : otherValues;
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
  }

  /** One line for each field, such as `ok in the answers: 3 false, 1 true`. */
  describe(): string[] {
    return [...this.#types.values()].flatMap(({ fields }) =>
      Array.from(fields, ([field, counts]) => {
        const each = [...counts].sort(([, a], [, b]) => b - a).map(([name, n]) => `${n} ${name}`);
        return printable(`${field} in the answers: ${each.join(", ")}`);
      })
    );
  }

  /**
   * The counts by type, such as `{ verdict: { count: 4, fields: { ok: { false: 3, true: 1 } } } }`.
   */
  toJSON(): object {
    return Object.fromEntries(Array.from(this.#types, ([type, { count, fields }]) => {
      const values = Array.from(fields, ([field, counts]) => [field, Object.fromEntries(counts)]);
      return [type, { count, fields: Object.fromEntries(values) }];
    }));
  }
}

/**
 * Yields the booleans in a value, and the values that one of its `schemas` lists as literals, each
 * with its path.
 */
function* choicesIn(
  value: unknown,
  schemas: readonly unknown[],
  path: readonly string[],
): Generator<readonly [field: string, value: string]> {
  const nodes = schemas.flatMap((each) => alternativesOf(each));
  if (!isObject(value)) {
    const isListed = nodes.some((node) => node.kind === "literal" && node.values.includes(value));
    if (typeof value !== "boolean" && !isListed) return;
    yield [path.join(".").slice(0, countedMax.length), String(value).slice(0, countedMax.length)];
  } else if (!Array.isArray(value) && path.length < countedMax.depth) {
    for (const [name, field] of Object.entries(value)) {
      const inner = nodes.flatMap((node) =>
        node.kind === "object" ? node.fields.get(name)?.schema ?? [] : []
      );
      // Skip records: their keys are data, and would crowd out the declared fields.
      const isRecord = inner.length === 0 && nodes.some(({ kind }) => kind === "object");
      if (!isRecord) yield* choicesIn(field, inner, [...path, name]);
    }
  }
}

/**
 * The object and literal schemas that a schema may stand for, through unions and wrappers. `depth`
 * limits recursive schemas.
 */
function alternativesOf(schema: unknown, depth = 8): SchemaNode[] {
  const node = nodeOf(schema);
  if (node.kind === "object" || node.kind === "literal") return [node];
  if (depth === 0 || node.kind === "array") return [];
  const parts = node.kind === "lazy" ? [resolved(node.resolve)] : partsOf(node);
  return parts.flatMap((each) => alternativesOf(each, depth - 1));
}
