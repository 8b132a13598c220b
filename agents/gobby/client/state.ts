// A client's state, all of it in memory: a client that restarts is a new one, with a new name.

import { z } from "zod";
import type { ContextOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly, Json } from "../../../core/data/data.ts";
import type { AgentId } from "../../../core/id.ts";
import type { Lengths } from "../../../core/data/lengths.ts";
import { replicasAttr } from "../../group/attrs.ts";
import { gobbyLimits } from "../machine/limits.ts";
import type { EventTarget, Gobby, GobbyOperation } from "../machine/operation.ts";
import { gobbyClientProtocol, type sessionState } from "../protocol.ts";
import type { ClockReading, GobbyRules } from "../rules.ts";
import { requestOperationsMax } from "../service_operation.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

const duration = z.int().min(1).max(3_600_000);

const clientAttrs = z.strictObject({
  servers: replicasAttr
    .describe("All gobby_servers"),
  sessionTtlMs: z.int().min(gobbyLimits.sessionTtlMsMin).max(gobbyLimits.sessionTtlMs)
    .default(10_000)
    .describe("How long the client may be silent before it loses its locks and ephemeral keys"),
  opensSession: z.boolean().default(false)
    .describe("Open a session at the start, not only when a request needs one"),
  retryMs: duration.default(100)
    .describe(
      "How long to wait for an answer before the first retry; each later wait is half as long again",
    ),
  retryMsMax: duration.default(1000)
    .describe("The longest wait between two retries"),
  deadlineMs: duration.default(10_000)
    .describe("Time limit for a request that names none, including the time in the queue"),
  refreshMs: duration.default(1000)
    .describe("How often a watch confirms what it has received"),
  clockDriftPpm: z.int().min(0).max(500_000).default(10_000)
    .describe("The largest error of any box's clock, in millionths"),
});

/**
 * How much may wait at a client: requests, and as many again that give something back; locks that it waits for; users
 * that are told about the session.
 */
export const asksMax = 10_000;
export const waitsMax = 256;
export const usersMax = 1024;

/** How many watches a client's users may have. Each lock that the client waits for may need one as well. */
export const userWatchesMax = gobbyLimits.watchesOfClient - waitsMax;

/** A request of a user, or of the client itself. */
export interface Ask {
  readonly number: number;
  /** When its user is told that it has failed; infinite if that has happened, or for the client's own. */
  readonly until: number;
  /** Null for the client's own requests. */
  readonly user: AgentId | null;
  readonly id: number;
  readonly operation: Json;
  /** Whether the operation uses the client's session. */
  readonly session: boolean;
  /** Whether the answer states its maximum age. */
  readonly saysAge?: boolean;
  /** Whether the client keeps retrying after the user was told that it failed, as for a release. */
  readonly untilDone?: boolean;
  /** Set if it was sent under an earlier seat, and may have happened then. */
  readonly earlier?: SentOperation;
}

/** An operation as it was sent. */
export interface SentOperation {
  readonly operation: DeepReadonly<GobbyOperation>;
  /** The session that it uses; 0 for none. */
  readonly session: number;
}

/** An operation in the request that is under way. */
export interface PendingOperation extends SentOperation {
  /**
   * The user's request; undefined once the user has been told that it failed. The operation stays
   * in the request to the master, which must never change.
   */
  ask: Ask | undefined;
}

/** A read that may be old. */
export interface StaleAsk {
  readonly ask: Ask;
  readonly read: DeepReadonly<GobbyOperation>;
  readonly maxAgeMs: number;
  readonly askedAt: ClockReading;
  /** The index of the server that is asked first, and how many tries have failed. */
  readonly first: number;
  tries: number;
  /** Whether a server has answered that it cannot tell, or with a result that is too old. */
  refused: boolean;
  /** When it was sent to the latest server. */
  sentAt: ClockReading;
}

/** The request that is under way at the master. */
export interface MasterRequest {
  /** 0 when asking for a seat in the client table. */
  readonly request: number;
  /** Empty with number 0. If the first is a read, all are. */
  readonly calls: readonly PendingOperation[];
  /** When it was sent first. */
  readonly sentAt: ClockReading;
}

export interface LockWait {
  readonly ask: Ask;
  readonly acquire: DeepReadonly<Gobby<"acquire">>;
  /** The number of the watch that reports the grant. Waits of one session may share one. */
  watch: number;
}

