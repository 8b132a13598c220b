// What requests, entities and pending work need of the context in which a handler runs.

import { assert } from "../error.ts";
import type { AnyMessage } from "../contract/agent.ts";
import type { ActivityOutput } from "../contract/activity.ts";
import type { RequestTag } from "../contract/tags.ts";
import type { Json } from "../data/data.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import type { AgentId } from "../id.ts";
import type { QuickCheck } from "../schema/quick_check.ts";
import type {
  Activity,
  Caller,
  KeptResult,
  Ledger,
  LedgerRecord,
  Origin,
  Work,
} from "./records/ledger.ts";
import type { Reports } from "./reports.ts";
import type { Room } from "./disk/room.ts";
import type { AgentData } from "./store/overlay.ts";
import type { TraceContext } from "../messages/trace_context.ts";
import type { Rules } from "../contract/compatibility.ts";
import type { Invalid } from "../messages/failure.ts";

/** A handler of any kind. Its arguments after the state depend on the kind, and are named as for mail. */
export type Handler = (state: object, message: unknown, ctx: unknown) => unknown;

/** How an agent takes messages of one type. */
export interface Intake {
  /** For the messages that `quick` accepts. Their schema would not change them. */
  readonly handler: Handler;
  readonly quick: QuickCheck;
  /** For any other message: its handler, or what is wrong with it. */
  readonly read: (message: AnyMessage) => Handler | Invalid;
}

/** What a step needs if it may be refused: see unique.ts and new_data.ts. */
export interface Claims {
  /** For each unique field, the values that the entity had before the step. */
  readonly held: readonly ReadonlySet<unknown>[];
  /** Each takes back a change of a timer, or a question. */
  readonly undoes: (() => void)[];
  /** Takes back the changes of the entity's volatile state. Returns false if that cannot be done. */
  readonly restoreVolatile: () => boolean;
}

/** What a handler acts for, if that is more than a plain message or timer. */
export interface Scope {
  /** The key of its entity, and the state of that one once the handler has it. */
  key?: string | undefined;
  entity?: { durable: unknown };
  /** Whether it has appended to the entity, and not deleted it since. */
  isChanged?: boolean;
  caller?: Caller | undefined;
  isQuery?: boolean;
  /** The type and the identity of the message in hand. */
  type?: string;
  tag?: RequestTag | undefined;
  /** The request in hand, if it is a repetition or is refused, so that no handler runs. */
  repeated?: AnyMessage;
  claims?: Claims;
  /** Set while a request is handled for the first time, and is not in the ledger yet: its answer so far. */
  answer?: AnyMessage | null;
  /** Set once a caller that has no slot is answered. */
  isAnswered?: true;
  /** The key of the entity that a list is about to ask, and then that entity's answer: see inspect/ask.ts. */
  listed?: string;
  listedAnswer?: AnyMessage;
  /** Set if an earlier answer of the same page was searched for unknown fields. */
  isLaterInPage?: true;
  /** The pending work that it completes. */
  work?: readonly [id: string, work: Work];
  /** If that is an activity, its result before any schema has read it. */
  result?: KeptResult;
  /** Set once the entity is deleted: the requests that may have waited on it. */
  orphans?: Caller[];
  /** Set once the handler has read `ctx.request`, which it may pass on. */
  isNamed?: true;
  /** Set once it has sent a message, or begun an activity, which may carry that text. */
  hasSent?: true;
  /** Set if the step need not answer: its caller has an answer, or can get one from elsewhere. */
  isExcused?: true;
  /** Set once the step is taken back for a `unique` value or a full disk. */
  isRefused?: true;
  /** The ids of the work that it has begun for its caller. */
  begun?: string[];
  /** The numbers of the plain questions that it has asked for its caller. Their handlers share it. */
  questions?: Set<number>;
  isVerified?: true;
}

/** The attempts that a driver runs for an agent: the `run` of each by its id. They outlast a rebuild of the agent. */
export type Attempts = Map<string, number> & {
  /** No further attempt starts before this time, since another box is about to take the agent over. */
  pausedUntil?: number;
};

/** What takes up the pending work in a store: see work/agenda.ts. */
export interface WorkAgenda {
  /** By their numbers, the open questions that have timers, each with its tries since the agent has started. */
  readonly tries: Map<number, number>;
  /** Whether an open question has a timer, or can get one. */
  isTimed(number: number): boolean;
  /** The lowest number of the open questions to an agent. */
  lowestTo(agent: AgentId): number | undefined;
  /** Lets the timer of some work go off at its time of day. */
  wait(step: Step, id: string, work: Work): void;
  releaseDue(step: Step): void;
  /** Looks again at the queue of this activity's value, after the handler. */
  followQueue(work: Activity): void;
  scanQueues(step: Step): void;
  continueRound(step: Step): void;
  sweepOn(step: Step): void;
}

