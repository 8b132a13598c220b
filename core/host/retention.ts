// For how long requests are remembered, and which ones must be refused since they may have been forgotten. See
// answer_table.ts.

import type { AnyMessage } from "../agent.ts";
import type { RequestTag } from "../tags.ts";
import {
  type AnswerTable,
  findKey,
  findSession,
  type KeyedAnswer,
  sameSession,
  type Slot,
} from "./answer_table.ts";
import type { Step } from "./step.ts";

/** What an agent or a shard remembers of requests. Each table has two generations, with these limits for each. */
export const requestLimits = {
  /** For how long a generation takes new entries. So an idempotency key lasts at least this long. */
  keepMs: 24 * 3_600_000,
  /** With this many idempotency keys, further ones are refused, unless they are in a store. */
  keys: 1_000_000,
  /** With this many answers, of which a session counts as ten, a generation of sessions ends early. */
  weight: 200_000,
  /** The answers that a session has not acknowledged. */
  answersOfSession: 100_000,
  /** The same for a sender that only numbers its requests, and acknowledges none. */
  answersById: 20_000,
  /** How far a caller's clock may be ahead. Its stamps may become the horizon of all others. */
  aheadMs: 3_600_000,
} as const;

export function findKeyed(
  { instance: { ledger, data } }: Step,
  name: string,
): KeyedAnswer | undefined {
  return data === undefined ? ledger && findKey(ledger.answers, name) : data.ledger.findKey(name);
}

/** Why a request that is not in the table must not run; undefined if it may. */
export function refusalOf(
  step: Step,
  table: AnswerTable | undefined,
  slot: Slot,
  [number, at]: RequestTag,
): readonly [code: string, why: string] | undefined {
  const { wallNow } = step;
  const { keepMs, keys, aheadMs } = requestLimits;
  const tooOld = ["tooOld", "the request is too old to tell whether it has taken effect"] as const;
  if (slot[0] === "keys") {
    if (at <= wallNow - keepMs) return tooOld;
    if (table === undefined) return undefined;
    if (findKeyed(step, slot[1]) !== undefined) {
      return ["keyReused", "the idempotency key was used for a different request"];
    }
    const isFull = table.keys.recent.size >= keys && !isOver(table.keys.since, wallNow);
    return isFull
      ? ["keysFull", `the agent has had ${keys} idempotency keys within a day`]
      : undefined;
  }
  const session = table && findSession(table, slot);
  if (session !== undefined && number <= session.floor) return tooOld;
  if (slot[0] === "peers") return undefined;
  if (at > wallNow + aheadMs) {
    return ["clockAhead", `the caller's clock is ${Math.round((at - wallNow) / 1000)} s ahead`];
  }
  const horizon = session?.horizon ?? table?.sessions.latest[2] ?? 0;
  return at < horizon ? tooOld : undefined;
}

function isOver(since: number | null | undefined, now: number): boolean {
  return since === null || since === undefined || now - since >= requestLimits.keepMs;
}

export function recordRequest(
  step: Step,
  slot: Slot,
  tag: RequestTag | undefined,
  answer: AnyMessage | null,
): void {
  const [kind, name, number] = slot;
  const table = step.instance.ledger?.answers;
  const now = Math.floor(step.wallNow);
  if (kind !== "peers") {
    const isFull = kind === "sessions" && (table?.sessions.weight ?? 0) >= requestLimits.weight;
    if (isFull || isOver(table?.[kind].since, now)) step.appendToLedger(["rotate", kind, now]);
  }
  if (kind === "sessions" && table !== undefined) {
    const { answersOfSession, answersById } = requestLimits;
    const size = findSession(table, slot)?.answers.size ?? 0;
    if (size >= (tag ? answersOfSession : answersById)) step.appendToLedger(["trim", name, !!tag]);
  }
  const [at, acked] = tag ? [tag[1] + 1, tag[2]] : [0, 0];
  if (kind === "sessions" && name === table?.sessions.last) {
    const stamp = at > table.sessions.latest[0] ? at : 0;
    step.appendToLedger(["served", kind, sameSession, number, stamp, acked, answer]);
  } else step.appendToLedger(["served", kind, name, number, at, acked, answer]);
}
