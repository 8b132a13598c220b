// Exclusive and shared locks, which a session can try or wait for. Any key names a lock, whether or not the key exists.
// Locks are advisory, as in Chubby (section 2.4 of its paper): what protects a resource is the lock's token.
//
// The queue is fair: no session overtakes one that came before, not even with a shared lock behind an exclusive one.
// Each grant has its own revision, which is its token. So tokens are unique, and each is larger than all earlier ones
// of any lock.

import { assert } from "../../../core/error.ts";
import { record } from "./history.ts";
import { type GobbyOutcome, type Refusal, refusalByLimit } from "./result.ts";
import type { GobbyLimits } from "./limits.ts";
import type { Fence, Gobby, LockMode } from "./operation.ts";
import type { GobbyState, GobbyView, Holder, LeasedSession, Lock } from "./state.ts";

type LockView = GobbyView["locks"] extends ReadonlyMap<string, infer View> ? View : never;

export function isHeld(state: GobbyView, { lock, token }: Fence): boolean {
  return state.locks.get(lock)?.holders.has(token) ?? false;
}

export function holds(state: GobbyView, lock: string, session: number): boolean {
  const token = state.sessions.get(session)?.claims.get(lock);
  return token !== undefined && isHeld(state, { lock, token });
}

/** Gets the lock, or a place in its queue. A session that has either already gets the same again. */
export function acquire(
  state: GobbyState,
  operation: Gobby<"acquire">,
  limits: GobbyLimits,
): GobbyOutcome<"acquired" | "waiting" | "refused"> {
  const { session, key, mode, waitMs, lockDelayMs = 0, attempt } = operation;
  const owner = state.sessions.get(session);
  if (owner === undefined) return { kind: "refused", why: "unknownSession", session };
  const lock = state.locks.get(key);
  const claim = owner.claims.get(key);
  if (lock !== undefined && claim !== undefined) return claimed(lock, claim, operation);
  const refusal = refusalOfAcquire(state, operation, owner, limits);
  if (refusal !== undefined) return refusal;
  const wanted: Lock = lock ?? { holders: new Map(), queue: new Map(), delay: null };
  const holder = { session, mode, lockDelayMs, ...attempt === undefined ? {} : { attempt } };
  if (wanted.queue.size === 0 && admits(wanted, mode)) {
    state.locks.set(key, wanted);
    state.claims++;
    return { kind: "acquired", token: grantLock(state, key, wanted, holder, null) };
  }
  if (waitMs === 0) return inTheWay(wanted, key);
  const full = refusalByLimit(limits, "waitersOfLock", wanted.queue.size + 1);
  if (full !== undefined) return full;
  const ticket = state.revision + 1;
  const ahead = wanted.queue.size;
  wanted.queue.set(ticket, { ...holder, waitMs });
  owner.claims.set(key, ticket);
  state.claims++;
  record(state, { kind: "waitBegun", revision: ticket, key, session, ticket, mode, waitMs });
  return { kind: "waiting", ticket, ahead };
}

function refusalOfAcquire(
  state: GobbyView,
  { key, waitMs, lockDelayMs = 0 }: Gobby<"acquire">,
  owner: LeasedSession,
  limits: GobbyLimits,
): Refusal | undefined {
  return refusalByLimit(limits, "keyLength", key.length) ??
    refusalByLimit(limits, "waitMs", waitMs) ??
    refusalByLimit(limits, "lockDelayMs", lockDelayMs) ??
    refusalByLimit(limits, "locksOfSession", owner.claims.size + 1) ??
    refusalByLimit(limits, "claims", state.claims + 1) ??
    refusalByLimit(limits, "locks", state.locks.size + (state.locks.has(key) ? 0 : 1));
}

