// The error by which a host refuses an inspection (../../messages/inspection.ts).

import { type Invalid, invalidAt } from "../../messages/failure.ts";
import { isFields, type Json } from "../../data/data.ts";

/** Refuses an inspection before it has changed anything. The caller gets a failure with `code`. */
export class InspectionRefusal extends Error {
  readonly code: "invalid" | "indexing" | "forbidden";
  /** With `invalid`: the field of the question that is wrong. */
  readonly field: string | undefined;

  constructor(reason: string | Invalid, code: InspectionRefusal["code"] = "invalid") {
    const { why, field } = typeof reason === "string" ? { why: reason } : reason;
    super(why);
    this.code = code;
    this.field = field;
  }
}

/** @throws {Refusal} unless an operator's value can be the body of an answer. */
export function requireAnswerFields(value: unknown): asserts value is Record<string, Json> {
  if (isFields(value)) return;
  throw new InspectionRefusal(
    invalidAt("value", "expected an object with the fields of the answer"),
  );
}
