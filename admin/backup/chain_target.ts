// Adds points to a chain. After an error it must not be used again: `resume` continues from the data on disk.

import { assert, OvidError } from "../../core/error.ts";
import { exists } from "../../box/if_there.ts";
import { realFiles } from "../../box/journal/files.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import { KnownRows } from "./known_rows.ts";
import {
  type BackupPiece,
  type Chain,
  missingPiece,
  numbersUpTo,
  pathOf,
  type PieceContent,
  pieceReader,
  readPiece,
  type StoredPoint,
  writePiece,
} from "./pieces.ts";
import { describeLosses } from "./losses.ts";
import type { BackupTarget, Copied, Point } from "./target.ts";

/** The approximate size of a piece before it is compressed. */
const pieceBytes = 4 * 1024 * 1024;

/** The least disk space that a file takes. */
const blockBytes = 4096;

/**
 * A new chain is due when the increments take `factor` times the space of the full copy, and at
 * least `bytes`.
 */
const incrementsMax = { factor: 4, bytes: 8 * 1024 * 1024 };

/** How many of the older pieces `requirePieces` looks for in one call. */
const checkedPiecesMax = 32;

/** Called for each piece that is read again. It may throw to stop the reading. */
export type OnReread = (number: number, last: number) => void;

export class ChainTarget implements BackupTarget, Disposable {
  readonly chain: Chain;
  readonly #onReread: OnReread;
  #parts: PieceContent["parts"][number][] = [];
  #waitingBytes = 0;
  /** The number of the last piece, which may still be on its way to the disk. */
  #count = 0;
  #written: Promise<void> = Promise.resolve();
  #skipped: StoredPoint["skipped"] = [];
  /** The ids of the stores that the chain has rows of, each with those rows while the store is scanned again. */
  readonly #stores = new Map<number, KnownRows | undefined>();
  #bytes = 0;
  #first: { readonly time: number; readonly bytes: number } | undefined;
  #last: Point | undefined;
  readonly #run = crypto.randomUUID();
  #previousRun: string | undefined;
  /** The numbers that `requirePieces` has not reached in its present round. */
  #unchecked: Iterator<number, void> | undefined;

  /** @param chain A chain that has no folder yet. */
  constructor(chain: Chain, onReread: OnReread) {
    this.chain = chain;
    this.#onReread = onReread;
  }

