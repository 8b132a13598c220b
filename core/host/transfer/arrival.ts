// Receives an agent's data at a new box or shard (see ../../grid/handover.ts). Each source sends a
// stream of JSON lines, in pieces that may end anywhere:
//
// 1. A header: the agent's attrs at the source, and how the shards change.
// 2. The target's share of a snapshot of the stored state.
// 3. Each later record that concerns this share.
//
// The pieces are stored as they come: by a group as operations of its journal, and by a single box
// as the agent's first records. The parser's state is plain data, so snapshots and checkpoints may
// be taken at any time.

import type { Data, Json } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { copiesOf, type DataReader, newDataReader, readOn, readPieces } from "../../data/reader.ts";
import { fieldsOf } from "../../data/record.ts";
import { keepShared } from "../../data/sharing.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import { assert } from "../../error.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { validate } from "../../schema/schema.ts";
import { type Division, joinShares } from "./division.ts";
import { firstOf, piecesOf, recordsOf } from "../records/image.ts";
import { applyStored } from "../records/replay.ts";
import { partlyArrived } from "../records/row_records.ts";
import { upgraded } from "../records/stored_state.ts";

/** A chunk of the text stream that one source (an old box or shard) sends. */
export type TransferChunk = {
  /** The number of the source, from 0, and how many there are. */
  readonly source: number;
  readonly sources: number;
  /** The version of the source's code. Set only on a piece that starts or restarts the stream. */
  readonly version?: number | undefined;
  readonly text: string;
  /** Set on the last piece of the stream, once the source has stopped serving. */
  readonly isLast?: boolean | undefined;
};

/** The header: the first line of a source's stream. */
interface Head {
  readonly attrs: Json;
  readonly keyedBy?: string;
  readonly division: Division;
}

/** What has arrived from one source. */
interface Share {
  version: number;
  head?: Head;
  /** The incremental parser of the second line, the stored state. Set only while that is read. */
  reader?: DataReader;
  stored?: Data;
  /** The incomplete last line so far, which the next piece continues. */
  rest: string;
  isWhole: boolean;
}

/** The state of an incoming transfer: what has arrived from each source, by its number. */
export type Arrival = (Share | null)[];

/** The single field of a record that holds a piece, and of a stored {@linkcode Arrival}. */
export const arrivalField = "ovid.arrival";

/** Whether a record's text, or the start of a snapshot, holds data of an incoming transfer. */
export const isOfArrival = (text = ""): boolean => text.startsWith(`{"${arrivalField}":`);

/** Formats the header line of a source's stream. */
export function headOf(attrs: Json, { keyedBy }: AgentDefinition, division: Division): string {
  return `${JSON.stringify({ attrs, keyedBy, division })}\n`;
}

/** Whether the streams of all sources have arrived completely. */
export const hasArrived = (arrival: Readonly<Arrival>): boolean =>
  arrival.length > 0 && arrival.every((share) => share?.isWhole);

/**
 * Parses the next piece of a source's stream, and applies it to `arrival`.
 *
 * @throws {Error} if the agent's code cannot read it.
 */
export function takePiece(
  arrival: Arrival,
  { source, sources, version, text, isLast = false }: TransferChunk,
  definition: AgentDefinition,
): void {
  while (arrival.length < sources) arrival.push(null);
  if (version !== undefined) arrival[source] = { version, rest: "", isWhole: false };
  const share = arrival[source];
  assert(!!share && !share.isWhole, "a piece lies between the beginning and the end of its text");
  const lines = text.split("\n");
  let attrs: unknown;
  for (const [index, line] of lines.entries()) {
    const ends = index < lines.length - 1;
    if (share.reader !== undefined) {
      readOn(share.reader, line, ends);
      if (!ends) break;
      share.stored = copiesOf(share.reader)[0];
      delete share.reader;
    } else if (!ends) share.rest += line;
    else {
      const whole = share.rest + line;
      share.rest = "";
      if (share.head === undefined) {
        Object.assign(share, { head: readJson(whole), reader: newDataReader(1) });
        continue;
      }
      attrs ??= attrsOf(share, definition);
      const stored = storedOf(share, definition);
      share.stored = applyStored(definition, stored, whole, attrs) as Data;
    }
  }
  share.isWhole = isLast;
  assert(!isLast || ("stored" in share && share.rest === ""), "a text ends with a whole line");
}

/**
 * Merges the sources' shares into the agent's stored state, upgraded to this version of its code.
 * The shares are consumed, so `arrival` must not be used again.
 */
export function storedAfter(arrival: Arrival, definition: AgentDefinition): Data {
  const head = arrival[0]?.head;
  assert(hasArrived(arrival) && !!head, "an agent opens only when all its sources have closed");
  const shares = arrival.map((share) => share && storedOf(share, definition));
  return keepShared(joinShares(head, shares, head.division)) as Data;
}

/**
 * If a single box's disk image begins with a transfer, replaces that by the state which it carried.
 * Returns any other image unchanged. Yields now and then.
 */
export function* afterArrival(
  image: DurableImage | undefined,
  definition: AgentDefinition,
): Generator<void, DurableImage | undefined> {
  const { snapshot, copy } = image ?? {};
  const isArrival = copy !== undefined
    ? arrivalField in fieldsOf(copy.durable)
    : isOfArrival(firstOf(snapshot === undefined ? recordsOf(image) : piecesOf(image)));
  if (!isArrival) return image;
  const { arrival, count } = yield* readArrival(image, definition);
  if (!hasArrived(arrival)) throw partlyArrived();
  const durable = storedAfter(arrival, definition);
  const records = [...recordsOf(image).drop(count)];
  return { copy: { version: definition.version, durable }, records };
}

/**
 * Reads the transfer at the start of a single box's disk image, and counts the records that belong
 * to it. Yields after each record.
 */
export function* readArrival(
  image: DurableImage | undefined,
  definition: AgentDefinition,
): Generator<void, { arrival: Arrival; count: number }> {
  const { snapshot, copy } = image ?? {};
  const base = snapshot === undefined ? copy?.durable : yield* readPieces(piecesOf(image));
  const arrival = (fieldsOf(base)[arrivalField] ?? []) as Arrival;
  let count = 0;
  for (const record of recordsOf(image)) {
    if (!isOfArrival(record)) break;
    takePiece(arrival, fieldsOf(readJson(record))[arrivalField] as TransferChunk, definition);
    count++;
    yield;
  }
  return { arrival, count };
}

/**
 * The agent's attrs at the source. Records must be applied with the attrs that they were written
 * with, since the initial state of an entity depends on them.
 */
function attrsOf({ head }: Share, definition: AgentDefinition): unknown {
  const verdict = validate(definition.attrs, head?.attrs);
  return verdict.ok ? verdict.value : head?.attrs;
}

/**
 * A share's state, upgraded to the current version. The pieces stay on disk for a while, and the
 * code may change meanwhile.
 */
function storedOf(share: Share, definition: AgentDefinition): unknown {
  const { stored, version } = share;
  if (version !== definition.version && definition.durable !== undefined) {
    share.stored = upgraded(definition, stored, version, attrsOf(share, definition)) as Data;
    share.version = definition.version;
  }
  return keepShared(share.stored);
}