/** The answer to a session that already holds the lock or waits for it. */
function claimed(
  lock: Lock,
  claim: number,
  { key, mode, attempt }: Gobby<"acquire">,
): GobbyOutcome<"acquired" | "waiting" | "refused"> {
  const holder = lock.holders.get(claim);
  const waiter = lock.queue.get(claim);
  const had = holder?.mode ?? waiter?.mode ?? mode;
  // A session that waits for its own lock would wait for ever.
  if (had !== mode) return { kind: "refused", why: "otherMode", key, mode: had };
  if (holder !== undefined) {
    // The withdrawal of the earlier acquire may still be on its way. It must not take the lock from this caller.
    const { attempt: earlier, ...kept } = holder;
    if (attempt !== earlier) lock.holders.set(claim, kept);
    return { kind: "acquired", token: claim };
  }
  // The caller of the earlier acquire may be gone. This one takes over the wait, and can withdraw it.
  if (waiter !== undefined && attempt !== undefined) lock.queue.set(claim, { ...waiter, attempt });
  return { kind: "waiting", ticket: claim, ahead: [...lock.queue.keys()].indexOf(claim) };
}

/** Why the lock cannot be granted now. */
function inTheWay(lock: Lock, key: string): Refusal {
  if (lock.delay !== null) return { kind: "refused", why: "delayed", key, ...lock.delay };
  const [first] = lock.holders;
  assert(first !== undefined, "a lock with neither a holder nor a delay is granted");
  const [token, { session, mode }] = first;
  return { kind: "refused", why: "held", key, session, token, mode };
}

/** Whether the lock could be granted in this mode to the first session in line. */
function admits(lock: LockView, mode: LockMode): boolean {
  if (lock.delay !== null) return false;
  const [first] = lock.holders.values();
  return first === undefined || (mode === "shared" && first.mode === "shared");
}

/** Grants the lock at a revision of its own: its token. */
function grantLock(
  state: GobbyState,
  key: string,
  lock: Lock,
  holder: Holder,
  ticket: number | null,
): number {
  const { session, mode } = holder;
  const token = state.revision + 1;
  const owner = state.sessions.get(session);
  assert(owner !== undefined, "only an open session gets a lock");
  assert(lock.delay === null, "a lock is not granted during its delay");
  assert(mode === "shared" || lock.holders.size === 0, "an exclusive holder is alone");
  lock.holders.set(token, holder);
  owner.claims.set(key, token);
  record(state, { kind: "lockGranted", revision: token, key, session, token, mode, ticket });
  return token;
}

/** Grants the lock to the waiters whose turn it is, and removes it if it is no longer used. */
export function settleLock(state: GobbyState, key: string): void {
  const lock = state.locks.get(key);
  if (lock === undefined) return;
  for (const [ticket, { waitMs: _, ...holder }] of lock.queue) {
    if (!admits(lock, holder.mode)) break;
    lock.queue.delete(ticket);
    grantLock(state, key, lock, holder, ticket);
  }
  if (lock.holders.size + lock.queue.size === 0 && lock.delay === null) state.locks.delete(key);
}

export function release(
  state: GobbyState,
  { key, token }: Gobby<"release">,
): GobbyOutcome<"released" | "refused"> {
  const revision = state.revision + 1;
  if (!endHold(state, key, token, "released", revision)) {
    return { kind: "refused", why: "notHeld", key, token };
  }
  settleLock(state, key);
  return { kind: "released", revision };
}

/** Leaves the queue of a lock. */
export function cancelWait(
  state: GobbyState,
  { key, ticket }: Gobby<"cancelWait">,
): GobbyOutcome<"waitCancelled" | "refused"> {
  const revision = state.revision + 1;
  if (!endWait(state, key, ticket, "cancelled", revision)) {
    return { kind: "refused", why: "notWaiting", key, ticket };
  }
  // The lock may admit the waiters behind.
  settleLock(state, key);
  return { kind: "waitCancelled", revision };
}

