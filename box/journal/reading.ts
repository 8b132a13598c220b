// Reads the snapshot and the journals of a folder, and refuses damage that no crash can cause. It changes no file.

import { join } from "@std/path";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { OvidError } from "../../core/error.ts";
import { firstOf, parseCheckpoint, storesOf } from "../../core/host/records/image.ts";
import {
  concat,
  type Damage,
  decodeJournal,
  decodingJournal,
  decodingSnapshot,
  encodeJournalHeader,
  type JournalContent,
  type JournalHeader,
} from "../../core/host/journal/journal_format.ts";
import { claimedVersion, firstLineBytesMax } from "../../core/host/journal/first_line.ts";
import type { AgentId } from "../../core/id.ts";
import type { Stores } from "../../core/store.ts";
import { inTurns } from "../turns.ts";
import { attempt, type JournalFiles, type ReadableFile } from "./files.ts";
import { ImageBuilder } from "./images.ts";
import { unpack } from "./kept.ts";
import { newerAdvice } from "./markers.ts";
import { piecesAt, recordsAt, scanGroups, scanSnapshot } from "./scan.ts";

/** A file up to this length is read as a whole. */
const wholeBytesMax = 2 * 1024 * 1024;

export function journalPath(folder: string, generation: number): string {
  return join(folder, `journal-${generation}`);
}

export function snapshotPath(folder: string, generation: number): string {
  return join(folder, `snapshot-${generation}`);
}

/**
 * The error for a damaged journal or snapshot.
 *
 * @param bytes The file's content. If its first line claims another version, the error says so.
 */
export function corrupt(path: string, { offset, reason }: Damage, bytes?: Uint8Array): OvidError {
  const advice = bytes !== undefined && claimedVersion(bytes) !== "1" ? `. ${newerAdvice}` : "";
  const message = `Cannot read "${path}": at byte ${offset} ${reason}${advice}`;
  return new OvidError("journal.corrupt", message);
}

/** The result of reading one journal file. */
export interface JournalReading extends Omit<JournalContent, "records"> {
  readonly header: JournalHeader;
  /** The last group of records (one write) in the file; empty if the file has no records. */
  readonly lastBytes: Uint8Array<ArrayBuffer>;
  readonly fileBytes: number;
}

export interface JournalReadOptions {
  /** Reads the data of this agent alone. */
  readonly agent?: AgentId;
  /** Keeps the files of streamed images open. Without it, each read reopens its file by path. */
  readonly open?: DisposableStack | undefined;
}

/** Reads a snapshot, and then the journals after it in order. */
export class FolderReader {
  /** The stores that the snapshot refers to. */
  readonly named = new Set<string>();
  readonly #files: JournalFiles;
  readonly #folder: string;
  readonly #options: JournalReadOptions;
  readonly #images = new ImageBuilder();

  constructor(files: JournalFiles, folder: string, options: JournalReadOptions = {}) {
    this.#files = files;
    this.#folder = folder;
    this.#options = options;
  }

  /** See {@linkcode ImageBuilder.finish}. */
  images(stores: Pick<Stores, "view">, streams: boolean): Map<AgentId, DurableImage> {
    return this.#images.finish(stores, streams);
  }

