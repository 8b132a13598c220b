// The messages of the key-value store. A request keeps the same mark on its way from the agent that first asked to
// every replica. So it is executed at most once, no matter how often it is sent again, or by which agent.

import { z } from "zod";
import type { Received } from "../../../../core/contract/agent.ts";
import { idLengthMax } from "../../../../core/id.ts";
import { text } from "../../../../core/contract/text.ts";

const mark = {
  /** The agent that asked first. Those in between only pass the request on. */
  origin: z.string().min(1).max(idLengthMax),
  /** Grows with every start of the origin, so that a request from before a crash is recognized. See nextSession. */
  session: z.int().positive(),
  /** Grows with every request of a session; an origin awaits one answer at a time. */
  request: z.int().positive(),
};

/** The protocol of all agents of the store: a tty asks a client, which asks the replicas, with the same messages. */
export const kvsProtocol = {
  text,
  put: z.object({ ...mark, key: z.string(), value: z.string() }),
  get: z.object({ ...mark, key: z.string() }),
  answer: z.object({
    ...mark,
    outcome: z.discriminatedUnion("kind", [
      z.object({ kind: z.literal("stored") }),
      z.object({ kind: z.literal("found"), value: z.string() }),
      z.object({ kind: z.literal("absent") }),
      /** Nothing was stored, and asking again would not help. */
      z.object({ kind: z.literal("refused"), why: z.string() }),
      /** Nothing was done: the origin's later session `session` has replaced the one that asks. */
      z.object({ kind: z.literal("outlived"), session: z.int().positive() }),
    ]),
  }),
};

/** A command with its mark. */
export type KvsRequest =
  | Received<typeof kvsProtocol, "put">
  | Received<typeof kvsProtocol, "get">;

/** What identifies a request. */
export type KvsRequestId = Pick<KvsRequest, "origin" | "session" | "request">;

/** The lower part of a session's number is random, the upper part counts. */
const lots = 2 ** 24;

/**
 * A session above `after`. An origin that lost its disk counts from the start again. The random part tells its new
 * session from the old one, so that its requests are not taken for old ones that were answered.
 */
export function nextSession(after: number, random: () => number): number {
  return (Math.floor(after / lots) + 1) * lots + Math.floor(random() * lots);
}

/** The mark of a request or an answer, alone. */
export function markOf({ origin, session, request }: KvsRequestId): KvsRequestId {
  return { origin, session, request };
}

export function isSameRequest(a: KvsRequestId, b: KvsRequestId): boolean {
  return a.origin === b.origin && a.session === b.session && a.request === b.request;
}
