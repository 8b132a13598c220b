// The files of a continuous backup. A chain is a folder with a full copy and its increments, in numbered pieces. A piece
// that ends a point has its time in its name, and the point needs all pieces up to that one.
//
// A piece is a gzip file. Its first line is JSON, with `chain`, `number`, the fields of `PieceContent`, and in `lengths`
// an id and a number of bytes for each part that follows. A point consists of the parts with its ids in all pieces up to
// its own, except the skipped ones.
//
// - The parts of a file are its content.
// - The parts of a store are lines with a table, a key and a value between tabs. A later line replaces the row, or
//   deletes it if it has no value.
// - A value that begins with `!lost` marks a row that no box could read, and the point lists it as `lost`. In a
//   replica's store, a lost entity is `{"version":N,"lost":true}`, and other lost rows are absent.

import { join } from "@std/path";
import { promisify } from "node:util";
import { z } from "zod";
import { messageOf, type OvidError } from "../../core/error.ts";
import { concat } from "../../core/host/journal/journal_format.ts";
import { namesIn } from "../../box/if_there.ts";
import { realFiles, writeAll } from "../../box/journal/files.ts";
import { giveName } from "../../box/journal/recovery.ts";
import { gridError } from "../error.ts";
import { describeFileError } from "../files.ts";
import { makePointSchema, type Point } from "./target.ts";

export interface Chain {
  readonly name: string;
  readonly path: string;
  /** The chain's existing pieces by number, in ascending order. */
  readonly pieces: Map<number, BackupPiece>;
}

export interface BackupPiece {
  /** The piece's number in its chain, from 1. */
  readonly number: number;
  /** The time of the point that this piece ends, if any. */
  readonly time: number | undefined;
  /** Whether that point lacks data that the grid has lost. */
  readonly isIncomplete: boolean;
}

export interface StoredPoint extends Point {
  /** The first and last number of each range of earlier pieces that belongs to no point, since the backup was interrupted. */
  readonly skipped: readonly (readonly [number, number])[];
}

export interface PieceContent {
  /** What is added to each file and store, by its id. */
  readonly parts: readonly (readonly [id: number, bytes: Uint8Array])[];
  readonly point?: StoredPoint | undefined;
  /** The random ids of the run that wrote this piece, and of the run that wrote the previous one. */
  readonly run?: string | undefined;
  readonly previousRun?: string | undefined;
}

const stampPattern = /(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)/;
const chainPattern = new RegExp(`^chain-${stampPattern.source}$`);
const incomplete = "-incomplete";
const piecePattern = new RegExp(`^(\\d{8,})(?:-(${stampPattern.source})(?:${incomplete})?)?\\.gz$`);

/** A time as part of a file name, without the colons that some file systems forbid. */
const stampOf = (time: number): string => new Date(time).toISOString().replace(/[-:]/g, "");

const timeOf = (stamp: string): number => Date.parse(stamp.replace(stampPattern, "$1-$2-$3:$4:$5"));

export const numbered = (number: number): string => String(number).padStart(8, "0");

export function pathOf({ path }: Chain, { number, time, isIncomplete }: BackupPiece): string {
  const stamp = time === undefined ? "" : `-${stampOf(time)}`;
  return join(path, `${numbered(number)}${stamp}${isIncomplete ? incomplete : ""}.gz`);
}

export const isChainName = (name: string): boolean => chainPattern.test(name);

/** The time in the name of a chain. It is later than that of every earlier chain, even if the clock was set back. */
export const startOf = ({ name }: Chain): number => timeOf(name.slice("chain-".length));

export function newChain(folder: string, time: number): Chain {
  const name = `chain-${stampOf(time)}`;
  return { name, path: join(folder, name), pieces: new Map() };
}

/** The chains in a folder, oldest first. */
export function chainsIn(folder: string): Chain[] {
  return namesIn(folder).sort().filter(isChainName).map((name) => {
    const path = join(folder, name);
    const pieces = new Map<number, BackupPiece>();
    // A running backup may have dropped it by now.
    for (const file of namesIn(path).sort()) {
      const [, digits, stamp] = piecePattern.exec(file) ?? [];
      const number = Number(digits);
      const time = stamp === undefined ? undefined : timeOf(stamp);
      if (digits !== undefined) {
        pieces.set(number, { number, time, isIncomplete: file.includes(incomplete) });
      }
    }
    return { name, path, pieces };
  });
}

