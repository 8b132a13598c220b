// Sessions, which own a client's locks and ephemeral keys. The machine knows how long a session may be silent; the
// master's clock decides when it was. Keep-alives are between client and master, and never reach the machine.

import { assert } from "../../../core/error.ts";
import { endClaim, settleLock } from "./locks.ts";
import { record, revisionsOf } from "./history.ts";
import { type GobbyOutcome, type Refusal, refusalByLimit } from "./result.ts";
import { remove } from "./keys.ts";
import type { GobbyLimits } from "./limits.ts";
import type { SessionEnd } from "./event.ts";
import type { Gobby } from "./operation.ts";
import type { GobbyState, GobbyView } from "./state.ts";

/** Opens a session. Its number is the revision, so that an expiry of an earlier session cannot end it. */
export function openSession(
  state: GobbyState,
  { client, ttlMs }: Gobby<"openSession">,
  limits: GobbyLimits,
): GobbyOutcome<"session" | "refused"> {
  const refusal = refusalByLimit(limits, "clientLength", client.length) ??
    refusalByLimit(limits, "sessionTtlMsMin", ttlMs) ??
    refusalByLimit(limits, "sessionTtlMs", ttlMs) ??
    refusalByLimit(limits, "sessions", state.sessions.size + 1);
  if (refusal !== undefined) return refusal;
  const session = state.revision + 1;
  assert(!state.sessions.has(session), "no two sessions have the same number");
  state.sessions.set(session, { client, ttlMs, renewal: 0, keys: new Set(), claims: new Map() });
  record(state, { kind: "sessionOpened", revision: session, session, client, ttlMs });
  return getSession(state, { kind: "getSession", session });
}

export function renewSession(
  state: GobbyState,
  { session }: Gobby<"renewSession">,
): GobbyOutcome<"session" | "refused"> {
  const known = state.sessions.get(session);
  if (known !== undefined) {
    const { ttlMs } = known;
    const revision = state.revision + 1;
    const renewal = ++known.renewal;
    record(state, { kind: "sessionRenewed", revision, session, renewal, ttlMs });
  }
  return getSession(state, { kind: "getSession", session });
}

export function getSession(
  state: GobbyView,
  { session }: Gobby<"getSession">,
): GobbyOutcome<"session" | "refused"> {
  const known = state.sessions.get(session);
  if (known === undefined) return unknownSession(session);
  return {
    kind: "session",
    revision: state.revision,
    session,
    client: known.client,
    ttlMs: known.ttlMs,
    renewal: known.renewal,
    keys: known.keys.size,
    locks: known.claims.size,
  };
}

/**
 * Ends a session that the master has not heard from for its time. It is refused if the session was renewed meanwhile.
 * It is also refused if there is a new master, which has given every session its full time again, and may have told the
 * client so:
 *
 * 1. Master A finds the session silent, and asks the group to expire it. The request is slow.
 * 2. B begins a term, and answers a keep-alive. The client now relies on its locks for the session's full time.
 * 3. A's request arrives. Carried out, it would give those locks to others while the client still uses them.
 */
export function expireSession(
  state: GobbyState,
  { session, renewal, term }: Gobby<"expireSession">,
  limits: GobbyLimits,
): GobbyOutcome<"sessionEnded" | "refused"> {
  if (term !== state.term) return staleTerm(state);
  const known = state.sessions.get(session);
  if (known !== undefined && known.renewal !== renewal) {
    return { kind: "refused", why: "renewed", session, renewal: known.renewal };
  }
  return endSession(state, session, "expired", limits);
}

/** Begins the term of a new master, unless another term has begun since the master looked. */
export function beginTerm(
  state: GobbyState,
  { master, after, store }: Gobby<"beginTerm">,
  limits: GobbyLimits,
): GobbyOutcome<"termBegun" | "refused"> {
  const refusal = refusalByLimit(limits, "clientLength", master.length);
  if (refusal !== undefined) return refusal;
  if (after !== state.term) return staleTerm(state);
  const revision = state.revision + 1;
  const term = ++state.term;
  state.master = master;
  if (state.ages !== undefined) state.ages.beforeMs = state.ages.servedMs;
  if (state.store === undefined && store !== undefined) state.store = store;
  record(state, { kind: "termBegun", revision, term, master });
  return { kind: "termBegun", revision, term };
}

function staleTerm({ term, master }: GobbyView): Refusal {
  return { kind: "refused", why: "staleTerm", term, master };
}

function unknownSession(session: number): Refusal {
  return { kind: "refused", why: "unknownSession", session };
}

/**
 * Ends a session with its keys and its claims to locks: at one revision, unless that would have too many events. Locks
 * that others get as a result have later revisions.
 */
export function endSession(
  state: GobbyState,
  session: number,
  how: SessionEnd,
  limits: GobbyLimits,
): GobbyOutcome<"sessionEnded" | "refused"> {
  const known = state.sessions.get(session);
  if (known === undefined) return unknownSession(session);
  const revisionOf = revisionsOf(state, limits);
  const claims = [...known.claims];
  for (const key of [...known.keys]) remove(state, key, "sessionEnded", revisionOf(key));
  for (const [key, claim] of claims) endClaim(state, key, claim, how, revisionOf(key));
  const revision = revisionOf("");
  assert(known.keys.size + known.claims.size === 0, "no key or lock outlives its session");
  state.sessions.delete(session);
  record(state, { kind: "sessionEnded", revision, session, how });
  for (const [key] of claims) settleLock(state, key);
  return { kind: "sessionEnded", revision };
}
