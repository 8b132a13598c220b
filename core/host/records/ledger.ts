// The ledger: what a host keeps for an agent beside the agent's own durable state. It has the answers to requests, and
// the work that is pending. It changes by records among those of the agent, and is stored with the agent's state. So
// journals, snapshots, replicas and backups need not know of it.
//
// An agent gets a ledger with the first such record. Until then, what is stored is its own state alone.

import type { AnyMessage } from "../../contract/agent.ts";
import { copyJson, dataDepthMax, type Json } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import { keepShared } from "../../data/sharing.ts";
import type { AgentId } from "../../id.ts";
import {
  type AnswerRecord,
  type AnswerTable,
  applyToAnswers,
  newAnswerTable,
  sameSession,
  type Slot,
} from "./answer_table.ts";
import type { ActivityResult } from "../../contract/activity.ts";

/** Whom a request is from, and how its answer gets there. */
export type Caller = {
  readonly agent: AgentId;
  /** The type of the answer. */
  readonly answer: string;
  /** The number in its tag, and its shard. */
  readonly number?: number;
  readonly shard?: number;
  /** The `id` that the answer must repeat. */
  readonly id?: number;
  /** Missing for a query, and for a request without an identity. */
  readonly slot?: Slot;
  /** For a query within a list: the key of its entity. */
  readonly listed?: string;
};

/** What the handler that began some work was serving. The handler that completes it serves the same. */
export type Origin = {
  /** Left out for an alarm, whose handler has the agent itself as `from`. */
  readonly from?: AgentId;
  readonly asked?: number;
  /** The key of its entity. */
  readonly entity?: string;
  readonly caller?: Caller;
};

/** What is particular to each kind of pending work. */
export type Intent =
  | { readonly kind: "alarm"; readonly name: string; readonly key?: string }
  | { readonly kind: "activity"; readonly name: string; readonly input: Json }
  | {
    readonly kind: "question";
    readonly to: AgentId;
    readonly number: number;
    readonly message: AnyMessage;
    readonly addedId?: true;
    /** Null if it is asked only once at each start. */
    readonly retryMs: number | null;
    /** The session in which it began, if that is not the one of its present shard. */
    readonly session?: string;
  };

/** An alarm, an activity or a durable question that has begun and not ended. */
export type Work<I extends Intent = Intent> = I & {
  readonly origin: Origin;
} & Progress;

export type Activity = Work<Extract<Intent, { kind: "activity" }>>;

export type DurableQuestion = Work<Extract<Intent, { kind: "question" }>>;

/** How an activity or a question has ended, before any schema has read it. */
export type KeptResult =
  | { readonly ok: true; readonly value?: Json }
  | Extract<ActivityResult<never>, { ok: false }>;

/** What can change of some work while it is pending. */
export type Progress = {
  /** The time of day at which it began. */
  since: number;
  /** The time of day before which nothing is done for it. */
  at: number;
  /** The length of the wait that ends at `at`, if a `RetryAfterError` has asked for it. */
  requestedMs?: number;
  /** The time of day at which a question times out. */
  endsAt?: number;
  /** How many attempts of an activity have failed, or how often the receiver of a question has. */
  failures?: number;
  /** How often the handler that completes it has thrown, or the code was unfit for it. */
  throws?: number;
  /** The latest error of any kind. */
  error?: string;
  /** Set once only its handler is left to run. */
  result?: KeptResult;
  /** How many attempts in a row have started and not ended, and after how many it has last waited: see ../work/crash_loop.ts. */
  starts?: number;
  waitedAfter?: number;
  /** Set while it waits for an operator. */
  isHeld?: true;
  /** Set for what is left of an activity that has failed for good. It is not pending, only shown to operators until `at`. */
  isGivenUp?: true;
  /** Set if such an activity can be retried. Until then it serves no request, so `origin` has none. */
  retryOrigin?: Origin;
  /** Set once an operator has retried it. Later activities of its queue may have run by then. */
  isRetried?: true;
  /** Set if its entity was deleted while it served a request. */
  isOrphan?: true;
  /** Set if its handler need not answer, since `ctx.request` was passed on. Only a check reads it. */
  isExcused?: true;
  /** For an activity with `queue`, since format 5: its value, and the rule that gave it. See ../work/queue_value.ts. */
  queue?: { readonly value: string; readonly rule: number };
  /** Set once such an activity is admitted: its place among the admitted activities of its name. */
  turn?: number;
};

/** New values for some of these fields; null removes one. */
export type Amendment = { readonly [K in keyof Progress]?: Progress[K] | null };

/** See the top of this file. */
export interface Ledger {
  readonly answers: AnswerTable;
  /** By ids, oldest first. */
  readonly work: Map<string, Work>;
  /** The highest number that an activity or a durable question has had. */
  last: number;
  /** The session of its durable questions, once the number of shards has changed: see ../transfer/division.ts. */
  readonly session?: string;
}

/** A change of a ledger. */
export type LedgerRecord =
  | AnswerRecord
  | readonly [kind: "begun", id: string, work: Work, number?: number]
  /** Some work has failed this time, and is tried again at `at`. */
  | readonly [kind: "delayed", id: string, why: "failures" | "throws", at: number, error: string]
  /** Since format 4: see `HostOptions.format`. */
  | readonly [kind: "amended", id: string, fields: Amendment]
  | readonly [kind: "ended", id: string];

