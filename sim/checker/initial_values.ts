// Finds out whether a history fails only because its system does not start empty, such as a
// register that starts at 0. No history states its initial values, so the values that its first
// calls saw are tried.

import type { Call } from "./history.ts";
import { checkLinearizable, stepsMaxDefault } from "./linearizable.ts";
import { kvModel, type Model, onlyIn, passageOf } from "./model.ts";

/** How many values are tried for one key. */
const candidatesMax = 3;

/** A key's share of the search is in proportion to its calls, plus this many steps. */
const stepsMin = 100_000;

/**
 * The initial values with which a history is linearizable, as text, for the keys that need one. The
 * key is empty if the model has none. The map is empty if no such values are found.
 *
 * @param model One of known_models.ts, whose states are encoded as JSON.
 */
export function findInitialValues(
  history: readonly Call[],
  model: Model<unknown>,
): Map<string, string> {
  const values = new Map<string, string>();
  const empty = model.encode(model.initial());
  const isEncoded = model.initial() === empty;
  const byKey = Map.groupBy(history, ({ operation }) => model.partition?.(operation) ?? "");
  for (const [key, calls] of byKey) {
    const share = stepsMaxDefault / (candidatesMax + 1) * calls.length / history.length;
    const limits = { stepsMax: stepsMin + Math.floor(share), shrinkStepsMax: 0 };
    const seen = calls.toSorted((a, b) => a.invokeUs - b.invokeUs)
      .flatMap((call) => call.result === undefined ? [] : onlyIn(passageOf(call, model)) ?? []);
    const found = [...new Set([empty, ...seen])].slice(0, candidatesMax + 1).find((encoded) => {
      const initial = (): unknown => isEncoded ? encoded : JSON.parse(encoded);
      return checkLinearizable(calls, { ...model, initial }, limits).kind === "linearizable";
    });
    if (found === undefined) return new Map();
    // The states of `kvModel` hold values that are already JSON text, so decode one layer.
    if (found !== empty) values.set(key, model === kvModel ? JSON.parse(found) : found);
  }
  return values;
}
