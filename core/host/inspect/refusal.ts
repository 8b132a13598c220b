// Why a host does not answer one of the questions of ../../messages/inspection.ts.

/** Thrown before anything has changed. The caller gets a failure with this code. */
export class Refusal extends Error {
  constructor(why: string, readonly code: "invalid" | "indexing" | "forbidden" = "invalid") {
    super(why);
  }
}
