// Reads keys, and writes any number of them at once. A write is checked before anything changes, and cannot fail after
// that.

import { assert } from "../../../core/error.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { jsonLength } from "../../../core/data/lengths.ts";
import { startLife } from "./ages.ts";
import { eventOverhead, record, revisionsOf } from "./history.ts";
import { type GobbyOutcome, type Refusal, refusalByLimit } from "./result.ts";
import { entryOverhead, type GobbyLimits } from "./limits.ts";
import { holds, isHeld } from "./locks.ts";
import type { Comparison, Fence, Gobby, Relation, TransactionStep } from "./operation.ts";
import { insertKey, keysIn, removeKey } from "./order.ts";
import { isRecipeKey, userKeysIn, wholeStore } from "./recipe_keys.ts";
import type { GobbyState, GobbyView } from "./state.ts";

/** A put or a delete, without its conditions. */
export type KeyWrite = Extract<TransactionStep, { kind: "put" | "delete" }>;

type Put = Extract<KeyWrite, { kind: "put" }>;

type DeletedHow = "deleted" | "expired" | "sessionEnded";

export function costOf({ key, value }: { readonly key: string; readonly value: string }): number {
  return key.length + value.length + entryOverhead;
}

export function get(state: GobbyView, { key }: Gobby<"get">): GobbyOutcome<"entry"> {
  return { kind: "entry", revision: state.revision, entry: state.entries.get(key) ?? null };
}

/** How much room is left in one answer, in characters of JSON. */
export interface AnswerRoom {
  length: number;
  /** How many entries a page has even if they are too long. With 0, a reader of pages might never get on. */
  readonly least: number;
}

/** A page of the keys in a range, with their entries or without. */
export function range(
  state: GobbyView,
  { range, limit, after, keysOnly = false }: Gobby<"range">,
  budget: AnswerRoom,
): GobbyOutcome<"entries" | "keys"> {
  const { revision } = state;
  const isWhole = "from" in range && range.from === wholeStore.from && range.to === wholeStore.to;
  const pageOf = (keysMax: number, after?: string) =>
    isWhole ? keysIn(state.order, range, keysMax, after) : userKeysIn(state, range, keysMax, after);
  const { keys, total } = pageOf(limit, after);
  const count = after === undefined ? total : pageOf(0).total;
  const entries = [];
  for (const key of keys) {
    const entry = state.entries.get(key);
    if (entry === undefined) break;
    const cost = jsonLength(keysOnly ? key : entry) + 1;
    if (entries.length >= budget.least && cost > budget.length) break;
    budget.length -= cost;
    entries.push(entry);
  }
  const more = entries.length < total;
  if (!keysOnly) return { kind: "entries", revision, entries, count, more };
  return { kind: "keys", revision, keys: keys.slice(0, entries.length), count, more };
}

/** A refusal if the lock is no longer held under the token that a write carries. */
export function refusalOfFence(state: GobbyView, fence: Fence | undefined): Refusal | undefined {
  if (fence === undefined || isHeld(state, fence)) return undefined;
  return { kind: "refused", why: "fenced", ...fence };
}

/** A put or a delete with its conditions. */
export function write(
  state: GobbyState,
  operation: Gobby<"put"> | Gobby<"delete">,
  limits: GobbyLimits,
): GobbyOutcome<"stored" | "deleted" | "refused"> {
  const { key, ifRevision } = operation;
  const found = state.entries.get(key)?.modifyRevision ?? 0;
  const refusal = refusalOfWrites(state, [operation], limits) ??
    refusalOfFence(state, operation.fence);
  if (refusal !== undefined) return refusal;
  if (ifRevision !== undefined && ifRevision !== found) {
    return { kind: "refused", why: "revisionDiffers", key, wanted: ifRevision, found };
  }
  return carryOut(state, operation, state.revision + 1);
}

/** Deletes the first keys of a range, at one revision unless there are too many for that. */
export function deleteRange(
  state: GobbyState,
  operation: Gobby<"deleteRange">,
  limits: GobbyLimits,
): GobbyOutcome<"deleted" | "refused"> {
  const refusal = refusalByLimit(limits, "answers", operation.limit) ??
    refusalOfFence(state, operation.fence);
  if (refusal !== undefined) return refusal;
  const { keys, total } = userKeysIn(state, operation.range, operation.limit);
  const revisionOf = revisionsOf(state, limits);
  for (const key of keys) remove(state, key, "deleted", revisionOf(key));
  return {
    kind: "deleted",
    revision: state.revision,
    count: keys.length,
    more: keys.length < total,
  };
}

/** Expires a key, if it was not put again since. */
export function expireKey(
  state: GobbyState,
  { key, modifyRevision }: Gobby<"expireKey">,
): GobbyOutcome<"keyExpired" | "refused"> {
  const entry = state.entries.get(key);
  const found = entry?.modifyRevision ?? 0;
  // A key without a time limit never expires, even if the master asks for it.
  if (found !== modifyRevision || entry?.ttlMs === null) {
    return { kind: "refused", why: "revisionDiffers", key, wanted: modifyRevision, found };
  }
  remove(state, key, "expired", state.revision + 1);
  return { kind: "keyExpired", revision: state.revision };
}

