// Reads what a journal holds of an agent. A large image is read from its files each time, and never is in memory as a whole.

import type { DurableImage } from "../../messages/envelope.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";

export function recordsOf(image: DurableImage | undefined): IteratorObject<string> {
  return image?.stream?.records() ?? (image?.records ?? []).values();
}

export function countRecords(image: DurableImage | undefined): number {
  return image?.stream?.count ?? image?.records.length ?? 0;
}

/** The text of the snapshot, in pieces; none if there is no snapshot. */
export function piecesOf(image: DurableImage | undefined): Iterable<string> {
  // Programs for the first release give a snapshot as one string.
  return image?.stream?.pieces() ?? [image?.snapshot?.durable ?? []].flat();
}

/** The first text that is not empty; empty if all are. */
export function firstOf(texts: Iterable<string>): string {
  for (const text of texts) if (text !== "") return text;
  return "";
}

export function isEmpty(image: DurableImage | undefined): boolean {
  return (image?.snapshot ?? image?.copy) === undefined && countRecords(image) === 0;
}

/**
 * What a snapshot has of an agent whose data are in a store. The store has at least the first `position` records of the
 * agent, and the journal goes on with the next one.
 */
export interface Checkpoint {
  readonly name: string;
  /** The store into which a replica copies the rows of another one. */
  readonly incoming?: string;
  /** Set on a single box if the store has only the ledger. The agent's own state follows in the snapshot. */
  readonly isLedger?: true;
  readonly position: number;
}

export const checkpointField = "ovid.store";

/** What to write in a snapshot for the data as they are now. */
export const checkpointOfData = (
  { store: { name }, position }: {
    readonly store: { readonly name: string };
    readonly position: number;
  },
): object => ({ [checkpointField]: { name, position } });

/** The same for a replica, with the state of its protocol. */
export const checkpointOfReplica = (checkpoint: Checkpoint, replica: unknown): object => (
  { [checkpointField]: checkpoint, replica }
);

/** The state of a replica's protocol, in a snapshot with or without a checkpoint. */
export const replicaIn = (stored: unknown): unknown =>
  checkpointField in fieldsOf(stored) ? fieldsOf(stored).replica : stored;

/** The stores that a checkpoint names. */
export const storesOf = (checkpoint: Checkpoint | undefined): string[] =>
  [checkpoint?.name, checkpoint?.incoming].filter((name) => name !== undefined);

const checkpointPattern = /^\{"ovid\.store":(\{.*?"position":\d+\})/s;

/** Undefined unless the text begins with a checkpoint. */
export function parseCheckpoint(text: string): Checkpoint | undefined {
  const [, found] = checkpointPattern.exec(text) ?? [];
  return found === undefined ? undefined : readJson(found) as Checkpoint;
}

export function checkpointOf(image: DurableImage | undefined): Checkpoint | undefined {
  return image?.snapshot && parseCheckpoint(firstOf(piecesOf(image)));
}

/** The text of a snapshot with a checkpoint, in which that names only this store. */
export function piecesNaming(
  image: DurableImage,
  name: string,
  position = checkpointOf(image)?.position,
): Generator<string, void> {
  const checkpoint = { name, isLedger: checkpointOf(image)?.isLedger, position };
  return piecesWith(image, checkpointField, JSON.stringify(checkpoint));
}

/** The text of a snapshot, with this field in place of its checkpoint. */
export function* piecesWith(
  image: DurableImage | undefined,
  field: string,
  text: string,
): Generator<string, void> {
  const head = `{"${field}":${text}`;
  let isFirst = true;
  for (const piece of piecesOf(image)) {
    yield isFirst ? piece.replace(checkpointPattern, () => head) : piece;
    isFirst &&= piece === "";
  }
}

/** Lets an image with a checkpoint have its store. It is changed in place. */
export function withStores(image: DurableImage, stores: DurableImage["stores"]): DurableImage {
  return stores !== undefined && checkpointOf(image) ? Object.assign(image, { stores }) : image;
}

/** An image that reads its texts when they are needed. A program that asks for its arrays gets them. */
export function streamedImage(
  version: number | undefined,
  stream: NonNullable<DurableImage["stream"]>,
): DurableImage {
  const snapshot = version === undefined ? undefined : {
    version,
    get durable() {
      return [...stream.pieces()];
    },
  };
  return {
    snapshot,
    stream,
    get records() {
      return [...stream.records()];
    },
  };
}
