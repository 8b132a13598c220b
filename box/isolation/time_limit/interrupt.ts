// Ends a function that takes too long, by the timeout of V8's own inspector. That needs no port and starts no thread.
//
// V8 cancels the termination under the same lock under which it asks for it (`V8InspectorImpl::EvaluateScope`), so it never
// hits the caller. The timeout of node:vm does that in Deno 2.9.5, if the time ends just as the function returns.

import type { Session } from "node:inspector";
import { endPureCode } from "../../../core/pure_code.ts";
import { endGeneratorWatch } from "../../../core/workflow/generators.ts";

const slot = "ovid.limited";

/** Evaluates an expression in the global scope, and terminates it after `timeout` milliseconds. */
export type Evaluate = (expression: string, timeout: number) => void;

let session: Session | undefined;

const evaluateByInspector: Evaluate = (expression, timeout) => {
  if (session === undefined) {
    session = new (process.getBuiltinModule("node:inspector").Session)();
    session.connect();
  }
  // The evaluation is synchronous; only its reply is not.
  session.post("Runtime.evaluate", { expression, timeout }, () => {});
};

/** Calls `act`, and returns its result; undefined if it was interrupted after `ms`. Throws what `act` throws. */
export function runFor<T>(
  ms: number,
  act: () => T,
  evaluate = evaluateByInspector,
): { readonly value: T } | undefined {
  let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
  Reflect.set(globalThis, Symbol.for(slot), () => {
    try {
      outcome = { value: act() };
    } catch (error) {
      outcome = { error };
    }
  });
  evaluate(`globalThis[Symbol.for("${slot}")]()`, ms);
  Reflect.set(globalThis, Symbol.for(slot), undefined);
  if (outcome === undefined) {
    endGeneratorWatch();
    endPureCode();
  } else if ("error" in outcome) throw outcome.error;
  return outcome;
}
