// The model of the key-value labs of MIT 6.824 and of Porcupine: each key holds a text, empty at
// first, with get, put and append.

import { countBefore } from "../../core/data/binary_search.ts";
import type { Json } from "../../core/data/data.ts";
import type { Call } from "./history.ts";
import type { Model } from "./model.ts";

export type TextOperation = {
  readonly verb: "get" | "put" | "append";
  readonly key: string;
  readonly text: string;
};

const operationOf = (operation: Json) => operation as TextOperation;

/**
 * The model for these calls. Concurrent appends give a state for each of their orders. But no get
 * can tell apart the texts that are no prefix of any answer, so those all become one state, null.
 */
export function textModel(calls: readonly Call[]): Model<string | null> {
  const answers = new Map<string, string[]>();
  for (const [key, some] of Map.groupBy(calls, ({ operation }) => operationOf(operation).key)) {
    answers.set(key, some.flatMap(({ result }) => typeof result === "string" ? result : []).sort());
  }
  const stateOf = (key: string, text: string) =>
    text === "" || isPrefixOfAny(answers.get(key) ?? [], text) ? text : null;
  const encode = (state: Json) => JSON.stringify(state);
  return {
    initial: () => "",
    apply(state, operation) {
      const { verb, key, text } = operationOf(operation);
      if (verb === "get") return { state, result: state };
      const before = verb === "put" ? "" : state;
      return { state: before === null ? null : stateOf(key, before + text), result: null };
    },
    encode,
    partition: (operation) => operationOf(operation).key,
    isRead: (operation) => operationOf(operation).verb === "get",
    passage(operation, result) {
      const { verb, key, text } = operationOf(operation);
      if (verb === "put") return { from: "any", to: encode(stateOf(key, text)) };
      if (verb === "append") return { from: "any" };
      return result === undefined
        ? { from: "some" }
        : { from: { only: encode(result) }, to: encode(result) };
    },
  };
}

function isPrefixOfAny(sorted: readonly string[], start: string): boolean {
  const first = countBefore(sorted.length, (at) => (sorted[at] ?? "") < start);
  return sorted[first]?.startsWith(start) === true;
}
