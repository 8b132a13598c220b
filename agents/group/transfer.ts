// How a replica that is behind gets a checkpoint, and the log after it, from the others (an op-number here is a slot in
// Paxos). The text of a checkpoint travels in parts, which may arrive in any order and from several replicas, since the
// same log gives the same text everywhere. Each part is written to disk when it arrives, so that a transfer continues
// after a crash, and no single record carries a whole state. Parts are decoded one by one, so that no step takes long.
//
// The texts are equal only while all replicas have always had the same code:
//
// 1. Replica C fetches the first half of a checkpoint from A.
// 2. A fails, and C asks B for the rest. B has new code, which keeps the same state with its keys in another order.
// 3. The two halves make a text that is malformed, or a state that no replica ever had.
//
// So an agent's journal, and a machine after version 1, name the source of each part, one life of one replica, and parts
// of two sources are never joined.
//
// This file is the side that fetches; supply.ts is the side that sends.

import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { copiesOf, type DataReader, newDataReader, readOn } from "../../core/data/reader.ts";
import type { AgentId } from "../../core/id.ts";
import type { Infer } from "../../core/schema/schema.ts";
import type { checkpointPartSchema } from "./protocol.ts";

/** A part of the text of a checkpoint. */
export type CheckpointPart = Readonly<Infer<typeof checkpointPartSchema>>;

/** The parts of a checkpoint that have arrived. */
export interface Fetched {
  readonly op: number;
  length: number;
  /** The length of each part, except the last. */
  readonly size: number;
  /** The beginning of the text, as far as it is decoded. Older snapshots do not have it. */
  decoded?: { length: number; readonly reader: DataReader };
  /** The parts that wait for an earlier one, by their offsets, each a multiple of `size`. */
  readonly texts: Map<number, string>;
  /** The sender of the latest part. */
  from: AgentId;
  /** The source of all parts, if they name one. */
  readonly source?: string;
}

/** What a replica remembers of its requests since the last useful answer. */
export interface Inquiry {
  /** The offsets of the parts that are on their way. */
  readonly asked: Set<number>;
  /** How many requests in a row had no useful answer. */
  silent: number;
  /** How often the wait for an answer is doubled. */
  backOff: number;
  /** Which replica to ask next: a counter over the replicas. */
  turn: number;
  /** Whether the last part came from another source, whose text is of use only from its beginning. */
  wantsFirst?: boolean;
}

/** The length of a checkpoint that is still being encoded: more than any text has. */
export const lengthUnknown = Number.MAX_SAFE_INTEGER;

/** How many parts may be on their way at once: enough to hide the round trip. */
const partsUnderWayMax = 4;

/** How far a part may be ahead of one that is missing. All that wait for that one are decoded in one step. */
const partsAheadMax = 8;

/** How many requests may time out before other replicas than the sender of the parts are asked. */
const patience = 3;

/** How often the wait for an answer doubles at most. */
export const doublingsMax = 4;

/** The state before any request was sent. */
export function newInquiry(): Inquiry {
  return { asked: new Set(), silent: 0, backOff: 0, turn: 0 };
}

/** How long to wait for an answer. The wait grows with the number of parts on their way. */
export function fetchTimeoutMs({ asked, backOff }: Inquiry, resendMs: number): number {
  return resendMs * Math.max(1, asked.size) * 2 ** backOff;
}

/**
 * An answer was of use. If it came late, the next wait is longer: a replica that is only slow answers every repetition
 * too, and those long answers would make it slower still.
 */
export function countAnswer(inquiry: Inquiry): void {
  const { backOff, silent } = inquiry;
  inquiry.backOff = silent === 0
    ? Math.max(0, backOff - 1)
    : Math.min(backOff + silent, doublingsMax);
  inquiry.silent = 0;
}

/**
 * Takes a part of a checkpoint, and records it if it is of use. Returns whether it belongs to the same checkpoint as
 * those before; undefined if it is of no use.
 */
export function takePart(
  ctx: {
    readonly from: AgentId;
    append(record: { kind: "part"; from: AgentId; part: CheckpointPart }): void;
  },
  fetched: DeepReadonly<Fetched> | undefined,
  part: CheckpointPart,
  inquiry: Inquiry,
  others: number,
): "same" | "another" | undefined {
  inquiry.wantsFirst = fetched?.op === part.op && part.source !== fetched.source;
  // The sender is still encoding this part, so it is asked for again.
  if (part.text === "" && fetched?.op === part.op && inquiry.asked.delete(part.offset)) {
    return "same";
  }
  const isNext = isContinuation(fetched, part) && part.source === fetched?.source;
  if (!isNext && !isBetter(fetched, part, inquiry, ctx.from, others)) return undefined;
  ctx.append({ kind: "part", from: ctx.from, part });
  if (isNext) return "same";
  inquiry.wantsFirst = false;
  inquiry.asked.clear();
  return "another";
}

const decodedLength = ({ decoded }: DeepReadonly<Fetched>) => decoded?.length ?? 0;

