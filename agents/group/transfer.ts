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
// The replicas that have a checkpoint keep its text, and the log after it, while another fetches them, though not for
// ever. Otherwise a replica might never catch up under load:
//
// 1. C begins to fetch the checkpoint at op-number 1000.
// 2. Meanwhile A makes one at 2000, and truncates its log.
// 3. C has the first checkpoint, but no log continues it. It starts again, and the same happens.

import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { copiesOf, type DataReader, newDataReader, readOn } from "../../core/data/reader.ts";
import { type DataSlices, isComplete, nextSlice, sliceData } from "../../core/data/slices.ts";
import { digestOf } from "../../core/data/digest.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength, type Lengths } from "../../core/data/lengths.ts";
import { keptLengthMax, replicasMax } from "./protocol.ts";

/** A part of the text of a checkpoint. */
export interface CheckpointPart {
  /** The op-number of the checkpoint. */
  readonly op: number;
  readonly offset: number;
  /** The length of the whole text; {@linkcode lengthUnknown} while its sender is still encoding it. */
  readonly length: number;
  readonly text: string;
  /** Set if another source may have another text for the same checkpoint. */
  readonly source?: string | undefined;
}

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
const lengthUnknown = Number.MAX_SAFE_INTEGER;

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
 * @param isGentle Whether to ask for one part at a time.
 */
