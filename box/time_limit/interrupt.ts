// Ends a function that takes too long. The timeout of node:vm is the only way to do that in Deno 2.9.5: it ignores
// `breakOnSigint`, and a worker cannot reach the inspector of the main thread. Each call starts a thread.

import { fieldsOf } from "../../core/data/record.ts";
import { endGeneratorWatch } from "../../core/workflow/generators.ts";
import type { Script } from "node:vm";

const slot = "ovid.limited";

/** Made at the first call, since a box without plugins starts faster without Node's library. */
let script: Script | undefined;

/** Calls `act`, and returns its result; undefined if it was interrupted after `ms`. Throws what `act` throws. */
export function runFor<T>(ms: number, act: () => T): { readonly value: T } | undefined {
  script ??= new (process.getBuiltinModule("node:vm").Script)(
    `globalThis[Symbol.for("${slot}")]()`,
  );
  let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
  Reflect.set(globalThis, Symbol.for(slot), () => {
    try {
      outcome = { value: act() };
    } catch (error) {
      outcome = { error };
    }
  });
  try {
    script.runInThisContext({ timeout: ms });
  } catch (error) {
    // The time may also end just after `act` has returned, whose outcome counts then.
    if (fieldsOf(error).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    endGeneratorWatch();
  } finally {
    Reflect.set(globalThis, Symbol.for(slot), undefined);
  }
  if (outcome !== undefined && "error" in outcome) throw outcome.error;
  return outcome;
}
