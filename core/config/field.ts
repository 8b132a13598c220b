// A value of a grid file, and the rules that read one. A rule also has the JSON Schema of what it accepts, so one table of
// keys serves the parser and editors.

import type { Json } from "../data/data.ts";
import { idLengthMax, isToken } from "../id.ts";
import { gridLimits } from "./form.ts";
import { oneOf, type Path, perhaps, show } from "../text/wording.ts";

/** What a problem says, without its place. The fields are those of `Problem`. */
export interface ProblemDescription {
  readonly found: string;
  readonly wanted: string;
  readonly hint?: string | undefined;
  readonly stopsCode?: true;
}

/** A finding that no other value would mend, with a sentence on what to do. */
export function withAdvice(found: string, hint: string): ProblemDescription {
  return { found, wanted: "", hint };
}

export type ReportAt = (path: Path, offset: number, finding: ProblemDescription) => void;

/** Where a value stands in an object or an array. */
interface Slot {
  readonly parent: Field;
  readonly step: string | number;
  readonly keyOffset: number;
}

/** A value that knows its place, and reports its errors there. json.ts builds them. */
export class Field {
  /** The properties of an object, in the order of the text, with duplicates. */
  readonly members: Field[] = [];
  /** The elements of an array. */
  readonly items: Field[] = [];
  scalar: string | number | boolean | null = null;
  #byKey: Map<string, Field> | undefined;

  /** Adds itself to its parent. Only the root has no `slot`. */
  constructor(
    readonly kind: "object" | "array" | "scalar",
    readonly offset: number,
    readonly reportAt: ReportAt,
    readonly slot?: Slot,
  ) {
    slot?.parent[typeof slot.step === "number" ? "items" : "members"].push(this);
  }

  get key(): string {
    return String(this.slot?.step);
  }

  get keyOffset(): number {
    return this.slot?.keyOffset ?? this.offset;
  }

  get path(): Path {
    return this.slot === undefined ? [] : [...this.slot.parent.path, this.slot.step];
  }

  /** As plain data. Of duplicate keys the last one counts, as in `JSON.parse`. */
  get value(): Json {
    if (this.kind === "scalar") return this.scalar;
    if (this.kind === "array") return this.items.map(({ value }) => value);
    // Unlike assignment, this also makes a property of the name __proto__.
    return Object.fromEntries(this.members.map(({ key, value }) => [key, value]));
  }

  /** The object's first member with this key. */
  get(key: string): Field | undefined {
    this.#byKey ??= new Map(this.members.toReversed().map((member) => [member.key, member]));
    return this.#byKey.get(key);
  }

  report(finding: ProblemDescription): undefined {
    this.reportAt(this.path, this.offset, finding);
  }

  reportKey(finding: ProblemDescription): undefined {
    this.reportAt(this.path, this.keyOffset, finding);
  }

  /** Reports that the value is not what was expected. */
  refuse(wanted: string): undefined {
    this.report({ found: `is ${show(this.value)}`, wanted });
  }

  /** Whether it is an object. Reports an error if not. */
  requireObject(wanted: string): boolean {
    if (this.kind !== "object") this.refuse(wanted);
    return this.kind === "object";
  }

  /** Whether its key is a valid name of an agent or a destination. Reports an error if not. */
  requireName(): boolean {
    if (isToken(this.key)) return true;
    const wanted = `1 to ${idLengthMax} characters without white space`;
    this.reportKey({ found: "is not a name", wanted });
    return false;
  }

  /** This member's key, if it is one of `known`. Reports an error otherwise. */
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
  /** Reads a value. For an invalid one, reports the error and returns undefined. */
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