export function partsToAsk(
  fetched: DeepReadonly<Fetched>,
  { asked, wantsFirst }: Inquiry,
  agent: AgentId,
  isGentle = false,
): number[] {
  if (wantsFirst) return [0];
  const { length, size, from } = fetched;
  const offsets: number[] = [];
  for (const offset of asked) {
    if (offset >= length || hasPart(fetched, offset)) asked.delete(offset);
  }
  // Another replica may have another checkpoint; one request is enough to find out.
  const most = agent === from && !isGentle ? partsUnderWayMax : 1;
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
export function isHopeless({ silent }: Inquiry, agents: readonly AgentId[]): boolean {
  return silent > patience + 2 * agents.length;
}

/** See the top of this file. */
export interface Supply {
  /** The checkpoint whose parts others ask for. */
  offer: Offer | undefined;
  /** The replicas that fetch it, or the log. */
  readonly readers: Map<AgentId, Reader>;
  /** The lengths of the latest entries that were executed, in characters; no more than the log has. */
  readonly lengths: number[];
  /** How many characters of entries were executed since the last checkpoint. */
  uncoveredLength: number;
  /** The same since the start of the replica. */
  executedLength?: number;
  /** When a checkpoint last covered only a part of those. */
  caughtUpAt?: number;
}

/** The text of a checkpoint, as far as it is encoded. */
interface Offer {
  readonly op: number;
  /** The length of each part, except the last. */
  readonly size: number;
  readonly parts: string[];
  /** What is encoded and not yet in `parts`. */
  rest: string;
  /** How many characters `parts` have. */
  length: number;
  /** Refers to the state in the checkpoint itself, which must not change until it is encoded. */
  readonly slices: DataSlices;
  /** Set if the state is not plain data. The replica that asks then waits, and this one goes on serving. */
  isRefused?: true;
}

/** A replica that fetches, and the op-number after which it needs the log. */
interface Reader {
  readonly op: number;
  readonly askedAt: number;
  /** That of the supply at this time, if the replica gets short parts. */
  readonly executedLength?: number;
}

/** The checkpoint to send, and the size of its parts. */
interface Offerable {
  readonly op: number;
  readonly application: DeepReadonly<Data>;
  readonly size: number;
}

/** The checkpoint and the offset of a part. */
interface PartName {
  readonly op: number;
  readonly offset: number;
}

/** How long to wait for a silent reader: it may be decoding a large checkpoint, or be gone. */
const readerPatienceMs = 10_000;

/** The same while the checkpoint is being encoded: shorter, since there can be no newer one until then. */
const encodingPatienceMs = 1000;

/** See {@linkcode heldLengthMax}. */
const heldLengthMin = 16 * 1024 * 1024;

/**
 * Requests wait while a box works on a part, and it may get one for each shard of an agent at once. So the parts of a journal
 * are short for a replica that is no member yet.
 */
const newcomerPartLength = 48 * 1024;

/** How many parts to encode for one request at most, so that no step takes long. */
const partsAtOnceMax = 4;

/** The supply of a replica that has just started. */
export function newSupply(): Supply {
  return {
    offer: undefined,
    readers: new Map(),
    lengths: [],
    uncoveredLength: 0,
    executedLength: 0,
  };
}

/** Counts an executed entry of `length` characters. */
export function countEntry(supply: Supply, length: number): void {
  supply.executedLength = (supply.executedLength ?? 0) + length;
  supply.lengths.push(length);
  supply.uncoveredLength += length;
}

/**
 * Call this after a checkpoint was made or fetched. The log keeps `kept` entries before it, and `later` entries after it
 * were executed.
 */
export function cutLengths(supply: Supply, kept: number, later = 0): void {
  const { lengths } = supply;
  lengths.splice(0, lengths.length - kept - later);
  supply.uncoveredLength = lengths.slice(lengths.length - later).reduce((a, b) => a + b, 0);
}

/** Forgets readers that have been silent for too long, and the checkpoint when no replica fetches it. */
export function releaseSupply(supply: Supply, now: number): void {
  const { readers, offer } = supply;
  const patienceMs = isEncoding(supply) ? encodingPatienceMs : readerPatienceMs;
  for (const [agent, { askedAt }] of readers) {
    if (askedAt + patienceMs < now) readers.delete(agent);
  }
  const isRead = [...readers.values()].some(({ op }) => op === offer?.op);
  const isLate = isEncoding(supply) && supply.uncoveredLength > heldLengthMax(supply);
  if (!isRead || isLate) supply.offer = undefined;
}

/** Whether the checkpoint on offer is still being encoded. */
export function isEncoding({ offer }: Supply): boolean {
  return offer !== undefined && !offer.isRefused && !isComplete(offer.slices);
}

/**
 * How many characters of the log are kept for readers: as many as the checkpoint before it has. A log that is longer
 * by then grows faster than it travels, and its reader would never catch up.
 */
function heldLengthMax({ offer }: Supply): number {
  return Math.max(heldLengthMin, offer?.length ?? 0);
}

/**
 * How many entries before a checkpoint at `op` stay in the log: those that readers need, and up to `most` for replicas
 * that are slightly behind, as far as {@linkcode keptLengthMax} allows. `later` entries after it were executed.
 */
export function entriesToKeep(supply: Supply, op: number, most: number, later = 0): number {
  const { lengths, readers } = supply;
  const needs = [...readers.values()].map((reader) => op - reader.op);
  const lengthMax = heldLengthMax(supply);
  let length = 0;
  let kept = 0;
  for (let count = 1; count <= Math.max(most, ...needs); count++) {
    length += lengths[lengths.length - later - count] ?? 0;
    if (length > lengthMax) break;
    if ((count <= most && length <= keptLengthMax) || needs.includes(count)) kept = count;
  }
  return kept;
}

/**
 * What to send to a replica that asks for what follows `after`: `entries` of the log, or a part of the checkpoint if
 * the log begins later. From now on the log behind that is kept for a while.
 */
export function supplyAfter<E>(
  step: Carrying & {
    readonly state: {
      readonly supply: Supply;
      readonly durable: Readonly<Record<"base" | "incarnation" | "starts", number>>;
    };
    readonly ctx: { readonly self: AgentId; readonly from: AgentId; readonly now: number };
    readonly machine: { readonly journal?: object; readonly version?: number };
  },
  { after, part }: { readonly after: number; readonly part?: PartName | undefined },
  checkpoint: Omit<Offerable, "size">,
  entries: () => readonly E[],
  isForMember = true,
): { readonly after: number; readonly entries: readonly E[]; readonly part?: CheckpointPart } {
  const { state: { supply, durable: { base, incarnation, starts } }, ctx: { from, now } } = step;
  const { journal, version = 1 } = step.machine;
  const namesSource = journal !== undefined || version > 1;
  const isGentle = journal !== undefined && !isForMember;
  const { executedLength = 0 } = supply;
  const grown = executedLength - (supply.readers.get(from)?.executedLength ?? executedLength);
  const size = Math.min(partLengthOf(step), isGentle ? newcomerPartLength : Infinity);
  const offered = after < base
    ? partOfCheckpoint(supply, { ...checkpoint, size }, base, part)
    : undefined;
  const op = offered?.op ?? after;
  if (supply.readers.size < replicasMax || supply.readers.has(from)) {
    supply.readers.set(from, { op, askedAt: now, ...isGentle && { executedLength } });
  }
  if (offered === undefined) {
    // A newcomer must fetch the log faster than it grows.
    const lengthMax = Math.min(partLengthOf(step), Math.max(size, 3 * grown));
    return { after, entries: firstPart(step, entries(), lengthMax) };
  }
  if (!namesSource) return { after: op, entries: [], part: offered };
  // Parts of two lengths cannot be joined either.
  const mark = supply.offer?.size === partLengthOf(step) ? "" : "s";
  const source = digestOf([step.ctx.self, incarnation, starts]).toString(36) + mark;
  return { after: op, entries: [], part: { ...offered, source } };
}

/**
 * The requested part of a checkpoint, or the first part of the one on offer if that checkpoint is gone. An older
 * checkpoint stays on offer as long as the log, which begins after `base`, continues it.
 */
export function partOfCheckpoint(
  supply: Supply,
  { op, application, size }: Offerable,
  base: number,
  asked: PartName | undefined,
): CheckpointPart {
  if (supply.offer === undefined || supply.offer.op < base) {
    const slices = sliceData(application);
    supply.offer = { op, size, parts: [], rest: "", length: 0, slices };
  }
  const { offer } = supply;
  return partAt(offer, asked?.op === offer.op ? asked.offset : 0);
}

/** The part at `offset`, without its text if that is not encoded yet; or the last part, if the text ends earlier. */
function partAt(offer: Offer, offset: number): CheckpointPart {
  const { op, size, parts, slices } = offer;
  const index = Math.floor(offset / size);
  for (let n = 0; n < partsAtOnceMax && index >= parts.length && !isComplete(slices); n++) {
    encodePart(offer);
  }
  const isWhole = isComplete(slices);
  const found = isWhole ? Math.min(index, parts.length - 1) : index;
  const length = isWhole ? offer.length : lengthUnknown;
  return { op, offset: found * size, length, text: parts[found] ?? "" };
}

function encodePart(offer: Offer): void {
  const { size, parts, slices } = offer;
  if (offer.isRefused) return;
  try {
    offer.rest += nextSlice(slices, size - offer.rest.length);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    // The box reports the same error as `snapshot.refused`.
    offer.isRefused = true;
    return;
  }
  while (offer.rest.length >= size || (isComplete(slices) && offer.rest !== "")) {
    const part = offer.rest.slice(0, size);
    offer.rest = offer.rest.slice(size);
    offer.length += part.length;
    parts.push(part);
  }
}

/** What decides how much one message carries. */
interface Carrying {
  readonly lengths: Lengths;
  readonly ctx: { readonly attrs: { readonly partLength: number } };
}

/** How many characters of a log or a checkpoint one message carries. */
export function partLengthOf({ lengths, ctx }: Carrying): number {
  return Math.min(lengths.part, ctx.attrs.partLength);
}

/** The first of `entries`, as many as one message carries. */
export function firstPart<E>(
  step: Carrying,
  entries: readonly E[],
  lengthMax = partLengthOf(step),
): readonly E[] {
  let length = 0;
  for (const [index, entry] of entries.entries()) {
    length += jsonLength(entry) + 1;
    if (length > lengthMax && index > 0) return entries.slice(0, index);
  }
  return entries;
}
