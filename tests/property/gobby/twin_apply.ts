// The results of valid operations, found by searching through lists.

import { eventLengthOf, stepOverhead } from "../../../agents/gobby/machine/keys.ts";
import { claimLength } from "../../../agents/gobby/machine/locks.ts";
import type {
  EventTarget,
  Gobby,
  GobbyOperation,
  TransactionStep,
} from "../../../agents/gobby/machine/operation.ts";
import type { GobbyEvent, SessionEnd } from "../../../agents/gobby/machine/event.ts";
import type { GobbyLimits } from "../../../agents/gobby/machine/limits.ts";
import type { GobbyResult, TransactionStepResult } from "../../../agents/gobby/machine/result.ts";
import {
  admits,
  type Claim,
  claimOf,
  claimsOf,
  cost,
  find,
  isTrue,
  keysIn,
  revisionsOf,
  sum,
  type Twin,
} from "./twin.ts";

interface Budget {
  length: number;
  readonly least: number;
}

/** Carries out an operation that must not be refused. */
export function applyToTwin(twin: Twin, op: GobbyOperation, limits: GobbyLimits): GobbyResult {
  const revision = twin.revision + 1;
  switch (op.kind) {
    case "get":
    case "range":
    case "put":
    case "delete":
      return carryOut(twin, op, revision, { length: limits.answerLength, least: 1 });
    case "deleteRange": {
      const keys = keysIn(twin, op.range);
      const gone = keys.slice(0, op.limit);
      const revisions = revisionsOf(twin, gone, limits);
      gone.forEach((key, index) => remove(twin, key, "deleted", revisions[index] ?? 0));
      const more = gone.length < keys.length;
      return { kind: "deleted", revision: twin.revision, count: gone.length, more };
    }
    case "transaction": {
      const succeeded = op.if.every((each) => isTrue(twin, each));
      const branch = succeeded ? op.then : op.else;
      const budget = { length: limits.answerLength - answerLengthOf(twin, branch), least: 0 };
      const results = branch
        .map((step) => carryOut(twin, step, revision, budget));
      return { kind: "transaction", revision: twin.revision, succeeded, results };
    }
    case "expireKey":
      remove(twin, op.key, "expired", revision);
      return { kind: "keyExpired", revision };
    case "events":
      return readEvents(twin, op, limits);
    case "beginTerm":
      twin.master = op.master;
      twin.term++;
      note(twin, { kind: "termBegun", revision, term: twin.term, master: op.master });
      return { kind: "termBegun", revision, term: twin.term };
    case "compact":
      twin.oldest = Math.max(twin.oldest, op.revision);
      return { kind: "compacted", oldest: twin.oldest };
    case "raise":
      if (op.revision > twin.revision) {
        if (twin.revision === 0) twin.origin = op.revision;
        twin.revision = op.revision;
        twin.oldest = op.revision + 1;
      }
      return { kind: "compacted", oldest: twin.oldest };
    case "status":
      return statusOf(twin);
    case "acquire":
    case "release":
    case "cancelWait":
    case "withdraw":
    case "endLockDelay":
    case "getLock":
      return applyToLock(twin, op, revision, limits);
    default:
      return applyToSession(twin, op, revision, limits);
  }
}

type LockOperation = Gobby<
  "acquire" | "release" | "cancelWait" | "withdraw" | "endLockDelay" | "getLock"
>;

function applyToLock(
  twin: Twin,
  op: LockOperation,
  revision: number,
  limits: GobbyLimits,
): GobbyResult {
  switch (op.kind) {
    case "acquire":
      return acquire(twin, op, revision);
    case "release":
      endClaim(twin, op.key, op.token, "released", revision);
      settle(twin, op.key);
      return { kind: "released", revision };
    case "cancelWait":
      endClaim(twin, op.key, op.ticket, "cancelled", revision);
      settle(twin, op.key);
      return { kind: "waitCancelled", revision };
    case "withdraw": {
      const claim = claimOf(twin, op.key, op.session);
      const held = claim?.held ?? false;
      endClaim(twin, op.key, claim?.number ?? 0, held ? "released" : "cancelled", revision);
      settle(twin, op.key);
      return { kind: held ? "released" : "waitCancelled", revision };
    }
    case "endLockDelay": {
      const { key, token } = op;
      twin.delays = twin.delays.filter((each) => each.key !== key);
      note(twin, { kind: "lockDelayEnded", revision, key, token });
      settle(twin, key);
      return { kind: "lockDelayEnded", revision };
    }
    case "getLock": {
      const holders = claimsOf(twin, op.key, true);
      const waiters = claimsOf(twin, op.key, false);
      const delay = twin.delays.find(({ key }) => key === op.key);
      const most = Math.min(limits.answers, Math.floor(limits.answerLength / 2 / claimLength));
      return {
        kind: "lock",
        revision: twin.revision,
        holders: holders.slice(0, most)
          .map(({ session, number: token, mode }) => ({ session, token, mode })),
        waiters: waiters.slice(0, most)
          .map(({ session, number: ticket, mode }) => ({ session, ticket, mode })),
        holderCount: holders.length,
        waiterCount: waiters.length,
        delay: delay === undefined ? null : { token: delay.token, delayMs: delay.delayMs },
      };
    }
  }
}

