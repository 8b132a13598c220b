// The sending side of state transfer (transfer.ts): which part of its checkpoint or its log a replica sends.
//
// The replicas that have a checkpoint keep its text, and the log after it, while another fetches them, though not for
// ever. Otherwise a replica might never catch up under load:
//
// 1. C begins to fetch the checkpoint at op-number 1000.
// 2. Meanwhile A makes one at 2000, and truncates its log.
// 3. C has the first checkpoint, but no log continues it. It starts again, and the same happens.

import type { Data, DeepReadonly } from "../../core/data/data.ts";
import { type DataSlices, isComplete, nextSlice, sliceData } from "../../core/data/slices.ts";
import { digestOf } from "../../core/data/digest.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength, type Lengths, roughLength } from "../../core/data/lengths.ts";
import type { AnyMachine } from "../machine/machine.ts";
import { keptLengthMax, replicasMax } from "./protocol.ts";
import { type CheckpointPart, lengthUnknown } from "./transfer.ts";

/** What a replica keeps for those that fetch from it. */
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
  /** Counts in place of {@linkcode keptLengthMax}. */
  keptLength?: number;
  /** Set by a compaction: entries up to this position stay in the log only for readers. */
  unwantedTo?: number;
}

/** The text of a checkpoint, as far as it is encoded. */
interface Offer {
  readonly op: number;
  readonly records?: number;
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
  /** See `CheckpointPart`. */
  readonly records?: number | undefined;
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
const learnerPartLength = 48 * 1024;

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

/**
 * The characters that an executed entry counts as. The records of an agent are text already, and are estimated: encoding
 * them once more on each replica would only add their escapes.
 */
export function lengthOfEntry({ journal }: AnyMachine, entry: unknown): number {
  return journal === undefined ? jsonLength(entry) : roughLength(entry);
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
  const { lengths, readers, keptLength = keptLengthMax } = supply;
  if (supply.unwantedTo !== undefined) most = Math.min(most, op - supply.unwantedTo);
  const needs = [...readers.values()].map((reader) => op - reader.op);
  const lengthMax = heldLengthMax(supply);
  let length = 0;
  let kept = 0;
  for (let count = 1; count <= Math.max(most, ...needs); count++) {
    // A negative index would be a slow lookup by name.
    if (later + count <= lengths.length) length += lengths[lengths.length - later - count] ?? 0;
    if (length > lengthMax) break;
    if ((count <= most && length <= keptLength) || needs.includes(count)) kept = count;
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
  // Parts of two lengths cannot be joined either.
  const mark = supply.offer?.size === partLengthOf(step) ? "" : "s";
  const source = digestOf([step.ctx.self, incarnation, starts]).toString(36) + mark;
  return { after: op, entries: [], part: { ...offered, source } };
}

/** How many characters of the checkpoint, and of the log, one message to `reader` carries. */
function lengthsFor(
  { executedLength = 0, readers }: Supply,
  reader: AgentId,
  most: number,
  isThrottled: boolean,
): { readonly size: number; readonly logLength: number } {
  if (!isThrottled) return { size: most, logLength: most };
  const size = Math.min(most, learnerPartLength);
  // A learner must fetch the log faster than it grows.
  const grown = executedLength - (readers.get(reader)?.executedLength ?? executedLength);
  return { size, logLength: Math.min(most, Math.max(size, 3 * grown)) };
}

/**
 * The requested part of a checkpoint, or the first part of the one on offer if that checkpoint is gone. An older
 * checkpoint stays on offer as long as the log, which begins after `base`, continues it.
 */
export function partOfCheckpoint(
  supply: Supply,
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

/** The part at `offset`, without its text if that is not encoded yet; or the last part, if the text ends earlier. */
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
