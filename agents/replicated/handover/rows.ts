// A handover between stores, which streams chunks of rows (core/host/store/stream.ts). Each source
// omits the rows of other shards. The target stores each chunk with its bookmark, a cursor to
// resume from. So neither side needs memory in proportion to the data, and a crash of the target
// loses no progress. The client sessions come with each source's last chunk, and are then merged.

import type { Json } from "../../../core/data/data.ts";
import type { TransferChunk } from "../../../core/host/transfer/arrival.ts";
import {
  dividedRecord,
  type Division,
  isMineOf,
  joinShares,
} from "../../../core/host/transfer/division.ts";
import { keepHighestMarkers } from "../../../core/host/transfer/highest_markers.ts";
import { type Ledger, ledgerOf, storedOf } from "../../../core/host/records/ledger.ts";
import { formatAttrsRecord, isAttrsRecord } from "../../../core/host/records/recorded_attrs.ts";
import {
  arrivedRecord,
  formatArriving,
  formatRowRecord,
  parseRowRecord,
} from "../../../core/host/records/row_records.ts";
import { chunkLength, ChunkReceiver, ChunkSender } from "../../../core/host/store/chunk_parts.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import {
  type Chunk,
  firstBookmark,
  parseBookmark,
  readChunk,
} from "../../../core/host/store/stream.ts";
import type { AgentId } from "../../../core/id.ts";
import { isStoreError } from "../../../core/store.ts";
import type { HandoverPart, Pull } from "./protocol.ts";

/** A source's latest chunk for each agent that pulls its rows. */
export type RowSupplies = Map<AgentId, ChunkSender<Chunk & { readonly isFinal: boolean }>>;

export interface RowSource {
  readonly data: KeyedData;
  /** The agent's attrs in the grid. */
  readonly attrs: Json;
  /** The target's shard, and the shard counts before and after. Selects the keys to send. */
  readonly division: Division;
  /** Whether the source has stopped writing for good, so that the stream may end. */
  readonly isClosed: boolean;
}

/**
 * Returns the source's answer to a pull of rows, or undefined if it cannot answer now.
 *
 * @param name A unique name, used if a new chunk is read.
 */
export function supplyRows(
  supplies: RowSupplies,
  source: RowSource,
  pull: Pull,
  from: AgentId,
  name: string,
): HandoverPart | undefined {
  const { id, rows: { bookmark } = {} } = pull;
  const { data, isClosed } = source;
  const { version } = data.entities.code.definition;
  const sender = supplies.getOrInsertComputed(from, () => new ChunkSender());
  const { part, chunk } = sender.answer(pull, name, () => {
    const chunk = chunkAfter(source, bookmark);
    if (typeof chunk !== "object") return chunk;
    const isFinal = isClosed && !chunk.hasMore;
    const { ledger } = data.ledger;
    if (isFinal && ledger !== undefined) chunk.records.push(formatRowRecord("ledger", ledger));
    return { ...chunk, isFinal };
  }) ?? {};
  if (part === undefined) return undefined;
  const then = part.rows !== "last" || chunk?.hasMore ? "more" : chunk?.isFinal ? "end" : "later";
  const isIdle = then === "later" && part.index === 0 && part.text === bookmark;
  return { id, version, ...part, ...isIdle && { text: "" }, then };
}

