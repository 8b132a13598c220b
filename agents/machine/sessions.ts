// The client table, which makes a request execute at most once, however often it is sent. It is part of the replicated
// state: the same log gives the same table on every replica.
//
// A client opens a session through the log before its first request. The session's number is the position of that
// entry, so no two sessions have the same. To keep the table small, idle sessions are forgotten. Their requests are
// refused rather than executed a second time.

import type { DeepReadonly, Json } from "../../core/data/data.ts";
import { setNewest } from "../maps.ts";

/** What is remembered of a client. */
export interface ClientRecord {
  /** Which start of the client opened it; a later start replaces it. */
  readonly incarnation: number;
  /** The position in the log of the entry that opened it. */
  readonly session: number;
  /** The number of the client's latest request that was executed; 0 for none. */
  readonly request: number;
  /** The result of that request. */
  readonly result: Json;
}

/** The client table: the latest request of each client. The client that was idle longest comes first. */
export type Sessions = Map<string, ClientRecord>;

/** What identifies a request. */
export interface RequestIdentity {
  readonly client: string;
  readonly session: number;
  /** From 1, and larger with every request of a session; a client awaits one answer at a time. */
  readonly request: number;
}

/** How a request relates to those executed before. */
export type RequestFreshness =
  /** The request has not been executed yet. */
  | { readonly kind: "fresh" }
  /** The request is the latest executed one, and this was its result. */
  | { readonly kind: "repeated"; readonly result: Json }
  /** A later request of the same session was executed, so the client no longer waits for this one. */
  | { readonly kind: "stale" }
  /** The request's session is unknown: it was replaced, or forgotten. */
  | { readonly kind: "expired" };

/** The result of opening a session. */
export type Opening =
  | { readonly kind: "opened"; readonly session: number }
  /** A later start of the same client has opened one. */
  | { readonly kind: "outlived"; readonly incarnation: number };

/** How many clients are remembered. */
export const sessionsMax = 10_000;

/** Judges a request by the table. */
export function judge(sessions: DeepReadonly<Sessions>, mark: RequestIdentity): RequestFreshness {
  const known = sessions.get(mark.client);
  if (known === undefined || known.session !== mark.session) return { kind: "expired" };
  if (mark.request > known.request) return { kind: "fresh" };
  if (mark.request < known.request) return { kind: "stale" };
  return { kind: "repeated", result: known.result };
}

/** Records the result of a fresh request. */
export function remember(sessions: Sessions, mark: RequestIdentity, result: Json): void {
  const known = sessions.get(mark.client);
  if (known === undefined) return;
  // Move the client to the end of the table, so that those idle longest come first.
  sessions.delete(mark.client);
  sessions.set(mark.client, { ...known, request: mark.request, result });
}

/**
 * Opens a session for a client, by the entry at `position` of the log. The same start of a client gets the same
 * session however often it asks.
 */
export function open(
  sessions: Sessions,
  client: string,
  incarnation: number,
  position: number,
  most = sessionsMax,
): Opening {
  const known = sessions.get(client);
  if (known !== undefined && known.incarnation > incarnation) {
    return { kind: "outlived", incarnation: known.incarnation };
  }
  if (known !== undefined && known.incarnation === incarnation) {
    return { kind: "opened", session: known.session };
  }
  setNewest(sessions, client, { incarnation, session: position, request: 0, result: null }, most);
  return { kind: "opened", session: position };
}