/** A refusal if the writes cannot all be carried out at once. */
export function refusalOfWrites(
  state: GobbyView,
  writes: readonly KeyWrite[],
  limits: GobbyLimits,
): Refusal | undefined {
  let keys = state.entries.size;
  let length = state.storeLength;
  // Most writes have one key and no session, so neither collection is created for them.
  const written = writes.length > 1 ? new Set<string>() : undefined;
  let owned: Map<number, number> | undefined;
  for (const each of writes) {
    const { key } = each;
    // A key has one event per revision, so that its modify revision identifies its value.
    if (written?.has(key)) return { kind: "refused", why: "writtenTwice", key };
    written?.add(key);
    const refusal = refusalByLimit(limits, "keyLength", key.length) ??
      (each.kind === "put" ? refusalOfPut(state, each, limits) : undefined);
    if (refusal !== undefined) return refusal;
    const found = state.entries.get(key);
    if (found !== undefined) {
      keys--;
      length -= costOf(found);
      if (found.session !== null) count(owned ??= new Map(), found.session, -1);
    }
    if (each.kind === "delete") continue;
    keys++;
    length += costOf(each);
    if (each.session !== undefined) count(owned ??= new Map(), each.session, 1);
  }
  const refusal = owned === undefined ? undefined : refusalOfOwned(state, owned, limits);
  return refusal ?? refusalByLimit(limits, "keys", keys) ??
    refusalByLimit(limits, "storeLength", length) ??
    refusalOfEvents(writes, limits);
}

function refusalOfEvents(writes: readonly KeyWrite[], limits: GobbyLimits): Refusal | undefined {
  let bound = 0;
  for (const each of writes) {
    // Each character may have to be written as \uXXXX.
    bound += 6 * (each.key.length + (each.kind === "put" ? each.value.length : 0)) + 4 +
      eventOverhead;
  }
  if (bound <= limits.revisionLength) return undefined;
  const length = writes.reduce((sum, each) => sum + eventLengthOf(each), 0);
  return refusalByLimit(limits, "revisionLength", length);
}

/** How many characters the event of a write has as JSON, at most; the entry that it stores has fewer. */
export function eventLengthOf(write: KeyWrite): number {
  const value = write.kind === "put" ? jsonLength(write.value) : 0;
  return jsonLength(write.key) + value + eventOverhead;
}

function count(owned: Map<number, number>, session: number, more: number): void {
  owned.set(session, (owned.get(session) ?? 0) + more);
}

/** @param owned How many keys each session gains or loses. */
function refusalOfOwned(
  state: GobbyView,
  owned: ReadonlyMap<number, number>,
  limits: GobbyLimits,
): Refusal | undefined {
  for (const [session, more] of owned) {
    const keys = (state.sessions.get(session)?.keys.size ?? 0) + more;
    const refusal = refusalByLimit(limits, "keysOfSession", keys);
    if (refusal !== undefined) return refusal;
  }
}

function refusalOfPut(
  state: GobbyView,
  { value, session, ttlMs }: Put,
  limits: GobbyLimits,
): Refusal | undefined {
  const refusal = refusalByLimit(limits, "valueLength", value.length);
  if (refusal !== undefined) return refusal;
  if (session !== undefined && !state.sessions.has(session)) {
    return { kind: "refused", why: "unknownSession", session };
  }
  if (ttlMs === undefined) return undefined;
  return refusalByLimit(limits, "keyTtlMsMin", ttlMs) ?? refusalByLimit(limits, "keyTtlMs", ttlMs);
}

/** Carries out a write that {@linkcode refusalOfWrites} has accepted, as a part of a revision. */
export function carryOut(
  state: GobbyState,
  operation: KeyWrite,
  revision: number,
): GobbyOutcome<"stored" | "deleted"> {
  if (operation.kind === "put") return put(state, operation, revision);
  const existed = remove(state, operation.key, "deleted", revision);
  return { kind: "deleted", revision: state.revision, count: existed ? 1 : 0, more: false };
}

function put(
  state: GobbyState,
  { key, value, session, ttlMs }: Put,
  revision: number,
): GobbyOutcome<"stored"> {
  const found = state.entries.get(key);
  if (found === undefined) {
    insertKey(state.order, key);
    if (state.recipeKeys !== undefined && isRecipeKey(key)) insertKey(state.recipeKeys, key);
  } else {
    state.storeLength -= costOf(found);
    disown(state, key, found.session);
  }
  const entry = {
    key,
    value,
    createRevision: found?.createRevision ?? revision,
    modifyRevision: revision,
    version: (found?.version ?? 0) + 1,
    session: session ?? null,
    ttlMs: ttlMs ?? null,
  };
  state.entries.set(key, entry);
  state.storeLength += costOf(entry);
  if (ttlMs === undefined) state.ages?.since.delete(key);
  else startLife(state, key);
  if (session !== undefined) {
    const owner = state.sessions.get(session);
    assert(owner !== undefined, "only an open session owns keys");
    owner.keys.add(key);
  }
  record(state, { kind: "keyStored", revision, entry });
  return { kind: "stored", revision, version: entry.version };
}

