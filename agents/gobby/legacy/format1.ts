// Gobby's machine as the release dc2de9db had it, for the logs that it wrote. Only what has changed since is here.
//
// Reads matter too: the length of an answer decides where a batch is cut, and the answer to a write is remembered.
// Nothing here may ever change. tests/releases/ compares it with what that release computed.

import { type Lengths, lengths } from "../../../core/data/lengths.ts";
import { forgetBefore, indexOf, isOf, lengthOf, trimHistory } from "../machine/history.ts";
import type { GobbyEvent } from "../machine/event.ts";
import { carryOut, costOf, get, isTrue, refusalOfFence, refusalOfSteps } from "../machine/keys.ts";
import { entryOverhead, type GobbyLimits, gobbyLimits } from "../machine/limits.ts";
import { applyGobby } from "../machine/machine.ts";
import type { Gobby, GobbyOperation } from "../machine/operation.ts";
import { countKeys, keysIn } from "../machine/order.ts";
import { type GobbyOutcome, type GobbyResult, refusalByLimit } from "../machine/result.ts";
import type { GobbyState, GobbyView } from "../machine/state.ts";

/** A revision had any number of events, and no transaction was refused for the length of its answer. */
export const format1Limits: GobbyLimits = {
  ...gobbyLimits,
  answerLength: Infinity,
  revisionLength: Infinity,
};

/** An answer had at most 80,000 characters, and a batch was cut once its answers had 40,000. */
export const format1Lengths: Lengths = { ...lengths, answer: 80_000, operation: 80_000 + 39_999 };

/** The characters of the keys and values in a page of entries or events, with their overhead. */
const pageLength = 20_000;

/** Carries out an operation as format 1 means it, changing `state` in place. */
export function applyFormat1(
  state: GobbyState,
  operation: GobbyOperation,
  limits: GobbyLimits,
): GobbyResult {
  const result = operate(state, operation, limits);
  trimHistory(state, limits);
  // Keys had no ages: each master gave them their full time.
  if (state.ages !== undefined) delete state.ages;
  return result;
}

function operate(state: GobbyState, operation: GobbyOperation, limits: GobbyLimits): GobbyResult {
  switch (operation.kind) {
    case "range":
      return refusalByLimit(limits, "answers", operation.limit) ??
        range(state, operation, { length: pageLength });
    case "events":
      return refusalByLimit(limits, "answers", operation.limit) ?? events(state, operation);
    case "transaction":
      return transaction(state, operation, limits);
    case "compact": {
      const result = applyGobby(state, operation, limits);
      // Compacted events were forgotten at once.
      forgetBefore(state, state.history.oldest);
      return result;
    }
    case "acquire":
    case "withdraw":
      return applyGobby(state, { ...operation, attempt: undefined }, limits);
    default:
      return applyGobby(state, operation, limits);
  }
}

function range(
  state: GobbyView,
  { range, limit, after, keysOnly = false }: Gobby<"range">,
  budget: { length: number },
): GobbyOutcome<"entries" | "keys"> {
  const { revision } = state;
  const { keys, total } = keysIn(state.order, range, limit, after);
  const count = after === undefined ? total : countKeys(state.order, range);
  const entries = [];
  for (const key of keys) {
    const entry = state.entries.get(key);
    if (entry === undefined) break;
    const cost = keysOnly ? key.length + entryOverhead : costOf(entry);
    if (entries.length > 0 && cost > budget.length) break;
    budget.length -= cost;
    entries.push(entry);
  }
  const more = entries.length < total;
  if (!keysOnly) return { kind: "entries", revision, entries, count, more };
  return { kind: "keys", revision, keys: keys.slice(0, entries.length), count, more };
}

function events(state: GobbyView, { target, from, limit }: Gobby<"events">): GobbyResult {
  const { events, oldest } = state.history;
  if (from < oldest) return { kind: "refused", why: "compacted", from, oldest };
  const wanted = target.kind === "session" ? { ...target, only: undefined } : target;
  const found: GobbyEvent[] = [];
  let length = 0;
  for (let index = indexOf(state, from); index < events.length; index++) {
    const event = events[index];
    if (event === undefined || !isOf(event, wanted)) continue;
    const isFull = found.length >= limit || length >= pageLength;
    if (isFull && event.revision !== found.at(-1)?.revision) {
      return { kind: "events", events: found, next: event.revision };
    }
    found.push(event);
    length += lengthOf(event);
  }
  return { kind: "events", events: found, next: Math.max(from, state.revision + 1) };
}

function transaction(
  state: GobbyState,
  operation: Gobby<"transaction">,
  limits: GobbyLimits,
): GobbyResult {
  const steps = operation.if.length + operation.then.length + operation.else.length;
  const refusal = refusalByLimit(limits, "transactionSteps", steps) ??
    refusalOfFence(state, operation.fence);
  if (refusal !== undefined) return refusal;
  const succeeded = operation.if.every((comparison) => isTrue(state, comparison));
  const branch = succeeded ? operation.then : operation.else;
  const refusedStep = refusalOfSteps(state, branch, limits);
  if (refusedStep !== undefined) return refusedStep;
  const revision = state.revision + 1;
  const budget = { length: pageLength };
  const results = branch.map((step) => {
    if (step.kind === "get") return get(state, step);
    return step.kind === "range" ? range(state, step, budget) : carryOut(state, step, revision);
  });
  return { kind: "transaction", revision: state.revision, succeeded, results };
}