function acquire(
  twin: Twin,
  { key, session, mode, waitMs, lockDelayMs = 0, attempt }: Gobby<"acquire">,
  revision: number,
): GobbyResult {
  const mine = claimOf(twin, key, session);
  const waiters = claimsOf(twin, key, false);
  if (mine?.held) {
    if (attempt !== mine.attempt) mine.attempt = undefined;
    return { kind: "acquired", token: mine.number };
  }
  if (mine !== undefined) {
    mine.attempt = attempt ?? mine.attempt;
    return { kind: "waiting", ticket: mine.number, ahead: waiters.indexOf(mine) };
  }
  const isFree = waiters.length === 0 && admits(twin, key, mode);
  const claim = { key, session, mode, waitMs, lockDelayMs, attempt, number: revision, held: false };
  twin.claims.push(claim);
  if (isFree) {
    grant(twin, claim, null);
    return { kind: "acquired", token: revision };
  }
  note(twin, { kind: "waitBegun", revision, key, session, ticket: revision, mode, waitMs });
  return { kind: "waiting", ticket: revision, ahead: waiters.length };
}

function grant(twin: Twin, claim: Claim, ticket: number | null): void {
  const token = twin.revision + 1;
  const { key, session, mode } = claim;
  claim.number = token;
  claim.held = true;
  note(twin, { kind: "lockGranted", revision: token, key, session, token, mode, ticket });
}

function settle(twin: Twin, key: string): void {
  for (;;) {
    const [first] = claimsOf(twin, key, false);
    if (first === undefined || !admits(twin, key, first.mode)) return;
    grant(twin, first, first.number);
  }
}

function endClaim(
  twin: Twin,
  key: string,
  number: number,
  how: "released" | "cancelled" | SessionEnd,
  revision: number,
): void {
  const claim = twin.claims.find((each) => each.key === key && each.number === number);
  if (claim === undefined) return;
  const { session, lockDelayMs } = claim;
  twin.claims = twin.claims.filter((each) => each !== claim);
  if (!claim.held) {
    if (how === "released") throw new Error("who waits has nothing to release");
    note(twin, { kind: "waitEnded", revision, key, session, ticket: number, how });
    return;
  }
  if (how === "cancelled") throw new Error("who holds a lock waits no more");
  note(twin, { kind: "lockReleased", revision, key, session, token: number, how });
  if (how !== "expired" || lockDelayMs === 0) return;
  const earlier = twin.delays.find((each) => each.key === key)?.delayMs ?? 0;
  const delay = { key, token: number, delayMs: Math.max(earlier, lockDelayMs) };
  twin.delays = [...twin.delays.filter((each) => each.key !== key), delay];
  note(twin, { kind: "lockDelayBegun", revision, ...delay });
}

type SessionOperation = Gobby<
  "openSession" | "renewSession" | "getSession" | "closeSession" | "expireSession"
>;

function applyToSession(
  twin: Twin,
  op: SessionOperation,
  revision: number,
  limits: GobbyLimits,
): GobbyResult {
  if (op.kind === "openSession") {
    const { client, ttlMs } = op;
    twin.sessions.push({ session: revision, client, ttlMs, renewal: 0 });
    note(twin, { kind: "sessionOpened", revision, session: revision, client, ttlMs });
    return sessionOf(twin, revision);
  }
  const { session } = op;
  switch (op.kind) {
    case "renewSession":
      for (const known of twin.sessions.filter((each) => each.session === session)) {
        const { ttlMs } = known;
        const renewal = ++known.renewal;
        note(twin, { kind: "sessionRenewed", revision, session, renewal, ttlMs });
      }
      return sessionOf(twin, session);
    case "getSession":
      return sessionOf(twin, session);
    case "closeSession":
      return endSession(twin, session, "closed", limits);
    case "expireSession":
      return endSession(twin, session, "expired", limits);
  }
}

function sessionOf(twin: Twin, session: number): GobbyResult {
  const known = twin.sessions.find((each) => each.session === session);
  if (known === undefined) throw new Error("a session that was not refused is known");
  const keys = twin.entries.filter((each) => each.session === session).length;
  const locks = twin.claims.filter((each) => each.session === session).length;
  return { kind: "session", revision: twin.revision, ...known, keys, locks };
}

function endSession(
  twin: Twin,
  session: number,
  how: SessionEnd,
  limits: GobbyLimits,
): GobbyResult {
  const claims = twin.claims.filter((each) => each.session === session);
  const keys = twin.entries.filter((each) => each.session === session).map(({ key }) => key);
  const ended = [...keys, ...claims.map(({ key }) => key), ""];
  const revisions = revisionsOf(twin, ended, limits);
  const revision = revisions.at(-1) ?? 0;
  keys.forEach((key, index) => remove(twin, key, "sessionEnded", revisions[index] ?? 0));
  claims.forEach(({ key, number }, index) =>
    endClaim(twin, key, number, how, revisions[keys.length + index] ?? 0)
  );
  twin.sessions = twin.sessions.filter((each) => each.session !== session);
  note(twin, { kind: "sessionEnded", revision, session, how });
  for (const { key } of claims) settle(twin, key);
  return { kind: "sessionEnded", revision };
}

