// A value of a grid file, and the rules that read one. A rule also has the JSON Schema of what it accepts, so one table of
// keys serves the parser and editors.

import type { Json } from "../data/data.ts";
import { idLengthMax, isToken } from "../id.ts";
import { gridLimits } from "./form.ts";
import { type JsonMember, type JsonNode, toJson } from "./json.ts";
import type { Finding } from "./problem.ts";
import { oneOf, type Path, perhaps, show } from "./wording.ts";

export type ReportAt = (path: Path, offset: number, finding: Finding) => void;

/** A value that knows its place, and reports its errors there. */
export class Field {
  constructor(
    readonly node: JsonNode,
    readonly reportAt: ReportAt,
    readonly path: Path = [],
    readonly keyOffset: number = node.offset,
  ) {}

  get key(): string {
    return String(this.path.at(-1));
  }

  get value(): Json {
    return toJson(this.node);
  }

  /** Empty unless it is an object. */
  get members(): Field[] {
    return this.node.kind === "object" ? this.node.members.map((each) => this.#child(each)) : [];
  }

  /** Empty unless it is an array. */
  get items(): Field[] {
    const items = this.node.kind === "array" ? this.node.items : [];
    return items.map((item, index) => new Field(item, this.reportAt, [...this.path, index]));
  }

  /** Its first member with this key. */
  get(key: string): Field | undefined {
    const member = this.node.kind === "object" ? this.node.byKey.get(key) : undefined;
    return member && this.#child(member);
  }

  #child({ key, offset, value }: JsonMember): Field {
    return new Field(value, this.reportAt, [...this.path, key], offset);
  }

  report(finding: Finding): undefined {
    this.reportAt(this.path, this.node.offset, finding);
  }

  reportKey(finding: Finding): undefined {
    this.reportAt(this.path, this.keyOffset, finding);
  }

  /** Reports that the value is not what was expected. */
  refuse(wanted: string): undefined {
    this.report({ found: `is ${show(this.value)}`, wanted });
  }

  /** Whether it is an object. Reports an error if not. */
  requireObject(wanted: string): boolean {
    if (this.node.kind !== "object") this.refuse(wanted);
    return this.node.kind === "object";
  }

  /** Whether its key is a valid name of an agent or a destination. Reports an error if not. */
  requireName(): boolean {
    if (isToken(this.key)) return true;
    const wanted = `1 to ${idLengthMax} characters without white space`;
    this.reportKey({ found: "is not a name", wanted });
    return false;
  }

  /** Its key, if that is one of `known`. Reports an error otherwise. */
  keyAmong<K extends string>(known: readonly K[]): K | undefined {
    const found = "is not a known key";
    return known.find((key) => key === this.key) ??
      this.reportKey({ found, wanted: oneOf(known), hint: perhaps(this.key, known) });
  }

  /** A string that is not empty, not too long, and has no control characters. Reports an error otherwise. */
  text(wanted: string): string | undefined {
    const { value } = this;
    const isText = typeof value === "string" && /^\P{Cc}+$/u.test(value);
    return isText && value.length <= gridLimits.nameLengthMax ? value : this.refuse(wanted);
  }

  integer(minimum: number, maximum: number, wanted: string): number | undefined {
    const { value } = this;
    return isBetween(value, minimum, maximum) ? value : this.refuse(wanted);
  }
}

export const isBetween = (value: unknown, least: number, most: number): value is number =>
  typeof value === "number" && Number.isInteger(value) && value >= least && value <= most;

export type JsonSchema = { readonly [keyword: string]: Json };

/** What a key may hold. */
export interface Rule<T> {
  readonly schema: JsonSchema;
  /** Undefined for a value with an error, which it reports. */
  read(field: Field, parent: Field): T | undefined;
}

export const ref = (name: string): JsonSchema => ({ $ref: `#/$defs/${name}` });

export const textSchema = { type: "string", minLength: 1, maxLength: gridLimits.nameLengthMax };

export function integerSchema(minimum: number, maximum: number): JsonSchema {
  return { type: "integer", minimum, maximum };
}

/** An object with the keys that the parser knows, and no others. */
export function objectOf<K extends string>(
  required: readonly K[],
  properties: { readonly [key in K]: JsonSchema },
): JsonSchema {
  return { type: "object", required, additionalProperties: false, properties };
}
