// Deadlines, and the operation to send when each is due. Events start deadlines. A new master starts all those in the
// state again, each with its full time, but those of keys with what they have left. If the cause of a deadline has gone,
// its operation is refused and does no harm.

import { leftMs } from "./ages.ts";
import type { GobbyEvent } from "./event.ts";
import type { GobbyOperation } from "./operation.ts";
import type { GobbyView } from "./state.ts";

/** An operation to send after a time. */
export interface TimedOperation {
  readonly ms: number;
  readonly operation: GobbyOperation;
}

/** The deadline that an event starts, under a master of `term`. */
export function deadlineOf(event: GobbyEvent, term: number): TimedOperation | undefined {
  switch (event.kind) {
    case "keyStored": {
      const { key, modifyRevision, ttlMs } = event.entry;
      return ttlMs === null ? undefined : keyDeadline(key, modifyRevision, ttlMs);
    }
    case "sessionOpened":
      return sessionDeadline(event.session, 0, term, event.ttlMs);
    case "sessionRenewed":
      return sessionDeadline(event.session, event.renewal, term, event.ttlMs);
    case "waitBegun":
      return waitDeadline(event.key, event.ticket, event.waitMs);
    case "lockDelayBegun":
      return delayDeadline(event.key, event.token, event.delayMs);
    default:
      return undefined;
  }
}

/** Whether an event neither begins nor ends a deadline, as long as no key has a lifetime. */
export function isUntimed(event: GobbyEvent): boolean {
  if (event.kind === "keyStored") return event.entry.ttlMs === null;
  if (event.kind === "lockGranted") return event.ticket === null;
  return event.kind === "keyDeleted" || event.kind === "lockReleased";
}

/** Every deadline of a state, for a new master. */
export function deadlinesOf(state: GobbyView): TimedOperation[] {
  const { sessions, entries, locks, term } = state;
  const deadlines: TimedOperation[] = [];
  for (const [session, { renewal, ttlMs }] of sessions) {
    deadlines.push(sessionDeadline(session, renewal, term, ttlMs));
  }
  for (const [key, { modifyRevision, ttlMs }] of entries) {
    if (ttlMs === null) continue;
    deadlines.push(keyDeadline(key, modifyRevision, leftMs(state, key, ttlMs)));
  }
  for (const [key, { queue, delay }] of locks) {
    for (const [ticket, { waitMs }] of queue) deadlines.push(waitDeadline(key, ticket, waitMs));
    if (delay !== null) deadlines.push(delayDeadline(key, delay.token, delay.delayMs));
  }
  return deadlines;
}

function sessionDeadline(
  session: number,
  renewal: number,
  term: number,
  ms: number,
): TimedOperation {
  return { ms, operation: { kind: "expireSession", session, renewal, term } };
}

function keyDeadline(key: string, modifyRevision: number, ms: number): TimedOperation {
  return { ms, operation: { kind: "expireKey", key, modifyRevision } };
}

function waitDeadline(key: string, ticket: number, ms: number): TimedOperation {
  return { ms, operation: { kind: "cancelWait", key, ticket } };
}

function delayDeadline(key: string, token: number, ms: number): TimedOperation {
  return { ms, operation: { kind: "endLockDelay", key, token } };
}
