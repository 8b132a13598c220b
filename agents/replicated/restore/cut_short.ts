// Ends a handover whose source is lost, so that the target starts with the data that have arrived.
// A partial copy of rows is usable, since it is exact up to some key. A state that is sent as one
// text is usable only if the whole snapshot has arrived.

import { finish } from "../../../core/data/capture.ts";
import { encodeData, type Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { arrivedRecord } from "../../../core/host/records/row_records.ts";
import { hasRows } from "../../../core/host/store/storage.ts";
import {
  type Arrival,
  arrivalField,
  readArrival,
  type TransferChunk,
} from "../../../core/host/transfer/arrival.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import { followedBy } from "../../group/offline.ts";
import { layoutOf, type ReplicatedJournal } from "../log/journal.ts";

/**
 * Turns a single box's partial import into data that the agent can start with. Returns undefined if
 * nothing usable has arrived.
 */
export function cutShort(
  image: DurableImage,
  definition: AgentDefinition,
): DurableImage | undefined {
  if (hasRows(image)) return followedBy(image, [arrivedRecord]);
  const pieces = lastPiecesOf(finish(readArrival(image, definition)).arrival);
  return pieces && followedBy(image, pieces.map((piece) => encodeData({ [arrivalField]: piece })));
}

/**
 * Returns the journal operation that ends a group's partial import, or undefined if nothing usable
 * has arrived.
 */
export function openingOf(journal: ReplicatedJournal): Json | undefined {
  const { term, arrival = [] } = journal;
  if (layoutOf(journal).stored?.isArriving) return { kind: "rows", term, records: [arrivedRecord] };
  const pieces = lastPiecesOf(arrival);
  return pieces && { kind: "arrive", term, pieces } as Json;
}

function lastPiecesOf(arrival: Arrival): TransferChunk[] | undefined {
  const canEnd = arrival.every((share) => share !== null && "stored" in share && share.rest === "");
  if (arrival.length === 0 || !canEnd) return undefined;
  return arrival.flatMap((share, source) =>
    share?.isWhole ? [] : { source, sources: arrival.length, text: "", isLast: true }
  );
}