function chunkAfter(
  { data, attrs, division }: RowSource,
  bookmark: string | undefined,
): Chunk | "gone" | undefined {
  const after = bookmark === undefined
    ? { ...firstBookmark(data.position), attrs: formatAttrsRecord(attrs), drops: data.drops }
    : parseBookmark(bookmark);
  if (data.isStopped) return undefined;
  // Restart the copy if the source has dropped lost rows since it began. No record describes a
  // drop, and the target may already have those rows.
  if (after.drops !== data.drops) return "gone";
  try {
    const reader = `shard ${division.shard}`;
    const chunk = readChunk(data, after, {
      reader,
      length: chunkLength,
      isMine: isMineOf(division),
    });
    // `ahead` means that the bookmark is past this store. A partitioned replica may lag behind the
    // one that answered before, so it stays silent and does not restart the copy.
    if (typeof chunk === "string") {
      return chunk === "ahead" && data.group !== undefined ? undefined : "gone";
    }
    const readsAttrs = data.entities.code.definition.derived?.readsAttrs;
    // Send the attrs first: a new entity's initial state must come from the attrs that its records
    // were written with.
    const all = chunk.records.length > 0 && after.attrs
      ? [after.attrs, ...chunk.records]
      : chunk.records;
    const records = all.flatMap((record) =>
      (isAttrsRecord(record) && readsAttrs
        ? record
        : dividedRecord(record, data.ledger.ledger, division)) ?? []
    );
    return { ...chunk, records };
  } catch (error) {
    if (!isStoreError(error)) throw error;
    data.damaged(error);
  }
}

/** The target's side of a copy of rows: turns the received parts into records to store. */
export class RowIntake {
  /** The bookmark of the latest chunk from each source, by source index. */
  readonly bookmarks: Record<number, string>;
  readonly #division: Division;
  readonly #keeps: (record: string) => boolean;
  readonly #receivers: ChunkReceiver[] = [];
  /** The ledger of each source whose stream has ended, by source index. */
  readonly #ledgers = new Map<number, Ledger | undefined>();

  /**
   * @param data The target's store. If it holds a partial import, the copy resumes from its
   *   bookmarks.
   */
  constructor(division: Division, data?: KeyedData) {
    this.#division = division;
    this.#keeps = keepHighestMarkers(data?.isArriving ? data : undefined);
    this.bookmarks = data?.isArriving ? { ...data.sources } : {};
  }

  /**
   * Adds a received part. If it completes a chunk, returns the chunk's records, which the caller
   * must store atomically.
   */
  take(part: HandoverPart, { source, sources, isLast }: TransferChunk): string[] {
    const chunk = (this.#receivers[source] ??= new ChunkReceiver()).take(part);
    if (chunk === undefined) return [];
    const { records, bookmark } = chunk;
    const last = parseRowRecord(records.at(-1) ?? "");
    const ledger = last?.[0] === "ledger" ? last[1] : undefined;
    if (ledger !== undefined) records.pop();
    if (Object.keys(this.bookmarks).length === 0) records.unshift(formatArriving(new Map()));
    records.push(formatRowRecord("bookmark", source, this.bookmarks[source] = bookmark));
    if (isLast && this.#ledgers.set(source, ledger).size === sources) {
      records.push(...lastRecords(this.#ledgers.values(), this.#division));
    }
    return records.filter(this.#keeps);
  }
}

/**
 * The records of a whole handover from sources that no longer change, chunk by chunk.
 *
 * @throws {Error} if a source is damaged.
 */
export function* allRowsOf(
  sources: readonly KeyedData[],
  division: Division,
  attrs: Json,
): Generator<string[], void> {
  const keeps = keepHighestMarkers();
  for (const data of sources) {
    let bookmark: string | undefined;
    do {
      const chunk = chunkAfter({ data, attrs, division, isClosed: true }, bookmark);
      if (typeof chunk !== "object") throw new Error(data.damage ?? "its store has lost rows");
      yield chunk.records.filter(keeps);
      bookmark = chunk.hasMore ? JSON.stringify(chunk.bookmark) : undefined;
    } while (bookmark !== undefined);
  }
  yield lastRecords(sources.map(({ ledger }) => ledger.ledger), division);
}

/** Returns the final records of an import: the merged ledger of all sources, and the end marker. */
function lastRecords(ledgers: Iterable<Ledger | undefined>, division: Division): string[] {
  const shares = Array.from(ledgers, (ledger) => storedOf(new Map(), ledger));
  const ledger = ledgerOf(joinShares({ keyedBy: "key" }, shares, division));
  return ledger === undefined
    ? [arrivedRecord]
    : [formatRowRecord("ledger", ledger), arrivedRecord];
}
