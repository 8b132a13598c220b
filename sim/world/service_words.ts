// The wording of ledger records and of activity attempts in the story of a run.

import { awaitsNextStart } from "../../core/contract/next_start.ts";
import type { ActivityEvent, ActivityOutput } from "../../core/contract/activity.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Note } from "../../core/messages/envelope.ts";
import { discardRecord } from "../../core/host/records/discard.ts";
import {
  arrivedRecord,
  isArriving,
  isEntityRow,
  parseEntityRow,
} from "../../core/host/records/row_records.ts";
import { isAttrsRecord } from "../../core/host/records/recorded_attrs.ts";
import {
  type Amendment,
  isLedgerRecord,
  parseLedgerRecord,
  type Work,
} from "../../core/host/records/ledger.ts";
import { formatSpan } from "../../core/text/span.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";

/** The name of the note that `World.skip` records when it moves all clocks forward. */
export const skipNote = "time.skipped";

/** The name of a note that adds a sentence to the story of a run. Its detail is the sentence. */
export const remarkNote = "story.remark";

/**
 * The parts of a remark about an agent. They do not count for the hash of a run.
 *
 * @internal
 */
export interface AgentRemark {
  readonly agent: string;
  readonly key: string | undefined;
  readonly words: string;
  /** The handler that has stored a deleted entity again, if that is the remark. */
  readonly reviver?: string;
}

/**
 * The end of the remark `AGENT: HANDLER of KEY ...`, for a handler that revives a deleted entity.
 */
export const revivalWords = "stores the deleted entity again";

/**
 * The name of the note that a box records when it enters a stage of a grid change. Its detail has
 * the `stage`, a description in `words`, and the agents that have `ended`.
 */
export const enteredNote = "grid.entered";

/** Like `remarkNote`, for a sentence about what an operator does during a grid change. */
export const applyNote = "story.apply";

/** Whether an agent is part of Ovid's infrastructure: a gateway, or a part of a protocol. */
export const isInfrastructure = ({ type, system }: AgentDefinition): boolean =>
  system !== undefined &&
  /^(gateway|(vr|paxos|gobby)_(replica|member|client|server|gateway))$/.test(type);

/** The end of an idempotency key, which is enough to tell the activities of a story apart. */
export const shortId = (id: string) => `#${id.slice(-4)}`;

const nameOfWork = (id: string) => id.includes(" ") ? id : `activity ${shortId(id)}`;