/** The field that has the ledger: in a stored state, in a running one, and as the only field of its records. */
export const ledgerField = "ovid.ledger";

/** The field that has the agent's own state, in a stored state with a ledger. */
export const ownField = "ovid.own";

const recordStart = `{"${ledgerField}":`;

/** The most frequent record, another request of the same session, lacks its first three elements. */
export function formatLedgerRecord(record: LedgerRecord): string {
  if (record[0] === "served" && record[2] === sameSession) {
    return `${recordStart}[${record[3]},${record[4]},${record[5]},${JSON.stringify(record[6])}]}`;
  }
  return `${recordStart}${JSON.stringify(record)}}`;
}

export function parseLedgerRecord(text: string): LedgerRecord {
  const list = readJson(text.slice(recordStart.length, -1)) as readonly unknown[];
  const record = typeof list[0] === "number"
    ? ["served", "sessions", sameSession, list[0], list[1], list[2], list[3]]
    : list;
  return record as LedgerRecord;
}

/** A live ledger must share no objects that a replayed one does not. The usual records need no parsing for that. */
export function asReplayed(record: LedgerRecord, text: string): LedgerRecord {
  if (record[0] === "served" || record[0] === "ended") return record;
  if (record[0] !== "begun") return parseLedgerRecord(text);
  // The input of an activity is a copy already.
  if (record[2].kind !== "question" && record[2].origin.caller === undefined) return record;
  // A long input may be nested too deep for a copy.
  return text.length < 2 * dataDepthMax ? copyJson(record) : parseLedgerRecord(text);
}

/** Whether the text of a record is one of a ledger. */
export function isLedgerRecord(text: string): boolean {
  return text.startsWith(recordStart);
}

/** The ledger in a stored or a running state; undefined if the agent has none. */
export function ledgerOf(state: unknown): Ledger | undefined {
  return fieldsOf(state)[ledgerField] as Ledger | undefined;
}

/** The agent's own part of a stored state. */
export function ownOf(stored: unknown): unknown {
  return ledgerOf(stored) === undefined ? stored : fieldsOf(stored)[ownField];
}

/** What is stored of an agent with this durable state and this ledger. */
export function storedOf(own: unknown, ledger: Ledger | undefined): unknown {
  return ledger === undefined ? own : keepShared({ [ownField]: own, [ledgerField]: ledger });
}

/** What is stored of an agent that runs with this state. */
export function storedIn(state: object): unknown {
  return storedOf(fieldsOf(state).durable, ledgerOf(state));
}

/** The pending work of a ledger, oldest first, to read only. */
export function workIn(ledger: Ledger | undefined): Iterable<Work> {
  // Not by the Map's own method, which would make a snapshot that is under way write all entries at once.
  const all: IteratorObject<Work> = Map.prototype.values.call(ledger?.work ?? new Map());
  return all.filter(({ isGivenUp }) => !isGivenUp);
}

export function newLedger(): Ledger {
  return { answers: newAnswerTable(), work: new Map(), last: 0 };
}

/** Changes a ledger, which keeps parts of the record. */
export function applyToLedger(ledger: Ledger, record: LedgerRecord): void {
  switch (record[0]) {
    case "served":
    case "older":
    case "session":
    case "answered":
    case "reported":
    case "rotate":
    case "redated":
    case "trim":
      return applyToAnswers(ledger.answers, record);
    case "begun":
      ledger.work.set(record[1], record[2]);
      ledger.last = Math.max(ledger.last, record[3] ?? 0);
      return;
    case "delayed":
    case "amended": {
      const work = ledger.work.get(record[1]);
      if (work !== undefined) ledger.work.set(record[1], changedWork(work, record));
      return;
    }
    case "ended":
      return void ledger.work.delete(record[1]);
    default:
      throw new TypeError(`a later Ovid has written it: there is no ${JSON.stringify(record[0])}`);
  }
}

/** Some work after a record that changes it. */
export function changedWork(
  work: Work,
  record: Extract<LedgerRecord, { readonly 0: "delayed" | "amended" }>,
): Work {
  if (record[0] === "delayed") {
    const [, , why, at, error] = record;
    return { ...work, [why]: (work[why] ?? 0) + 1, at, error };
  }
  const changed: Record<string, unknown> = { ...work, ...record[2] };
  for (const [field, value] of Object.entries(record[2])) if (value === null) delete changed[field];
  return changed as Work;
}

/** Whether some work waits for another reason than the failure of an attempt. */
export const isPostponed = ({ throws, waitedAfter, result }: Work): boolean =>
  (throws ?? waitedAfter ?? result) !== undefined;

/** Whether an activity waits to be admitted from the queue of its value. */
export const isQueued = ({ queue, turn, result }: Work): boolean =>
  queue !== undefined && turn === undefined && result === undefined;

/** The number in the id of an activity. It rises with each `ctx.run`. */
export const numberIn = (id: string): number => parseInt(id.slice(id.indexOf("-") + 1), 36);
