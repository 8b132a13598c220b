// Why a host does not answer one of the questions of ../../messages/inspection.ts.

import type { Invalid } from "../../messages/failure.ts";

/** Thrown before anything has changed. The caller gets a failure with this code. */
export class Refusal extends Error {
  readonly code: "invalid" | "indexing" | "forbidden";
  /** With `invalid`: the field of the question that is wrong. */
  readonly field: string | undefined;

  constructor(reason: string | Invalid, code: Refusal["code"] = "invalid") {
    const { why, field } = typeof reason === "string" ? { why: reason } : reason;
    super(why);
    this.code = code;
    this.field = field;
  }
}
