// Gathers the operations of a client's next request from the front of its queue. They share a log entry and a sync.

import { assert } from "../../../core/error.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { Json } from "../../../core/data/data.ts";
import { jsonLength, lengths, validateSize } from "../../../core/data/lengths.ts";
import { quickCheck } from "../../../core/schema/quick_check.ts";
import { stepsOf, validate } from "../../../core/schema/schema.ts";
import { isRead } from "../machine/machine.ts";
import { type GobbyOperation, gobbyOperation, isForClients } from "../machine/operation.ts";
import { validateUserKeys } from "../machine/recipe_keys.ts";
import { answerAsk, askFirst, failed, kindOf } from "./asks.ts";
import type { Ask, ClientStep, PendingOperation } from "./state.ts";

const isOperation = quickCheck(gobbyOperation);

/** The share of a request's characters that its operations may have, if they are several. The rest is for its names. */
const operationsShare = 0.9;

/**
 * After so long without a write, a client asks for its seat again before the next one. The group may have forgotten it,
 * because many others have come since. If it learned that only from the answer to the write, it could not tell whether
 * an earlier copy of the write had been carried out.
 */
const idleMs = 60_000;

/** Takes the calls of the next request from the queue. None, if the queue is empty or the client first needs a seat. */
export function gather(step: ClientStep): PendingOperation[] {
  const { state } = step;
  const calls: PendingOperation[] = [];
  const locks = new Set<string>();
  let length = 0;
  while (true) {
    const asked = nextAsk(step, calls.length === 0);
    if (asked === undefined || state.seat === 0) break;
    const operation = fillOperation(step, asked);
    const problem = validateOperation(operation);
    if (problem !== undefined) {
      answerAsk(step, asked, failed(true, problem));
      state.asks.shift();
      continue;
    }
    const call = {
      ask: asked,
      operation: operation as GobbyOperation,
      session: asked.session ? state.session.number : 0,
    };
    if (!mayFollow(step, calls[0], call, locks)) break;
    // One alone is not measured. The master refuses it if it is too long.
    if (calls.length > 0 || state.asks.length > 1) length += jsonLength(operation) + 1;
    if (calls.length > 0 && length > operationsShare * step.lengths.answer) break;
    const first = state.asks.shift();
    assert(first === asked, "operations are sent in the order in which they were asked for");
    assert(!asked.session || call.session !== 0, "an operation that needs a session has one");
    calls.push(call);
    if (call.operation.kind === "acquire") locks.add(call.operation.key);
    // What follows the end of a session needs another one.
    if (calls.length >= state.window || call.operation.kind === "closeSession") break;
  }
  return calls;
}

/** The first ask that is still needed, if it has the session that it needs. With `mayOpen` it gets one. */
function nextAsk(step: ClientStep, mayOpen: boolean): Ask | undefined {
  const { state: { asks, session }, ctx } = step;
  for (let first = asks[0]; first !== undefined; first = asks[0]) {
    if (isNeedless(step, first)) asks.shift();
    else if (!first.session || session.number !== 0) return first;
    else if (!mayOpen) break;
    else if (kindOf(first.operation) === "closeSession") {
      answerAsk(step, first, failed(true, "there is no session"));
      asks.shift();
    } else askFirst(step, { kind: "openSession", client: ctx.self, ttlMs: ctx.attrs.sessionTtlMs });
  }
  return undefined;
}

/** Whether a call may join the request that begins with `first` and acquires `locks`, or may begin one. */
function mayFollow(
  { state, ctx, rules }: ClientStep,
  first: PendingOperation | undefined,
  { operation }: PendingOperation,
  locks: ReadonlySet<string>,
): boolean {
  if (first === undefined) {
    return isRead(operation) || rules.lastedMs(state.rememberedAt, ctx, 0) < idleMs;
  }
  // The first operation decides whether the group remembers the request.
  if (isRead(first.operation)) return isRead(operation);
  // If an acquire is given up, it is withdrawn before the next one of its lock.
  return operation.kind !== "acquire" || !locks.has(operation.key);
}

function validateOperation(operation: Json): string | undefined {
  if (!isOperation(operation)) {
    const tooLong = validateSize(operation, lengths.answer);
    if (tooLong !== undefined) return tooLong;
    const parsed = validate(gobbyOperation, operation);
    const [issue] = parsed.ok ? [] : parsed.issues;
    if (issue !== undefined) {
      return `it is no operation: ${stepsOf(issue).join(".")} ${issue.message}`;
    }
  }
  const valid = operation as GobbyOperation;
  return isForClients(valid) ? validateUserKeys(valid) : `${valid.kind} is for the master alone`;
}

/** Whether a request of the client's own is no longer needed. */
function isNeedless({ state }: ClientStep, { user, id, operation }: Ask): boolean {
  if (user !== null) return false;
  const isClosing = (asked: Ask) => asked.session && kindOf(asked.operation) === "closeSession";
  switch (kindOf(operation)) {
    case "openSession":
      return !state.asks.some((asked) => asked.session && !isClosing(asked));
    case "acquire":
    case "cancelWait":
      return !state.waits.has(id);
    case "withdraw": {
      // The end of the session ends all its claims at once.
      const isOwn = fieldsOf(operation)["session"] === state.session.number;
      return isOwn && state.asks.some(isClosing);
    }
    default:
      return false;
  }
}

/** The operation, with the fields that the client adds. */
function fillOperation({ state }: ClientStep, { number, operation, session }: Ask): Json {
  const isAcquire = kindOf(operation) === "acquire";
  if (typeof operation !== "object" || !(session || isAcquire)) return operation;
  // An acquire that is repeated has a number, and keeps it.
  const attempt = isAcquire ? { attempt: state.life + number } : {};
  return { ...attempt, ...operation, ...session && { session: state.session.number } };
}