/** Splits a line into words, so that the keys of entities can be found in it. */
export const wordsOf = (line: string): Set<string> => new Set(line.split(/[\s,;:"'()[\]{}]+/));

/** Describes pending work, as in `activity charge {"cents":5} of key1`. */
export function describeWork(work: Work): string {
  const of = work.origin.entity === undefined ? "" : ` of ${work.origin.entity}`;
  switch (work.kind) {
    case "alarm":
      if (awaitsNextStart(work)) return `alarm ${work.name}${of} at the next start`;
      return `alarm ${work.name}${of} in ${formatSpan(work.at - work.since)}`;
    case "activity":
      return `activity ${work.name} ${JSON.stringify(work.input)}${of}`;
    case "question":
      return `question ${work.message.type}${of} to ${work.to}`;
  }
}

/** Describes a journal record: one of Ovid's own in words, and an agent's own as its JSON. */
export function describeRecord(text: string): string {
  if (text === discardRecord) return "(its data are deleted)";
  if (isAttrsRecord(text)) return "(its attrs are stored)";
  if (isArriving(text)) return "(its data begin to arrive)";
  if (isEntityRow(text)) return `(entity ${JSON.stringify(parseEntityRow(text)[0])} arrives)`;
  if (text === arrivedRecord) return "(its data have arrived)";
  if (!isLedgerRecord(text)) {
    return text.replace(/\[\{"ovid\.update":\{("\$object":null,)?/, '[{"update":{');
  }
  const record = parseLedgerRecord(text);
  switch (record[0]) {
    case "served":
    case "answered": {
      const [kind, table, name, number] = record;
      const request = table === "keys"
        ? `with key ${name}`
        : `${number} of ${name.split(" ")[0] || "the same caller"}`;
      return `(request ${request} is ${kind})`;
    }
    case "older":
      return `(request with key ${record[1]} is served)`;
    case "session":
      return `(the session ${record[2]} arrives)`;
    case "redated":
      return "(old answers get their dates by the new time of day)";
    case "reported":
    case "rotate":
    case "trim":
      return "(old answers may be forgotten)";
    case "begun": {
      const [, id, work] = record;
      if (work.isGivenUp) return `(${nameOfWork(id)} has given up)`;
      return `(${describeWork(work)} is pending${
        work.kind === "activity" ? `, ${shortId(id)}` : ""
      })`;
    }
    case "delayed":
      return `(${nameOfWork(record[1])} is put off: ${record[4]})`;
    case "amended":
      return `(${nameOfWork(record[1])} ${describeAmendment(record[2])})`;
    case "ended":
      return `(${nameOfWork(record[1])} is over)`;
  }
}

function describeAmendment(fields: Amendment): string {
  const { error, isHeld, result } = fields;
  if (fields.turn) return "has its turn";
  if (fields.queue) return `joins the queue ${JSON.stringify(fields.queue.value)}`;
  if (fields.queue === null) return "leaves its queue";
  if (isHeld) return error ? `is on hold: ${error}` : "is on hold";
  if (error) return `is put off: ${error}`;
  if (result?.ok) return `is resolved with ${JSON.stringify(result.value) ?? "nothing"}`;
  if (result?.cancelled) return "is cancelled";
  return isHeld === null ? "may go on" : `now has ${JSON.stringify(fields)}`;
}

/** Describes a host's command for an attempt, or an event of that attempt. */
export function describeAttempt(told: ActivityOutput | ActivityEvent): string {
  switch (told.type) {
    case "start":
      return `starts ${told.name} ${shortId(told.id)} ${
        JSON.stringify(told.input)
      }, attempt ${told.attempt}`;
    case "cancel":
      return `gives up the attempt of ${shortId(told.id)}`;
    case "cancelAll":
      return "gives up all earlier attempts";
    case "call":
      return `${shortId(told.id)} ${
        told.wantsState
          ? "asks for the state"
          : `emits ${told.events.map(({ type }) => type).join(", ")}`
      }`;
    case "reply":
      return `replies to ${shortId(told.id)}${told.error ? `: ${told.error}` : ""}`;
    case "started":
      return `${shortId(told.id)} has started`;
    case "timed":
      return `${shortId(told.id)} is timed by its process`;
    case "interrupted":
      return `${shortId(told.id)} is interrupted`;
    case "stopping":
      return `${shortId(told.id)} waits for the next start`;
    case "done":
      if (told.unstorable) return `${shortId(told.id)} succeeds, but ${told.unstorable}`;
      return `${shortId(told.id)} returns ${JSON.stringify(told.value) ?? "nothing"}`;
    case "failed":
      return `${shortId(told.id)} fails${told.isFinal ? " for good" : ""}: ${told.error}`;
  }
}

/** The story's wording for each note about an attempt. */
export const attemptNotes: ReadonlyMap<string, string> = new Map([
  ["activity.acts", "acts"],
  ["fault.failBefore", "fails before it acts"],
  ["fault.failAfter", "fails after it has acted"],
  ["fault.runTwice", "runs a second time"],
  ["fault.lateAnswer", "is held up"],
]);

/** Describes an operator's action, given the detail of the note `work.action`. */
export function describeAction(detail: Note["detail"]): string {
  const { name, id, action, kind } = fieldsOf(detail);
  const what = `${kind} ${name}${kind === "activity" ? ` ${shortId(String(id))}` : ""}`;
  return `an operator ${action === "retry" ? "retries" : `${action}s`} ${what}`;
}

/**
 * Describes a note about an attempt, skipped time, a remark or an operator's action. Returns
 * undefined for any other note.
 */
export function describeServiceNote({ agent, event, detail }: Note): string | undefined {
  const { name, id, ms, key } = fieldsOf(detail);
  if (event === "work.action") {
    return `${agent} *  ${describeAction(detail)}${key === undefined ? "" : ` of ${key}`}`;
  }
  if (event === skipNote && agent === undefined) return `${formatSpan(Number(ms))} pass`;
  if (event === remarkNote || event === applyNote) return String(detail);
  const words = attemptNotes.get(event);
  if (words === undefined || typeof id !== "string") return undefined;
  return `${agent} *  ${name} ${shortId(id)} ${words}`;
}
