// A simulated client that makes bursts of concurrent calls, which are batched into shared requests.
// The history shows whether each call took effect once, but not whether they kept their order, so
// that is checked here.

import type { CallOutcome } from "../../../agents/group/protocol.ts";
import { validateRequest } from "../../../agents/group/requests.ts";
import { counter } from "../../../agents/machine/counter.ts";
import { kv } from "../../../agents/machine/kv.ts";
import type { Json } from "../../../core/data/data.ts";
import { lengths } from "../../../core/data/lengths.ts";
import { type Random, randomInteger } from "../../../core/random.ts";
import { TerminalCaller } from "../../workload/typist.ts";
import type { Stage } from "../../search/scenario.ts";

/** The agent at whose terminal the bursts are typed. */
export const burstAgent = "burst";

/** The fields of the counter's and the store's operations, and below those of their results. */
type BurstOperation = { readonly kind: string; readonly amount?: number; readonly value?: string };
type BurstResult = { readonly total?: number; readonly value?: string | null };

/** An invalid operation, which every machine refuses. */
const refused = { kind: "none" };

/** The operations of a burst. No other client uses their key. */
function drawOperations(random: Random, isCounter: boolean, name: string): Json[] {
  const key = burstAgent;
  return Array.from({ length: randomInteger(random, 2, 6) }, (_, index) => {
    const turn = random();
    if (turn < 0.1 && index > 0) return refused;
    if (isCounter) return turn < 0.4 ? { kind: "read" } : { kind: "add", amount: 1 };
    return turn < 0.5 ? { kind: "get", key } : { kind: "put", key, value: `${name}.${index}` };
  });
}

/**
 * What is wrong with the outcomes of a burst, if anything. Only the invalid operation may fail with
 * `refusal`.
 */
function validateBurst(
  operations: readonly Json[],
  outcomes: readonly CallOutcome[],
  refusal: string | undefined,
): string | undefined {
  let total = 0;
  let value: string | undefined;
  for (const [index, outcome] of outcomes.entries()) {
    const operation = operations[index] as BurstOperation;
    if (outcome.kind !== "applied") {
      if (operation === refused) continue;
      if (outcome.kind === "failed" && outcome.why === refusal) return `call ${index} is refused`;
      value = undefined;
      continue;
    }
    const result = outcome.result as BurstResult;
    const isStale = operation.kind === "get" && value !== undefined && result.value !== value;
    if (isStale || (result.total ?? Infinity) < total + (operation.amount ?? 0)) {
      return `call ${index} does not follow those before it`;
    }
    total = result.total ?? 0;
    value = operation.value ?? value;
  }
}

/** A client on `box` that makes one burst after another. */
export function burstCaller(stage: Stage<"machine" | "requests">, box: string): TerminalCaller {
  const { random, sizes, history, world, count, violated } = stage;
  const machine = sizes.machine === 0 ? kv : counter;
  const refusal = validateRequest({ machine, lengths }, { kind: "apply", operation: refused }, 0);
  let bursts = 0;
  let operations: Json[] = [];
  /** The ids of the burst's calls in the history. The Caller records the first call itself. */
  let calls: (number | undefined)[] = [];
  return new TerminalCaller({
    ...stage,
    name: burstAgent,
    agent: burstAgent,
    box,
    calls: Math.ceil(sizes.requests / 3),
    next() {
      const name = `b${++bursts}`;
      operations = drawOperations(random, sizes.machine === 1, name);
      calls = operations.map((operation, index) =>
        index === 0 || operation === refused
          ? undefined
          : history.invoke(`${name}.${index}`, operation, world.nowUs)
      );
      const line = {
        kind: "all",
        calls: operations.map((operation) => ({ kind: "apply", operation })),
      };
      return { text: JSON.stringify(line), operation: operations[0] };
    },
    answerIn(text) {
      const outcomes: CallOutcome[] = JSON.parse(text);
      count("concurrent calls", outcomes.length);
      const problem = validateBurst(operations, outcomes, refusal);
      if (problem !== undefined) violated(`${problem}: ${JSON.stringify(operations)} gave ${text}`);
      for (const [index, outcome] of outcomes.entries()) {
        const call = calls[index];
        if (call === undefined) continue;
        if (outcome.kind === "applied") history.answer(call, outcome.result, world.nowUs);
        else if (outcome.kind === "failed" && outcome.certain) history.fail(call);
      }
      const [first] = outcomes;
      if (first?.kind === "applied") return { result: first.result };
      return { certain: first?.kind === "failed" && first.certain };
    },
  });
}
