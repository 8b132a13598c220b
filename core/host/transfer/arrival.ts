// The data of an agent while they arrive at a new place (see ../../grid/handover.ts). Each source sends a text of lines of JSON,
// in pieces that may end anywhere:
//
//   a head: the attrs that the agent has there, and how it is divided
//   the target's share of what was stored at one moment
//   each later record that concerns this share
//
// The pieces are stored as they come: by a group as operations of its journal, by a single box as the agent's first
// records. What is made of them is plain data, so snapshots and checkpoints may be taken at any time.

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

/** A piece of the text of one source. */
export type Piece = {
  /** The number of the source, from 0, and how many there are. */
  readonly source: number;
  readonly sources: number;
  /** Set if the text begins, or begins again: the version of the code that writes it. */
  readonly version?: number | undefined;
  readonly text: string;
  /** Set if the source has closed, and its text ends here. */
  readonly isLast?: boolean | undefined;
};

/** The first line of a text. */
interface Head {
  readonly attrs: Json;
  readonly keyedBy?: string;
  readonly division: Division;
}

/** What has arrived from one source. */
interface Share {
  version: number;
  head?: Head;
  /** While the second line is read. */
  reader?: DataReader;
  stored?: Data;
  /** The beginning of another line. */
  rest: string;
  isWhole: boolean;
}

/** What has arrived, by the numbers of the sources. */
export type Arrival = (Share | null)[];

/** The only field of a record with a piece, and of a stored state that is an arrival. */
export const arrivalField = "ovid.arrival";

/** Whether the text of a record, or the first piece of a snapshot, belongs to an arrival. */
export const isOfArrival = (text = ""): boolean => text.startsWith(`{"${arrivalField}":`);

/** The line with which a text begins. */
export function headOf(attrs: Json, { keyedBy }: AgentDefinition, division: Division): string {
  return `${JSON.stringify({ attrs, keyedBy, division })}\n`;
}

/** Whether all texts have arrived to their ends. */
export const hasArrived = (arrival: Readonly<Arrival>): boolean =>
  arrival.length > 0 && arrival.every((share) => share?.isWhole);

/**
 * Reads on in the text of a source.
 *
 * @throws {Error} if the agent's code cannot read it.
 */
export function takePiece(
  arrival: Arrival,
  { source, sources, version, text, isLast = false }: Piece,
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

/** What the agent has stored at its new place, for this version of its code. It takes the shares apart. */
export function storedAfter(arrival: Arrival, definition: AgentDefinition): Data {
  const head = arrival[0]?.head;
  assert(hasArrived(arrival) && !!head, "an agent opens only when all its sources have closed");
  const shares = arrival.map((share) => share && storedOf(share, definition));
  return keepShared(joinShares(head, shares, head.division)) as Data;
}

/** What the disk of a single box holds, with the arrival that it may begin with made into a state. Pauses. */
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

/** The arrival that the disk of a single box begins with, and how many records belong to it. Pauses. */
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
    takePiece(arrival, fieldsOf(readJson(record))[arrivalField] as Piece, definition);
    count++;
    yield;
  }
  return { arrival, count };
}

/** Records are applied with the attrs that they were written with, since new entities begin by them. */
function attrsOf({ head }: Share, definition: AgentDefinition): unknown {
  const verdict = validate(definition.attrs, head?.attrs);
  return verdict.ok ? verdict.value : head?.attrs;
}

/** The pieces stay on the disk for a while, and the code may be upgraded meanwhile. */
function storedOf(share: Share, definition: AgentDefinition): unknown {
  const { stored, version } = share;
  if (version !== definition.version && definition.durable !== undefined) {
    share.stored = upgraded(definition, stored, version, attrsOf(share, definition)) as Data;
    share.version = definition.version;
  }
  return keepShared(share.stored);
}