  /**
   * Resumes a chain after its last point. The whole chain is read first: a point on a damaged piece would be useless.
   *
   * @throws {OvidError} `backup.damaged`
   */
  static async resume(chain: Chain, onReread: OnReread): Promise<ChainTarget> {
    const pieces = [...chain.pieces.values()];
    const last = pieces.findLast(({ time }) => time !== undefined)?.number ?? 1;
    const { point, run } = await readPiece(chain, last);
    assert(point !== undefined, "a chain that is resumed has a point");
    const target = new ChainTarget(chain, onReread);
    target.#last = point;
    target.#previousRun = run;
    target.#count = pieces.at(-1)?.number ?? last;
    // Later pieces may have been shipped already, so their numbers are not used again.
    target.#skipped = target.#count > last
      ? [...point.skipped, [last + 1, target.#count]]
      : point.skipped;
    for (const { id } of point.stores) target.#stores.set(id, undefined);
    await target.#reread(() => {});
    for (const piece of pieces) {
      target.#measure(Deno.statSync(pathOf(chain, piece)).size, piece.time);
    }
    return target;
  }

  get last(): Point | undefined {
    return this.#last;
  }

  /** Whether a new full copy would be much cheaper to restore, or is needed so that the points before `oldest` can go. */
  isOutgrown(oldest: number): boolean {
    if (this.#first === undefined) return false;
    const { time, bytes } = this.#first;
    return time < oldest ||
      this.#bytes - bytes > Math.max(incrementsMax.factor * bytes, incrementsMax.bytes);
  }

  async append({ id }: Copied, bytes: Uint8Array): Promise<void> {
    if (bytes.length > 0) this.#parts.push([id, bytes]);
    if ((this.#waitingBytes += bytes.length) >= pieceBytes) await this.#flush();
  }

  async beginScan({ id }: Copied): Promise<void> {
    this.#stores.get(id)?.[Symbol.dispose]();
    const known = this.#stores.has(id) ? new KnownRows() : undefined;
    this.#stores.set(id, known);
    if (known === undefined) return;
    const waiting = [...this.#parts];
    const take = (parts: PieceContent["parts"]) =>
      parts.forEach(([of, lines]) => of === id && known.add(lines));
    await this.#reread(take);
    take(waiting);
  }

  writeRows(store: Copied, lines: Uint8Array): Promise<void> {
    return this.append(store, this.#stores.get(store.id)?.takeNew(lines) ?? lines);
  }

  async endScan(store: Copied): Promise<void> {
    using known = this.#stores.get(store.id);
    this.#stores.set(store.id, undefined);
    for (const lines of known?.deletions() ?? []) await this.append(store, lines);
  }

  /** Writes a point, and resolves when it is durable. */
  async commit(point: Point): Promise<void> {
    assert(point.stores.every(({ id }) => !this.#stores.get(id)), "a point has no unfinished scan");
    await this.#flush({ ...point, skipped: this.#skipped });
    this.#last = point;
    for (const [id, known] of this.#stores) {
      if (point.stores.some((store) => store.id === id)) continue;
      known?.[Symbol.dispose]();
      this.#stores.delete(id);
    }
  }

  /**
   * Checks after a commit that the pieces still exist: the first and the previous one each time, and the others in turn.
   *
   * @throws {OvidError} `backup.damaged`
   */
  requirePieces(): void {
    const isSkipped = this.#skipped.at(-1)?.[1] === this.#count - 1;
    const numbers = isSkipped || this.#count === 1 ? [1] : [1, this.#count - 1];
    this.#unchecked ??= numbersUpTo(this.#count, this.#skipped);
    for (let count = 0; count < checkedPiecesMax && this.#unchecked; count++) {
      const next = this.#unchecked.next();
      if (next.done) this.#unchecked = undefined;
      else numbers.push(next.value);
    }
    for (const number of numbers) {
      const piece = this.chain.pieces.get(number);
      if (!piece || !exists(pathOf(this.chain, piece))) throw missingPiece(this.chain, number);
    }
  }

  [Symbol.dispose](): void {
    for (const known of this.#stores.values()) known?.[Symbol.dispose]();
    this.#stores.clear();
  }

  /** Rereads the pieces that exist at the time of the call. */
  async #reread(take: (parts: PieceContent["parts"]) => void): Promise<void> {
    const last = this.#count;
    await this.#written;
    const read = pieceReader(this.chain);
    for (const number of numbersUpTo(last, this.#skipped)) {
      this.#onReread(number, last);
      take((await read(number)).parts);
    }
  }

  /** Writes the next piece. Pieces reach the disk in order, so a reader that sees one can find all earlier ones. */
  #flush(point?: StoredPoint): Promise<void> {
    const isIncomplete = point !== undefined && describeLosses(point) !== undefined;
    const piece = { number: ++this.#count, time: point?.time, isIncomplete };
    const content = { parts: this.#parts, point, run: this.#run, previousRun: this.#previousRun };
    this.#previousRun = this.#run;
    [this.#parts, this.#waitingBytes] = [[], 0];
    return this.#written = this.#written.then(() => this.#write(piece, content));
  }

  async #write(piece: BackupPiece, content: PieceContent): Promise<void> {
    const { chain } = this;
    assert(!chain.pieces.has(piece.number), "a piece is written once");
    try {
      if (piece.number === 1) await realFiles.makeFolder(chain.path);
      this.#measure(await writePiece(chain, piece, content), piece.time);
    } catch (error) {
      if (error instanceof OvidError) throw error;
      const why = describeFileError(error, "folder");
      throw gridError("folder.unwritable", `Cannot write to "${chain.path}": ${why}`);
    }
    chain.pieces.set(piece.number, piece);
  }

  #measure(bytes: number, time: number | undefined): void {
    this.#bytes += Math.max(bytes, blockBytes);
    if (time !== undefined) this.#first ??= { time, bytes: this.#bytes };
  }
}
