// The sending side of state transfer (transfer.ts): which part of its checkpoint or its log a
// replica sends. A replica that is fetching is called a reader here.
//
// While a reader fetches a checkpoint, the sender retains the encoded checkpoint and the log after
// it, within limits of time and size. Otherwise a replica might never catch up under load:
//
// 1. C begins to fetch the checkpoint at op-number 1000 from A.
// 2. Meanwhile A makes a checkpoint at 2000, and truncates its log.
// 3. C has the first checkpoint, but no log continues it. It starts again, and the same happens.

import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { type DataSlices, isComplete, nextSlice, sliceData } from "../../core/data/slices.ts";
import { digestOf } from "../../core/data/digest.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength, type Lengths, roughLength } from "../../core/data/lengths.ts";
import type { AnyMachine } from "../machine/machine.ts";
import { keptLengthMax, replicasMax } from "./protocol.ts";
import { type CheckpointPart, lengthUnknown } from "./transfer.ts";

/**
 * What a replica retains for state transfers to other replicas, and the sizes of its log entries.
 */
export interface TransferSupply {
  /** The checkpoint that other replicas are fetching, if any. */
  offer: Offer | undefined;
  /** The replicas that are fetching the checkpoint or the log. */
  readonly readers: Map<AgentId, Reader>;
  /**
   * The length in characters of each recently executed entry that is still in the log, oldest
   * first.
   */
  readonly lengths: number[];
  /** How many characters of entries were executed since the last checkpoint. */
  uncoveredLength: number;
  /**
   * How many characters of entries were executed since the replica started. It is optional because
   * users may pass a `TransferSupply` of their own to `VrRules.mayCheckpoint`.
   */
  executedLength?: number;
  /** When a checkpoint last covered only part of a large backlog. There is at most one per step. */
  caughtUpAt?: number;
  /** Overrides {@linkcode keptLengthMax}, the limit on the checkpointed log that is retained. */
  keptLength?: number;
  /**
   * Set by `ovid compact`: entries up to this position are retained only while a reader needs them.
   */
  unwantedTo?: number;
}

/** A checkpoint that is being sent. Its text is encoded on demand, part by part. */
interface Offer {
  readonly op: number;
  readonly records?: number;
  /** The length of each part, except the last. */
  readonly size: number;
  readonly parts: string[];
  /** Encoded text that does not fill a part yet. */
  rest: string;
  /** How many characters `parts` have. */
  length: number;
  /**
   * The incremental encoder. It reads the checkpoint's state without a copy, so that state must not
   * change until encoding is complete.
   */
  readonly slices: DataSlices;
  /**
   * Set if the state cannot be encoded because it is not plain data. The reader then keeps waiting,
   * and this replica goes on serving.
   */
  isRefused?: true;
}

/**
 * A replica that is fetching: the op-number after which it needs the log, and when it last asked.
 */
interface Reader {
  readonly op: number;
  readonly askedAt: number;
  /**
   * `TransferSupply.executedLength` at `askedAt`, to measure how much the log grows between two requests.
   * Set only for a throttled reader.
   */
  readonly executedLength?: number;
}

/** The checkpoint to send, and the size of its parts. */
interface Offerable {
  readonly op: number;
  /** The record count that the receiver's store must have. See `CheckpointPart`. */
  readonly records?: number | undefined;
  readonly application: DeepReadonly<Data>;
  readonly size: number;
}

/** Identifies a part by its checkpoint's op-number and its offset in the text. */
interface PartName {
  readonly op: number;
  readonly offset: number;
}

/**
 * The timeout for a silent reader. It is long because the reader may be decoding a large
 * checkpoint.
 */
const readerTimeoutMs = 10_000;

/**
 * The timeout for a silent reader while the checkpoint is being encoded. It is shorter, since
 * encoding blocks new checkpoints.
 */
const encodingTimeoutMs = 1000;

/** How many characters of log may be retained for readers, however small the checkpoint is. */
const heldLengthMin = 16 * 1024 * 1024;

/**
 * The part size, in characters, for a learner of a replicated agent. It is small because requests
 * wait while a box processes a part, and the box may get a part for every shard at once.
 */
const learnerPartLength = 48 * 1024;

/** How many parts to encode for one request at most, so that no step takes long. */
const partsAtOnceMax = 4;