/** Undoes an acquire, whether it was granted or still waits. The caller need not know its token or ticket. */
export function withdraw(
  state: GobbyState,
  { session, key, attempt }: Gobby<"withdraw">,
): GobbyOutcome<"released" | "waitCancelled" | "refused"> {
  const owner = state.sessions.get(session);
  if (owner === undefined) return { kind: "refused", why: "unknownSession", session };
  const claim = owner.claims.get(key) ?? 0;
  const lock = state.locks.get(key);
  const holder = lock?.holders.get(claim);
  const claimant = holder ?? lock?.queue.get(claim);
  if (claimant === undefined || (attempt !== undefined && attempt !== claimant.attempt)) {
    return { kind: "refused", why: "notClaimed", key, session };
  }
  return holder === undefined
    ? cancelWait(state, { kind: "cancelWait", key, ticket: claim })
    : release(state, { kind: "release", key, token: claim });
}

/** Opens the lock again after its delay, if it is still that delay. */
export function endLockDelay(
  state: GobbyState,
  { key, token }: Gobby<"endLockDelay">,
): GobbyOutcome<"lockDelayEnded" | "refused"> {
  const lock = state.locks.get(key);
  if (lock?.delay?.token !== token) return { kind: "refused", why: "notDelayed", key, token };
  const revision = state.revision + 1;
  lock.delay = null;
  record(state, { kind: "lockDelayEnded", revision, key, token });
  settleLock(state, key);
  return { kind: "lockDelayEnded", revision };
}

/** Ends a session's hold on a lock, or its wait for it. The caller must settle the lock afterwards. */
export function endClaim(
  state: GobbyState,
  key: string,
  claim: number,
  how: "closed" | "expired",
  revision: number,
): void {
  if (endHold(state, key, claim, how, revision)) return;
  endWait(state, key, claim, how, revision);
}

function endHold(
  state: GobbyState,
  key: string,
  token: number,
  how: "released" | "closed" | "expired",
  revision: number,
): boolean {
  const lock = state.locks.get(key);
  const holder = lock?.holders.get(token);
  if (lock === undefined || holder === undefined) return false;
  const { session, lockDelayMs } = holder;
  lock.holders.delete(token);
  dropClaim(state, session, key);
  record(state, { kind: "lockReleased", revision, key, session, token, how });
  if (how === "expired" && lockDelayMs > 0) {
    // Of two shared holders that expired, the later one's delay replaces the earlier one's, but is no shorter.
    const delayMs = Math.max(lockDelayMs, lock.delay?.delayMs ?? 0);
    lock.delay = { token, delayMs };
    record(state, { kind: "lockDelayBegun", revision, key, token, delayMs });
  }
  return true;
}

function endWait(
  state: GobbyState,
  key: string,
  ticket: number,
  how: "cancelled" | "closed" | "expired",
  revision: number,
): boolean {
  const lock = state.locks.get(key);
  const waiter = lock?.queue.get(ticket);
  if (lock === undefined || waiter === undefined) return false;
  const { session } = waiter;
  lock.queue.delete(ticket);
  dropClaim(state, session, key);
  record(state, { kind: "waitEnded", revision, key, session, ticket, how });
  return true;
}

function dropClaim(state: GobbyState, session: number, key: string): void {
  const wasClaimed = state.sessions.get(session)?.claims.delete(key);
  assert(wasClaimed === true, "each holder and waiter is a claim of an open session");
  state.claims--;
}

/** Who holds a lock, and who waits for it. */
export function getLock(
  state: GobbyView,
  { key }: Gobby<"getLock">,
  limits: GobbyLimits,
): GobbyOutcome<"lock"> {
  const { holders, queue, delay } = state.locks.get(key) ?? freeLock;
  // Half of the answer is for each list.
  const claimsMax = Math.min(limits.answers, Math.floor(limits.answerLength / 2 / claimLength));
  return {
    kind: "lock",
    revision: state.revision,
    holders: [...holders.entries().take(claimsMax)]
      .map(([token, { session, mode }]) => ({ session, token, mode })),
    waiters: [...queue.entries().take(claimsMax)]
      .map(([ticket, { session, mode }]) => ({ session, ticket, mode })),
    holderCount: holders.size,
    waiterCount: queue.size,
    delay: delay === null ? null : { ...delay },
  };
}

/** How many characters a holder or waiter has as JSON, at most. */
export const claimLength = 80;

const freeLock: LockView = { holders: new Map(), queue: new Map(), delay: null };
