// The change log of a collection with `feed`, from which a subscriber can resume at a position. The
// log has only ids: a reader gets each row as it is now, so deleted text survives nowhere. The log
// is a hidden collection of the same entity, whose rows are chunks of changes. So it is committed,
// copied, moved and deleted with the rows.
//
// A restore truncates the log, and later changes reuse the same places. It may also undo rows that
// a reader has seen in a later page, which no position records. A deploy may change how all rows
// are shown. So a position begins with an epoch, which names the restore and the rows' shape, and
// is invalid in any other.
//
// A data folder that was copied back by hand has no restore name. So each chunk also has a mark,
// which identifies the start of the agent and the step that began the chunk, and each start begins
// a new chunk. If the log has a position's chunk with the same mark, it has the same changes up to
// there.

import { logNameOf } from "../../contract/owned_keys.ts";
import { readJson } from "../../data/json.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import type { ChangePosition } from "../../messages/changes.ts";
import type { Interval } from "../../store_index.ts";
import type { HandlerRows } from "./array_rows.ts";
import type { Step } from "../step.ts";
import type { LogSizes } from "../store/rules.ts";
import { digestOf } from "../../data/digest.ts";

/** The sort key of a row that was written or deleted, or a deleted range of sort keys. */
export type LoggedChange = string | Interval;

/** The default sizes of a log. Chunks are short, since each step rewrites the last one. */
export const usualLogSizes: LogSizes = { chunk: 16, chunks: 640 };

interface Chunk {
  readonly mark: string;
  /** Only in the first chunk: the collection's `markOfRows` before the log began. */
  readonly before?: string;
  readonly changes: LoggedChange[];
}

/** A place after `count` changes of a chunk. Chunk 0 stands for the rows from before the log. */
export interface LogPlace {
  readonly chunk: number;
  readonly count: number;
  readonly mark: string;
}

const formatPlace = ({ chunk, count, mark }: LogPlace): string => `${chunk}.${count}.${mark}`;

/** What the positions of a collection begin with. */
export function epochOf({ restoreName = "", instance }: Step, collection: string): string {
  const shape = instance.definition.derived?.rowCodecs?.get(collection)?.shape;
  return digestOf([restoreName, shape]).toString(36);
}

export class ChangeLog {
  readonly #rows: HandlerRows;
  readonly #collection: string;
  readonly #name: string;
  readonly #epoch: string;
  readonly #chunks = new Map<number, Chunk | undefined>();

  /** @param epoch From {@linkcode epochOf}. Only positions need it. */
  constructor(rows: HandlerRows, collection: string, epoch = "") {
    this.#epoch = epoch;
    this.#rows = rows;
    this.#collection = collection;
    this.#name = logNameOf(collection);
  }

  /** The place after the last change. */
  get end(): LogPlace {
    const chunk = this.#rows.lastId(this.#name);
    const { mark = this.markOfRows, changes = [] } = this.#chunkAt(chunk) ?? {};
    return { chunk, count: changes.length, mark };
  }

  /**
   * A fingerprint of the collection: its row count and its highest id. It serves as the mark while
   * there is no log, which is before the first change, or after the log was dropped.
   */
  get markOfRows(): string {
    return `${this.#rows.count(this.#collection)}-${this.#rows.lastId(this.#collection)}`;
  }

  /**
   * The position of a reader that has received the changes up to `place`. It includes the end of
   * the log, since the reader has seen the rows as they are now.
   */
  positionAt(place: LogPlace): ChangePosition {
    const { end } = this;
    const isEnd = place.chunk === end.chunk && place.count === end.count;
    return `${this.#epoch}.${formatPlace(end)}${isEnd ? "" : `.${place.chunk}.${place.count}`}`;
  }

  /**
   * The place at which a reader resumes; undefined if the log has dropped changes that the reader
   * needs, or has diverged from its position.
   */
  placeOf(position: ChangePosition): Omit<LogPlace, "mark"> | undefined {
    const { place, end, epoch } = parsePosition(position) ?? {};
    if (place === undefined || end === undefined || epoch !== this.#epoch) return undefined;
    const isKept = place.chunk === end.chunk || this.#chunkAt(place.chunk || 1) !== undefined;
    return isKept && this.#has(end) ? place : undefined;
  }

  /** The changes after a place, each with the place after it. */
  *after(start: Omit<LogPlace, "mark">): Generator<readonly [LoggedChange, LogPlace], void> {
    for (let chunk = start.chunk; chunk <= this.#rows.lastId(this.#name); chunk++) {
      const { mark = "", changes = [] } = this.#chunkAt(chunk) ?? {};
      for (let at = chunk === start.chunk ? start.count : 0; at < changes.length; at++) {
        yield [changes[at] ?? "", { chunk, count: at + 1, mark }];
      }
    }
  }

  /**
   * Adds the changes of a step.
   *
   * @param before What {@linkcode markOfRows} was before them.
   * @param marks `start` differs for each start of the agent, and `step` for each of its steps.
   */
  append(
    changes: readonly LoggedChange[],
    before: string,
    marks: { readonly start: string; readonly step: string },
    sizes: LogSizes,
  ): void {
    let id = this.#rows.lastId(this.#name);
    const last = this.#chunkAt(id);
    let chunk = last?.mark.startsWith(`${marks.start}-`) ? last : undefined;
    let stored = chunk && JSON.stringify(chunk);
    for (let at = 0; at < changes.length;) {
      if (chunk === undefined || chunk.changes.length >= sizes.chunk) {
        const isFirst = last === undefined && at === 0;
        id++;
        chunk = { mark: `${marks.start}-${marks.step}`, ...isFirst && { before }, changes: [] };
        stored = undefined;
        if (id > sizes.chunks) this.#rows.delete(this.#name, sortKeyOf(id - sizes.chunks));
      }
      const added = changes.slice(at, at + sizes.chunk - chunk.changes.length);
      chunk.changes.push(...added);
      at += added.length;
      this.#rows.put(this.#name, id, JSON.stringify(chunk), stored);
    }
  }

  #has({ chunk, count, mark }: LogPlace): boolean {
    const own = this.#chunkAt(chunk);
    if (own !== undefined) return own.mark === mark && count <= own.changes.length;
    const isLast = chunk === this.#rows.lastId(this.#name);
    return mark === (isLast ? this.markOfRows : this.#chunkAt(chunk + 1)?.before);
  }

  #chunkAt(id: number): Chunk | undefined {
    return this.#chunks.getOrInsertComputed(id, () => {
      const text = id === 0 ? undefined : this.#rows.get(this.#name, sortKeyOf(id));
      return text === undefined ? undefined : readJson(text) as Chunk;
    });
  }
}

interface ParsedPosition {
  readonly epoch: string;
  /** How far the reader has read. */
  readonly place: Omit<LogPlace, "mark">;
  /** The end of the log when the position was made. */
  readonly end: LogPlace;
}

/** Parses a position; undefined if it is malformed. */
export function parsePosition(position: ChangePosition): ParsedPosition | undefined {
  const [, epoch = "", chunk, count, mark, ownChunk = chunk, ownCount = count] =
    /^([\da-z]+)\.(\d+)\.(\d+)\.([\da-z-]+)(?:\.(\d+)\.(\d+))?$/.exec(position) ?? [];
  if (mark === undefined) return undefined;
  return {
    epoch,
    place: { chunk: Number(ownChunk), count: Number(ownCount) },
    end: { chunk: Number(chunk), count: Number(count), mark },
  };
}
