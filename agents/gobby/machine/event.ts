// Events, by revision. Every change of the state but `compact` has an event, so that a reader of all events knows the
// state, including its deadlines.

import { z } from "zod";
import type { Infer } from "../../../core/schema/schema.ts";
import { answerVariants } from "../../machine/variants.ts";
import { lockMode } from "./operation.ts";

const revision = z.int().min(1);
const key = z.string();
const session = z.int().min(1);
const ms = z.int().min(1);

/** See {@linkcode KeyEntry}. */
export const keyEntry = z.object({
  key,
  value: z.string(),
  createRevision: revision,
  modifyRevision: revision,
  version: z.int().min(1),
  session: session.nullable(),
  ttlMs: ms.nullable(),
});

const token = z.int().min(1);
const sessionEnd = z.enum(["closed", "expired"]);

/** An event. Events of one revision happened at once. */
export const gobbyEvent = answerVariants("kind", {
  keyStored: { revision, entry: keyEntry },
  keyDeleted: { revision, key, how: z.enum(["deleted", "expired", "sessionEnded"]) },
  /** `ticket` is that of the wait that it ends, or null. The token is the revision. */
  lockGranted: { revision, key, session, token, mode: lockMode, ticket: token.nullable() },
  lockReleased: { revision, key, session, token, how: z.enum(["released", ...sessionEnd.options]) },
  /** The lock is closed, because the session that held it under `token` expired. */
  lockDelayBegun: { revision, key, token, delayMs: ms },
  lockDelayEnded: { revision, key, token },
  /** The ticket is the revision. */
  waitBegun: { revision, key, session, ticket: token, mode: lockMode, waitMs: ms },
  waitEnded: {
    revision,
    key,
    session,
    ticket: token,
    how: z.enum(["cancelled", ...sessionEnd.options]),
  },
  /** The session's number is the revision. */
  sessionOpened: { revision, session, client: z.string(), ttlMs: ms },
  sessionRenewed: { revision, session, renewal: z.int(), ttlMs: ms },
  sessionEnded: { revision, session, how: sessionEnd },
  termBegun: { revision, term: z.int().min(1), master: z.string() },
});

/** A key with its value and metadata. */
export type KeyEntry = {
  readonly key: string;
  readonly value: string;
  /** The revision at which the key was created. */
  readonly createRevision: number;
  /** The revision at which it was last put. */
  readonly modifyRevision: number;
  /** How often it was put since it was created. */
  readonly version: number;
  /** The session that it ends with, or null. */
  readonly session: number | null;
  /** How long after its last put it expires, or null. */
  readonly ttlMs: number | null;
};

/** @internal */
type EventSchema = typeof gobbyEvent;

/** Something that has happened in the store, such as `keyStored` or `lockGranted`. Events of one revision happened at once. */
export type GobbyEvent = Readonly<Infer<EventSchema>>;

/** How a session ended. */
export type SessionEnd = z.infer<typeof sessionEnd>;

/** The key or lock of an event; undefined for events of sessions and masters. */
export function keyOfEvent(event: GobbyEvent): string | undefined {
  if (event.kind === "keyStored") return event.entry.key;
  return "key" in event ? event.key : undefined;
}

/** Whether an event is of a key, not of a lock, a session or a master. */
export function isKeyEvent({ kind }: GobbyEvent): boolean {
  return kind === "keyStored" || kind === "keyDeleted";
}