/** Writes a piece, and resolves to the size of its file once that is durable. */
export async function writePiece(
  chain: Chain,
  piece: BackupPiece,
  { parts, ...rest }: PieceContent,
): Promise<number> {
  const lengths = parts.map(([id, { length }]) => [id, length]);
  const head = JSON.stringify({ chain: chain.name, number: piece.number, lengths, ...rest });
  const plain = concat([new TextEncoder().encode(`${head}\n`), ...parts.map(([, bytes]) => bytes)]);
  const { gzip } = await import("node:zlib");
  const bytes = new Uint8Array(await promisify(gzip)(plain, { level: 1, chunkSize: 1 << 18 }));
  const path = pathOf(chain, piece);
  const file = await realFiles.open(`${path}.tmp`, "new");
  try {
    await writeAll(file, `${path}.tmp`, bytes, 0);
    await giveName(realFiles, chain.path, file, path);
  } finally {
    file.close();
  }
  return bytes.length;
}

function makeHeadSchema() {
  const text = z.string();
  const count = z.int().nonnegative();
  const pairs = z.array(z.tuple([count, count]));
  return z.object({
    chain: text,
    number: count,
    lengths: pairs,
    point: makePointSchema().extend({ skipped: pairs }).optional(),
    run: text.optional(),
    previousRun: text.optional(),
  });
}

let headSchema: ReturnType<typeof makeHeadSchema> | undefined;

/**
 * Reads and checks a piece.
 * @throws {OvidError} `backup.damaged`
 */
export async function readPiece(chain: Chain, number: number): Promise<PieceContent> {
  const piece = chain.pieces.get(number);
  if (piece === undefined) throw missingPiece(chain, number);
  const path = pathOf(chain, piece);
  const bytes = await Deno.readFile(path).catch((error) => {
    throw pieceError(chain, number, describeFileError(error), path);
  });
  const { gunzipSync } = await import("node:zlib");
  try {
    const plain = gunzipSync(bytes, { chunkSize: 1 << 18 });
    let at = plain.indexOf(0x0a) + 1;
    const head = (headSchema ??= makeHeadSchema()).parse(JSON.parse(plain.toString("utf8", 0, at)));
    if (head.chain !== chain.name || head.number !== number || head.point?.time !== piece.time) {
      throw new Error(`it has the content of piece ${numbered(head.number)} of ${head.chain}`);
    }
    const parts = head.lengths.map(([id, length]) =>
      [id, plain.subarray(at, at += length)] as const
    );
    if (at !== plain.length) throw new Error(`it has ${plain.length} bytes, expected ${at}`);
    return { parts, point: head.point, run: head.run, previousRun: head.previousRun };
  } catch (error) {
    throw pieceError(chain, number, `it is damaged (${messageOf(error)})`, path);
  }
}

/**
 * Like `readPiece`, for all pieces of a point in order. It also refuses a mix of pieces from two copies of a folder
 * that were continued separately.
 */
export function pieceReader(chain: Chain): (number: number) => Promise<PieceContent> {
  let lastRun: string | undefined;
  return async (number) => {
    const expected = lastRun;
    // After an unreadable piece, there is nothing to compare with.
    lastRun = undefined;
    const content = await readPiece(chain, number);
    lastRun = content.run;
    if (expected === undefined || content.previousRun === expected) return content;
    const why = `its piece ${numbered(number)} continues another copy of this folder`;
    throw pieceError(chain, number, why);
  };
}

/** The numbers from 1 to `last`, without the skipped ones. */
export function* numbersUpTo(
  last: number,
  skipped: StoredPoint["skipped"],
): Generator<number, void> {
  for (let number = 1; number <= last; number++) {
    if (!skipped.some(([from, to]) => from <= number && number <= to)) yield number;
  }
}

export const missingPiece = (chain: Chain, number: number): OvidError =>
  pieceError(chain, number, `its piece ${numbered(number)} is missing`);

function pieceError(chain: Chain, number: number, why: string, path = chain.path): OvidError {
  const earlier = [...chain.pieces.values()].filter((each) => each.number < number);
  const time = earlier.findLast((each) => each.time !== undefined)?.time;
  const message = `Cannot read "${path}": ${why}`;
  const advice = time === undefined
    ? "a point of another chain; ovid points lists them"
    : `the last point before it, which is that of ${new Date(time).toISOString()}`;
  return gridError("backup.damaged", `${message}. Copy that piece again, or use ${advice}`);
}