/** The open context of an agent, as its host sees it. */
export interface Step {
  readonly self: AgentId;
  readonly from: AgentId;
  readonly now: number;
  readonly wallNow: number;
  readonly instance: {
    readonly definition: AgentDefinition;
    readonly attrs: unknown;
    readonly rules: Rules;
    readonly state: object;
    readonly ledger: Ledger | undefined;
    /** Has its entities, idempotency keys and pending work, which `ledger` lacks. */
    readonly data?: AgentData | undefined;
    readonly hasEntities: boolean;
    readonly reports: Reports;
    readonly agenda?: WorkAgenda | undefined;
    readonly intakes: { of(type: string): Intake | undefined };
    /** Throws if a message is not in the agent's protocol. */
    requireOwn(message: AnyMessage, act?: string): void;
    seeksUnknownField: boolean;
    /** Whether the schema of a question wants a number `id`. */
    isNumbered(question: AnyMessage): boolean;
    /** Warns that handlers get a stored value which does not fit the schema. */
    noteMisfit(misfit: string): void;
    lengthOfEntity(key: string): number;
  };
  /** The agent's shard; undefined if it has none. */
  readonly shard: number | undefined;
  /** Whether the time of day can move otherwise than the clock of timers. */
  readonly hasWallClock: boolean;
  /** See `HostOptions.format`. */
  readonly format: number;
  /** See the options of the same names in `HostOptions`. */
  readonly holdsWork: boolean;
  readonly checks: boolean;
  readonly room: Room;
  readonly attempts: Attempts;
  readonly tracing: TraceContext;
  asked: number | undefined;
  /** See `Context.completed`. */
  completed: string | number | undefined;
  scope: Scope | undefined;
  /** Lets the handler that runs serve another agent. */
  open(from: AgentId): void;
  /** Lets it act for an entity, and returns the state of that one. */
  enterEntity(key: string): object;
  /** The present definition of an agent of the grid file, wherever that runs. */
  declaredBy(agent: AgentId): AgentDefinition | undefined;
  isClient(agent: AgentId): boolean;
  random(): number;
  note(event: string, detail?: Json): void;
  /** Throws if the step of a handler that has returned `result` must not count. */
  verify(result: unknown): void;
  /** Returns a function that takes back the messages, outputs and notes from now on. */
  savepoint(): () => void;
  /** Restarts an entity whose query has thrown within a list. Rethrows an error that ends the whole agent. */
  recoverEntity(key: string, error: unknown, isReported: boolean): void;
  /** Appends a record to the ledger. The answer in it must be a copy that nothing else has. */
  appendToLedger(record: LedgerRecord): void;
  /** Why a message is too large to reach an agent; undefined if it is not. `length` is its rough length, if known. */
  validateLength(agent: AgentId, message: AnyMessage, length?: number): string | undefined;
  /** Sends a message of the agent's protocol, which waits for all records so far even if its type is `early`. */
  sendChecked(agent: AgentId, message: AnyMessage): void;
  /** Like `sendChecked`, for a message in no protocol. With `copiedLength`, it gives away a result of `copyJsonAt`. */
  sendUnchecked(agent: AgentId, message: AnyMessage, copiedLength?: number): void;
  /** Sets a timer of the host's own, or one that belongs to no entity. */
  armTimer(timer: string, ms: number | readonly [number, number], key?: string): void;
  disarmTimer(timer: string, key?: string): void;
  /** Gives a command to the driver that runs activities, once all records so far are durable. */
  commandActivity(output: ActivityOutput): void;
}

/** A part of the volatile state that is the host's own, made when it is first needed. It is plain data, as all state is. */
export function volatilePart<T>(
  { instance }: Pick<Step, "instance">,
  field: string,
  make: () => T,
): T {
  const state = instance.state as Record<string, T | undefined>;
  return state[field] ??= make();
}

/** What the handler serves, for work that it begins. */
export function originOf({ from, asked, scope }: Step, withSender: boolean): Origin {
  return {
    ...withSender && { from },
    ...withSender && asked !== undefined && scope?.caller === undefined && { asked },
    ...scope?.key !== undefined && { entity: scope.key },
    ...scope?.caller && { caller: scope.caller },
  };
}

/** The agenda of an agent that has pending work. */
export function agendaOf({ instance: { agenda } }: Pick<Step, "instance">): WorkAgenda {
  assert(agenda !== undefined, "an agent with pending work has an agenda");
  return agenda;
}

/** The store of an agent with `keyedBy`, or with a ledger. */
export function dataOf({ instance: { data } }: Pick<Step, "instance">): AgentData {
  assert(data !== undefined, "entities and ledgers are in stores");
  return data;
}

/** @throws {TypeError} if a handler has returned a promise. */
export function refusePromise(result: unknown): void {
  if (!(result instanceof Promise)) return;
  result.catch(() => {});
  throw new TypeError(
    "A handler returned a promise, expected it to finish at once, without async and await",
  );
}