function carryOut(
  twin: Twin,
  step: TransactionStep,
  revision: number,
  budget: Budget,
): TransactionStepResult {
  switch (step.kind) {
    case "get":
      return { kind: "entry", revision: twin.revision, entry: find(twin, step.key) ?? null };
    case "range":
      return rangeOf(twin, step, budget);
    case "delete": {
      const count = remove(twin, step.key, "deleted", revision);
      return { kind: "deleted", revision: twin.revision, count, more: false };
    }
    case "put": {
      const { key, value } = step;
      const found = find(twin, key);
      const version = (found?.version ?? 0) + 1;
      const entry = {
        key,
        value,
        createRevision: found?.createRevision ?? revision,
        modifyRevision: revision,
        version,
        session: step.session ?? null,
        ttlMs: step.ttlMs ?? null,
      };
      twin.entries = [...twin.entries.filter((each) => each.key !== key), entry];
      note(twin, { kind: "keyStored", revision, entry });
      return { kind: "stored", revision, version };
    }
  }
}

/** The maximum length of the results of steps, without what ranges find. */
export function answerLengthOf(twin: Twin, steps: readonly TransactionStep[]): number {
  return sum(steps.map((step, index) => {
    if (step.kind !== "get") return stepOverhead;
    const put = steps.slice(0, index).find((each) => each.kind === "put" && each.key === step.key);
    if (put?.kind === "put") return stepOverhead + eventLengthOf(put);
    const entry = find(twin, step.key);
    return stepOverhead + (entry === undefined ? 0 : JSON.stringify(entry).length);
  }));
}

function remove(
  twin: Twin,
  key: string,
  how: "deleted" | "expired" | "sessionEnded",
  revision: number,
): number {
  if (find(twin, key) === undefined) return 0;
  twin.entries = twin.entries.filter((each) => each.key !== key);
  note(twin, { kind: "keyDeleted", revision, key, how });
  return 1;
}

function rangeOf(
  twin: Twin,
  { range, limit, after, keysOnly }: Extract<TransactionStep, { kind: "range" }>,
  budget: Budget,
): TransactionStepResult {
  const { revision } = twin;
  const all = keysIn(twin, range);
  const later = all.filter((key) => after === undefined || key > after);
  const entries = [];
  for (const entry of later.slice(0, limit).flatMap((key) => find(twin, key) ?? [])) {
    const price = JSON.stringify(keysOnly ? entry.key : entry).length + 1;
    if (entries.length >= budget.least && price > budget.length) break;
    budget.length -= price;
    entries.push(entry);
  }
  const rest = { count: all.length, more: entries.length < later.length };
  if (keysOnly) return { kind: "keys", revision, keys: entries.map(({ key }) => key), ...rest };
  return { kind: "entries", revision, entries, ...rest };
}

function note(twin: Twin, event: GobbyEvent): void {
  twin.revision = event.revision;
  twin.events.push(event);
}

function keyOf(event: GobbyEvent): string | undefined {
  return event.kind === "keyStored" ? event.entry.key : "key" in event ? event.key : undefined;
}

/** Everything that has ever happened to a target. */
export function eventsOf(twin: Twin, target: EventTarget): GobbyEvent[] {
  return twin.events.filter((event) => {
    if (target.kind === "all") return true;
    if (target.only === "keys" && !event.kind.startsWith("key")) return false;
    if (target.only === "locks" && event.kind.startsWith("key")) return false;
    if (target.kind === "session") {
      const { session = 0 } = { ...event, ...(event.kind === "keyStored" ? event.entry : {}) };
      return session === target.session;
    }
    const key = keyOf(event);
    if (key === undefined) return false;
    return target.kind === "key" ? key === target.key : key.startsWith(target.prefix);
  });
}

function readEvents(
  twin: Twin,
  { target, from, limit }: Gobby<"events">,
  limits: GobbyLimits,
): GobbyResult {
  const found = eventsOf(twin, target).filter(({ revision }) => revision >= from);
  let told: GobbyEvent[] = [];
  for (const revision of new Set(found.map((event) => event.revision))) {
    const more = [...told, ...found.filter((event) => event.revision === revision)];
    const length = sum(more.map((event) => JSON.stringify(event).length + 1));
    if (told.length >= limit || length > limits.answerLength) {
      return { kind: "events", events: told, next: revision };
    }
    told = more;
  }
  return { kind: "events", events: told, next: Math.max(from, twin.revision + 1) };
}

function statusOf(twin: Twin): GobbyResult {
  const { revision, oldest, term, master, claims } = twin;
  return {
    kind: "status",
    revision,
    oldest,
    term,
    master,
    keys: twin.entries.length,
    length: sum(twin.entries.map(cost)),
    sessions: twin.sessions.length,
    locks: new Set([...claims, ...twin.delays].map(({ key }) => key)).size,
    claims: claims.length,
    events: twin.events.filter((event) => event.revision >= oldest).length,
  };
}