/** The initial state: no readers, and no executed entries. */
export function newSupply(): TransferSupply {
  return {
    offer: undefined,
    readers: new Map(),
    lengths: [],
    uncoveredLength: 0,
    executedLength: 0,
  };
}

/**
 * The length of a log entry in characters. For a replicated agent this is an estimate: its records
 * are strings already, and encoding them again on each replica would only add their escapes.
 */
export function lengthOfEntry({ journal }: AnyMachine, entry: unknown): number {
  return journal === undefined ? jsonLength(entry) : roughLength(entry);
}

/** Counts an executed entry of `length` characters. */
export function countEntry(supply: TransferSupply, length: number): void {
  supply.executedLength = (supply.executedLength ?? 0) + length;
  supply.lengths.push(length);
  supply.uncoveredLength += length;
}

/**
 * Updates the recorded entry lengths after a checkpoint was made or fetched. The log retains `kept`
 * entries up to the checkpoint, and `later` entries after it have been executed.
 */
export function cutLengths(supply: TransferSupply, kept: number, later = 0): void {
  const { lengths } = supply;
  assert(later <= lengths.length, "each entry executed after a checkpoint has its length recorded");
  lengths.splice(0, lengths.length - kept - later);
  supply.uncoveredLength = lengths.slice(lengths.length - later).reduce((a, b) => a + b, 0);
}

/**
 * Evicts readers that have timed out. Drops the encoded checkpoint if no reader needs it, or if its
 * encoding has blocked new checkpoints for too much log.
 */
export function releaseSupply(supply: TransferSupply, now: number): void {
  const { readers, offer } = supply;
  const timeoutMs = isEncoding(supply) ? encodingTimeoutMs : readerTimeoutMs;
  for (const [agent, { askedAt }] of readers) {
    if (askedAt + timeoutMs < now) readers.delete(agent);
  }
  const isRead = [...readers.values()].some(({ op }) => op === offer?.op);
  const isLate = isEncoding(supply) && supply.uncoveredLength > heldLengthMax(supply);
  if (!isRead || isLate) supply.offer = undefined;
}

/** Whether the checkpoint that is being sent is not yet fully encoded. */
export function isEncoding({ offer }: TransferSupply): boolean {
  return offer !== undefined && !offer.isRefused && !isComplete(offer.slices);
}

/**
 * How many characters of log are retained for readers at most: the length of the checkpoint being
 * sent, or `heldLengthMin` if that is more. A log that outgrows this during a transfer grows faster
 * than it can be sent, so its reader would never catch up.
 */
function heldLengthMax({ offer }: TransferSupply): number {
  return Math.max(heldLengthMin, offer?.length ?? 0);
}

/**
 * How many entries up to a checkpoint at `op` stay in the log: those that readers need, and up to
 * `most` for replicas that are slightly behind, as far as {@linkcode keptLengthMax} allows. `later`
 * is the number of executed entries after `op`.
 */
export function entriesToKeep(supply: TransferSupply, op: number, most: number, later = 0): number {
  const { lengths, readers, keptLength = keptLengthMax } = supply;
  if (supply.unwantedTo !== undefined) most = Math.min(most, op - supply.unwantedTo);
  const needs = [...readers.values()].map((reader) => op - reader.op);
  const lengthMax = heldLengthMax(supply);
  let length = 0;
  let kept = 0;
  for (let count = 1; count <= Math.max(most, ...needs); count++) {
    // Check the bounds first: a negative array index would be a slow property lookup.
    if (later + count <= lengths.length) length += lengths[lengths.length - later - count] ?? 0;
    if (length > lengthMax) break;
    if ((count <= most && length <= keptLength) || needs.includes(count)) kept = count;
  }
  return kept;
}

/**
 * The answer to a replica that asks for the log after position `after`: some of `entries`, or a
 * part of the checkpoint if the log was truncated beyond `after`. Registers the replica as a
 * reader, so that the log it still needs is retained for a while.
 */
