// The span of one attempt of an activity. It is active while the code runs, so `fetch` passes its trace on.

import type { Span } from "@opentelemetry/api";
import type { Outcome } from "../../../core/activities/attempt_outcome.ts";
import type { ActivityStart } from "../../../core/contract/activity.ts";
import { errorLengthMax } from "../../../core/error.ts";
import { errorStatus, startSpan, withSpan } from "./runtime.ts";

export class AttemptSpan {
  readonly #span: Span;
  #hasEnded = false;

  constructor({ id, name, attempt, trace }: ActivityStart) {
    const attributes = { "ovid.activity.id": id, "ovid.attempt": attempt };
    this.#span = startSpan(`activity ${name}`, { attributes }, trace);
  }

  async run(code: () => Promise<Outcome>): Promise<Outcome> {
    const outcome = await withSpan(this.#span, code);
    this.end(outcome.type === "failed" ? outcome.error : outcome.unstorable);
    return outcome;
  }

  /** Only the first call counts: code may return after its attempt was given up. */
  end(error: string | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    if (error !== undefined) {
      this.#span.setStatus({ code: errorStatus, message: error.slice(0, errorLengthMax) });
    }
    this.#span.end();
  }
}