function hasPart(fetched: DeepReadonly<Fetched>, offset: number): boolean {
  return offset < decodedLength(fetched) || fetched.texts.has(offset);
}

/** Whether a part continues what has arrived. */
function isContinuation(
  fetched: DeepReadonly<Fetched> | undefined,
  { op, offset, length, text }: CheckpointPart,
): boolean {
  if (fetched?.op !== op || hasPart(fetched, offset) || offset % fetched.size !== 0) return false;
  if (fetched.length !== lengthUnknown && length !== lengthUnknown && length !== fetched.length) {
    return false;
  }
  return text.length === Math.min(fetched.size, Math.min(length, fetched.length) - offset);
}

/**
 * Whether to drop the parts that have arrived for this one, which begins another text: if its sender no longer has the
 * older checkpoint, or no replica that can continue it answers.
 */
function isBetter(
  fetched: DeepReadonly<Fetched> | undefined,
  { op, offset, text, source }: CheckpointPart,
  { silent }: Inquiry,
  from: AgentId,
  others: number,
): boolean {
  if (offset !== 0 || text === "") return false;
  if (fetched === undefined) return true;
  if (fetched.from !== from) return silent > patience + others;
  return op > fetched.op || source !== fetched.source;
}

/** Adds a part to those that it continues, or begins with the first one of another checkpoint. */
export function addPart(
  fetched: Fetched | undefined,
  part: CheckpointPart,
  from: AgentId,
): Fetched {
  const { op, offset, length, text, source } = part;
  if (fetched === undefined || !isContinuation(fetched, part)) {
    fetched = { op, length, size: text.length, texts: new Map(), from, ...source && { source } };
  }
  fetched.texts.set(offset, text);
  fetched.length = Math.min(length, fetched.length);
  fetched.from = from;
  decodeParts(fetched);
  return fetched;
}

/** Decodes the parts that continue what is decoded. */
function decodeParts(fetched: Fetched): DataReader {
  const decoded = fetched.decoded ??= { length: 0, reader: newDataReader(2) };
  for (let text; (text = fetched.texts.get(decoded.length)) !== undefined;) {
    fetched.texts.delete(decoded.length);
    decoded.length += text.length;
    readOn(decoded.reader, text, decoded.length >= fetched.length);
  }
  return decoded.reader;
}

/** Whether all parts have arrived. */
export function isWhole(fetched: DeepReadonly<Fetched>): boolean {
  return decodedLength(fetched) + fetched.texts.size * fetched.size >= fetched.length;
}

/**
 * The state in a checkpoint whose parts have all arrived, for the record that replaces `fetched` by it.
 *
 * @throws {SyntaxError} if the text is malformed.
 */
export function fetchedState(fetched: Fetched): Data {
  return copiesOf(decodeParts(fetched))[0];
}

/**
 * A second copy of that state; undefined if it is not decoded yet. Take it just before that record is appended. From
 * then on the durable state no longer has this copy, so the replica may execute operations on it.
 */
export function fetchedCopy(fetched: DeepReadonly<Fetched> | undefined): Data {
  if (fetched?.decoded === undefined || fetched.decoded.length < fetched.length) return undefined;
  return copiesOf(fetched.decoded.reader as DataReader)[1];
}

/**
 * The offsets of the parts to ask for next. From now on they count as being on their way.
 *
 * @param isThrottled Whether to ask for one part at a time.
 */
export function partsToAsk(
  fetched: DeepReadonly<Fetched>,
  { asked, wantsFirst }: Inquiry,
  agent: AgentId,
  isThrottled = false,
): number[] {
  if (wantsFirst) return [0];
  const { length, size, from } = fetched;
  const offsets: number[] = [];
  for (const offset of asked) {
    if (offset >= length || hasPart(fetched, offset)) asked.delete(offset);
  }
  // Another replica may have another checkpoint; one request is enough to find out.
  const most = agent === from && !isThrottled ? partsUnderWayMax : 1;
  const first = decodedLength(fetched);
  const end = Math.min(length, first + partsAheadMax * size);
  for (let offset = first; offset < end && asked.size < most; offset += size) {
    if (hasPart(fetched, offset) || asked.has(offset)) continue;
    asked.add(offset);
    offsets.push(offset);
  }
  return offsets;
}

/** Which replica to ask after a timeout: first the sender of the parts so far again, then one after another. */
export function nextToAsk(
  fetched: DeepReadonly<Fetched> | undefined,
  inquiry: Inquiry,
  agents: readonly AgentId[],
): AgentId | undefined {
  inquiry.asked.clear();
  inquiry.silent++;
  if (fetched !== undefined && inquiry.silent <= patience) return fetched.from;
  return agents[inquiry.turn++ % agents.length];
}

/** Whether no replica has what is wanted: by now, each has had time to offer another checkpoint, too. */
export function isExhausted({ silent }: Inquiry, agents: readonly AgentId[]): boolean {
  return silent > patience + 2 * agents.length;
}