/** Removes a key. Returns false if the key does not exist. */
export function remove(state: GobbyState, key: string, how: DeletedHow, revision: number): boolean {
  const found = state.entries.get(key);
  if (found === undefined) return false;
  state.entries.delete(key);
  removeKey(state.order, key);
  if (state.recipeKeys !== undefined && isRecipeKey(key)) removeKey(state.recipeKeys, key);
  state.ages?.since.delete(key);
  state.storeLength -= costOf(found);
  disown(state, key, found.session);
  record(state, { kind: "keyDeleted", revision, key, how });
  return true;
}

function disown(state: GobbyState, key: string, session: number | null): void {
  if (session !== null) state.sessions.get(session)?.keys.delete(key);
}

// Transactions: if all comparisons hold, one list of steps is carried out, else the other. All steps have one revision,
// or nothing is done.

export function transaction(
  state: GobbyState,
  operation: Gobby<"transaction">,
  limits: GobbyLimits,
): GobbyOutcome<"transaction" | "refused"> {
  const steps = operation.if.length + operation.then.length + operation.else.length;
  const refusal = refusalByLimit(limits, "transactionSteps", steps) ??
    refusalOfFence(state, operation.fence);
  if (refusal !== undefined) return refusal;
  const succeeded = operation.if.every((comparison) => isTrue(state, comparison));
  const branch = succeeded ? operation.then : operation.else;
  const refusedStep = refusalOfSteps(state, branch, limits);
  if (refusedStep !== undefined) return refusedStep;
  const revision = state.revision + 1;
  const budget = { length: limits.answerLength - lengthOf(state, branch), least: 0 };
  const results = branch.map((step) => {
    if (step.kind === "get") return get(state, step);
    return step.kind === "range" ? range(state, step, budget) : carryOut(state, step, revision);
  });
  return { kind: "transaction", revision: state.revision, succeeded, results };
}

/** Whether a transaction writes nothing in either branch. */
export function onlyReads(operation: DeepReadonly<Gobby<"transaction">>): boolean {
  return ![...operation.then, ...operation.else].some(isWrite);
}

function isWrite(step: TransactionStep): step is KeyWrite {
  return step.kind === "put" || step.kind === "delete";
}

/** A refusal if the steps of a branch cannot all be carried out. */
export function refusalOfSteps(
  state: GobbyView,
  steps: readonly TransactionStep[],
  limits: GobbyLimits,
): Refusal | undefined {
  for (const step of steps) {
    if (step.kind !== "range") continue;
    const refusal = refusalByLimit(limits, "answers", step.limit);
    if (refusal !== undefined) return refusal;
  }
  return refusalOfWrites(state, steps.filter(isWrite), limits) ??
    refusalByLimit(limits, "answerLength", lengthOf(state, steps));
}

/** How many characters the result of a step has as JSON besides keys and values, at most. */
export const stepOverhead = 150;

/** How many characters the results have as JSON, at most, without what the ranges find. */
function lengthOf(state: GobbyView, steps: readonly TransactionStep[]): number {
  let length = 0;
  for (const [index, step] of steps.entries()) {
    length += stepOverhead;
    if (step.kind !== "get") continue;
    const { key } = step;
    const put = steps.slice(0, index).find((each) => each.kind === "put" && each.key === key);
    const entry = state.entries.get(key);
    if (put !== undefined && isWrite(put)) length += eventLengthOf(put);
    else if (entry !== undefined) length += jsonLength(entry);
  }
  return length;
}

export function isTrue(state: GobbyView, comparison: Comparison): boolean {
  switch (comparison.target) {
    case "token":
      return isHeld(state, comparison);
    case "holder":
      return comparison.session === null
        ? (state.locks.get(comparison.lock)?.holders.size ?? 0) === 0
        : holds(state, comparison.lock, comparison.session);
    case "value": {
      const found = state.entries.get(comparison.key)?.value;
      if (found === undefined) return comparison.is === "notEqual";
      return relates(found, comparison.is, comparison.value);
    }
    default: {
      const found = state.entries.get(comparison.key)?.[comparison.target] ?? 0;
      return relates(found, comparison.is, comparison.number);
    }
  }
}

function relates<T extends string | number>(found: T, relation: Relation, wanted: T): boolean {
  switch (relation) {
    case "equal":
      return found === wanted;
    case "notEqual":
      return found !== wanted;
    case "less":
      return found < wanted;
    case "greater":
      return found > wanted;
  }
}