  async readSnapshot(
    generation: number,
  ): Promise<{ readonly isMended: boolean; readonly bytes: number }> {
    const path = snapshotPath(this.#folder, generation);
    const scanned = await this.#scanning(path, async (file, later) => {
      const places = await inTurns(scanSnapshot(file, generation));
      for (const [agent, place] of places ?? []) {
        const read = () => later((file) => piecesAt(file, place));
        this.#addState(agent, place.version, read, place.to - place.from);
      }
      return places && { isMended: false, bytes: file.size };
    });
    if (scanned !== undefined) return scanned;
    const bytes = await attempt("read", path, () => this.#files.read(path));
    const content = await inTurns(decodingSnapshot(bytes, this.#options.agent));
    if (content.corrupt !== undefined) throw corrupt(path, content.corrupt, bytes);
    requireGeneration(path, content.generation, generation);
    for (const [agent, { version, durable }] of content.agents) {
      this.#addState(agent, version, () => durable, 0);
    }
    return { isMended: content.isMended, bytes: bytes.length };
  }

  /** Reads the journal of a generation, up to `bytesMax` bytes. It may have a torn tail. */
  async readJournal(generation: number, bytesMax = Infinity): Promise<JournalReading> {
    const path = journalPath(this.#folder, generation);
    const scanned = await this.#scanning(
      path,
      (file, later) => this.#scanJournal(file, later, bytesMax),
    );
    const reading = scanned ?? await this.#decodeJournal(path, bytesMax);
    requireGeneration(path, reading.header.generation, generation);
    return reading;
  }

  async #decodeJournal(path: string, bytesMax: number): Promise<JournalReading> {
    const read = await attempt("read", path, () => this.#files.read(path));
    const bytes = this.#withoutPadding(read, read.length).subarray(0, bytesMax);
    const content = await inTurns(decodingJournal(bytes, this.#options.agent));
    if (content.corrupt !== undefined) throw corrupt(path, content.corrupt, bytes);
    const { header, torn, records, ...rest } = content;
    // A journal gets its name only after its first line is synced, so no crash can tear that line.
    if (header === undefined) {
      throw corrupt(path, torn ?? { offset: 0, reason: "found nothing" }, bytes);
    }
    this.#images.addAppends(records);
    const lastBytes = bytes.slice(content.lastGroup, content.validBytes);
    return { ...rest, torn, header, lastBytes, fileBytes: bytes.length };
  }

  /** Reads a large journal in parts. Undefined if it is damaged; `#decodeJournal` says where. */
  async #scanJournal(
    file: ReadableFile,
    later: Later,
    bytesMax: number,
  ): Promise<JournalReading | undefined> {
    const start = file.read(0, firstLineBytesMax);
    const first = decodeJournal(start.subarray(0, start.indexOf(0x0a) + 1));
    if (first.corrupt !== undefined || first.header === undefined || first.mended.length > 0) {
      return;
    }
    const { header, validBytes: from } = first;
    const to = Math.min(file.size, bytesMax);
    const groups = await inTurns(scanGroups(file, { from, to, sequence: header.sequence }));
    // Decode whatever follows the scanned groups as a journal of its own.
    const line = encodeJournalHeader({ ...header, sequence: groups.nextSequence });
    const bytes = concat([line, this.#withoutPadding(file.read(groups.end, to - groups.end), to)]);
    const rest = await inTurns(decodingJournal(bytes, this.#options.agent));
    if (rest.corrupt !== undefined) return;
    for (const [agent, places] of groups.agents) {
      if (!this.#wants(agent)) continue;
      if (places.discards) this.#images.discard(agent);
      const bytes = places.stretches.reduce(
        (sum, at, index) => index % 2 === 0 ? sum - at : sum + at,
        0,
      );
      const read = () => later((file) => recordsAt(file, agent, places));
      this.#images.addRecords(agent, { read, bytes }, places.count);
    }
    this.#images.addAppends(rest.records);
    const shift = groups.end - line.length;
    const hasGroup = rest.lastGroup < rest.validBytes;
    return {
      header,
      validBytes: rest.validBytes + shift,
      lastGroup: hasGroup ? rest.lastGroup + shift : groups.lastGroup,
      lastBytes: hasGroup
        ? bytes.slice(rest.lastGroup, rest.validBytes)
        : file.read(groups.lastGroup, groups.end - groups.lastGroup),
      nextSequence: rest.nextSequence,
      mended: rest.mended.map((offset) => offset + shift),
      torn: rest.torn && { ...rest.torn, offset: rest.torn.offset + shift },
      fileBytes: bytes.length + shift,
    };
  }

  /** Strips the preallocated zeroes from `bytes`, the end of a journal file of `length` bytes. */
  #withoutPadding(bytes: Uint8Array, length: number): Uint8Array {
    if (length % (this.#files.roomBytes ?? 1) !== 0) return bytes;
    return bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0) + 1);
  }

  #wants(agent: AgentId): boolean {
    return (this.#options.agent ?? agent) === agent;
  }

  #addState(agent: AgentId, version: number, read: () => Iterable<string>, bytes: number): void {
    if (!this.#wants(agent)) return;
    const line = unpack(version, read);
    this.#images.addRecords(agent, { read: line.records, bytes }, line.count);
    if (line.version === undefined) return;
    this.#images.addState(agent, line.version, { read: line.pieces, bytes });
    for (const name of storesOf(parseCheckpoint(firstOf(line.pieces())))) this.named.add(name);
  }

  /** Calls `scan` if the file is long, and can be read in parts. */
  async #scanning<T>(
    path: string,
    scan: (file: ReadableFile, later: Later) => Promise<T | undefined>,
  ): Promise<T | undefined> {
    const { openToRead } = this.#files;
    const { open } = this.#options;
    if (openToRead === undefined) return undefined;
    return await attempt("read", path, async () => {
      using own = new DisposableStack();
      const file = (open ?? own).adopt(openToRead(path), (file) => file.close());
      if (file.size <= wholeBytesMax) return undefined;
      return await scan(file, function* (read) {
        const again = open === undefined ? openToRead(path) : undefined;
        try {
          yield* read(again ?? file);
        } finally {
          again?.close();
        }
      });
    });
  }
}

/** Runs a deferred read on the scanned file, reopening it if necessary. */
type Later = (read: (file: ReadableFile) => Iterable<string>) => Iterable<string>;

function requireGeneration(path: string, found: number, expected: number): void {
  if (found === expected) return;
  throw corrupt(path, { offset: 0, reason: `found generation ${found}, expected ${expected}` });
}