export function supplyAfter<E>(
  step: PartLimits & {
    readonly state: {
      readonly supply: TransferSupply;
      readonly durable: Readonly<Record<"base" | "incarnation" | "starts", number>>;
    };
    readonly ctx: { readonly self: AgentId; readonly from: AgentId; readonly now: number };
    readonly machine: Pick<AnyMachine, "journal" | "version">;
  },
  { after, part }: { readonly after: number; readonly part?: PartName | undefined },
  checkpoint: Omit<Offerable, "size">,
  entries: () => readonly E[],
  isForMember = true,
): { readonly after: number; readonly entries: readonly E[]; readonly part?: CheckpointPart } {
  const { state: { supply, durable: { base, incarnation, starts } }, ctx: { from, now } } = step;
  const { journal, version = 1 } = step.machine;
  const namesSource = journal !== undefined || version > 1;
  const isThrottled = journal !== undefined && !isForMember;
  const { size, logLength } = lengthsFor(supply, from, partLengthOf(step), isThrottled);
  const records = journal?.position?.(fieldsOf(checkpoint.application).state as Data);
  const offered = after < base
    ? partOfCheckpoint(supply, { ...checkpoint, size, records }, base, part)
    : undefined;
  const op = offered?.op ?? after;
  if (supply.readers.size < replicasMax || supply.readers.has(from)) {
    const { executedLength = 0 } = supply;
    supply.readers.set(from, { op, askedAt: now, ...isThrottled && { executedLength } });
  }
  if (offered === undefined) return { after, entries: firstPart(step, entries(), logLength) };
  if (!namesSource) return { after: op, entries: [], part: offered };
  // Parts of different sizes cannot be joined, so a learner's short parts count as another source.
  const mark = supply.offer?.size === partLengthOf(step) ? "" : "s";
  const source = digestOf([step.ctx.self, incarnation, starts]).toString(36) + mark;
  return { after: op, entries: [], part: { ...offered, source } };
}

/** How many characters of the checkpoint, and of the log, one message to `reader` carries. */
function lengthsFor(
  { executedLength = 0, readers }: TransferSupply,
  reader: AgentId,
  most: number,
  isThrottled: boolean,
): { readonly size: number; readonly logLength: number } {
  if (!isThrottled) return { size: most, logLength: most };
  const size = Math.min(most, learnerPartLength);
  // Send up to three times what the log grew by since the last request, so that a learner catches
  // up.
  const grown = executedLength - (readers.get(reader)?.executedLength ?? executedLength);
  return { size, logLength: Math.min(most, Math.max(size, 3 * grown)) };
}

/**
 * The requested part of a checkpoint, or the first part of `supply.offer` if the requested
 * checkpoint is gone. An older checkpoint is still served as long as the log, which begins after
 * `base`, continues it without a gap.
 */
export function partOfCheckpoint(
  supply: TransferSupply,
  { op, application, size, records }: Offerable,
  base: number,
  asked: PartName | undefined,
): CheckpointPart {
  if (supply.offer === undefined || supply.offer.op < base) {
    const slices = sliceData(application);
    supply.offer = { op, size, parts: [], rest: "", length: 0, slices, ...records && { records } };
  }
  const { offer } = supply;
  return partAt(offer, asked?.op === offer.op ? asked.offset : 0);
}

/**
 * The checkpoint's part at `offset`, with empty text if encoding has not got that far. Returns the
 * last part if `offset` is past the end.
 */
function partAt(offer: Offer, offset: number): CheckpointPart {
  const { op, size, parts, slices, records } = offer;
  const index = Math.floor(offset / size);
  for (let n = 0; n < partsAtOnceMax && index >= parts.length && !isComplete(slices); n++) {
    encodePart(offer);
  }
  const isWhole = isComplete(slices);
  const found = isWhole ? Math.min(index, parts.length - 1) : index;
  const length = isWhole ? offer.length : lengthUnknown;
  return { op, offset: found * size, length, text: parts[found] ?? "", ...records && { records } };
}

function encodePart(offer: Offer): void {
  const { size, parts, slices } = offer;
  if (offer.isRefused) return;
  try {
    offer.rest += nextSlice(slices, size - offer.rest.length);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    // The error needs no report here: the box reports the same one as `snapshot.refused`.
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

/** The fields of a step that determine the size of a part. */
interface PartLimits {
  readonly lengths: Lengths;
  readonly ctx: { readonly attrs: { readonly partLength: number } };
}

/** How many characters of a log or a checkpoint one message carries. */
export function partLengthOf({ lengths, ctx }: PartLimits): number {
  return Math.min(lengths.part, ctx.attrs.partLength);
}

/** The longest prefix of `entries` that fits in one message. The first entry is always included. */
export function firstPart<E>(
  step: PartLimits,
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