/** A lock that users hold in the client's session. */
export interface SharedLock {
  readonly key: string;
  readonly users: Set<AgentId>;
  /** The revision from which it has yet to be watched; null once a watch covers it. */
  from: number | null;
}

/** A session, timed by the client's own clocks. */
export interface ClientSession {
  /** 0 for none. */
  number: number;
  ttlMs: number;
  /** The time until which the session is certainly alive. */
  until: ClockReading;
  state: "safe" | "jeopardy";
  /** Unanswered keep-alives, and when they were sent. */
  readonly keepAlives: Map<number, ClockReading>;
  latest: number;
}

export interface ClientWatch {
  /** Null for the client's own watches, which report on locks. */
  readonly user: AgentId | null;
  readonly id: number;
  readonly target: EventTarget;
  readonly oneShot: boolean;
  /** The first revision whose events have not arrived; null until the master has said where the watch begins. */
  next: number | null;
}

export interface ClientState {
  /** A random number for this life, which no other client has. */
  life: number;
  name: string;
  master: AgentId | undefined;
  /** The name of the master's store, once a master has sent it. */
  store: string | undefined;
  /** The client's number in the client table; 0 for none. */
  seat: number;
  /** When it last got its seat, or the answer to a write. */
  rememberedAt: ClockReading;
  requests: number;
  /** How often the client has looked for the master since it last had one. */
  sought: number;
  /** How many tries in a row got no answer. */
  tries: number;
  /** What waits for a request, in order. */
  readonly asks: Ask[];
  asked: number;
  /** When the timer of the deadlines is due: no later than the first of them, and infinite if it is not set. */
  lateAt: number;
  /** How many operations the next request may have. */
  window: number;
  request: MasterRequest | undefined;
  /** Waits for locks, by ticket. */
  readonly waits: Map<number, LockWait>;
  /** Held locks, by token. */
  readonly holds: Map<number, SharedLock>;
  /** The number of the latest watch of the holds; 0 for none. */
  holdWatch: number;
  /** Reads that may be old, by request number. At most {@linkcode asksMax}. */
  readonly stale: Map<number, StaleAsk>;
  readonly session: ClientSession;
  readonly watches: Map<number, ClientWatch>;
  watched: number;
  /** Whether the master has yet to answer the latest refresh of the watches. */
  isRefreshing: boolean;
  /** The agents that are told the session's state. */
  readonly users: Set<AgentId>;
}

export function newClientState(): ClientState {
  return {
    life: 0,
    name: "",
    master: undefined,
    store: undefined,
    seat: 0,
    rememberedAt: { now: 0, wallNow: 0 },
    requests: 0,
    sought: 0,
    tries: 0,
    asks: [],
    asked: 0,
    lateAt: Infinity,
    window: requestOperationsMax,
    request: undefined,
    waits: new Map(),
    holds: new Map(),
    holdWatch: 0,
    stale: new Map(),
    session: {
      number: 0,
      ttlMs: 0,
      until: { now: 0, wallNow: 0 },
      state: "safe",
      keepAlives: new Map(),
      latest: 0,
    },
    watches: new Map(),
    watched: 0,
    isRefreshing: false,
    users: new Set(),
  };
}

export const clientParts = {
  attrs: clientAttrs,
  protocol: gobbyClientProtocol,
  timers: [
    "retry",
    "keepAlive",
    "session",
    "refresh",
    "deadline",
    "wait",
    "stale",
    "hold",
    "checkHolds",
  ],
} as const;

export type GobbyClientContext = SystemContext<ContextOf<typeof clientParts>>;

export interface ClientStep {
  readonly state: ClientState;
  readonly ctx: GobbyClientContext;
  readonly rules: GobbyRules;
  readonly lengths: Lengths;
}

/** After this many searches there may be a master that the client can reach only through another server. */
const soughtMax = 3;

/** Looks for the master. */
export function seek({ state, ctx }: ClientStep): void {
  const client = ++state.sought > soughtMax ? state.name : undefined;
  for (const server of ctx.attrs.servers) ctx.sendTo(server, { type: "checkMaster", client });
}

export function tellUsers(
  { state, ctx }: ClientStep,
  session: number,
  told: z.infer<typeof sessionState>,
): void {
  for (const user of state.users) ctx.sendTo(user, { type: "session", state: told, session });
}
